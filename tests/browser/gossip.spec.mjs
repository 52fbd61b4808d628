// Gossip: each node's view of another node.
import { expect, runUntilText, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

test('a partition makes the others suspect a running node, and phi crosses the threshold', async ({ page }) => {
  test.slow();
  const ringside = await Ringside.open(page);
  const playUntil = (words) =>
    ringside.playUntil(() => runUntilText(ringside.sentence, words, { timeout: 60_000 }), { faster: 0 });
  await ringside.setSpeed('3×');
  await page.keyboard.press('g');
  await expect(ringside.sentence).toContainText('Gossip is off');
  await ringside.click('Switch on: Gossip');
  await ringside.click('Play');
  await ringside.runPast(5, { timeout: 30_000 });
  await ringside.pause();

  await ringside.node('E').click();
  await ringside.click('Cut off');
  await playUntil('All other running nodes suspect E.');
  await expect(ringside.sentence).toContainText('E is running');

  await ringside.click('Details');
  const matrix = page.getByRole('table', { name: 'Each observer’s view of each subject' });
  const viewsOfA = matrix.getByRole('row', { name: /^A / }).getByRole('cell');
  await expect(viewsOfA.nth(1)).toHaveText('up');
  await expect(viewsOfA.nth(4)).toContainText('(wrong)');
  const chart = page.getByRole('figure', { name: 'How strongly A suspects E (phi)', exact: true });
  const caption = await chart.getByText(/^Silent for/).innerText();
  expect(Number(caption.match(/Phi is ([\d.]+)/)[1])).toBeGreaterThan(8);
  await chart.getByRole('button', { name: 'Table of How strongly A suspects E (phi)' }).click();
  await expect(chart.getByRole('cell').first()).toBeVisible();
  const values = (await chart.getByRole('cell').allInnerTexts()).map(Number).filter(Number.isFinite);
  expect(Math.max(...values)).toBeGreaterThan(8);

  await page.getByRole('combobox', { name: 'Subject' }).selectOption({ label: 'D' });
  await expect(page.getByRole('figure', { name: 'How strongly A suspects D (phi)', exact: true })).toBeVisible();
  await page.keyboard.press('Escape');
  await ringside.click('Heal');
  await playUntil('No node suspects E.');
});
