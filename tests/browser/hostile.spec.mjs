// Links and files from strangers: their texts stay texts, and the page runs nothing but its own program.
import { readFileSync } from 'node:fs';
import { expect, test } from '@playwright/test';
import { ringside } from './command.mjs';
import { show } from './ringside.mjs';
import { Time } from './time.mjs';

const MARKUP = '<img src=x onerror="globalThis.attacked=1"><script>globalThis.attacked=1</script>';

/** Returns a file of this repository as JSON. */
const json = (path) => JSON.parse(readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8'));

/** Opens a file as a user does who chooses it in the export dialog. */
async function open(time, name, value) {
  await time.press('Export');
  const file = { name, mimeType: 'application/json', buffer: Buffer.from(JSON.stringify(value)) };
  await time.page.locator('.export-dialog input[type=file]').setInputFiles(file);
}

const attacked = (page) => page.evaluate(() => globalThis.attacked);

test('markup in a scenario is shown as text, from a file and from a link', async ({ page, context }) => {
  const time = await Time.open(page);
  const scenario = json('crates/lab/scenarios/first-look/scenario.json');
  scenario.title = `A ${MARKUP}`;
  scenario.description = MARKUP;
  scenario.events[0].do.put.value = MARKUP;
  scenario.story = { steps: [{ when: { at: '0s' }, caption: MARKUP }], rules: [MARKUP], try: MARKUP };
  await open(time, 'hostile.json', scenario);
  await show(page, 'This run');
  await expect(page.locator('.description')).toHaveText(MARKUP);
  await time.press('Tell the story');
  await expect(time.sentence).toContainText(MARKUP);
  await time.press('Close the story');
  await time.playTo(2);
  await time.look('Versions');
  await time.press('Share');
  await expect.poll(() => page.url()).toContain('#');
  const other = await context.newPage();
  await other.goto(page.url());
  await show(other, 'This run');
  await expect(other.locator('.description')).toHaveText(MARKUP);
  expect([await attacked(page), await attacked(other)]).toEqual([undefined, undefined]);
  const title = JSON.parse(await ringside('run', page.url(), '--json')).title;
  expect(title).toBe(scenario.title);
});

test('a lesson of one\'s own opens from its file, with its texts as texts', async ({ page }) => {
  const time = await Time.open(page);
  const lesson = json('crates/teaching/lessons/durability.json');
  const text = json('crates/teaching/lessons/en/durability.json');
  const own = { ...lesson, name: 'own-lesson', text: { ...text, title: `Own ${MARKUP}`, goal: MARKUP } };
  await open(time, 'lesson.json', own);
  await expect(page.getByRole('region', { name: `Own ${MARKUP}` })).toContainText(MARKUP);
  await page.locator('#lesson-next').click();
  await expect(page.locator('.lesson')).toContainText('Part 1 of 2');
  expect(await attacked(page)).toBeUndefined();

  await page.getByRole('button', { name: 'End the lesson' }).click();
  own.runs[0].questions[0].after = 0;
  await open(time, 'broken.json', own);
  await expect(page.getByText(/broken.json was not opened: line 1: runs.0..questions.0..after/)).toBeVisible();
});

test('the policy lets no text run, and no other host be asked', async ({ page }) => {
  await page.goto('./#?scenario=healthy');
  const violated = await page.evaluate(async () => {
    const found = [];
    document.addEventListener('securitypolicyviolation', (event) => found.push(event.effectiveDirective));
    const script = document.createElement('script');
    script.textContent = 'globalThis.attacked = 1';
    document.body.append(script);
    await fetch('https://example.org/').catch(() => {});
    // Run by the page and not by the test, which may do more.
    setTimeout('globalThis.attacked = 1');
    await new Promise((passed) => setTimeout(passed, 200));
    return found.sort();
  });
  expect(violated).toEqual(['connect-src', 'script-src', 'script-src-elem']);
  expect(await attacked(page)).toBeUndefined();
});
