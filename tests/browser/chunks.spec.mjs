// The chunks of the app: a first visit loads few of them, and one that does not arrive can be asked for again.
import { expect, runUntilText, settle, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

/** The names of the program's chunks that the app asks for, in that order. */
function asked(page) {
  const names = [];
  page.on('request', (request) => {
    const name = request.url().match(/split_(\w+)\.wasm/)?.[1];
    if (name) names.push(name);
  });
  return names;
}

test.describe('on a first visit', { tag: '@release' }, () => {
  test.use({ storageState: { cookies: [], origins: [] } });

  test('only watching the opening loads no more of the app', async ({ page }) => {
    const names = asked(page);
    await page.goto('./');
    const ringside = new Ringside(page);
    await expect(ringside.button('Write')).toBeVisible();
    await runUntilText(ringside.sentence, 'a stale value', { timeout: 40_000 });
    await settle(page);
    expect(names).toEqual([]);
    await ringside.click('Write');
    await settle(page);
    expect(names.filter((name) => !['input', 'operation'].includes(name))).toEqual([]);
    // "Why?" opens the Messages view, which is in the chunk "views".
    await expect(await ringside.explain()).toContainText('write colour');
    await expect.poll(() => names).toContain('operation');
    expect(names.filter((name) => !['input', 'operation', 'views'].includes(name))).toEqual([]);
  });
});

test('a view that does not arrive says so in its place, and can be asked for again', { tag: '@release' }, async ({ page }) => {
  await page.route('**/split_views.wasm', (route) => route.abort());
  const ringside = await Ringside.open(page);
  await ringside.look('Merkle trees');
  await expect(page.getByRole('alert')).toContainText('could not be loaded');
  // The rest of the app goes on.
  await ringside.ask('Write', { value: 'blue' });
  await expect(ringside.sentence).toContainText('Ann writes blue');
  await page.unroute('**/split_views.wasm');
  await ringside.click('Try again');
  await expect(ringside.picture).toHaveAccessibleName(/^The Merkle trees of/);
});

test('without a network, the app offers no reload, and goes on when the network returns', { tag: '@release' }, async ({ page, context }) => {
  const ringside = await Ringside.open(page);
  await context.setOffline(true);
  try {
    await ringside.click('Learn');
    await expect(ringside.button('Try again').first()).toBeVisible();
    await expect(ringside.button('Runs')).toBeVisible();
    await expect(ringside.button('Reload')).toHaveCount(0);
  } finally {
    await context.setOffline(false);
  }
  await expect(page.getByRole('heading', { name: 'Learn how replication works' })).toBeVisible();
});

test('a chunk that is slow shows its progress below the top bar', { tag: '@release' }, async ({ page }) => {
  const ringside = await Ringside.open(page);
  const { promise: isReleased, resolve: release } = Promise.withResolvers();
  await page.route('**/split_puzzles.wasm', (route) => isReleased.then(() => route.continue()));
  await ringside.button('Learn').click();
  await expect(page.locator('progress.download')).toBeVisible();
  await expect(ringside.button('Runs')).toBeVisible();
  release();
  await expect(page.getByRole('heading', { name: 'Learn how replication works' })).toBeVisible();
});
