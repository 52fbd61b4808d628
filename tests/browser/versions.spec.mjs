// Versions: siblings stand side by side with their vector clocks, and merging them is a read and a write.
import { violations } from './axe.mjs';
import { expect, runUntilText, runUntilVisible, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

const SLOWLY = { timeout: 45_000 };

/** Opens Versions, and takes its offer to make a conflict. */
async function openConflict(page) {
  const ringside = await Ringside.open(page, { fragment: '#?scenario=healthy&speed=1-5', quiet: false });
  await ringside.look('Versions');
  await ringside.click('Make a conflict');
  await runUntilVisible(ringside.picture.and(page.getByRole('img', { name: /sibling[^]*sibling/ })), SLOWLY);
  return ringside;
}

test('siblings are merged by the offer under the caption', async ({ page }) => {
  const ringside = await openConflict(page);
  await expect(ringside.picture).toHaveAccessibleName(/vector clock[^]*vector clock/);
  const merge = page.getByRole('button', { name: 'Merge', exact: true });
  await runUntilVisible(merge, SLOWLY);
  await merge.click();
  await runUntilText(ringside.sentence, 'so one version is left', SLOWLY);
  await expect(merge).toBeHidden();
});

test('the details list all versions, and merge siblings by hand', async ({ page }) => {
  const ringside = await openConflict(page);
  await ringside.click('Details');
  const rows = page.getByRole('table', { name: 'All versions, newest first' }).getByRole('row');
  await runUntilText(ringside.details, 'it would have dropped');
  const field = page.getByRole('textbox', { name: 'Or merge by hand' });
  await runUntilVisible(field, SLOWLY);
  await field.fill('both of them');
  expect(await violations(page)).toEqual([]);
  await field.press('Enter');
  await runUntilText(rows.nth(1), /both of them.*[A-E]:\d.*; acknowledged/, SLOWLY);
  await expect(ringside.picture).toContainText('both of them');
  await expect(field).toBeHidden();
});

test('the view switches to last write wins, and back', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.stepToTheEnd();
  await ringside.look('Versions');
  for (const [choice, stamp] of [['Last write wins', /timestamp/], ['Vector clocks', /vector clock/]]) {
    await ringside.click(choice);
    await expect(ringside.picture).toHaveAccessibleName(stamp);
  }
});
