// One teacher's whole way: from "New lecture" to a student's link and the handout.
import { readFile } from 'node:fs/promises';
import { expectNoViolations } from './axe.mjs';
import { expect, idle, runFor, runUntil, runUntilText, test } from './clock.mjs';
import { sentenceIn } from './ringside.mjs';

test.use({ storageState: { cookies: [], origins: [] } });

const WORDS = 'Who keeps <b>A’s</b> copy?';
/** A write with a hint plays in slow motion. */
const PLAYING = { timeout: 30_000 };
const button = (page, name) => page.getByRole('button', { name, exact: true });

async function click(page, ...names) {
  for (const name of names) {
    await button(page, name).first().click();
    await runFor(page, 100);
  }
}

async function record(page) {
  await page.goto('./#?teach=all');
  await click(page, 'My lectures', 'New lecture');
  await expect(page.getByRole('complementary')).toContainText('Act first');
  await page.getByLabel('Title of the lecture').fill('Dynamo');
  await page.getByRole('switch', { name: 'Hinted handoff' }).click();
  await click(page, 'Add step', 'Crash a node', 'Write');
  await page.keyboard.press('a');
  await page.getByLabel('Your words').fill(WORDS);
  await click(page, 'Add a ready part');
  await page.getByLabel('Any link of the app').fill('#?text=Ann%20writes%20x%20%3D%20v1%0ABen%20reads%20x');
  await click(page, 'Add it', 'Add a ready part');
  await page.getByText('Puzzles', { exact: true }).click();
  await click(page, 'Old news');
}

test('she records a lecture, gives it with one key, takes a question, and hands it out', async ({ page }) => {
  await record(page);
  await page.goto('./#?teach=all');
  await page.reload();
  await click(page, 'My lectures', 'Present: Dynamo');
  await expect(page.locator('html')).toHaveAttribute('data-layout', 'stage');
  await page.keyboard.press('PageDown');
  await runUntilText(sentenceIn(page), WORDS, PLAYING);
  await expect(sentenceIn(page)).toContainText('write succeeds');
  await click(page, 'Partition');
  await expect(button(page, 'Back to my lecture')).toBeVisible();
  await page.keyboard.press('PageDown');
  await expect(sentenceIn(page)).toContainText(WORDS);
  const end = page.getByText('That was “Dynamo”.');
  for (let press = 0; press < 8 && !(await end.isVisible()); press += 1) {
    await page.keyboard.press('PageDown');
    await runFor(page, 100);
  }
  await click(page, 'Copy link');
  const link = await page.evaluate(() => navigator.clipboard.readText());
  let saved;
  page.once('download', (download) => (saved = download));
  await click(page, 'Handout');
  await runUntil(page, () => saved !== undefined);
  await expect(end).toBeVisible();

  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(link);
  await page.reload();
  await click(page, 'Next');
  await runUntilText(sentenceIn(page), WORDS, PLAYING);
  await page.goto('about:blank');
  await page.setContent(await readFile(await saved.path(), 'utf8'));
  await expect(page.getByRole('heading')).toHaveText(['Dynamo', '1. Part 1', '2. My example', '3. Old news']);
  await expect(page.getByText(WORDS)).toBeVisible();
  await expect(page.getByRole('link', { name: 'Replay the whole lecture' })).toHaveAttribute('href', link);
  await expect.poll(() => page.locator('img').evaluateAll((images) => images.map((image) => image.naturalWidth > 500))).toEqual([true, true, true]);
});

test('the outline works by keyboard, and axe finds nothing in it or in a presented lecture', async ({ page }) => {
  await record(page);
  await page.getByRole('button', { name: /^Part 1/ }).press('Enter');
  await button(page, 'Change this part').press('Enter');
  await button(page, 'Rename').press('Enter');
  await page.keyboard.type('Hints');
  await page.keyboard.press('Enter');
  await button(page, 'Change this step').press('Enter');
  await button(page, 'Move down').last().press('Enter');
  await idle(page);
  await expect(page.getByRole('complementary').locator('li li')).toContainText([WORDS, '2']);
  await expect(page.getByRole('button', { name: /^Hints/ })).toBeVisible();
  await expectNoViolations(page, 'the outline');
  await page.setViewportSize({ width: 1366, height: 768 });
  await click(page, 'Present');
  await expectNoViolations(page, 'a step');
  await click(page, 'Hints · 1 of 2');
  await expectNoViolations(page, 'the list of parts');
});
