// A first lesson: put, cut, fail, heal, get, and share the run.
import { expect, test } from '@playwright/test';
import { ringside as command } from './command.mjs';
import { Ringside, show } from './ringside.mjs';

test('a put with W = 2 shows two lamps lit before "ok"', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await expect(page.getByRole('spinbutton', { name: 'W', exact: true })).toHaveValue('2');
  await ringside.ask('Write', { value: 'blue' });
  const { words, lamps } = await ringside.stepToTheEnd();
  expect(words).toContain('ok: 2 of 3 replicas acknowledged, 2 needed');
  expect(lamps).toEqual([0, 1, 2]);
});

test('cut off from two of three replicas, the same put fails; once healed, a get finds its value', async ({
  page,
}) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Read');
  await ringside.stepToTheEnd();
  const [alone, ...others] = await ringside.replicasOfTheKey();
  expect(others).toHaveLength(2);

  await ringside.ask('Write', { value: 'blue', through: alone });
  expect((await ringside.stepToTheEnd()).words).toContain('ok: 2 of 3');

  await show(page, 'Nodes and links');
  for (const letter of others) await ringside.node(letter).click();
  await ringside.press('Partition');
  await show(page, 'Log');
  await expect(ringside.log).toContainText('the network was cut');
  await ringside.ask('Write', { value: 'red', through: alone });
  const failed = await ringside.stepToTheEnd();
  expect(failed.words).toContain('failed: only 1 of 3 replicas answered in time, 2 needed');
  expect(failed.lamps).toEqual([0, 1]);

  await ringside.press('Heal');
  await ringside.ask('Read', { through: alone });
  expect((await ringside.stepToTheEnd()).words).toContain('ok: 2 of 3');
  await show(page, 'Votes');
  const returned = ringside.operation.getByRole('listitem').filter({ hasText: 'replaces' });
  await expect(returned).toHaveCount(1);
  await expect(returned).toContainText('red');
});

test('reloading the copied link restores the same digest', async ({ page, context }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  const ringside = await Ringside.open(page, { quiet: false });
  await ringside.ask('Write', { value: 'blue' });
  await show(page, 'Nodes and links');
  await ringside.node('B').click();
  await ringside.press('Crash');
  await ringside.step(25);
  await ringside.press('Share');
  await expect(page.getByRole('status').filter({ hasText: 'Link copied' })).toBeVisible();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  expect(link).toBe(page.url());
  const digest = await ringside.digestText();
  const clock = await ringside.clock.innerText();
  expect(digest).toMatch(/^[0-9a-f]{32}$/);

  const other = await context.newPage();
  for (const again of [page, other]) {
    await (again === page ? page.reload() : other.goto(link));
    const reopened = new Ringside(again);
    await show(reopened.page, 'Log');
    await expect(reopened.digest).toHaveText(digest);
    await expect(reopened.clock).toHaveText(clock);
    await expect(reopened.button('Play')).toBeVisible();
    await expect(reopened.node('B')).toHaveAccessibleName(/down/);
    await show(reopened.page, 'Votes');
    await expect(reopened.operation).toContainText('put colour = blue');
  }
});

test('the page and the command line see the same run, to the last byte', async ({ page }) => {
  // The command line may have to be compiled first.
  test.slow();
  const ringside = await Ringside.open(page, { quiet: false });
  await ringside.ask('Write', { value: 'blue' });
  await ringside.step(15);
  await show(page, 'Nodes and links');
  await ringside.node('C').click();
  await ringside.press('Wipe');
  await ringside.step(15);
  await ringside.press('Share');
  await expect(page.getByRole('status').filter({ hasText: 'link' })).toBeVisible();
  const summary = JSON.parse(await command('run', page.url(), '--json'));
  await show(page, 'Log');
  await expect(ringside.digest).toHaveText(summary.digest);
});

test('a damaged link is reported, and the default scenario opens', async ({ page }) => {
  await page.goto('./#AQxxxx-this-is-no-run');
  await expect(page.getByRole('alert')).toContainText('damaged');
  await expect(page.getByTitle('This run')).toContainText('A write, and a read at once');
  await expect(new Ringside(page).node('E')).toBeVisible();
  await page.getByRole('alert').getByRole('button', { name: 'Dismiss' }).click();
  await expect(page.getByRole('alert')).toHaveCount(0);
});
