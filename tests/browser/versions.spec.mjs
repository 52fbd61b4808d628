// Versions: siblings stand side by side with their vector clocks, and merging them is a read and a write.
import { expect, test } from '@playwright/test';
import { violations } from './axe.mjs';
import { Ringside } from './ringside.mjs';

const SLOWLY = { timeout: 45_000 };

/** Opens Versions, and takes its offer to make a conflict. */
async function openConflict(page) {
  const ringside = await Ringside.open(page, { fragment: '#?scenario=healthy&speed=1-5', quiet: false });
  await ringside.look('Versions');
  await ringside.press('Make a conflict');
  await expect(ringside.picture).toHaveAccessibleName(/sibling[^]*sibling/, SLOWLY);
  return ringside;
}

test('siblings are merged by the button in the picture', async ({ page }) => {
  const ringside = await openConflict(page);
  await expect(ringside.picture).toHaveAccessibleName(/vector clock[^]*vector clock/);
  await page.getByRole('button', { name: /^Merge them/ }).click(SLOWLY);
  await expect(ringside.sentence).toContainText('so one version is left', SLOWLY);
  await expect(page.getByRole('button', { name: /^Merge them/ })).toBeHidden();
});

test('the details list all versions, and merge siblings by hand', async ({ page }) => {
  const ringside = await openConflict(page);
  await ringside.press('Details');
  const rows = page.getByRole('table', { name: 'All versions, newest first' }).getByRole('row');
  await expect(ringside.details).toContainText('it would have dropped');
  const field = page.getByRole('textbox', { name: 'Or merge by hand' });
  await field.fill('both of them', SLOWLY);
  expect(await violations(page)).toEqual([]);
  await field.press('Enter');
  await expect(rows.nth(1)).toContainText(/both of them.*[A-E]:\d.*; acknowledged/, SLOWLY);
  await expect(ringside.picture).toContainText('both of them');
  await expect(field).toBeHidden();
});
