// The staleness of a run: the live charts, the curve, their details, and the table of N, R and W.
import { expectNoViolations } from './axe.mjs';
import { expect, runUntilText, settle, test } from './clock.mjs';
import { ringside as command } from './command.mjs';
import { Ringside, openRun, show, unfold } from './ringside.mjs';
import { SUB_PATH } from './server.mjs';

const figure = (page, name) => page.getByRole('figure', { name, exact: true });
const curveDetails = (page) => page.getByRole('region', { name: 'How fresh is a read?', exact: true }).first();

/** Opens one of the charts of the view, and its details. */
async function openDetails(ringside, chart) {
  await ringside.look('Staleness');
  await ringside.click(chart);
  await ringside.click('Details');
  await settle(ringside.page);
}

/** Opens a scenario and pauses it at its start. */
async function openScenario(page, label) {
  const ringside = await Ringside.open(page, { quiet: false });
  await openRun(page, label);
  await ringside.click('Reset');
  await ringside.pause();
  return ringside;
}

/** Plays up to a virtual time in seconds, at ten times real time. */
async function runTo(page, seconds) {
  const ringside = new Ringside(page);
  await ringside.setSpeed('10×');
  await ringside.click('Play');
  await ringside.runPast(seconds, { timeout: 45_000 });
  await ringside.pause();
}

/** Reads a table, row by row. */
async function cells(table) {
  const rows = await table.getByRole('row').all();
  return Promise.all(rows.map((row) => row.locator('th, td').allInnerTexts()));
}

test('traffic starts at a click, and a partition shows in the live chart', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await show(page, null);
  await ringside.look('Staleness');
  await ringside.click('Start traffic');
  await ringside.click('Partition');
  const chart = figure(page, 'Over time');
  const picture = chart.getByRole('img');
  await expect(picture).toHaveText(/Stale reads.*Failed requests.*Latency.*median.*Stale replicas/);
  await ringside.setSpeed('3×');
  await runUntilText(ringside.sentence, 'gives up availability', { timeout: 20_000 });
  await runUntilText(picture, /[1-9]\d%Failed requests/);
  await expect(picture).toHaveAccessibleName(/Failed requests: [1-9]\d%.*partition/);
  await expectNoViolations(page);
});

test('a click on the stale reads opens one in its window, and the keyboard leads there and back', async ({ page }) => {
  await page.goto('./');
  const ringside = new Ringside(page);
  await ringside.look('Staleness');
  await ringside.click('Decrease W');
  await ringside.switch('Traffic').click();
  await ringside.pause();
  await runTo(page, 8);
  const window = figure(page, 'One write').getByRole('img');
  const plot = page.getByTitle('Show a stale read');
  const offer = page.locator('.offers').getByRole('button', { name: 'Show a stale read' });
  for (const open of [() => plot.click(), () => plot.press('Enter'), () => offer.press('Enter')]) {
    await open();
    await runUntilText(ringside.sentence, 'A stale read');
    await expect(window).toHaveAccessibleName(/Inconsistency window: .*stale.*Age \d/);
    await expectNoViolations(page);
    await ringside.button('Back to the chart').press('Enter');
    await settle(page);
    await expect(figure(page, 'Over time')).toBeVisible();
  }
});

test('the SLOs are drawn, and a partition raises an alert with a runbook', async ({ page }) => {
  test.slow();
  const ringside = await openScenario(page, 'A partition');
  await openDetails(ringside, 'SLOs');
  await unfold(ringside.details);
  const picture = figure(page, 'SLOs').getByRole('img');
  // Nothing was measured yet, which is not the same as fine.
  await expect(picture.getByText('no data')).toHaveCount(5);
  await expect(picture).not.toContainText(/met|%/);
  const panel = page.getByRole('region', { name: 'Details' });
  await expect(page.getByRole('switch', { name: 'Compressed window' })).toHaveAttribute(
    'aria-checked',
    'true',
  );
  await expect(panel).toContainText('1 min of the run represents 1 h (60×)');
  await expect(panel).toContainText('No alert yet');
  await runTo(page, 4);
  await expect(panel.getByRole('region', { name: 'Runbook' })).toContainText(/^Runbook\s*The network is partitioned: /);
  await runTo(page, 8);
  await expect(picture).toHaveAccessibleName(/the budget is spent/);
  await ringside.click('Over time');
  await page.getByRole('button', { name: /^Alert: / }).click();
  const alert = page
    .getByRole('list', { name: 'Active alerts' })
    .getByRole('listitem')
    .filter({ hasText: 'of writes reach all replicas' })
    .first();
  await expect(alert).toContainText(/warning|page/);
  await expect(alert).toContainText('What to check');
  await expect(alert).toContainText('Cut links');
  await expect(new Ringside(page).sentence).toContainText(/Page: /);

  await unfold(panel);
  await page.getByRole('switch', { name: 'Compressed window' }).click();
  await expect(panel).toContainText('The rules cover 1 h');
});

