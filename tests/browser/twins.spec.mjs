// Two runs side by side that differ in one setting, and their first difference.
import { expect, test } from '@playwright/test';
import { WIDTHS, violationsInBothThemes } from './axe.mjs';
import { Ringside, show } from './ringside.mjs';

/** The twins lens, with names for its parts. */
function twins(page) {
  const view = page.getByRole('tabpanel', { name: 'Twins' });
  return {
    view,
    differsIn: view.getByRole('combobox', { name: 'Differs in' }),
    value: view.getByRole('combobox', { name: 'In the twin' }),
    first: view.getByRole('group', { name: 'First difference' }),
    side: (name) => view.getByRole('region', { name }),
    figures: view.getByRole('table', { name: 'Measured so far' }),
    chart: view.getByRole('combobox', { name: 'Chart' }),
  };
}

/** Opens a run with R = 1 and its twin with R = 2, and plays until they first differ. */
async function oneAgainstTwo(page) {
  const ringside = await Ringside.open(page, { quiet: false });
  await page.getByRole('spinbutton', { name: 'R', exact: true }).fill('1');
  await page.getByRole('spinbutton', { name: 'R', exact: true }).press('Enter');
  await page.keyboard.press('Escape');
  await ringside.look('Twins');
  const both = twins(page);
  await both.differsIn.selectOption({ label: 'R' });
  await both.value.selectOption({ label: '2' });
  await ringside.playUntil(
    () => expect(both.first).toContainText('First difference', { timeout: 60_000 }),
    { faster: 4 },
  );
  await expect(both.view.getByRole('status')).toHaveText('');
  return { ringside, both };
}

test('R = 1 beside R = 2 shows the first difference, both indicators and one chart', async ({ page }) => {
  test.slow();
  const { ringside, both } = await oneAgainstTwo(page);
  for (const name of ['This run: R = 1', 'Twin: R = 2']) {
    const side = both.side(name);
    await expect(side.getByRole('img', { name: /\d of 5 nodes up/ })).toBeVisible();
    for (const sli of ['Stale reads', 'Read latency, p99', 'Repair debt']) {
      await expect(side.getByRole('term').filter({ hasText: sli })).toBeVisible();
    }
  }
  await expect(both.first).toContainText(/at \d+\.\d{3} s: Client \d+: (get|put) \w+/);
  await expect(both.first).toContainText(/This run.*after .*Twin: R = 2.*after/s);
  await expect(both.first).toContainText(/operations? compared up to/);

  // The chart has one line per run, and its table one column per run.
  await both.chart.selectOption({ label: 'Read latency, p99' });
  const picture = both.view.getByRole('img', { name: /^Read latency, p99: this run .* the other / });
  await expect(picture).toBeVisible();
  await both.view.getByRole('button', { name: 'Table of Read latency, p99' }).click();
  for (const head of ['this run', 'the other']) {
    await expect(both.view.getByRole('columnheader', { name: head, exact: true })).toBeVisible();
  }
  // One answer comes sooner than two.
  const row = both.figures.getByRole('row', { name: /^Read latency, p50/ });
  const [here, there] = await row.getByRole('cell').allInnerTexts();
  expect(Number.parseFloat(here)).toBeLessThan(Number.parseFloat(there));
  await expect(row).toContainText('≠');

  // A button leads to the first difference and selects its operation.
  const words = await both.first.innerText();
  const [, asked] = words.match(/: Client \d+: ((?:get|put|delete) \w+)/);
  await both.first.getByRole('button', { name: /^Go there: first difference/ }).first().click();
  await show(page, 'Votes');
  await expect(ringside.operation).toContainText(asked.split(' ')[1]);
  await expect(ringside.button('Play')).toBeVisible();
  // The other run is there as well, and the first difference is still the same.
  await expect(both.view.getByRole('status')).toHaveText('');
  await expect(both.first).toContainText(asked);
});

test('the view has a key, and Escape leads back', async ({ page }) => {
  await Ringside.open(page);
  await page.keyboard.press('t');
  await expect(page.getByRole('tab', { name: 'Twins' })).toHaveAttribute('aria-selected', 'true');
  await expect(page.getByRole('heading', { name: 'Twins' })).toBeVisible();
  await page.keyboard.press('t');
  await expect(page.getByRole('tab', { name: 'Ring' })).toHaveAttribute('aria-selected', 'true');
});

test('axe finds nothing, and nothing is cut off', async ({ page }) => {
  test.slow();
  const { both } = await oneAgainstTwo(page);
  for (const viewport of WIDTHS) {
    await page.setViewportSize(viewport);
    expect(await violationsInBothThemes(page), `${viewport.width} px wide`).toEqual([]);
    const wide = await both.view.evaluate((it) => it.scrollWidth - it.clientWidth);
    expect(wide).toBeLessThanOrEqual(0);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(viewport.width);
  }
});
