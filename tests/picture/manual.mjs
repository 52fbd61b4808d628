// The pictures of the manual: `cargo xtask picture` runs this with the folder to write to.
//
//   node picture/manual.mjs FOLDER
//
// Each picture has its own page, whose clock stands still between the steps, so the same app gives the same pictures.
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { installClock, runFor, runUntilText, runUntilVisible, settle } from '../browser/clock.mjs';
import { headless } from '../browser/headless.mjs';
import { Ringside } from '../browser/ringside.mjs';
import { goOnTo } from '../browser/placement.mjs';
import { saveLabelledRing } from './legend.mjs';

const [folder] = process.argv.slice(2);
if (!folder) throw new Error('Name the folder to write to.');

const WAIT = { timeout: 60_000 };

const captionSays = (ringside, words) => runUntilText(ringside.sentence, words, WAIT);

async function click(page, name) {
  const button = page.getByRole('button', { name, disabled: false }).first();
  await runUntilVisible(button, WAIT);
  await button.click();
}

/** Plays the opening to its stale read, and opens a view. */
async function afterOpening(ringside, view) {
  await captionSays(ringside, 'a stale value');
  await ringside.look(view);
}

/** Starts the traffic after the opening, and lets a partition last for a while. */
async function partitionUnderTraffic(ringside) {
  await captionSays(ringside, 'a stale value');
  await ringside.switch('Traffic').click();
  await runFor(ringside.page, 12_000);
  await click(ringside.page, /^Partition$/);
  await runFor(ringside.page, 20_000);
}

/** Turns a story to a step, and lets its animation end. */
async function toStep(ringside, step) {
  while (!(await ringside.sentence.textContent()).includes(`Step ${step} of`)) {
    await click(ringside.page, 'Next step');
    await runFor(ringside.page, 100);
  }
}

async function toQuestion({ page }) {
  await click(page, /^(Start|Begin)/);
  await goOnTo(page.locator('#lesson-question'));
  await runFor(page, 1_000);
}

/** For each picture, the fragment to open and the steps that lead to it. */
const PICTURES = {
  ring: ['', (ringside) => captionSays(ringside, 'a stale value')],
  'all-keys': ['', async (ringside) => {
    await partitionUnderTraffic(ringside);
    await click(ringside.page, /^R and W/);
    await runFor(ringside.page, 20_000);
  }],
  'all-keys-repair': ['', async (ringside) => {
    await partitionUnderTraffic(ringside);
    await click(ringside.page, /^Heal$/);
    await runFor(ringside.page, 3_000);
  }],
  messages: ['', (ringside) => afterOpening(ringside, 'Messages')],
  versions: ['', async (ringside) => {
    await afterOpening(ringside, 'Versions');
    await click(ringside.page, 'Make a conflict');
    await captionSays(ringside, 'are concurrent');
    await runFor(ringside.page, 8_000);
  }],
  merkle: ['', async (ringside) => {
    await afterOpening(ringside, 'Merkle trees');
    await click(ringside.page, /^Play$/);
    await click(ringside.page, /^Lose a write$/);
    await click(ringside.page, 'Compare the trees');
    await captionSays(ringside, 'the newer');
  }],
  staleness: ['', async (ringside) => {
    await afterOpening(ringside, 'Staleness');
    await click(ringside.page, 'Start traffic');
    await runFor(ringside.page, 12_000);
    await click(ringside.page, /^Partition$/);
    await runFor(ringside.page, 12_000);
    await click(ringside.page, /^Heal$/);
    await runFor(ringside.page, 12_000);
  }],
  compare: ['', async (ringside) => {
    await afterOpening(ringside, 'Compare');
    await ringside.page.locator('.measured table[aria-busy=false]').waitFor();
  }],
  ranges: ['?scenario=join-leave', async (ringside) => {
    await toStep(ringside, 1);
    await runFor(ringside.page, 4_000);
  }],
  gossip: ['?scenario=failure-detector', (ringside) => toStep(ringside, 3)],
  twins: ['', async (ringside) => {
    await afterOpening(ringside, 'Staleness');
    await click(ringside.page, 'Start traffic');
    await ringside.look('Twins');
    await runFor(ringside.page, 20_000);
  }],
  editor: ['?example=0', async ({ page }) => {
    const text = 'nodes A B C\nR=2 W=2\nx = v0\nAnn writes x = v1, lost to A\nBen reads x, lost to C';
    await page.getByRole('textbox', { name: 'The text of the example' }).fill(text);
    await runFor(page, 8_000);
  }],
  puzzle: ['?puzzle=old-news', async ({ page }) => {
    await click(page, /^Ann: Write/);
    await click(page, /^Start Ann’s write at A/);
    await runFor(page, 1_000);
  }],
  course: ['?puzzle=all', ({ page }) => expect(page.locator('.course li').first()).toBeVisible()],
  teach: ['?teach=all', ({ page }) => expect(page.getByRole('table')).toBeVisible(WAIT)],
  lesson: ['?lesson=stale', toQuestion],
  'stage-bar': ['', async (ringside) => {
    await ringside.page.keyboard.press('l');
    await ringside.click('Partition');
    await ringside.click('Write on the other side');
    await captionSays(ringside, 'Ben’s write fails');
  }],
  stage: ['?lesson=partition', async (ringside) => {
    await toQuestion(ringside);
    await ringside.page.keyboard.press('l');
  }],
};

await headless(async (browser, baseURL) => {
  for (const [name, [fragment, prepare]] of Object.entries(PICTURES)) {
    // The labels of the ring are placed for a window without tiles.
    const width = name === 'ring' ? 1100 : 1280;
    const page = await browser.newPage({ viewport: { width, height: 700 }, colorScheme: 'light', baseURL });
    await page.addInitScript(installClock);
    await page.goto(fragment ? `./#${fragment}` : './');
    await expect(page.getByRole('main')).toBeVisible(WAIT);
    await prepare(new Ringside(page));
    await page.mouse.move(0, 0);
    await page.evaluate(() => document.activeElement.blur());
    await settle(page);
    const path = join(folder, `${name}.png`);
    if (name === 'ring') await saveLabelledRing(new Ringside(page), path);
    else await page.screenshot({ path, animations: 'disabled' });
    await page.close();
  }
});
