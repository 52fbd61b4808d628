// The menu "Share": the QR code, the HTML to embed, and Markdown with a picture.
import jsQR from 'jsqr';
import { PNG } from 'pngjs';
import { violations } from './axe.mjs';
import { expect, test } from './clock.mjs';
import { Time } from './time.mjs';

const clipboard = (page) => page.evaluate(() => navigator.clipboard.readText());

async function shareAWrite(page) {
  const time = await Time.open(page);
  await time.ask('Write', { key: 'note', value: 'blue' });
  await time.stepToTheEnd();
  await time.click('Share');
  await expect(page.getByText('Link copied.')).toBeVisible();
  return time;
}

test('the QR code fills the screen and holds the link, also in the dark theme', async ({ page }) => {
  await page.emulateMedia({ colorScheme: 'dark' });
  const time = await shareAWrite(page);
  await expect(page.getByText('This address works only on this computer.')).toBeVisible();
  expect(await violations(page)).toEqual([]);
  await time.click('Show a QR code');
  const code = page.getByRole('img', { name: 'QR code' });
  expect((await code.boundingBox()).height).toBe(page.viewportSize().height);
  const { data, width, height } = PNG.sync.read(await page.screenshot());
  const decoded = jsQR(new Uint8ClampedArray(data), width, height, { inversionAttempts: 'dontInvert' });
  expect(decoded?.data).toBe(await clipboard(page));
  await page.keyboard.press('Escape');
  await expect(code).toBeHidden();
});

test('the HTML embeds the run that is shown', async ({ page }) => {
  const time = await shareAWrite(page);
  await time.click('Copy read-only HTML');
  await expect(page.getByText('The code is copied.')).toBeVisible();
  const code = await clipboard(page);
  expect(code).toMatch(/^<iframe src="[^"]+\?embed=1&amp;readonly=1#[^"]+" width="640" height="400" title="Ringside: /);
  await page.goto(/src="([^"]+)"/.exec(code)[1].replaceAll('&amp;', '&'));
  await expect(page.getByText('blue', { exact: true }).first()).toBeVisible();
});

test('the Markdown names the saved picture and the link', async ({ page }) => {
  const time = await shareAWrite(page);
  const link = await clipboard(page);
  const download = page.waitForEvent('download');
  await time.click('Save a picture, and copy its Markdown');
  const file = (await download).suggestedFilename();
  await expect(page.getByText('The Markdown is copied.')).toBeVisible();
  expect(file).toMatch(/\.png$/);
  expect(await clipboard(page)).toContain(`](${file})](<${link}>)`);
});
