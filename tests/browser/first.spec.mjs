// A first visit: the first ten seconds, the hands on the picture, and the walks of a lecturer, a student and an engineer.
import { expectNoViolations, violations } from './axe.mjs';
import { expect, runUntilText, runUntilVisible, settle, test } from './clock.mjs';
import { ringside as command } from './command.mjs';
import { dropFile } from './files.mjs';
import { Ringside } from './ringside.mjs';
import { goOnTo } from './placement.mjs';

test.use({ storageState: { cookies: [], origins: [] }, viewport: { width: 1366, height: 768 } });

/** The time for an operation at the automatic pace, on the app's clock. */
const SLOWLY = { timeout: 40_000 };

/** Opens the app as on a first visit. */
async function visit(page, address = '') {
  await page.goto(`./${address}`);
  await expect(page.getByRole('main')).toBeVisible(SLOWLY);
  return new Ringside(page);
}

/** Opens the app, and goes to its first answer as a presenter's remote does. */
async function atFirstAnswer(page) {
  const ringside = await visit(page);
  await page.keyboard.press('PageDown');
  await runUntilText(ringside.sentence, 'a stale value', SLOWLY);
  return ringside;
}

const seats = (page) => page.getByRole('region', { name: 'Quorum' }).getByRole('img');

test('a student sees a stale value without a click, prevents it, and goes through a lesson to its challenge', { tag: '@quick' }, async ({ page }) => {
  const ringside = await visit(page);
  const said = 'The read gets blue, a stale value. Nothing is lost: yellow is still on its way to C.';
  await runUntilVisible(ringside.button('Play'), SLOWLY);
  await expect(ringside.sentence).toHaveText(said);
  await expect(ringside.ring).toContainText(/Ben readblue.*stale: missedyellow/);
  await expect(seats(page)).toHaveAccessibleName('Read quorum: C. Write quorum: A, B. In both: none.');
  await expect(page).toHaveTitle('A write, then an immediate read · Ringside');

  await expect(page.getByRole('region', { name: 'Quorum' })).toContainText('R + W ≤ N 1 + 2 ≤ 3');
  await ringside.click('R 1 → 2');
  await expect(page.getByRole('region', { name: 'Quorum' })).toContainText('R + W > N 2 + 2 > 3');
  await expect(page.getByRole('region', { name: 'Quorum' })).toContainText('Reads see every acknowledged write.');
  await runUntilText(ringside.sentence, 'The read gets green.', SLOWLY);
  await expect(page.getByRole('tab', { name: 'Staleness' })).toHaveAccessibleDescription('your reads since N3 R2 W2: 0 of 1 stale');

  await ringside.click('Learn');
  await page.getByRole('button', { name: 'Start: Why replicate?' }).click();
  const challenge = ringside.button('Take the challenge');
  await ringside.click('Begin the lesson');
  await goOnTo(challenge);
  await challenge.click();
  await ringside.click('Check and copy the link');
  await runUntilVisible(page.getByRole('heading', { name: 'Not yet.' }));
  await expect(ringside.clock).toHaveText('5.000000 s');
  await expect(page.getByText('Link copied')).toBeVisible();
  const failed = await command('grade', 'replicas', page.url()).catch((error) => error);
  expect([failed.code, failed.stdout]).toEqual([1, expect.stringMatching(/^1: fail/)]);
  const other = await command('grade', 'keys', page.url()).catch((error) => error);
  expect(other.stdout).toContain('made for the lesson “replicas”, not for “keys”');
});

test('a lecturer shows a stale read, R and W, and a partition, and hands out the run', async ({ page }) => {
  const ringside = await atFirstAnswer(page);
  await ringside.click('Stage');
  await page.keyboard.press('PageDown');
  await expect(page.getByRole('status', { name: 'R', exact: true })).toHaveText('2');
  await ringside.button('Partition').click();
  await expect(ringside.ring).toHaveAccessibleName(/It is partitioned: /);
  await ringside.click('Write on the other side');
  await runUntilText(ringside.sentence, 'Ben’s write fails.', SLOWLY);
  await ringside.button('Heal').last().click();
  await ringside.click('Leave Stage');
  await ringside.pause();
  await ringside.click('Share');
  await expect(page.getByText('Link copied')).toBeVisible();
  const summary = JSON.parse(await command('run', page.url(), '--json'));
  expect([summary.staleness.stale, summary.digest]).toEqual([1, await ringside.digestText()]);
});

