// Two runs side by side that differ in one setting, and their first difference.
import { expect, runUntilText, test } from './clock.mjs';
import { Ringside, unfold } from './ringside.mjs';

test('R = 1 beside R = 2: the details have the figures of both, and lead to the first difference', async ({ page }) => {
  test.slow();
  const ringside = await Ringside.open(page, { quiet: false });
  await ringside.click('Decrease R');
  await ringside.look('Twins');
  await ringside.click('Details');
  await page.getByRole('combobox', { name: 'Differs in' }).selectOption({ label: 'R' });
  await page.getByRole('combobox', { name: 'In the twin' }).selectOption({ label: '2' });
  await expect(ringside.picture).toHaveAccessibleName(/^R 1: [^]*R 2: /);
  await unfold(ringside.details);
  const latencies = page.getByRole('table', { name: 'Figures that differ' }).getByRole('row', { name: /^Read latency, median/ }).getByRole('cell');
  const reads = page.getByRole('row', { name: /^Reads that met their quorum/ }).getByRole('cell').first();
  await ringside.playUntil(() => runUntilText(reads, /\d\d/, { timeout: 60_000 }), { faster: 4 });

  // One answer comes sooner than two.
  const [here, there] = (await latencies.allInnerTexts()).map(Number.parseFloat);
  expect(here).toBeLessThan(there);

  const [, key] = (await ringside.details.innerText()).match(/First differen.*: Client \d+: (?:read|write) (\w+)/);
  await ringside.click('Go there');
  await expect(await ringside.explain()).toContainText(key);
  await expect(ringside.button('Play')).toBeVisible();
});

test('the view has a key, which also leads back', async ({ page }) => {
  await Ringside.open(page);
  await page.keyboard.press('t');
  await expect(page.getByRole('tab', { name: 'Twins' })).toHaveAttribute('aria-selected', 'true');
  await expect(page.getByRole('region', { name: 'Twins' })).toBeVisible();
  await page.keyboard.press('t');
  await expect(page.getByRole('tab', { name: 'Ring' })).toHaveAttribute('aria-selected', 'true');
});
