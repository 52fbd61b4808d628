// The ranges of the ring: who owns what, what a join moves, and the state of the keys in its details.
import { violations } from './axe.mjs';
import { expect, runUntilText, test } from './clock.mjs';
import { ringside as command } from './command.mjs';
import { Ringside } from './ringside.mjs';

/** The cells of the row of a node or a key in the details. */
const cells = (page, name) =>
  page.getByRole('row').filter({ has: page.getByRole('rowheader', { name, exact: true }) }).getByRole('cell');

test('a bar opens the panel of its node, and a join is compared with hash mod n', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.look('Ranges');
  await page.getByRole('button', { name: /^B: \d+%/ }).click();
  await expect(page.getByRole('button', { name: 'Machine size' })).toBeVisible();
  await page.keyboard.press('Escape');
  await ringside.click('Add a node');
  await expect(ringside.sentence).toContainText('F joins, and takes ownership');
  await expect(ringside.picture).toContainText('hash mod n');
  const [onRing] = (await ringside.sentence.innerText()).match(/\d+(?=%)/);
  const [, modN] = (await ringside.picture.textContent()).match(/hash mod n, (\d+)%/);
  expect(Number(onRing)).toBeLessThan(modN / 2);
  await ringside.click('Last join');
  await expect(ringside.picture).not.toContainText('hash mod n');
});

test('the details list a key that a replica missed, until it is repaired', async ({ page }) => {
  const ringside = await Ringside.open(page);
  const [first, , third] = await ringside.replicasOfTheKey();
  await ringside.choose(third);
  await ringside.click('Partition');
  await ringside.ask('Write', { value: 'blue', through: first });
  await ringside.look('Ranges');
  await ringside.click('Details');
  await ringside.playUntil(() => runUntilText(cells(page, third).last(), /^1$/));
  await expect(cells(page, 'colour').last()).toHaveText(`${third} is stale`);
  await expect(cells(page, first).last()).toHaveText('0');

  await ringside.click('Heal');
  await ringside.ask('Read', { through: first });
  await ringside.playUntil(() => runUntilText(cells(page, 'colour').last(), /^all replicas agree$/));
});

test('a hundred nodes with 256 tokens each are drawn with no more detail than can be seen', async ({ page }) => {
  test.slow();
  const changes = ['cluster.nodes=100', 'cluster.tokens=256', 'load.rate=400', 'load.keys=2000'];
  const link = await command('run', 'healthy', '--until', '300ms', '--link', ...changes.flatMap((change) => ['--set', change]));
  const ringside = await Ringside.open(page, { quiet: false, fragment: link.trim() });
  await ringside.look('Ranges');
  await expect(ringside.picture).toHaveAccessibleName(/^A ring of 100 nodes. It has 25.600 ranges/);
  expect((await ringside.picture.innerHTML()).length).toBeLessThan(120_000);
  await ringside.click('Details');
  await expect(page.getByRole('table', { name: 'Nodes' }).getByRole('row')).toHaveCount(101);
});

test('the switches work by keyboard and keep the focus, and a click on a dot selects its key', async ({ page }) => {
  await page.goto('./');
  const ringside = new Ringside(page);
  await expect(ringside.ring).toBeVisible();
  await runUntilText(ringside.sentence, 'hashes to a point', { timeout: 10_000 });
  await expect(ringside.ring).toHaveAccessibleName(/Its replicas are A, B, C/);
  const dot = await ringside.ring.locator('path.as-plain').evaluate((dots) => {
    const { x, y } = dots.getPointAtLength(0).matrixTransform(dots.getScreenCTM());
    return { x, y };
  });
  await page.mouse.click(dot.x, dot.y);
  await expect(page.getByRole('textbox', { name: 'Key', exact: true })).toHaveValue('name');
  await expect(ringside.ring).toHaveAccessibleName(/Its replicas are E, A, B/);
  const list = page.getByRole('combobox', { name: 'Virtual nodes' });
  const steps = [[ringside.ringPicture('Ranges'), 'ArrowRight', 5], [list, 'End', 320], [list, 'ArrowUp', 40]];
  await ringside.ringPicture('One key').press('ArrowRight');
  await expect(ringside.ringPicture('All keys')).toBeFocused();
  for (const [control, key, ranges] of steps) {
    if (control === list) await list.focus();
    await page.keyboard.press(key);
    await expect(ringside.ring).toHaveAccessibleName(new RegExp(`It has ${ranges} ranges`));
    await expect(control).toBeFocused();
    expect(await violations(page)).toEqual([]);
  }
});
