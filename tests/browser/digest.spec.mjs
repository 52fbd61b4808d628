// The same run has the same digest in the built app and in the native program.
import { expect, test } from './clock.mjs';
import { ringside as command } from './command.mjs';
import { Ringside, show } from './ringside.mjs';

test('the app and the command line see the same run, to the last byte', { tag: '@quick' }, async ({ page }) => {
  // The command line may have to be compiled first.
  test.slow();
  const ringside = await Ringside.open(page, { quiet: false });
  await ringside.ask('Write', { value: 'blue' });
  await ringside.step(15);
  await ringside.actOn('C', 'Wipe');
  await ringside.step(15);
  await ringside.click('Share');
  await expect(page.getByRole('status').filter({ hasText: 'link' })).toBeVisible();
  const summary = JSON.parse(await command('run', page.url(), '--json'));
  await show(page, 'Log');
  await expect(ringside.digest).toHaveText(summary.digest);
});
