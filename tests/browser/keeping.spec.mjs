// Keeping work: the address holds the run, and Back and a reload bring it back.
import { expect, runUntil, test } from './clock.mjs';
import { openRun, show } from './ringside.mjs';
import { Time } from './time.mjs';

/** A run with a write and a crash by hand, which stands still. */
async function aRunByHand(page) {
  const time = await Time.open(page, { quiet: false });
  await time.ask('Write', { key: 'note', value: 'blue' });
  await time.stepToTheEnd();
  await time.actOn('B', 'Crash');
  await expect(time.node('B')).toHaveAccessibleName(/down/);
  await time.step(9);
  return time;
}

/** Runs the clock until the app has written the run into the address, and returns the address. */
async function kept(page) {
  const before = page.url();
  await runUntil(page, () => page.url() !== before);
  expect(page.url()).toContain('#');
  return page.url();
}

test('the address holds the run without "Copy link", and a reload brings it back', async ({ page, context }) => {
  const entries = () => page.evaluate(() => history.length);
  const before = await entries();
  const time = await aRunByHand(page);
  const then = await time.now();
  const address = await kept(page);
  // The app adds one entry. A browser keeps fifty.
  expect(await entries()).toBe(Math.min(before + 1, 50));
  await page.reload();
  await show(page, 'Log');
  await expect(time.digest).toHaveText(then.digest);
  expect(await time.now()).toEqual(then);
  await expect(time.node('B')).toHaveAccessibleName(/down/);
  await expect(time.button('Play')).toBeVisible();
  await expect(time.title).toHaveText('A healthy cluster');
  await expect(page.getByRole('textbox', { name: 'Key', exact: true })).toHaveValue('note');

  const other = new Time(await context.newPage());
  await other.page.goto(address);
  await show(other.page, 'Log');
  await expect(other.digest).toHaveText(then.digest);
  // What a tab keeps is its own: the next one begins with a run in which nothing has happened.
  await other.page.close();
  const fresh = new Time(await context.newPage());
  await fresh.page.goto('./#?scenario=healthy');
  await expect(fresh.node('B')).toHaveAccessibleName(/up/);
  await show(fresh.page, 'Log');
  await expect(fresh.log).not.toContainText('write note');
});

test('Back and Forward lead between the scenarios that were chosen, each as it was left', async ({ page, context }) => {
  const time = await aRunByHand(page);
  const first = await time.now();
  await openRun(page, 'A partition');
  await expect(time.node('B')).toHaveAccessibleName(/up/);
  await time.playTo(3);
  const second = await time.now();
  await page.goBack();
  await show(page, 'Log');
  await expect(time.digest).toHaveText(first.digest);
  await expect(time.title).toHaveText('A healthy cluster');
  await expect(time.node('B')).toHaveAccessibleName(/down/);
  await page.goForward();
  await expect(time.digest).toHaveText(second.digest);
  await expect(time.title).toHaveText('A partition');
  const other = new Time(await context.newPage());
  await other.page.goto(page.url());
  await show(other.page, 'Log');
  await expect(other.digest).toHaveText(second.digest);
  await other.page.close();

  // Also when the app has forgotten the run, and only the address holds it.
  await page.reload();
  await show(page, 'Log');
  await expect(time.digest).toHaveText(second.digest);
  await page.goBack();
  await expect(time.digest).toHaveText(first.digest);
  await expect(time.title).toHaveText('A healthy cluster');
});
