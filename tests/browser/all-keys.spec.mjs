// The ring's picture "All keys". Its figures and captions are tested natively, in crates/viewer/tests/viewer/all_keys.rs.
import { violations, violationsInBothThemes } from './axe.mjs';
import { expect, runFor, runUntilText, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

/** Opens the first screen, starts the traffic, and lets a partition last for some seconds. */
async function partitionUnderTraffic(page) {
  await page.goto('./');
  const ringside = new Ringside(page);
  await runUntilText(ringside.sentence, 'a stale value', { timeout: 30_000 });
  await ringside.workload.click();
  await expect(ringside.ringPicture('All keys')).toBeChecked();
  await runFor(page, 3_000);
  await ringside.click('Partition');
  await runFor(page, 4_000);
  return ringside;
}

/** Returns a point of the band's words on the screen. */
const placeOfWords = (ringside, words) =>
  ringside.picture.locator('textPath', { hasText: words }).first().evaluate((text) => {
    const { x, y } = text.getStartPositionOfChar(8).matrixTransform(text.getScreenCTM());
    return { x, y };
  });

test('a screen reader gets the band and the cards, and axe finds nothing', { tag: '@long' }, async ({ page }) => {
  const ringside = await partitionUnderTraffic(page);
  await ringside.pause();
  await expect(ringside.picture).toHaveAccessibleName(/On 20% of the ring: only Ann’s side/);
  await expect(ringside.picture).toHaveAccessibleName(/Ann’s side.*stale/);
  await expect(ringside.picture.locator('textPath').first()).toBeVisible();
  expect(await violationsInBothThemes(page)).toEqual([]);
  await page.setViewportSize({ width: 360, height: 740 });
  await ringside.viewIsComplete();
  expect(await violations(page)).toEqual([]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
});

test('the pointer and the keyboard get the counts of a range, and her own request returns to One key', { tag: '@long' }, async ({ page }) => {
  const ringside = await partitionUnderTraffic(page);
  await ringside.pause();
  const { x, y } = await placeOfWords(ringside, 'only Ann’s side');
  await page.mouse.move(x, y);
  await expect(ringside.picture).toContainText('Ben reaches 0 of 3');
  await page.mouse.move(0, 0);
  await expect(ringside.picture).not.toContainText('reaches');

  const slider = page.getByRole('slider', { name: 'Range of the ring' });
  const described = new Set();
  for (let range = 0; range < 5; range += 1) {
    await slider.press(range === 0 ? 'Home' : 'ArrowRight');
    await expect(slider).toHaveValue(`${range}`);
    await expect(ringside.picture).toContainText('reaches');
    described.add(await slider.getAttribute('aria-valuetext'));
  }
  expect(described.size).toBe(5);
  expect(await violations(page)).toEqual([]);
  await ringside.click('Read');
  await expect(ringside.ringPicture('One key')).toBeChecked();
});

test('the keys of the app and of a remote still work after a picture was chosen', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.look('All keys');
  await page.keyboard.press('PageDown');
  await expect(ringside.workload).toBeChecked();
  await page.keyboard.press('k');
  await expect(ringside.ringPicture('Ranges')).toBeChecked();
});

test('a range and a bar open a failed request, and one more click returns to the running traffic', async ({ page }) => {
  await page.addInitScript(() => localStorage.removeItem('ringside.speed'));
  const ringside = await partitionUnderTraffic(page);
  await runFor(page, 5_000);
  const { x, y } = await placeOfWords(ringside, 'only Ann’s side');
  await page.mouse.click(x, y);
  await runUntilText(ringside.sentence, /^Key “k\d+”: The (read|write) fails/);
  await expect(ringside.ringPicture('One key')).toBeChecked();
  expect(await violations(page)).toEqual([]);
  await ringside.click('Back to the traffic');
  await expect(ringside.ringPicture('All keys')).toBeChecked();
  await expect(ringside.button('Pause')).toBeVisible();
  await runFor(page, 1_000);
  await page.getByRole('button', { name: /^Show a failed request \(Ben’s side.*Writes/ }).press('Enter');
  await runUntilText(ringside.sentence, /^Key “k\d+”: The write fails/);
});
