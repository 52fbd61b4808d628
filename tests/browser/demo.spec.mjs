// The live demo: once by mouse on the main screen, and once as the tour with a presenter's remote on Stage.
import { violations } from './axe.mjs';
import { expect, runUntil, runUntilText, runUntilVisible, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

test.use({ storageState: { cookies: [], origins: [] }, viewport: { width: 1280, height: 720 } });

/** The time for an operation at the automatic pace, on the app's clock. */
const SLOWLY = { timeout: 40_000 };

test('a teacher gives the whole demo by mouse', { tag: '@quick' }, async ({ page }) => {
  await page.addInitScript(() => localStorage.setItem('ringside.speed', 'auto~4'));
  await page.goto('./');
  const ringside = new Ringside(page);
  await expect(page.getByRole('main')).toBeVisible(SLOWLY);
  const clickIn = async (part, name) => {
    const button = part.getByRole('button', { name, exact: true, disabled: false });
    await runUntilVisible(button, SLOWLY);
    await button.click();
  };
  const control = (name) => clickIn(page.locator('.side'), name);
  const offer = (name) => clickIn(page.getByRole('group', { name: 'Next' }), name);
  const says = (words) => runUntilText(ringside.sentence, words, SLOWLY);
  const reset = async () => {
    await ringside.click('Reset');
    await says('The next 3 nodes clockwise are its replicas: A, B and C.');
  };
  const missWrite = async () => {
    await control('Crash a node');
    await control('Write');
    await offer('Restart A');
  };

  await says('a stale value');
  await control('Write');
  await says('came late, after the quorum');

  await reset();
  await control('Partition');
  await control('Write');
  await says('Ann’s write succeeds after');
  await control('Write on the other side');
  await runUntilText(ringside.ring, /Ben writes.*C coordinates:.*1 of 2 votes/, SLOWLY);
  await says('Ben’s write fails.');
  await page.keyboard.press('Control+z');
  await says('Ann’s write succeeds after');

  await reset();
  for (const name of ['Decrease W', 'Partition', 'Write']) await control(name);
  for (const name of ['Write on the other side', 'Heal', 'Read']) await offer(name);
  await says('The read misses Ann’s own write');
  for (const name of ['R 1 → 3', 'Read']) await offer(name);
  await runUntilText(ringside.ring, 'parentblue', SLOWLY);
  await offer('Merge');
  await says('One version replaces the siblings');

  await reset();
  await missWrite();
  await offer('Read from A');
  await says('own write, and gets blue, a stale value. Read repair has updated A');

  await reset();
  await ringside.switch('Hinted handoff').click();
  await missWrite();
  await says('Hinted handoff has updated A');

  await reset();
  await ringside.switch('Sloppy quorum').click();
  await expect(page.getByRole('region', { name: 'Quorum' })).toContainText('With fallbacks, any read can be stale.');
  await control('Partition');
  await says('the sides suspect each other');
  await control('Write on the other side');
  await says('the fallback D counts as a vote');
  expect(await violations(page)).toEqual([]);

  await reset();
  await missWrite();
  await ringside.switch('Anti-entropy').click();
  await says('Anti-entropy has updated A');

  await reset();
  await control('Add a node');
  await runUntilVisible(page.getByRole('button', { name: /to F: stream batch \(\d keys?\)$/ }).first(), SLOWLY);
  await says(/F joins, and becomes a replica of 9 of 16 keys\. Streaming is complete\./);
});

test('a remote alone gives the tour on Stage, and its switches and quorums stay in sight among all controls', { tag: '@long' }, async ({ page }) => {
  await page.goto('./');
  const ringside = new Ringside(page);
  await ringside.button('Runs').click(SLOWLY);
  await page.getByRole('link', { name: 'The ten-minute tour' }).click();
  const next = page.getByRole('group', { name: 'Next' });
  await expect(next).toContainText('Part 1 of 10');
  await ringside.click('Stage');

  const endings = [];
  while (await next.getByText(/^Part \d+ of 10/).isVisible()) {
    const before = await next.innerText();
    if (/Reset for part|End the tour/.test(before)) {
      endings.push(await ringside.sentence.innerText());
      if (before.includes('part 3')) expect(await violations(page)).toEqual([]);
      await ringside.showAllControls();
      await expect(ringside.switch('Sloppy quorum')).toBeInViewport({ ratio: 0.99 });
      await expect(page.getByRole('region', { name: 'Quorum' }).getByRole('img')).toBeInViewport({ ratio: 0.99 });
      await ringside.click('Fewer controls');
    }
    await page.keyboard.press('PageDown');
    await runUntil(page, async () => (await page.locator('.offers').innerText()) !== before, { timeout: 10_000 });
  }
  const ends = [/after the quorum/, /Ben’s write fails/, /One version/, /Read repair/, /Hinted handoff/, /fallback D/, /A had the newer/, /of 16 keys/, /network is healed/, /Healed /];
  expect(endings).toEqual(ends.map((end) => expect.stringMatching(end)));
});
