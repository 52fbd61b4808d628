// Invariants: the workers that prove them and that search for a run.
import { expect, test } from './clock.mjs';
import { show } from './ringside.mjs';
import { Time } from './time.mjs';

/** Opens a built-in scenario, and pauses it at its beginning. */
async function open(page, scenario) {
  const time = await Time.open(page, { quiet: false, fragment: `#?scenario=${scenario}` });
  await time.pause();
  return time;
}

test('a search uses model checking before any seed, and the invariants quote its result', async ({ page }) => {
  const time = await open(page, 'healthy');
  await show(page, 'Guarantees');
  const entry = (name) => page.getByRole('listitem').filter({ hasText: name });
  await expect(entry('Read your writes')).toContainText('the guarantee holds in every interleaving of one write and one read');
  await expect(entry('Monotonic reads')).toContainText('It can break. The shortest such run takes 7 steps.');
  await entry('Monotonic reads').getByText('Monotonic reads', { exact: true }).click();
  await time.button('Find a run that breaks it: Monotonic reads').click();
  await page.getByRole('dialog', { name: 'Find a run' }).getByRole('button', { name: 'Find', exact: true }).click();
  await expect(page).toHaveTitle(/the new value, then the old one: N 3, R 2, W 2/);
});
