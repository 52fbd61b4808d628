// The bar of Stage: its controls rest while something is presented, and wake when the teacher reaches for them.
import { violations } from './axe.mjs';
import { expect, runFor, runUntilText, test } from './clock.mjs';
import { Ringside, sentenceIn } from './ringside.mjs';

// Without motion, a control has faded as soon as it rests.
test.use({ viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' });

/** Counts the controls that can be seen, apart from those of the picture and of a notice. */
const visibleControls = (page) =>
  page.locator(':is(button, select, input, a):not(.scene *, .notices *, .visually-hidden)').evaluateAll(
    (all) => all.filter((control) => control.checkVisibility({ opacityProperty: true })).length,
  );
const expectRest = (page) => expect.poll(() => visibleControls(page)).toBe(0);
const expectAwake = (page) => expect.poll(() => visibleControls(page)).toBeGreaterThan(15);

async function present(page) {
  await page.goto('./#?scenario=partition&speed=auto');
  await runUntilText(sentenceIn(page), 'Step 1 of');
  await page.keyboard.press('l');
  await expect(page.getByRole('group', { name: 'Controls' })).toBeAttached();
  await page.keyboard.press('PageDown');
  await expectRest(page);
  return new Ringside(page);
}

test('the controls rest after the remote or three seconds, and wake without moving the picture', async ({ page }) => {
  await page.mouse.move(20, 300);
  await present(page);
  const pane = await page.getByRole('tabpanel').boundingBox();
  expect(pane.width * pane.height).toBeGreaterThanOrEqual(0.7 * 1280 * 720);
  await expect(page.locator('.stage-state')).toHaveText(/N 3\s*R 2\s*W 2\s*20 requests\/s\s*A partition · 2 of 6/);
  await page.mouse.move(40, 320, { steps: 2 });
  await expectAwake(page);
  expect(await visibleControls(page)).toBeLessThanOrEqual(26);
  expect(await page.getByRole('tabpanel').boundingBox()).toEqual(pane);
  await runFor(page, 3_100);
  await expectRest(page);
  await page.keyboard.press('Tab');
  await runFor(page, 3_100);
  await expectAwake(page);
  expect(await violations(page)).toEqual([]);
});

test('they stay awake under the pointer, with an open menu, and during a detour', async ({ page }) => {
  const ringside = await present(page);
  await ringside.click('More');
  await runFor(page, 3_100);
  await expectAwake(page);
  await page.mouse.move(20, 300, { steps: 2 });
  await runFor(page, 3_100);
  await expectAwake(page);
  expect(await violations(page)).toEqual([]);
  await ringside.switch('Hinted handoff').click();
  await page.mouse.move(20, 300, { steps: 2 });
  await runFor(page, 3_100);
  await expectAwake(page);
  await page.keyboard.press('PageDown');
  await expectRest(page);
});

test('a partition moves no button of the bar, and a double click does not heal it', async ({ page }) => {
  await page.goto('./#?scenario=healthy&lens=ring');
  await expect(page.getByRole('main')).toBeVisible();
  await page.keyboard.press('l');
  const ringside = new Ringside(page);
  await expect(ringside.button('Partition')).toBeVisible();
  const places = () =>
    page.locator('.stage-controls > :not(.menu)').evaluateAll((all) => all.map((control) => control.offsetLeft));
  const before = await places();
  await ringside.button('Partition').dblclick();
  await ringside.button('Crash a node').dblclick();
  await expect(ringside.button('Write on the other side')).toBeVisible();
  await expect(page.getByRole('button', { name: /^Restart/ }).last()).toBeVisible();
  expect(await places()).toEqual(before);
  await ringside.button('Increase N').dblclick();
  await expect(page.getByRole('status', { name: 'N', exact: true })).toHaveText('5');
});

test.describe('on a touch screen', () => {
  test.use({ hasTouch: true });

  test('a touch that wakes the controls activates only Next, Previous and the filled offer', async ({ page }) => {
    const ringside = await present(page);
    await ringside.button('Next step').tap();
    await expect(sentenceIn(page)).toContainText('Step 3 of');
    await page.keyboard.press('PageUp');
    await page.touchscreen.tap(20, 300);
    await page.keyboard.press('PageUp');
    await expectRest(page);
    await ringside.button('Increase R').tap();
    await expectAwake(page);
    const r = page.getByRole('status', { name: 'R', exact: true });
    await expect(r).toHaveText('2');
    await ringside.button('Increase R').tap();
    await expect(r).toHaveText('3');
  });
});

for (const language of ['en', 'de']) {
  test(`the bar fits from the smallest window on, also with consistency levels (${language})`, async ({ page }) => {
    for (const scenario of ['partition', 'local-quorum']) {
      await page.goto('about:blank');
      await page.goto(`./#?scenario=${scenario}&lang=${language}`);
      await expect(page.getByRole('main')).toBeVisible();
      // The tab stays on Stage.
      if (scenario === 'partition') await page.keyboard.press('l');
      await page.keyboard.press('x');
      for (const width of [860, 1020, 1200, 1260]) {
        await page.setViewportSize({ width, height: 720 });
        const overflow = page.locator('.stage-controls').evaluate((bar) => bar.scrollWidth - bar.clientWidth);
        expect.soft(await overflow, `${scenario} at ${width}`).toBe(0);
      }
    }
  });
}
