// Invariants: what the configuration promises and what has held, with the evidence, and the search for another run.
import { expect, test } from '@playwright/test';
import { violationsInBothThemes } from './axe.mjs';
import { ringside } from './command.mjs';
import { show } from './ringside.mjs';
import { Time } from './time.mjs';

/** Opens a built-in scenario, and pauses it at its beginning. */
async function open(page, scenario) {
  const time = await Time.open(page, { quiet: false, fragment: `#?scenario=${scenario}` });
  await time.pause();
  return time;
}

/** The sign that the page gives an invariant of the command line's list. */
function sign({ promised, holds, broken_at_ms: brokenAt }) {
  if (brokenAt !== null) return 'broken';
  if (!holds) return 'open';
  return promised ? 'promised, and held' : 'not promised here';
}

test('the list agrees with the command line, and a cross leads to its evidence', async ({ page }) => {
  const time = await open(page, 'not-linearizable');
  await time.playTo(7);
  const until = `${await time.us()}us`;
  await show(page, 'Promises');
  const panel = page.getByRole('region', { name: 'Invariants', exact: true });
  const listed = JSON.parse(
    await ringside('invariants', 'not-linearizable', '--key', 'cart', '--until', until, '--json'),
  );
  await expect(panel.getByRole('listitem')).toHaveCount(listed.length);
  for (const row of listed) {
    const entry = panel.getByRole('listitem').filter({ hasText: row.name });
    await expect(entry).toContainText(`${sign(row)}: `);
    if (row.why) await expect(entry).toContainText(row.why);
    if (row.exception) await expect(entry).toContainText(`Not promised here. ${row.exception}`);
  }
  expect(await violationsInBothThemes(page, { part: '.invariants' })).toEqual([]);

  const broken = listed.find((row) => row.id === 'linearizable');
  expect(broken.holds).toBe(false);
  const entry = panel.getByRole('listitem').filter({ hasText: broken.name });
  await entry.getByRole('button', { name: /^Broken first at/ }).click();
  await expect(time.why).toBeVisible();
  expect(await time.us()).toBe(Math.round(broken.broken_at_ms * 1e3));
  // What is broken later has not been broken yet at an earlier moment.
  await time.scrubTo(1_000_000);
  await show(page, 'Promises');
  await expect(entry).toBeVisible();
  await expect(panel).not.toContainText('Broken first at');
});

test('a search finds the run that the command line finds, and opens it at its moment', async ({ page }) => {
  const time = await open(page, 'latency-alone');
  await show(page, null);
  await time.press('What is promised?');
  const link = page.getByRole('button', { name: 'Find a run that breaks it: Monotonic reads' });
  await link.click();
  const dialog = page.getByRole('dialog', { name: 'Find a run' });
  const condition = dialog.getByRole('combobox', { name: 'A run in which' });
  await expect(condition.locator('option:checked')).toHaveText('a read goes back in time');
  expect(await violationsInBothThemes(page, { part: 'dialog[open]' })).toEqual([]);

  // Nothing loses a write here, so that this search goes on until it is cancelled.
  await condition.selectOption({ label: 'a write is acknowledged and then lost' });
  await dialog.getByRole('button', { name: 'Find', exact: true }).click();
  await expect(dialog.getByRole('status')).toHaveText(/^[1-9]\d* of 1.000 seeds searched$/, { timeout: 30_000 });
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await expect(dialog.getByRole('status')).toHaveText('');

  // No order of messages is asked for this, so the seeds are.
  await condition.selectOption({ label: 'a read finds nothing' });
  await dialog.getByRole('button', { name: 'Find', exact: true }).click();
  const { found } = JSON.parse(await ringside('find', 'latency-alone', 'not-found', '--json'));
  const notice = page.getByRole('status').filter({ hasText: `Seed ${found.seed}, at ` });
  await expect(notice).toContainText(found.caption, { timeout: 30_000 });
  await expect(dialog).toBeHidden();
  await show(page, 'This run');
  await expect(page.getByRole('textbox', { name: 'Seed' })).toHaveValue(String(found.seed));
  expect(await time.us()).toBe(Math.round(found.at_ms * 1e3));
  await show(page, 'Votes');
  await expect(time.operation).toContainText(/get k\d+/);
  await time.press('Undo');
  await expect(time.clock).toHaveText(/^0\./);
});

test('the promise quotes all orders as the command line does, and the shortest run can be watched', async ({ page }) => {
  const time = await open(page, 'healthy');
  await show(page, null);
  const copies = page.getByRole('region', { name: 'Copies' });
  const orders = async (r) => JSON.parse(await ringside('quorum', '--r', r, '--w', '2', '--json')).orders;
  await expect(copies).toContainText(`All ${(await orders('2')).stale_read.states} states were tried.`, { timeout: 30_000 });
  await time.press('Decrease R');
  const { stale_read: stale } = await orders('1');
  await expect(copies).toContainText(`The shortest way takes ${stale.moves} messages.`);

  await time.look('Compare');
  const last = (sizes) => page.getByRole('row').filter({ hasText: sizes }).locator('td:nth-last-child(-n + 2)');
  await expect(last('3, 2, 2')).toHaveText(['never', '7'], { timeout: 30_000 });
  await expect(last('3, 3, 3')).toHaveText(['never', 'never'], { timeout: 30_000 });

  await time.press('Show me: A read misses the last write');
  const sentence = page.getByRole('status', { name: 'What happens' });
  await expect(sentence).toContainText(stale.words[0], { timeout: 20_000 });
  await expect(sentence).toContainText('A read misses the last write.', { timeout: 60_000 });
  await expect(page.getByRole('region', { name: 'Your requests' })).toContainText(/You read\s*blue/);

  // The link of the command line shows the same.
  await page.goto(`./${stale.link}`);
  await page.reload();
  await expect(page.getByRole('region', { name: 'Your requests' })).toContainText(/You read\s*blue/);
});

test('a search tries all orders before any seed, and the invariants quote them', async ({ page }) => {
  const time = await open(page, 'healthy');
  await show(page, 'Promises');
  const entry = (name) => page.getByRole('listitem').filter({ hasText: name });
  await expect(entry('Read your writes')).toContainText('it holds in every order of one write and one read', { timeout: 30_000 });
  await expect(entry('Monotonic reads')).toContainText('It can break. The shortest way takes 7 messages.');
  await time.button('Find a run that breaks it: Monotonic reads').click();
  await page.getByRole('dialog', { name: 'Find a run' }).getByRole('button', { name: 'Find', exact: true }).click();
  await expect(page).toHaveTitle(/the new value, then the old one: N 3, R 2, W 2/, { timeout: 30_000 });
});
