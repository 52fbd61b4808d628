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
  await runFor(page, 100);
  await page.keyboard.type(WORDS);
  await page.keyboard.press('Enter');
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
  await expect(sentenceIn(page)).toContainText(WORDS);
  await runUntilText(sentenceIn(page), 'write succeeds', PLAYING);
  await click(page, 'Partition');
  await expect(button(page, 'Back to my lecture')).toBeVisible();
  await page.keyboard.press('PageDown');
  await expect(sentenceIn(page)).toContainText(WORDS);
  const end = page.getByText('That was “Dynamo”.');
  for (let press = 0; press < 8 && !(await end.isVisible()); press += 1) {
    await page.keyboard.press('PageDown');
    await runFor(page, 100);
  }
  await click(page, 'Copy link', 'Use the local address');
  const link = await page.evaluate(() => navigator.clipboard.readText());
  let saved;
  page.once('download', (download) => (saved = download));
  await click(page, 'Handout');
  await page.getByLabel('Public address').fill('https://example.org/');
  await click(page, 'Make the handout');
  await runUntil(page, () => saved !== undefined);
  await expect(end).toBeVisible();

  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(link);
  await page.reload();
  await click(page, 'Next');
  await runUntilText(sentenceIn(page), WORDS, PLAYING);
  await page.goto('about:blank');
  await page.setContent(await readFile(await saved.path(), 'utf8'));
  await expect(page.getByRole('heading')).toContainText(['Dynamo', '1. Part 1', '2. My example', '3. Old news']);
  await expect(page.getByText(WORDS)).toBeVisible();
  await expect(page.getByRole('link', { name: 'Replay the whole lecture' })).toHaveAttribute('href', `https://example.org/${new URL(link).hash}`);
  await expect.poll(() => page.locator('img').evaluateAll((images) => images.map((image) => image.naturalWidth > 300))).toEqual(Array(5).fill(true));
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

/** Begins a lecture with one step. */
async function begin(page, title) {
  await page.goto('./#?teach=all');
  await click(page, 'My lectures', 'New lecture');
  await page.getByLabel('Title of the lecture').fill(title);
  await click(page, 'Add step');
}

test('a double click deletes one lecture, and another tab that edits it stops and can restore it', { tag: '@long' }, async ({ page, context }) => {
  await begin(page, 'Old');
  await begin(page, 'Dynamo');
  const other = await context.newPage();
  await other.goto('./#?teach=all');
  await click(other, 'My lectures');
  const row = other.getByRole('listitem').filter({ hasText: 'Dynamo' });
  const place = await row.boundingBox();
  await button(other, 'Delete: Dynamo').dblclick();
  await expect(button(other, 'Restore: Dynamo')).toBeVisible();
  await expect(button(other, 'Delete: Old')).toBeVisible();
  expect(await row.boundingBox()).toEqual(place);

  const outline = page.getByRole('complementary');
  await expect(outline).toContainText('This lecture was deleted in another tab.');
  await expect(button(page, 'Add step')).toBeDisabled();
  await expectNoViolations(page, 'the outline of a deleted lecture');
  await click(page, 'Continue here');
  await page.reload();
  await expect(outline).toContainText('Kept in this browser.');
  await expect(outline.locator('li li')).toHaveCount(1);
});

test('with full storage, the outline tells the truth, and the lecture is stored once there is room', { tag: '@long' }, async ({ page }) => {
  await begin(page, 'Old');
  await click(page, 'Write', 'Add step', 'Read', 'Add step');
  await page.goto('./#?teach=all');
  await click(page, 'My lectures', 'Delete: Old');
  await page.keyboard.press('Escape');
  await page.reload();
  await begin(page, 'Dynamo');
  await page.evaluate(() => {
    let filler = '';
    for (let size = 2 ** 23; size >= 1; size /= 2) {
      try {
        localStorage.setItem('filler', filler + 'x'.repeat(size));
        filler += 'x'.repeat(size);
      } catch {
        // The next size is smaller.
      }
    }
  });
  await click(page, 'Crash a node', 'Add step');
  const outline = page.getByRole('complementary');
  await expect(outline).toContainText('Not kept');
  await click(page, 'Remove the deleted lectures for good');
  await expect(outline).toContainText('Kept in this browser.');
  await page.reload();
  await expect(outline.locator('li li')).toHaveCount(2);
});

test('Undo and Redo work by keyboard, and closing offers a file if the browser may delete its storage', async ({ page }) => {
  await page.addInitScript(() => (navigator.storage.persist = async () => false));
  await begin(page, 'Dynamo');
  const steps = page.getByRole('complementary').locator('li li');
  for (const redo of ['Control+Shift+Z', 'Control+y']) {
    await button(page, 'Add step').press('Control+z');
    await expect(steps).toHaveCount(0);
    await button(page, 'Add step').press(redo);
    await expect(steps).toHaveCount(1);
  }
  await click(page, 'Close the outline');
  const download = page.waitForEvent('download');
  await page.getByRole('dialog').getByRole('button', { name: 'Save file' }).click();
  expect((await download).suggestedFilename()).toBe('ringside-dynamo.json');
  await expect(steps).toHaveCount(0);
});

test('Show, Highlight and a slide work by keyboard, and axe finds nothing in them', async ({ page }) => {
  await begin(page, 'שלום עולם (N=3)');
  await page.keyboard.press('Escape');
  await button(page, 'Show').press('Enter');
  await page.getByLabel('People').press('Space');
  await expect(page.locator('.scene svg').getByText('Ann')).toHaveCount(0);
  await expectNoViolations(page, 'the menu Show');
  await page.keyboard.press('Escape');
  await button(page, 'Highlight').press('Enter');
  await runFor(page, 100);
  await page.keyboard.press('Enter');
  await expect(page.getByRole('img', { name: /^Highlighted: A\./ })).toBeVisible();
  await expectNoViolations(page, 'the picking');
  await page.keyboard.press('Escape');
  await expect(button(page, 'Highlight')).toBeFocused();

  await button(page, 'Add slide').press('Enter');
  await runFor(page, 100);
  await page.keyboard.insertText(`# Goals\n${'- a <b>point</b>\n'.repeat(30)}`);
  await expectNoViolations(page, 'the editor of a slide');
  await page.setViewportSize({ width: 1280, height: 720 });
  await click(page, 'Present');
  await page.keyboard.press('PageDown');
  await runFor(page, 100);
  await expect(page.getByRole('heading', { name: 'Goals' })).toBeInViewport({ ratio: 1 });
  await expect(page.getByText('a <b>point</b>').last()).toBeInViewport({ ratio: 1 });
  await expectNoViolations(page, 'a slide');
});