test('a picker opens beside its button', async ({ page }) => {
  const ringside = await openScenario(page, 'A partition');
  await openDetails(ringside, 'SLOs');
  for (const button of await page.locator('.picker-button').all()) {
    await button.click();
    const [word, card] = [await button.boundingBox(), await page.locator('.picker:popover-open').boundingBox()];
    const gap = Math.max(card.y - word.y - word.height, word.y - card.y - card.height);
    expect(gap).toBeGreaterThanOrEqual(0);
    expect(gap).toBeLessThan(20);
    await page.keyboard.press('Escape');
  }
});

test('the chart has a table, and the numbers are those of the store', async ({ page }) => {
  // The command line may have to be compiled first.
  test.slow();
  const ringside = await openScenario(page, 'Stale reads without any failure');
  await runTo(page, 20);
  await openDetails(ringside, 'Over time');
  await unfold(ringside.details);
  const rows = await cells(page.getByRole('table', { name: 'Over time' }));
  expect(rows[0].slice(0, 6)).toEqual(['at', 'Stale reads', 'Failed requests', 'Latency, reads', 'Latency, writes', 'Stale replicas']);
  expect(rows.length).toBeGreaterThan(10);
  for (const row of rows) expect(row).toHaveLength(rows[0].length);
  await expect(figure(page, 'Over time').getByRole('img')).toHaveAccessibleName(new RegExp(`Stale replicas: ${rows[1][5]} \\(R 1, W 1\\)\\.`));

  await ringside.click('Share');
  await expect(page.getByRole('status').filter({ hasText: 'link' })).toBeVisible();
  const summary = JSON.parse(await command('run', page.url(), '--json'));
  await show(page, 'Log');
  await expect(ringside.digest).toHaveText(summary.digest);
  await ringside.click('Details');
  const { reads, stale } = summary.staleness;
  expect(stale).toBeGreaterThan(0);
  await expect(page.getByRole('region', { name: 'Details' })).toContainText(
    `${stale} of ${reads} reads were stale, and ${summary.conflicts.reads} returned siblings`,
  );
});

test('an operator crashes a zone, and changes a limit', { tag: '@long' }, async ({ page }) => {
  const ringside = await openScenario(page, 'Three zones, three replicas');
  await show(page, null);
  await ringside.click('Zone 1');
  await expectNoViolations(page);
  await page.getByRole('dialog').getByRole('button', { name: 'Crash' }).click();
  await runTo(page, 3);
  await expect(page.getByRole('rowheader', { name: /down$/ })).toHaveText(['A down', 'D down']);
  await expect(page.locator('.nodes .is-down')).toHaveCount(2);
  await expectNoViolations(page);
  await ringside.click('SLOs');
  await ringside.click('150 ms');
  await ringside.click('10 ms');
  await runUntilText(ringside.sentence, 'Page: some reads have taken');
});

