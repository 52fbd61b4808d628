// Compare's measured table: its worker, its files, and its layout.
import { readFileSync } from 'node:fs';
import { violations, violationsInBothThemes } from './axe.mjs';
import { expect, test } from './clock.mjs';
import { ringside as command } from './command.mjs';
import { dropFile } from './files.mjs';
import { Ringside } from './ringside.mjs';

const LOG = readFileSync(new URL('latencies.hlog', import.meta.url), 'utf8');

async function openCompare(page) {
  const ringside = new Ringside(page);
  await page.goto('./');
  await ringside.look('Compare');
  await expect(page.getByRole('table', { name: 'Choices of N, R and W' })).toBeVisible();
  return ringside;
}

test('Compare recommends a majority, and saves the table that the command prints', { tag: '@long' }, async ({ page }) => {
  test.slow();
  const ringside = await openCompare(page);
  await expect(page.locator('.measured progress')).toHaveCount(0, { timeout: 120_000 });
  await expect(ringside.sentence).toContainText('Only R 2, W 2 meets your SLOs, also with a node down.');
  await ringside.click('Use R 2, W 2');
  await expect(page.locator('tr[aria-current]')).toContainText('R 2, W 2');
  await page.getByRole('checkbox', { name: 'Partition' }).check();
  await expect(ringside.sentence).toContainText('That is the CAP theorem.');
  await page.getByRole('checkbox', { name: 'Partition' }).uncheck();

  await ringside.click('Details');
  const save = async (name) => {
    const downloading = page.waitForEvent('download');
    await ringside.click(name);
    return readFileSync(await (await downloading).path(), 'utf8');
  };
  const [, app, link] = (await save('Save as Markdown')).match(/\(<(.*)(#.*)>\)/);
  expect((await save('Save as CSV')).replaceAll(app, '')).toBe(await command('compare', link, '--csv'));
  expect(await violationsInBothThemes(page)).toEqual([]);
  await ringside.click('Details');

  await page.getByRole('button', { name: /of writes fail/ }).first().click();
  await expect(ringside.button('Over time')).toHaveAttribute('aria-pressed', 'true');
  await ringside.click('Back to my run and the table');
  await expect(page.locator('tr[aria-current]')).toContainText('R 2, W 2');

  await page.setViewportSize({ width: 360, height: 740 });
  await ringside.click('Two down');
  await expect(page.getByRole('table').getByRole('checkbox')).toHaveAccessibleName('Two down');
  expect(await page.locator('.measured').evaluate((pane) => pane.scrollWidth - pane.clientWidth)).toBe(0);
  expect(await violations(page)).toEqual([]);
});

test('a dropped latency log changes the measured waits', async ({ page }) => {
  const ringside = await openCompare(page);
  const writeWait = page.locator('tr[aria-current] td').nth(2);
  await expect(writeWait).toHaveText(/^[6-9]\d\sms$/);
  await dropFile(page, 'latencies.hlog', LOG);
  const network = ringside.group('Network');
  await expect(network.getByRole('alert')).toContainText('does not name the unit of its times');
  await network.getByRole('combobox', { name: 'Time unit' }).selectOption('microseconds');
  await expect(network).toContainText('HdrHistogram log, 2 tags, 3 intervals, microseconds');
  await expect(writeWait).toHaveText(/^1?\d\sms$/);
});
