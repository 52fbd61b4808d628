// Merkle trees: an exchange from the roots down to the key that is repaired.
import { expect, runUntilText, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

test('a lost write is found level by level, and the details have the key and the messages', async ({ page }) => {
  test.slow();
  const ringside = await Ringside.open(page);
  await page.keyboard.press('h');
  await ringside.click('Add 200 keys and lose a write');
  await runUntilText(ringside.sentence, 'missed the write');
  await ringside.click('Compare the trees');
  await runUntilText(ringside.sentence, 'Now both trees have the same root.', { timeout: 90_000 });
  await ringside.pause();
  await expect(ringside.picture).toHaveAccessibleName(/Level 0: the hashes differed, and now both are \w{3}.*This leaf has the key/);

  // The clock stands still, so the replay is paused at the very beginning of the exchange.
  await ringside.click('Watch again');
  await ringside.pause();
  for (const words of ['the roots: different', 'to level 1', 'to level 2']) {
    await ringside.click('Next comparison');
    await expect(ringside.sentence).toContainText(words);
  }
  await ringside.click('Previous');
  await expect(ringside.sentence).toContainText('to level 1');
  await expect(ringside.picture).toHaveAccessibleName(/Level 0: \w{3} and \w{3}/);

  await page.keyboard.press('End');
  await ringside.click('Details');
  const keys = page.getByRole('table', { name: 'Keys that differ' });
  await expect(keys.getByRole('row').nth(1)).toContainText(/delivered to [A-E] at/);
  const messages = page.getByRole('table', { name: 'Messages of the exchange' });
  await expect(messages.getByRole('row').nth(1)).toContainText(/roots?/);
  await expect(messages).toContainText('1 key with versions');
});
