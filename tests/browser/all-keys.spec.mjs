// The ring's picture "All keys". Its figures and captions are tested natively, in crates/viewer/tests/viewer/all_keys.rs.
import { violations, violationsInBothThemes } from './axe.mjs';
import { expect, runFor, runUntilText, runUntilVisible, test } from './clock.mjs';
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

test('a screen reader gets the arcs and the cards, and axe finds nothing', async ({ page }) => {
  const ringside = await partitionUnderTraffic(page);
  await ringside.pause();
  await expect(ringside.picture).toHaveAccessibleName(/Ben reaches 0 of 3/);
  await expect(ringside.picture).toHaveAccessibleName(/Ann’s side.*stale/);
  await expect(ringside.picture.locator('textPath').first()).toBeVisible();
  expect(await violationsInBothThemes(page)).toEqual([]);
  await page.setViewportSize({ width: 360, height: 740 });
  await ringside.viewIsComplete();
  expect(await violations(page)).toEqual([]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
});

test('a node with the focus has its segments outlined, and her own request returns to One key', async ({ page }) => {
  const ringside = await partitionUnderTraffic(page);
  await ringside.pause();
  const outlines = ringside.picture.locator('.as-strong');
  const before = await outlines.count();
  await ringside.node('B').focus();
  // B has a segment on each of the three tracks.
  await expect(outlines).toHaveCount(before + 3);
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

test('a click on an arc opens a failed request, and one more returns to the running traffic', async ({ page }) => {
  await page.addInitScript(() => localStorage.removeItem('ringside.speed'));
  const ringside = await partitionUnderTraffic(page);
  await runUntilVisible(ringside.button('Show a failed request'));
  await runFor(page, 5_000);
  const arc = await ringside.picture.locator('textPath').first().evaluate((text) => {
    const { x, y } = text.getStartPositionOfChar(8).matrixTransform(text.getScreenCTM());
    return { x, y };
  });
  await page.mouse.click(arc.x, arc.y);
  await runUntilText(ringside.sentence, /^Key “k\d+”: The (read|write) fails/);
  await expect(ringside.ringPicture('One key')).toBeChecked();
  expect(await violations(page)).toEqual([]);
  await ringside.click('Back to the traffic');
  await expect(ringside.ringPicture('All keys')).toBeChecked();
  await expect(ringside.button('Pause')).toBeVisible();
});
