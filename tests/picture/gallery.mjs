// The pictures of the gallery and of "How the store works", and the preview of links: `cargo xtask picture` runs this with the repository's root.
//
//   node picture/gallery.mjs FOLDER
//
// Each card's story is turned to its step, and the app exports what it shows.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect } from '@playwright/test';
import { headless } from '../browser/headless.mjs';
import { Ringside } from '../browser/ringside.mjs';

const [folder] = process.argv.slice(2);
if (!folder) throw new Error('Name the folder to write to.');

const read = (path) => JSON.parse(readFileSync(new URL(`../../crates/${path}`, import.meta.url), 'utf8'));

/** The views with a picture that can be read on a card, and its name in the dialog. Any other card shows the ring. */
const SUBJECTS = {
  versions: ['Versions', 'The picture alone'],
  merkle: ['Merkle trees', 'The picture alone'],
  staleness: ['Staleness', 'The picture alone'],
  ranges: ['Ranges', 'Ring'],
};

async function exportCard(page, card) {
  const { steps } = read(`lab/scenarios/${card.scenario}/story.json`);
  const step = steps.findLastIndex((it) => isDeepStrictEqual(it.when, card.when));
  const lens = card.view ?? steps.slice(0, step + 1).findLast((it) => it.look?.lens)?.look.lens;
  const [view, subject] = SUBJECTS[lens] ?? ['Ring', 'Ring'];
  const ringside = new Ringside(page);
  await page.goto(`./#?scenario=${card.scenario}`);
  await expect(ringside.button('Next step')).toBeEnabled({ timeout: 30_000 });
  while (!(await ringside.sentence.textContent()).includes(`Step ${step + 1} of`)) {
    const before = await ringside.sentence.textContent();
    await ringside.click('Next step');
    await expect(ringside.sentence).not.toHaveText(before, { timeout: 30_000 });
  }
  await ringside.look(view);
  if (view === 'Staleness') {
    await ringside.click('After a write');
    // At the moment of a single read, few others have been measured.
    await ringside.click('Measure 1,000 reads');
    await expect(ringside.sentence).toContainText('Measured with', { timeout: 30_000 });
    await expect(page.getByText('line: predicted')).toBeVisible({ timeout: 60_000 });
    await page.waitForTimeout(500);
  }
  await savePicture(page, subject, `docs/gallery/${card.scenario}.svg`);
}

/** For each page of "How the store works", the number of its example's lines after which the picture is taken. */
const EXAMPLES = { ring: 5, quorums: 6, 'vector-clocks': 3, repair: 6, 'merkle-trees': 18, gossip: 3, staleness: 5 };

async function exportExample(page, name, lineCount) {
  const [, view, text] = readFileSync(join(folder, `docs/store/${name}.md`), 'utf8').match(/```ringside ([\w-]+)\n([^`]*)/);
  await page.goto(`./#?lens=${view}&text=${encodeURIComponent(text.split('\n').slice(0, lineCount).join('\n'))}`);
  await expect(page.getByRole('button', { name: 'Save picture' })).toBeVisible({ timeout: 30_000 });
  await page.waitForTimeout(2_000);
  await savePicture(page, view === 'ring' ? 'Ring' : 'The picture alone', `docs/store/${name}.svg`);
}

async function savePicture(page, subject, path) {
  const ringside = new Ringside(page);
  await ringside.click('Export a report or a file');
  await page.getByRole('combobox', { name: 'Picture of' }).selectOption({ label: subject });
  const download = page.waitForEvent('download');
  await ringside.click('Save as SVG');
  const picture = readFileSync(await (await download).path(), 'utf8');
  writeFileSync(join(folder, path), await withSmallChart(page, withoutTexts(picture)));
}

/** Returns a saved picture without its caption and its settings, because a card has a text of its own. */
function withoutTexts(picture) {
  const [, background, drawing] = picture.match(/(<rect [^>]*>)[^]*?<g transform="[^"]+">\n([^]*)<\/g>/);
  const [, width, height] = drawing.match(/ width="([\d.]+)" height="([\d.]+)"/);
  const size = `width="${Math.floor(width)}" height="${Math.ceil(height)}" viewBox="0 0 ${width} ${height}"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size}>\n${background}\n${drawing}</svg>\n`;
}

/** Returns a picture whose chart, if it has one, is WebP, which is smaller than its PNG. */
async function withSmallChart(page, picture) {
  const png = picture.match(/data:image\/png;base64,[^"]+/)?.[0];
  if (!png) return picture;
  const webp = await page.evaluate(async ([src, background]) => {
    const image = Object.assign(new Image(), { src });
    await image.decode();
    const canvas = Object.assign(document.createElement('canvas'), { width: image.width, height: image.height });
    // Without transparency it is half the size.
    const context = Object.assign(canvas.getContext('2d'), { fillStyle: background });
    context.fillRect(0, 0, image.width, image.height);
    context.drawImage(image, 0, 0);
    return canvas.toDataURL('image/webp', 0.8);
  }, [png, picture.match(/<rect [^>]*fill="([^"]+)"/)[1]]);
  return picture.replace(png, webp);
}

await headless(async (browser, baseURL) => {
  const open = (width, height, deviceScaleFactor = 1) =>
    browser.newPage({ viewport: { width, height }, deviceScaleFactor, colorScheme: 'light', reducedMotion: 'reduce', baseURL });
  for (const [name, lineCount] of Object.entries(EXAMPLES)) {
    const page = await open(1090, 680);
    await exportExample(page, name, lineCount);
    await page.close();
  }
  for (const card of read('teaching/gallery.json').flatMap((theme) => theme.cards)) {
    // A phone has the letters that a card needs.
    const page = await open(420, 800);
    await exportCard(page, card);
    await page.close();
  }
  // A preview has 1200 by 630 pixels, but the app needs a higher window to show all its controls.
  const page = await open(1333, 700, 0.9);
  await page.goto('./');
  await expect(new Ringside(page).sentence).toContainText('a stale value');
  await page.screenshot({ path: join(folder, 'static/preview.png') });
});
