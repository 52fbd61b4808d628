// The explanations of the app's terms: on hover, focus and tap, for the present settings, and within the window.
import { violations } from './axe.mjs';
import { expect, runFor, runUntil, runUntilText, test } from './clock.mjs';
import { Ringside, show } from './ringside.mjs';

const tip = (page) => page.getByRole('tooltip');
const term = (page, name) => page.locator(`[data-term="${name}"]:visible`);

/** Expects that the explanation is whole within the window, and that axe finds nothing. */
async function expectSound(page) {
  const { x, y, width, height } = await tip(page).boundingBox();
  const window = page.viewportSize();
  expect(Math.min(x, y, window.width - x - width, window.height - y - height)).toBeGreaterThanOrEqual(0);
  expect(await violations(page, { part: '#tip' })).toEqual([]);
}

test('a term is explained while the pointer is on it or on its explanation', async ({ page }) => {
  await Ringside.open(page);
  // The explanations are loaded when the pointer first moves.
  await page.mouse.move(2, 2);
  await expect(page.getByRole('button', { name: /^Explain the terms/ })).toBeAttached();
  await term(page, 'W').hover();
  await runUntilText(tip(page), 'Now 2 of 3. Read and write quorums always share');
  await expectSound(page);
  await tip(page).hover();
  await runFor(page, 1_000);
  await expect(tip(page)).toBeVisible();
  await page.mouse.move(2, 2);
  await runUntil(page, async () => (await tip(page).count()) === 0);

  // The explanation follows the settings, and Escape hides it.
  await page.getByRole('button', { name: 'Decrease W' }).click();
  await term(page, 'W').hover();
  await runUntilText(tip(page), 'Now 1 of 3. Read and write quorums may not overlap');
  await page.keyboard.press('Escape');
  await expect(tip(page)).toHaveCount(0);
});

test('controls explain their terms with the focus, and keys lead to all others', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.click('Write');
  await ringside.stepToTheEnd();
  await ringside.click('Read');
  await ringside.stepToTheEnd();
  await ringside.explain();
  const r = page.getByRole('spinbutton', { name: 'R', exact: true });
  await page.getByRole('button', { name: 'Decrease R' }).focus();
  await page.keyboard.press('Tab');
  await expect(r).toBeFocused();
  await expect(r).toHaveAccessibleDescription(/must answer a read.*Now 2 of 3/);
  await page.keyboard.press('Escape');
  await expect(tip(page)).toHaveCount(0);
  await expect(r).toHaveAccessibleDescription('must answer a read QUORUM');

  const opener = page.getByRole('button', { name: /^Explain the terms/ });
  await opener.focus();
  await page.keyboard.press('Enter');
  await expect(tip(page)).toBeVisible();
  const seen = new Set();
  for (let step = 0; step < 60; step += 1) {
    seen.add(await tip(page).locator('strong').innerText());
    await page.keyboard.press('ArrowRight');
  }
  for (const name of ['Version', 'Quorum votes', 'Preference list']) expect([...seen]).toContain(name);
  await expectSound(page);
  // They are no stops of the Tab key.
  expect(await page.locator('[data-term][tabindex="0"]').count()).toBe(0);
  await page.keyboard.press('Escape');
  await expect(opener).toBeFocused();
  await expect(tip(page)).toHaveCount(0);
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

  test('a tap on a term explains it, and a tap elsewhere hides that', async ({ page }) => {
    const ringside = await Ringside.open(page);
    await ringside.click('Write');
    await ringside.stepToTheEnd();
    await ringside.click('Read');
    await ringside.stepToTheEnd();
    await (await ringside.explain()).getByRole('listitem').first().tap();
    await expect(tip(page)).toContainText(/The writer of \w1 had read no version/);
    await expectSound(page);
    await ringside.why.getByRole('heading', { level: 2 }).tap();
    await expect(tip(page)).toHaveCount(0);
    // The label of a control is explained without using the control.
    await show(page, 'Traffic');
    await term(page, 'Popularity').tap();
    await expect(tip(page)).toContainText('Zipf');
    await expect(page.getByRole('combobox', { name: 'Popularity' })).not.toBeFocused();
  });
});
