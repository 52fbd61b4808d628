// The students of a real class: with forced colours, at 200% zoom, by keyboard, and with Safari's rule for the clipboard.
import { PNG } from 'pngjs';
import { expect, idle, runFor, runUntilText, settle, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

test.use({ storageState: { cookies: [], origins: [] } });

/** Opens the first screen, and lets the opening play to its stale read. */
async function firstVisit(page) {
  await page.goto('./');
  await expect(page.getByRole('main')).toBeVisible();
  const ringside = new Ringside(page);
  await runUntilText(ringside.sentence, 'a stale value', { timeout: 60_000 });
  return ringside;
}

async function press(page, ...keys) {
  for (const key of keys) {
    await page.keyboard.press(key);
    await runFor(page, 40);
  }
}

for (const [colorScheme, ground] of [['light', 255], ['dark', 0]]) {
  test(`the charts have curves in ${colorScheme} forced colours, and the chosen one is marked`, { tag: '@long' }, async ({ page }) => {
    const ringside = await firstVisit(page);
    await ringside.look('Staleness');
    await ringside.workload.click();
    await ringside.click('Partition');
    await runFor(page, 5_000);
    await page.emulateMedia({ forcedColors: 'active', colorScheme });
    const background = (name) => ringside.button(name).evaluate((button) => getComputedStyle(button).backgroundColor);
    for (const chart of ['Over time', 'SLOs', 'After a write']) {
      await ringside.click(chart);
      await expect(async () => {
        const address = await page.locator('.chart-picture canvas').evaluate((canvas) => canvas.toDataURL());
        const { data } = PNG.sync.read(Buffer.from(address.split(',')[1], 'base64'));
        const reds = data.filter((_, index) => index % 4 === 0 && data[index + 3] > 200);
        const ink = reds.filter((red) => Math.abs(red - ground) > 200).length;
        expect(ink, chart).toBeGreaterThan(200);
        expect(ink, chart).toBeLessThan(data.length / 16);
      }).toPass({ timeout: 20_000 });
      expect(await background(chart)).not.toBe(await background('Nodes'));
    }
  });
}

test('at 200% zoom, the picture and the controls that change it are in sight together', { tag: '@long' }, async ({ page }) => {
  await page.setViewportSize({ width: 683, height: 384 });
  const ringside = await firstVisit(page);
  const expectInSight = async (...names) => {
    await settle(page);
    for (const part of [ringside.picture, ringside.sentence, ...names.map((name) => ringside.button(name))]) {
      await expect(part).toBeInViewport({ ratio: 0.98 });
    }
  };
  await expectInSight('Write', 'Partition', 'Increase R');
  await ringside.look('Staleness');
  await ringside.workload.click();
  await ringside.click('Partition');
  await runFor(page, 5_000);
  await expectInSight('Heal', 'Increase R');
  await page.goto('./#?puzzle=old-news');
  await expect(page.locator('.board')).toBeInViewport({ ratio: 0.98 });
});

test('skip links are short, the focus stays, and a partition under traffic is heard', { tag: '@long' }, async ({ page }) => {
  const ringside = await firstVisit(page);
  await press(page, 'Tab', 'Tab');
  await expect(page.getByRole('link', { name: 'Jump to the controls' })).toBeInViewport();
  await press(page, 'Enter');
  await expect(ringside.button('Write')).toBeFocused();
  await ringside.button('Decrease W').press('Enter');
  await runFor(page, 100);
  await expect(ringside.button('Decrease W')).toBeDisabled();
  await expect(ringside.button('Decrease W')).toBeFocused();

  await page.getByRole('link', { name: 'Jump to the views' }).press('Enter');
  await expect(page.getByRole('tab', { name: 'Ring' })).toBeFocused();
  await ringside.look('Staleness');
  await press(page, 'Tab', 'Tab', 'Enter');
  await expect(page.locator('.offers :focus')).toHaveCount(1);
  await ringside.button('Start traffic').press('Enter');
  await runFor(page, 6_000);
  await expect(page.locator('.caption:focus-within')).toHaveCount(1);

  const heard = page.getByRole('region', { name: 'Last action' }).getByRole('status');
  await expect(heard).toContainText('of the reads are stale');
  await press(page, 'x');
  await runUntilText(heard, /^Partition: .*[Ss]tale reads rose/, { timeout: 8_000 });
  await expect(ringside.picture).toHaveAccessibleName(/Stale reads: [\d.]+% \(R 1, W 1\), then [\d.]+% \(partition\)/);
  await ringside.click('Pause');
  await runFor(page, 1_000);
  await expect(page.getByRole('region', { name: 'Last step' }).getByRole('status')).toBeEmpty();
});

test('Share, Markdown and a hand-in copy within their click', async ({ page }) => {
  await page.addInitScript(() => {
    let click;
    addEventListener('click', (event) => (click = event), true);
    globalThis.copies = [];
    navigator.clipboard.writeText = async (text) => globalThis.copies.push(click.eventPhase === Event.NONE ? 'too late' : text);
  });
  const ringside = await firstVisit(page);
  await page.mouse.move(9, 99);
  await idle(page);
  await ringside.click('Share');
  await ringside.click('Save a picture, and copy its Markdown');
  await page.keyboard.press('Escape');
  await page.goto('./#?lesson=quorums~challenge');
  await page.getByRole('textbox', { name: 'Your name' }).pressSequentially('Mia Stone');
  await ringside.click('Check and copy the link');
  await runUntilText(page.locator('.lesson-grade'), 'Not yet');
  await expect(page.locator('.notice')).toContainText('signed “Mia Stone”');
  const signed = /student=Mia%20Stone&lesson=quorums~challenge$/;
  expect(await page.evaluate(() => globalThis.copies)).toEqual([/^http/, /^\[!\[/, signed].map((form) => expect.stringMatching(form)));
  await runFor(page, 2_000);
  await expect(page).toHaveURL(/lesson=quorums~challenge/);
  expect(page.url()).not.toContain('Mia');
});

test('Stage outlasts a reload, and a cancelled file chooser leaves the editor open', { tag: '@long' }, async ({ page }) => {
  const ringside = await firstVisit(page);
  await ringside.click('Stage');
  await page.reload();
  await expect(page.getByRole('group', { name: 'Controls' })).toBeVisible();
  await ringside.click('Edit or open a scenario');
  await page.getByRole('dialog').locator('input[type=file]').dispatchEvent('cancel');
  await idle(page);
  await expect(page.getByRole('dialog')).toBeVisible();
});

test('the button beside a switch scrolls Settings to its group every time', { tag: '@long' }, async ({ page }) => {
  const ringside = await firstVisit(page);
  for (const name of ['Sloppy quorum', 'Anti-entropy', 'Anti-entropy']) {
    await ringside.click(`Options of ${name}`);
    await expect(page.locator('.mechanism.is-open')).toBeInViewport({ ratio: 0.5 });
    await ringside.click('Close the panel');
  }
});
