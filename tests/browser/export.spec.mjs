// Export of links, scenarios, pictures, reports, series, histories and alert rules, and import of files.
import { readFileSync } from 'node:fs';
import { WIDTHS } from './axe.mjs';
import { expect, runFor, test } from './clock.mjs';
import { ringside as ringsideRun } from './command.mjs';
import { dropFile } from './files.mjs';
import { Ringside, show, unfold } from './ringside.mjs';

/** Opens the dialog. */
async function openExport(page) {
  await new Ringside(page).click('Export a report or a file');
  const dialog = page.getByRole('dialog', { name: 'Export' });
  await unfold(dialog);
  return dialog;
}

/** Clicks a button of the dialog that saves a file; returns its name and its bytes. */
async function save(page, name) {
  const dialog = page.getByRole('dialog', { name: 'Export' });
  if (!(await dialog.isVisible())) await openExport(page);
  return savedBy(dialog.getByRole('button', { name, exact: true }));
}

async function saveScenario(page) {
  const file = await save(page, 'Save scenario');
  await page.keyboard.press('Escape');
  return file;
}

async function savedBy(button) {
  const downloading = button.page().waitForEvent('download', { timeout: 60_000 });
  await button.click();
  const download = await downloading;
  const path = await download.path();
  return { name: download.suggestedFilename(), path, bytes: readFileSync(path) };
}

/** A run with a write and a crash by hand. */
async function aRunByHand(page) {
  const ringside = await Ringside.open(page, { quiet: false });
  // With the log, each step is one event.
  await show(page, 'Log');
  await ringside.step(30);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.step(30);
  await ringside.actOn('B', 'Crash');
  await show(page, 'Log');
  await ringside.step(40);
  return ringside;
}

test('a scenario that is saved and dropped on the app leads to the same digest at the same time', async ({
  page,
}) => {
  test.slow();
  const ringside = await aRunByHand(page);
  const [digest, clock] = [await ringside.digestText(), await ringside.clock.innerText()];
  const file = await saveScenario(page);
  expect(file.name).toMatch(/^ringside-.*\.json$/);
  const scenario = JSON.parse(file.bytes);
  expect(scenario.events.map((event) => Object.keys(event.do)[0])).toEqual(['ask', 'crash']);

  await dropFile(page, file.name, file.bytes.toString());
  await expect(page.getByRole('status').filter({ hasText: 'is open' })).toBeVisible();
  await runFor(page, 500);
  await expect(ringside.clock).toHaveText(clock);
  await ringside.click('Reset');
  await ringside.pause();
  await expect(ringside.clock).toContainText('0.000');
  await show(page, 'Log');
  await ringside.button('Step').evaluate(async (step, digest) => {
    const shown = document.querySelector('[aria-label=Digest]');
    for (let steps = 0; steps < 4_000 && shown.textContent.trim() !== digest; steps += 1) {
      step.click();
      await globalThis.testClock.idle();
    }
  }, digest);
  await expect(ringside.digest).toHaveText(digest);
  await expect(ringside.clock).toHaveText(clock);

  // The command line reads the same file.
  const until = `${Number.parseFloat(clock.replace(/\s/g, '')) * 1e6}us`;
  const summary = JSON.parse(await ringsideRun('run', file.path, '--until', until, '--json'));
  expect(summary.title).toBe(scenario.title);
});

