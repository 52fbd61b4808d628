// Presenting: a second window of the browser shows the run in step, without any control.
import { expect, runFor, runUntilText, runUntilVisible, test } from './clock.mjs';
import { show } from './ringside.mjs';
import { Time } from './time.mjs';

/** Opens the second window from the menu. */
async function present(page) {
  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  const opened = page.waitForEvent('popup');
  await page.getByRole('button', { name: 'Second window' }).click();
  const screen = await opened;
  // In a test, only one of the two windows is in front. On a desktop, both are.
  await page.bringToFront();
  return screen;
}

/** Waits for an element of the second window. Messages reach that window in real time, and its clock then draws them. */
async function screenShows(locator, timeout) {
  const isShown = async () => {
    await runFor(locator.page(), 100);
    return locator.isVisible();
  };
  await expect.poll(isShown, { timeout, message: `${locator}` }).toBe(true);
}

const digest = (page) => page.getByRole('status', { name: 'Digest' });

test('the second window shows the same run, also after commands and in the past', async ({ page }) => {
  const time = await Time.open(page, { quiet: false });
  const screen = await present(page);
  await expect(screen.getByRole('main')).toBeVisible();
  const same = async () => {
    const { digest: expected } = await time.now();
    await screenShows(digest(screen).filter({ hasText: new RegExp(`^${expected}$`) }), 15_000);
  };
  await same();
  await time.ask('Write', { key: 'note', value: 'blue' });
  await time.stepToTheEnd();
  await same();
  await time.playTo(2);
  await same();
  await show(page, 'Nodes and links');
  await time.node('B').click();
  await time.click('Crash');
  await screenShows(screen.getByRole('button', { name: /^Node B, down/, disabled: true }));
  await time.rewindTo(0.5);
  await same();
  await expect(screen.getByRole('button', { disabled: false })).toHaveCount(0);
});

test('the room sees the question, the choices and the hands, and the teacher sees the notes', async ({ page }) => {
  await page.goto('./#?lesson=stale&speed=auto~4');
  const opened = page.waitForEvent('popup');
  await page.getByRole('button', { name: 'Show it in a second window' }).click();
  const screen = await opened;
  // In a test, only one of the two windows is in front. On a desktop, both are.
  await page.bringToFront();
  await expect(screen.getByRole('main')).toBeVisible();
  const panel = page.locator('.lesson');
  await expect(panel).toContainText('Ask for a show of hands before the first read is answered.');
  const next = page.locator('#lesson-next');
  await next.click();
  await runUntilVisible(page.locator('#lesson-question'), { timeout: 30_000 });
  const sentence = screen.getByRole('status').first();
  await screenShows(sentence.filter({ hasText: /Now another client reads the colour\. What does it get\?/ }));
  await expect(sentence).not.toContainText('Blue');
  await next.click();
  await page.getByText('Show of hands', { exact: true }).click();
  await page.getByRole('spinbutton', { name: 'Blue' }).fill('12');
  await screenShows(sentence.filter({ hasText: /Blue\s*12/ }));
  await next.click();
  await runUntilText(next, /^Continue$/, { timeout: 30_000 });
  await screenShows(sentence.filter({ hasText: /It gets blue, the old value\./ }));
});
