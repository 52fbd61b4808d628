// "All messages": the pages of a run, by keyboard.
import { expect, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

test('"All messages" turns its pages and hides kinds by keyboard', async ({ page }) => {
  const ringside = await Ringside.open(page);
  for (const request of ['Write', 'Read', 'Write']) {
    await ringside.click(request);
    await ringside.stepToTheEnd();
  }
  await page.getByRole('tab', { name: 'Messages', exact: true }).click();
  const view = page.getByRole('region', { name: 'Messages', exact: true });
  const button = (name) => view.getByRole('button', { name, exact: true });

  await button('All messages').press('Enter');
  await expect(button('All messages')).toBeFocused();
  await expect(button('Later')).toBeDisabled();
  await button('Earlier').press('Enter');
  await expect(button('Later')).toBeEnabled();
  await button('Latest').press('Enter');
  await expect(button('Later')).toBeDisabled();

  await expect(view.getByRole('img')).toHaveAccessibleName(/a confirmation/);
  for (const kind of ['client', 'write', 'repair']) await button(kind).press('Enter');
  await expect(button('write')).toHaveAttribute('aria-pressed', 'false');
  await expect(view.getByRole('img')).not.toHaveAccessibleName(/a confirmation/);
});