test('files are refused with the place of the error, and opened by a drop and by a button', async ({ page }) => {
  const ringside = await aRunByHand(page);
  const digest = await ringside.digestText();
  const scenario = JSON.parse((await saveScenario(page)).bytes);
  await test.step('a file that is no scenario leaves the run as it is', async () => {
    await dropFile(page, 'odd.json', '{"format": 2,\n "title": oops}');
    const notice = page.getByRole('status').filter({ hasText: 'odd.json was not opened' });
    await expect(notice).toContainText('line 2');
    const cluster = { ...scenario.cluster, r: 9 };
    await dropFile(page, 'many.json', JSON.stringify({ ...scenario, cluster }));
    await expect(page.getByText('many.json was not opened')).toContainText('cluster');
    await show(page, 'Log');
    await expect(ringside.digest).toHaveText(digest);
  });
  await test.step('one with a byte order mark is read, and a refused command of its schedule is reported', async () => {
    const join = { ...scenario, saved_at: undefined, events: [{ at: '10ms', do: { join: 'F' } }] };
    await dropFile(page, 'join.json', `\ufeff${JSON.stringify(join)}`);
    await expect(ringside.node('B')).toHaveAccessibleName(/up/);
    await ringside.pause();
    const notice = page.getByRole('status').filter({ hasText: 'The scheduled command “let F join” at 0.010 s' });
    for (let step = 0; step < 20 && !(await notice.isVisible()); step += 1) await ringside.step(10);
    await expect(notice).toContainText('gossip, which is off');
  });
  await test.step('a button opens one as well', async () => {
    await ringside.click('Edit or open a scenario');
    const choosing = page.waitForEvent('filechooser');
    await page.getByRole('button', { name: 'Open a scenario file' }).click();
    const buffer = Buffer.from(JSON.stringify({ ...scenario, title: 'From my desk', seed: 77 }));
    await (await choosing).setFiles({ name: 'mine.json', mimeType: 'application/json', buffer });
    await expect(page.getByTitle('This run', { exact: true })).toContainText('From my desk');
    await show(page, 'This run');
    await expect(page.getByRole('textbox', { name: 'Seed' })).toHaveValue('77');
    await expect(ringside.node('A')).toBeVisible();
  });
});

