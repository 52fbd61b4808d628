// Links and files from strangers: their texts stay texts, and the app runs nothing but its own program.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { expect, runUntilText, test } from './clock.mjs';
import { ringside } from './command.mjs';
import { show } from './ringside.mjs';
import { Time } from './time.mjs';

const MARKUP = '<img src=x onerror="globalThis.attacked=1"><script>globalThis.attacked=1</script>';

/** Returns a file of this repository as JSON. */
const json = (path) => JSON.parse(readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8'));

/** Opens a file as a user does who chooses it in the editor. */
async function open(time, name, value) {
  await time.click('Edit or open a scenario');
  const file = { name, mimeType: 'application/json', buffer: Buffer.from(JSON.stringify(value)) };
  await time.page.locator('.editor input[type=file]').setInputFiles(file);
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
  await time.click('Tell the story');
  await runUntilText(time.sentence, MARKUP);
  await time.click('Close the story');
  await time.playTo(2);
  await time.look('Versions');
  await time.click('Share');
  await expect(page).toHaveURL(/#.*lens=versions/);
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
  // A server on another port is another origin to the policy.
  const other = createServer((request, response) => response.end());
  await new Promise((listens) => other.listen(0, '127.0.0.1', listens));
  try {
    await page.evaluate(async (address) => {
      globalThis.violated = [];
      document.addEventListener('securitypolicyviolation', (event) => globalThis.violated.push(event.effectiveDirective));
      const script = document.createElement('script');
      script.textContent = 'globalThis.attacked = 1';
      document.body.append(script);
      await fetch(address).catch(() => {});
      // The browser runs this text under the app's policy, which does not bind the test's own code.
      setTimeout('globalThis.attacked = 1');
    }, `http://127.0.0.1:${other.address().port}/`);
    const violated = () => page.evaluate(() => globalThis.violated.toSorted());
    await expect.poll(violated).toEqual(['connect-src', 'script-src', 'script-src-elem']);
    expect(await attacked(page)).toBeUndefined();
  } finally {
    other.close();
  }
});