test('the prediction follows R, and the curve is read out in a sentence', async ({ page }) => {
  const ringside = await openScenario(page, 'Stale reads without any failure');
  await openDetails(ringside, 'After a write');
  const curve = curveDetails(page);
  const says = curve.locator('.curve-sentence');
  await expect(says).toContainText(/the prediction \(PBS\)/);
  // The worker first answers with a rough estimate, which is shown only until the full prediction replaces it.
  await expect(curve).toContainText(/trials\s*1\s000\s000/);
  const before = await says.innerText();
  expect(before).toMatch(/\d%/);
  await ringside.click('Increase R');
  await expect(says).not.toHaveText(before);
  await ringside.click('Increase R');
  await expect(says).toContainText('misses it in 0% of the cases');

  await ringside.click('Decrease R');
  await ringside.click('Decrease R');
  await expect(says).toHaveText(before);
  const readOut = page.getByRole('slider', { name: 'Show the values at' });
  await readOut.focus();
  await readOut.press('Home');
  await expect(says).toContainText('as soon as a write is acknowledged');
  await show(page, null);
  await runTo(page, 10);
  await ringside.click('Details');
  await unfold(curve);
  const rows = await cells(curve.getByRole('table'));
  expect(rows[0]).toEqual(['since the write', 'PBS', 'measured', 'interval', 'reads']);
  const seen = rows.slice(1).reduce((sum, row) => sum + Number(row[4]), 0);
  await expect(curve).toContainText(new RegExp(`reads after a write\\s*${seen}`));
  await expect(figure(page, 'After a write')).toContainText(`dots: ${seen} reads outside faults`);
});

test('Compare predicts the time that a client waits, and a click on a row applies it', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false });
  await ringside.look('Compare');
  await ringside.click('Predicted');
  const row = page.getByRole('row', { name: /^Apply R 1, W 1/ });
  // With R = 1 the coordinator may answer from its own disk, but the client is 3 ms away from it.
  const readLatency = row.getByRole('cell').nth(3);
  await expect(readLatency).toHaveText(/\d\sms$/);
  expect(Number.parseFloat(await readLatency.innerText())).toBeGreaterThanOrEqual(6);
  await readLatency.click();
  await expect(row).toHaveAttribute('aria-current', 'true');
  await expect(page.getByRole('spinbutton', { name: 'R', exact: true })).toHaveValue('1');
});

test('a key opens the view, Escape closes it, and the focus follows', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.sentence.click();
  await page.keyboard.press('s');
  const shown = (name) => page.getByRole('tabpanel', { name, exact: true });
  await expect(shown('Staleness')).toBeFocused();
  await expect(page.getByRole('region', { name: 'The ring' })).toHaveCount(0);
  await expect(ringside.button('Start traffic')).toBeVisible();
  await ringside.button('Over time').focus();
  await page.keyboard.press('Escape');
  await expect(shown('Ring')).toBeFocused();
  await expect(page.getByRole('region', { name: 'The ring' })).toBeVisible();
  await expect(ringside.node('A')).toBeVisible();
});

test('PBS predicts below a path as well, and with a preset of the paper', async ({ page }) => {
  await page.goto(SUB_PATH);
  const ringside = new Ringside(page);
  await ringside.pause();
  await ringside.look('Staleness');
  await ringside.click('After a write');
  const curve = figure(page, 'After a write').getByRole('img');
  await expect(curve).toHaveAccessibleName(/the prediction \(PBS\)/);
  await ringside.click('Decrease W');
  await show(page, 'Network');
  const latency = page.getByRole('combobox', { name: 'Delay, one way' });
  await latency.selectOption({ label: 'distant data centres' });
  await expect(curve).toHaveAccessibleName(/ [1-9]\d(\.\d)?%/);
  const far = await curve.getAttribute('aria-label');
  await latency.selectOption({ label: 'constant' });
  await expect(curve).not.toHaveAccessibleName(far);
  await expect(latency).toHaveValue('constant');
});

test('a new seed is drawn', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false });
  await show(page, 'This run');
  const seed = page.getByRole('textbox', { name: 'Seed' });
  const before = await seed.inputValue();
  await ringside.click('New seed');
  await expect(seed).not.toHaveValue(before);
  await expect(seed).toHaveValue(/^\d{1,6}$/);
});

test('axe finds nothing about the staleness of a run in trouble', { tag: '@long' }, async ({ page }) => {
  const ringside = await openScenario(page, 'Stale reads without any failure');
  await runTo(page, 6);
  await openDetails(ringside, 'After a write');
  await expectNoViolations(page);
  await ringside.click('Over time');
  await expectNoViolations(page);
  await ringside.click('SLOs');
  await expectNoViolations(page);
});
