// Keeping work: the address holds the run, Back and a reload bring it back, and Reset can be undone.
import { expect, test } from '@playwright/test';
import { openRun, show } from './ringside.mjs';
import { Time } from './time.mjs';

const undo = (page) => page.getByRole('button', { name: 'Undo', exact: true });

/** A run with a put and a crash by hand, which stands still. */
async function aRunByHand(page) {
  const time = await Time.open(page, { quiet: false });
  await time.ask('Write', { key: 'note', value: 'blue' });
  await time.stepToTheEnd();
  await show(page, 'Nodes and links');
  await time.node('B').click();
  await time.press('Crash');
  await expect(time.node('B')).toHaveAccessibleName(/down/);
  await time.step(9);
  return time;
}

/** Waits until the address holds the run as it is; returns it. */
async function kept(page) {
  let last;
  await expect
    .poll(async () => {
      const before = last;
      last = page.url();
      return last.includes('#') && last === before;
    }, { intervals: [1_000] })
    .toBe(true);
  return last;
}

test('the address holds the run without "Copy link", and a reload brings it back', async ({ page, context }) => {
  const entries = () => page.evaluate(() => history.length);
  const before = await entries();
  const time = await aRunByHand(page);
  const then = await time.now();
  const address = await kept(page);
  // One for the page itself. A browser keeps fifty.
  expect(await entries()).toBe(Math.min(before + 1, 50));
  await page.reload();
  await show(page, 'Log');
  await expect(time.digest).toHaveText(then.digest);
  expect(await time.now()).toEqual(then);
  await expect(time.node('B')).toHaveAccessibleName(/down/);
  await expect(time.button('Play')).toBeVisible();
  await expect(time.title).toHaveText('A healthy cluster');
  await show(page, 'Another value or key');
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
  await expect(fresh.log).not.toContainText('put note');
});

test('a reload while time runs loses nothing, and neither does one in the past', async ({ page }) => {
  const time = await aRunByHand(page);
  await time.press('Faster');
  await show(page, 'Speed and steps');
  const speed = await page.getByRole('slider', { name: 'Speed' }).inputValue();
  const paused = await time.us();
  await time.press('Play');
  await expect.poll(() => time.us()).toBeGreaterThan(paused + 50_000);
  const before = await time.us();
  await page.reload();
  await expect(time.button('Play')).toBeVisible();
  expect(await time.us()).toBeGreaterThanOrEqual(before);
  await show(page, 'Speed and steps');
  await expect(page.getByRole('slider', { name: 'Speed' })).toHaveValue(speed);

  const last = await time.now();
  await time.scrubTo(paused);
  await page.reload();
  await expect.poll(() => time.us()).toBe(paused);
  await show(page, 'Speed and steps');
  await expect(time.toEnd).toContainText('ahead');
  await time.toEnd.click();
  await show(page, 'Log');
  await expect(time.digest).toHaveText(last.digest);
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

  // Also when the page has forgotten the run, and only the address holds it.
  await page.reload();
  await show(page, 'Log');
  await expect(time.digest).toHaveText(second.digest);
  await page.goBack();
  await expect(time.digest).toHaveText(first.digest);
  await expect(time.title).toHaveText('A healthy cluster');
});

test('a pasted link is a history entry, and Back shows the run that it replaced', async ({ page }) => {
  const time = await aRunByHand(page);
  const linked = await time.now();
  const link = await kept(page);
  await page.goto('./#?scenario=healthy');
  await time.pause();
  await time.ask('Write', { key: 'other', value: 'red' });
  await time.stepToTheEnd();
  const mine = await time.now();
  await page.evaluate((hash) => { location.hash = hash; }, new URL(link).hash);
  await show(page, 'Log');
  await expect(time.digest).toHaveText(linked.digest);
  await page.goBack();
  await expect(time.digest).toHaveText(mine.digest);
  await show(page, 'Votes');
  await expect(time.operation).toContainText('put other = red');

  // A damaged link costs nothing either.
  await page.evaluate(() => { location.hash = '#AQxxxx-this-is-no-run'; });
  await expect(page.getByRole('alert')).toContainText('The run that you see is as it was');
  await show(page, 'Log');
  await expect(time.digest).toHaveText(mine.digest);
});

test('Reset and the choice of another scenario can be undone, with forks and all', async ({ page }) => {
  const time = await aRunByHand(page);
  await time.press('To the start');
  await time.press('Decrease R');
  await show(page, 'Speed and steps');
  await expect(time.run).toHaveValue('1');
  const then = await time.now();
  await time.press('Reset');
  await expect(page.getByText('The run was reset to zero.')).toBeVisible();
  await expect(time.run).toBeHidden();
  await undo(page).click();
  await show(page, 'Speed and steps');
  await expect(time.run).toHaveValue('1');
  await show(page, 'Log');
  await expect(time.digest).toHaveText(then.digest);
  await expect(undo(page)).toHaveCount(0);

  await openRun(page, 'A partition');
  await show(page, 'Speed and steps');
  await expect(time.run).toBeHidden();
  await undo(page).click();
  await show(page, 'Speed and steps');
  await expect(time.run).toHaveValue('1');
  await expect(time.title).toHaveText('A healthy cluster');
  await time.run.selectOption({ label: 'Run 1' });
  await time.toEnd.click();
  await expect(time.node('B')).toHaveAccessibleName(/down/);
});

test('a run that is too long for a link says so, and stays as it is', async ({ page }) => {
  const time = await Time.open(page);
  const events = Array.from({ length: 90 }, (_, index) => {
    // Values that do not get shorter by packing.
    let state = index + 1;
    const letter = () => {
      state = (state * 48_271) % 2_147_483_647;
      return String.fromCharCode(35 + (state % 56));
    };
    return { at: '1s', do: { put: { key: `k${index}`, value: Array.from({ length: 4_000 }, letter).join('') } } };
  });
  await time.press('Edit scenario');
  const editor = page.getByRole('dialog', { name: 'Edit scenario' });
  const text = editor.getByRole('textbox', { name: /scenario/i }).last();
  const changed = { ...JSON.parse(await text.inputValue()), events };
  await text.fill(JSON.stringify(changed));
  await editor.getByRole('button', { name: 'Open', exact: true }).click();
  await expect(page.getByText(/The address no longer holds all of this run: the run is too long/)).toBeVisible();
  await time.press('Share');
  await expect(page.getByText(/No link was copied: the run is too long/)).toBeVisible();
  await expect(time.node('A')).toBeVisible();
});
