// The picture of the page for the README: `cargo xtask picture` runs this with the file to write.
//
//   node picture/still.mjs FILE
//
// A built-in scenario tells its story, and is stopped at one of its steps. The page is little wider than
// the 830 pixels in which a repository shows the picture, so that its letters can be read there.
import { statSync } from 'node:fs';
import { expect } from '@playwright/test';
import { headless } from '../browser/headless.mjs';
import { Ringside } from '../browser/ringside.mjs';

const [file] = process.argv.slice(2);
if (!file) throw new Error('Name the file to write.');

await headless(async (browser, baseURL) => {
  const viewport = { width: 960, height: 640 };
  const settings = { viewport, deviceScaleFactor: 1.5, colorScheme: 'light', baseURL };
  const page = await browser.newPage(settings);
  await page.goto('./#?scenario=partition');
  const ringside = new Ringside(page);
  const story = page.getByRole('status', { name: 'Story', exact: true });
  for (const step of ['Step 1', 'Step 2']) {
    await expect(story).toContainText(step, { timeout: 60_000 });
    await ringside.press('Next step');
  }
  await expect(story).toContainText('This write fails.', { timeout: 60_000 });
  await ringside.pause();
  await page.screenshot({ path: file });
});
console.log(`${file}: ${Math.round(statSync(file).size / 1000)} KB`);
