// What a lecture on Dynamo shows: ten demonstrations, each within four acts. An act is a click, a choice or a typed
// field; to wait is none.
import { expect, test } from '@playwright/test';
import { Ringside, openRun, show, within } from './ringside.mjs';

const MOST_ACTS = 4;

/** A page on which every act is counted. */
class Demonstration extends Ringside {
  acts = 0;

  /** Opens the page as somebody finds it who works with all controls, at a speed such as '1' or '1-30'. */
  static async begin(page, speed) {
    await page.addInitScript((speed) => localStorage.setItem('ringside.speed', speed), speed);
    await page.goto('./#?scenario=healthy');
    await expect(page.getByRole('main')).toBeVisible();
    await show(page, 'Votes');
    return new Demonstration(page);
  }

  count() {
    this.acts += 1;
    expect(this.acts, 'acts').toBeLessThanOrEqual(MOST_ACTS);
  }

  async press(name) {
    this.count();
    // After a cut the view turns to the load's failed operations, on other keys. A slow machine would see that first.
    if (name === 'Partition') await within(this.page, 'Votes', () => this.hold());
    await super.press(name);
  }

  async hold() {
    const follow = this.button('Follow');
    if ((await follow.getAttribute('aria-pressed')) === 'true') await follow.click();
    await expect(follow).toHaveAttribute('aria-pressed', 'false');
  }

  async look(name) {
    this.count();
    await super.look(name);
  }

  async type(field, text) {
    this.count();
    await within(this.page, 'Another value or key', () => this.page.getByRole('textbox', { name: field, exact: true }).fill(text));
  }

  async choose(title) {
    this.count();
    await openRun(this.page, title);
  }

  /** Waits for the result of the latest operation. */
  async ends(words) {
    await expect(this.operation.locator('.outcome')).toContainText(words, { timeout: 20_000 });
  }
}

test('consistent hashing: another key has its own place and its own replicas', async ({ page }) => {
  const shown = await Demonstration.begin(page, '1');
  await shown.look('Ranges');
  const ring = page.getByRole('img', { name: /^A ring of 5 nodes/ });
  await expect(ring).toHaveAccessibleName(/The key colour lies at .* its replicas are C, E, A\./);
  await shown.type('Key', 'cart');
  await expect(ring).toHaveAccessibleName(/The key cart lies at .* its replicas are (?!C, E, A\.)/);
  await show(page, 'Votes');
  await expect(shown.replicas.getByRole('row')).toHaveCount(3);
});

test('a put with W = 2 lights two lamps, and the next one has another value', async ({ page }) => {
  const shown = await Demonstration.begin(page, '1');
  await shown.press('Write');
  await shown.ends('ok: 2 of 3 replicas acknowledged, 2 needed');
  await show(page, 'Votes');
  expect(await shown.litLamps()).toBe(2);
  await expect(shown.operation).toContainText('put colour = blue');
  await shown.press('Write');
  await expect(shown.operation).toContainText('put colour = yellow');
});

test('a partition splits the replicas of the key', async ({ page }) => {
  const shown = await Demonstration.begin(page, '1');
  await shown.press('Partition');
  await expect(shown.ring).toHaveAccessibleName(/cut: .*A.* \| C, E/);
});

test('a put fails on the side of too few replicas', async ({ page }) => {
  const shown = await Demonstration.begin(page, '1');
  await shown.press('Partition');
  await shown.press('Put through A');
  await shown.ends('failed: only 1 of 3 replicas answered in time, 2 needed');
});

test('under a sloppy quorum the same put succeeds, once the cut is noticed', async ({ page }) => {
  const shown = await Demonstration.begin(page, '1');
  const quorums = await shown.openGroup('Quorum rules');
  await quorums.getByRole('radio', { name: 'sloppy' }).check();
  await quorums.locator('.need').getByRole('button').click();
  await show(page, 'Votes');
  await shown.press('Partition');
  await shown.press('Run on until they notice');
  await expect(shown.node('A')).toHaveAccessibleName(/believes C, E to be down/);
  await shown.press('Put through A');
  await shown.ends(/^ok: 1 replica and 1 stand-in acknowledged/);
  await show(page, 'Votes');
  await expect(shown.operation.getByRole('list', { name: /Hints/ })).toContainText(/keeps it for C/);
});