test('a run is saved as pictures, a series, a history, a log, reports and rules', async ({ page }) => {
  test.slow();
  const ringside = await aRunByHand(page);
  const [digest, clock] = [await ringside.digestText(), await ringside.clock.innerText()];

  await test.step('a picture of the ring as SVG and as PNG', async () => {
    const svg = await save(page, 'Save as SVG');
    expect(svg.name).toMatch(/-ring\.svg$/);
    const text = svg.bytes.toString();
    for (const part of ['<svg xmlns', '<path', '>A<', '>down<', 'font-family']) {
      expect(text).toContain(part);
    }
    const isWell = await page.evaluate((text) => {
      const read = new DOMParser().parseFromString(text, 'image/svg+xml');
      return read.querySelector('parsererror') === null;
    }, text);
    expect(isWell).toBe(true);
    const png = await save(page, 'Save as PNG');
    expect(png.name).toMatch(/-ring\.png$/);
    expect(png.bytes.subarray(1, 4).toString()).toBe('PNG');
    expect(png.bytes.length).toBeGreaterThan(20_000);
  });

  await test.step('the series is that of the run, with units in its head', async () => {
    const now = Number.parseFloat(clock.replace(/\s/g, '')) * 1e3;
    const file = await save(page, 'Save series as CSV');
    expect(file.name).toMatch(/-series\.csv$/);
    const [head, ...rows] = file.bytes.toString().trim().split('\n').map((row) => row.split(','));
    expect(head).toEqual(expect.arrayContaining(['from_ms', 'to_ms', 'stale_share']));
    expect(rows.length).toBeGreaterThan(0);
    for (const row of rows) expect(row).toHaveLength(head.length);
    // The last window is the one in which the run stands.
    const [from, to] = ['from_ms', 'to_ms'].map((name) => Number(rows.at(-1)[head.indexOf(name)]));
    expect(from).toBeLessThanOrEqual(now);
    expect(to).toBeGreaterThanOrEqual(Math.floor(now));
  });

  await test.step('the command line checks the history, and the log has clocks', async () => {
    const history = await save(page, 'Save history');
    expect(history.name).toMatch(/-history\.jsonl$/);
    const verdict = JSON.parse(await ringsideRun('check', history.path, '--json'));
    expect(verdict.linearizable).toBe(true);
    expect(verdict.keys).toBeGreaterThan(0);
    const log = await save(page, 'Save ShiViz log');
    expect(log.name).toMatch(/-shiviz\.log$/);
    const lines = log.bytes.toString().trim().split('\n');
    expect(lines.length % 2).toBe(0);
    const [, host, clock] = lines[0].match(/^(\S*) ({.*})$/);
    expect(JSON.parse(clock)[host]).toBe(1);
    // The button has lost the focus while it was disabled.
    await page.keyboard.press('Escape');
    await expect(page.getByRole('dialog', { name: 'Export' })).toBeHidden();
    await openExport(page);
    expect(log.bytes.toString()).toContain('you');
  });

  await test.step('the alert rules are those of the command line, in each format and for each store', async () => {
    const scenario = await saveScenario(page);
    const rules = await save(page, 'Save rules');
    expect(rules.name).toMatch(/-prometheus-cassandra\.yml$/);
    expect(rules.bytes.toString()).toContain('- alert: Cassandra');
    expect(rules.bytes.toString().trim()).toBe((await ringsideRun('export', 'prometheus', scenario.path)).trim());

    const dialog = page.getByRole('dialog', { name: 'Export' });
    await dialog.getByRole('combobox', { name: 'Format' }).selectOption('Grafana');
    await dialog.getByRole('combobox', { name: 'Store' }).selectOption('Riak');
    await expect(dialog.getByText('A dashboard with each SLO')).toContainText('Riak counts');
    const dashboard = await save(page, 'Save rules');
    expect(dashboard.name).toMatch(/-grafana-riak\.json$/);
    expect(JSON.parse(dashboard.bytes).panels.length).toBeGreaterThan(0);
    expect(dashboard.bytes.toString()).toContain('riak_');
  });

  await test.step('a report is one page or Markdown', async () => {
    const html = await save(page, 'Save as HTML');
    expect(html.name).toMatch(/-report\.html$/);
    const text = html.bytes.toString();
    expect(text).toMatch(/^<!DOCTYPE html>/);
    expect(text).toContain('<svg');
    expect(text).not.toContain('<script');
    expect(text).toContain(digest);
    const markdown = await save(page, 'Save as Markdown');
    expect(markdown.name).toMatch(/-report\.md$/);
    const one = markdown.bytes.toString();
    expect(one).toContain(digest);
    expect(one).toContain(`](<${new URL('.', page.url()).href}#`);
    expect(one).not.toContain('two runs compared');
  });

  await test.step('a chart of the open view, as PNG', async () => {
    await page.keyboard.press('Escape');
    await ringside.look('Staleness');
    await ringside.viewIsComplete();
    const dialog = await openExport(page);
    expect((await save(page, 'Save as SVG')).bytes.toString()).not.toMatch(/>(SLOs|Details)</);
    await dialog.getByRole('combobox', { name: 'Picture of' }).selectOption({ label: 'The picture alone' });
    const chart = await save(page, 'Save as PNG');
    expect(chart.name).toMatch(/-staleness-picture\.png$/);
    expect(chart.bytes.subarray(1, 4).toString()).toBe('PNG');
  });

  await test.step('a report compares both runs of the Twins view', async () => {
    await page.keyboard.press('Escape');
    await ringside.look('Twins');
    await expect(ringside.picture).toHaveAccessibleName(/reads were stale/);
    const both = (await save(page, 'Save as Markdown')).bytes.toString();
    expect(both.split('\n')[0]).toContain('two runs compared');
    expect(both).toContain(digest);
    await show(page, 'Log');
    await expect(ringside.digest).toHaveText(digest);
  });
});

test('the dialog fits, and the head stays in its lines', async ({ page }) => {
  await Ringside.open(page);
  await openExport(page);
  for (const viewport of WIDTHS) {
    await page.setViewportSize(viewport);
    const head = await page.locator('header').first().boundingBox();
    // Two lines: the controls, and the description with its button.
    if (viewport.width > 1000) expect(head.height).toBeLessThan(72);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(viewport.width);
  }
});