test('an engineer drops their latencies, runs their N, R and W, and measures another R', async ({ page }) => {
  const ringside = await atFirstAnswer(page);
  await ringside.look('Compare');
  await expect(page.locator('tr[aria-current]')).toContainText('R 1, W 2');
  const rows = Array.from({ length: 400 }, (_, row) => `${1 + (row % 40)},${1 + (row % 7)}`);
  await dropFile(page, 'delays.csv', `w,ars\n${rows.join('\n')}\n`);
  await expect(page.getByRole('combobox', { name: 'Delay, one way' })).toHaveValue('delays.csv');
  await ringside.click('Increase R');
  await expect(page.locator('tr[aria-current]')).toContainText('R 2, W 2');
  await ringside.look('Staleness');
  await ringside.click('After a write');
  await ringside.click('Measure 1,000 reads');
  await runUntilText(ringside.sentence, /reads, 0 got a stale value.*R = 2 and W = 2/, SLOWLY);
});

test('Write, Read, N, R, W, the faults and the switches are in sight at once, among few controls', async ({ page }) => {
  const ringside = await atFirstAnswer(page);
  const ofTheDemo = [
    ...['Add a node', 'Undo', 'Reset', 'Learn', 'Start the first lesson'].map((name) => ringside.button(name)),
    ...['Read repair', 'Hinted handoff', 'Anti-entropy', 'Sloppy quorum'].map((name) => ringside.switch(name)),
  ];
  for (const [width, height] of [[1366, 768], [1280, 720], [1024, 768]]) {
    await page.setViewportSize({ width, height });
    const names = ['R 1 → 2', 'Write', 'Read', 'Delete', 'Increase N', 'Increase R', 'Increase W', 'Partition', 'Play'];
    for (const part of [ringside.ring, ...names.map((name) => ringside.button(name))]) {
      await expect(part, `${width} px`).toBeInViewport({ ratio: 0.99 });
    }
    for (const part of ofTheDemo) await expect(part, `${width} px`).toBeInViewport({ ratio: 0.99 });
    const controls = await page.locator('button:visible:not(.ring *)').count();
    // Each of the five switches has a button without words, which opens its settings.
    const options = page.getByRole('button', { name: /^Options of / });
    await expect(options).toHaveText(['', '', '', '', '']);
    expect(controls - ofTheDemo.length - (await options.count())).toBeLessThanOrEqual(35);
  }
  await expectNoViolations(page);
});

test('a phone begins with at most 25 controls around the picture, and unfolds the others', async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  const ringside = await atFirstAnswer(page);
  const names = ['R 1 → 2', 'Start the first lesson', 'Write', 'Read', 'Increase N', 'Increase R', 'Increase W', 'Partition', 'Crash a node', 'Play'];
  for (const part of [ringside.ring, ...names.map((name) => ringside.button(name))]) {
    await expect(part).toBeInViewport({ ratio: 0.99 });
  }
  // The skip button and links are out of sight until the keyboard reaches them.
  expect(await page.locator(':is(button, input, select, a):visible:not(.scene *, .skip-link)').count()).toBeLessThanOrEqual(25);
  await expect(page.getByRole('contentinfo').getByText('your reads: 1 of 1 stale')).toBeVisible();
  await expectNoViolations(page);
  await ringside.click('All controls');
  for (const name of ['Delete', 'Add a node', 'Undo', 'Reset', 'Share']) await expect(ringside.button(name)).toBeVisible();
  await expect(ringside.switch('Sloppy quorum')).toBeInViewport({ ratio: 0.99 });
});

test('a line partitions the ring, and a click opens a node or holds a message', async ({ page }) => {
  const ringside = await atFirstAnswer(page);
  const write = page.getByRole('button', { name: 'Hold the message from A to C: write' });
  await write.click();
  const menu = page.getByRole('group', { name: 'Message from A to C: write' });
  await expect(menu).toBeFocused();
  await expect(ringside.button('Why?')).toBeVisible();
  expect(await violations(page)).toEqual([]);
  await menu.getByRole('button', { name: 'Deliver' }).click();
  await ringside.pause();
  await expect(menu).toBeHidden();
  await expect(write).toBeVisible();

  await settle(page);
  const node = await ringside.node('B').boundingBox();
  await page.mouse.click(node.x + node.width / 2, node.y + node.height / 2);
  await expect(page.getByRole('group', { name: 'Node', exact: true })).toBeFocused();
  expect(await violations(page)).toEqual([]);
  await ringside.click('Crash');
  await expect(ringside.node('B')).toHaveAccessibleName(/^Node B, down/);
  await expect(ringside.button('Restart')).toBeFocused();

  const { x, width } = await ringside.ring.boundingBox();
  const pane = await page.getByRole('region', { name: 'The ring' }).boundingBox();
  const y = (node.y + node.height + (await ringside.node('D').boundingBox()).y) / 2;
  await page.mouse.move(pane.x + 2, y);
  await page.mouse.down();
  await page.mouse.move(x + width - 10, y, { steps: 3 });
  await page.mouse.up();
  await expect(ringside.ring).toHaveAccessibleName(/It is partitioned: A, B, E \| C, D\./);
  await settle(page);
  const line = await ringside.ring.locator('.as-bad').boundingBox();
  expect(Math.abs(line.y + line.height / 2 - y)).toBeLessThan(3);
});
