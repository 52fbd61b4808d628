// The advisor: from measured latencies to a choice of N, R and W, and to a run that shows it.
import { readFileSync } from 'node:fs';
import { violationsInBothThemes } from './axe.mjs';
import { expect, test } from './clock.mjs';
import { dropFile } from './files.mjs';
import { Ringside, show } from './ringside.mjs';

const LOG = readFileSync(new URL('latencies.hlog', import.meta.url), 'utf8');

const advisor = (page) =>
  page.getByRole('region', { name: 'Compare', exact: true });
const choices = (page) => page.getByRole('region', { name: 'Choices of N, R and W' });

/** Drops the log, names its unit and sets an SLO that some choices meet. */
async function openLog(page) {
  const ringside = await Ringside.open(page, { quiet: false });
  await dropFile(page, 'latencies.hlog', LOG);
  const network = ringside.group('Network');
  await expect(network.getByRole('alert')).toContainText('does not name the unit of its times');
  await network.getByRole('combobox', { name: 'Time unit' }).selectOption('microseconds');
  await expect(network).toContainText('HdrHistogram log, 2 tags, 3 intervals, microseconds');
  await show(page, null);
  await ringside.look('Compare');
  await ringside.click('My latencies');
  const view = advisor(page);
  await view.getByRole('combobox', { name: 'Latencies' }).selectOption('This run’s network');
  await view.getByText(/^My cluster and SLO/).click();
  const slo = view.getByRole('textbox', { name: 'SLO' });
  await slo.fill('99% fresh after 50ms, read p99 <= 8ms');
  await slo.press('Enter');
  await expect(choices(page)).toContainText('after 50 ms');
  // The last of several answers, each with more trials.
  await expect(view).toContainText(/from 100\s000 trials each/);
  await expect(view).toContainText(/\d+ choices meet the SLO/);
  return ringside;
}

/** The figures of a row by the names of their columns: the predicted one, and the measured one if there is one. */
async function figures(page, row) {
  const heads = choices(page).locator('thead button');
  const names = await heads.evaluateAll((all) => all.map((head) => head.getAttribute('aria-label')));
  const cells = await row.getByRole('cell').allInnerTexts();
  return Object.fromEntries(names.map((name, place) => [name, cells[place].trim().split('\n')]));
}

const upperMs = (text) => Number.parseFloat(text.split('–').at(-1).replace('measured', ''));

test('a log that is dropped leads to the cheapest choice, whose run does what was predicted', async ({
  page,
}) => {
  test.slow();
  const ringside = await openLog(page);
  const first = choices(page).locator('tbody tr').first();
  await expect(first).toContainText('yes');
  const best = first.getByRole('button');
  const [n, r, w] = (await best.innerText()).split(', ');
  await expect(advisor(page)).toContainText(`The cheapest is N = ${n}, R = ${r}, W = ${w}.`);
  await best.click();
  await expect(best).toHaveAttribute('aria-pressed', 'true');
  const details = page.getByRole('region', { name: `N = ${n}, R = ${r}, W = ${w}` });
  await expect(details.getByRole('listitem')).toHaveCount(5);

  await details.getByRole('button', { name: 'Run it' }).click();
  await expect(first).toHaveAttribute('aria-current', 'true');
  await ringside.setSpeed('10×');
  await ringside.runPast(20, { timeout: 45_000 });
  await ringside.pause();
  const seen = await figures(page, first);
  for (const name of ['slowest 1% of reads', 'slowest 1% of writes']) {
    const [predicted, measured] = seen[name].map(upperMs);
    expect(measured).toBeGreaterThan(predicted * 0.6);
    expect(measured).toBeLessThan(predicted * 1.4);
  }
  expect(seen['stale reads right after a write'][1]).toMatch(/^of all reads: \d.*%$/);

  // The measured figures stay when another choice runs, and the two can be compared.
  const other = choices(page).locator('tbody tr').nth(1);
  await other.getByRole('button').click();
  await page.getByRole('button', { name: 'Run it' }).click();
  await expect(other).toHaveAttribute('aria-current', 'true');
  expect((await figures(page, first))['slowest 1% of reads']).toEqual(seen['slowest 1% of reads']);
  await best.click();
  await page.getByRole('button', { name: 'Compare', exact: true }).click();
  await expect(page.getByRole('region', { name: 'Twins' })).toBeVisible();
  await expect(ringside.picture).toHaveAccessibleName(/reads were stale/);
});

test('the choices can be sorted and saved, and axe finds nothing', async ({ page }) => {
  await openLog(page);
  const head = choices(page).getByRole('columnheader', { name: 'slowest 1% of writes' });
  await page.getByRole('button', { name: /^Show all/ }).click();
  await head.getByRole('button').press('Enter');
  await expect(head).toHaveAttribute('aria-sort', 'ascending');
  const rows = await choices(page).locator('tbody tr').all();
  const all = await Promise.all(rows.map((row) => figures(page, row)));
  const sorted = all.map((row) => upperMs(row['slowest 1% of writes'][0]));
  expect(sorted).toEqual([...sorted].sort((one, other) => one - other));
  expect(await violationsInBothThemes(page)).toEqual([]);

  const downloading = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save as CSV' }).click();
  const csv = readFileSync(await (await downloading).path(), 'utf8');
  expect(csv.trim().split('\n')).toHaveLength(rows.length + 1);
});