test('hinted handoff brings a replica the write that it missed', async ({ page }) => {
  const shown = await Demonstration.begin(page, '1');
  await shown.choose('Hinted handoff');
  await shown.press('Partition');
  const [first] = await shown.replicasOfTheKey();
  await shown.press(`Put through ${first}`);
  await shown.ends(/^ok: 2 of 3/);
  const caused = shown.operation.getByRole('list', { name: /Hints/ });
  await expect(caused).toContainText('keeps it for');
  await shown.press('Heal');
  await expect(caused).toContainText('handed over', { timeout: 20_000 });
});

test('two puts at once are siblings, and their clocks say why', async ({ page }) => {
  // At this speed, the second one is sent while the messages of the first one are on their way.
  const shown = await Demonstration.begin(page, '1-30');
  await shown.press('Put through C');
  await shown.press('Put through A');
  await show(page, 'Votes');
  await expect(shown.replicas.getByRole('row').first()).toContainText(/blue.*yellow|yellow.*blue/);
  await shown.look('Versions');
  await expect(page.getByText('2 siblings, on all replicas')).toBeVisible();
  await expect(page.getByText(/^concurrent: /)).toBeVisible();
});

test('siblings are resolved by a put that has seen both', async ({ page }) => {
  const shown = await Demonstration.begin(page, '1-30');
  await shown.press('Put through C');
  await shown.press('Put through A');
  await shown.look('Versions');
  await expect(page.getByText('2 siblings, on all replicas')).toBeVisible();
  shown.count();
  await page.getByRole('button', { name: /^Keep yellow/ }).click();
  await expect(page.getByText('one version, on all replicas')).toBeVisible({ timeout: 20_000 });
});

test('a read is stale with R = W = 1', async ({ page }) => {
  const shown = await Demonstration.begin(page, '1');
  await shown.choose('Stale reads without any failure');
  for (const name of ['R', 'W']) await expect(page.getByRole('spinbutton', { name, exact: true })).toHaveValue('1');
  await shown.press('Partition');
  const [first, , last] = await shown.replicasOfTheKey();
  await shown.press(`Put through ${first}`);
  await shown.ends(/^ok/);
  await shown.press(`Get through ${last}`);
  await show(page, 'Votes');
  await expect(shown.operation).toContainText(/Stale/);
});

test('a Merkle exchange finds what differs, level by level', async ({ page }) => {
  const shown = await Demonstration.begin(page, '10');
  await shown.choose('Merkle trees find what differs');
  await shown.look('Merkle');
  shown.count();
  const exchange = page.getByRole('combobox', { name: 'Exchange', exact: true });
  await exchange.selectOption({ label: 'Newest with differences' });
  const trees = page.getByRole('region', { name: 'Merkle trees of two replicas' });
  const keys = trees.getByRole('group', { name: 'Keys that differ', exact: true });
  // The node that misses writes is back after 9 s.
  await expect(keys.getByRole('rowheader').first()).toBeVisible({ timeout: 30_000 });
  await expect(trees).toContainText(/\d+ keys? differs?/);
});

test('put, cut, put on each side, heal and get: two siblings, foretold beside the form', async ({ page }) => {
  const shown = await Ringside.open(page);
  await show(page, 'Another value or key');
  const writer = page.locator('.writer');
  await expect(writer).toHaveText('A put writes the first version.');
  await shown.press('Write');
  await shown.stepToTheEnd();
  await expect(writer).toHaveText(/^A put replaces blue \(\w\d\)\.$/);
  await show(page, 'Another value or key');
  const person = page.getByRole('combobox', { name: 'As', exact: true });
  await person.selectOption({ label: 'Other' });
  await shown.press('Read');
  await shown.stepToTheEnd();
  await person.selectOption({ label: 'You' });
  await shown.press('Partition');
  await shown.press('Put through C');
  await shown.stepToTheEnd();
  await person.selectOption({ label: 'Other' });
  await page.getByRole('combobox', { name: 'Through' }).selectOption('A');
  await expect(writer).toHaveText(/^A put becomes a sibling of yellow \(C\d\)\.$/);
  await shown.press('Write');
  await shown.stepToTheEnd();
  await shown.press('Heal');
  await shown.press('Read');
  await shown.stepToTheEnd();
  const returned = shown.operation.getByRole('listitem').filter({ hasText: 'replaces' });
  await show(page, 'Votes');
  await expect(returned).toHaveCount(2);
  await expect(shown.operation).not.toContainText('blue');
});
