// The puzzles: by keyboard, on a phone, and in German.
import { expectNoViolations } from './axe.mjs';
import { expect, idle, runUntilText, runUntilVisible, settle, test } from './clock.mjs';
import { sentenceIn } from './ringside.mjs';

const button = (page, name) => page.getByRole('button', { name });
const caption = (page) => page.locator('.puzzle-caption');
const status = (page) => page.locator('.puzzle-status');

async function open(page, address) {
  await page.goto(`./#?puzzle=${address}`);
  await expect(page.locator('.board-node, .course li').first()).toBeVisible();
}

/** Presses Tab until an element has the focus, and then Enter. */
async function reachAndPress(page, target) {
  await expect(target).toBeVisible();
  for (let presses = 0; presses < 40; presses += 1) {
    if (await target.evaluate((element) => element === document.activeElement)) break;
    await page.keyboard.press('Tab');
  }
  await expect(target).toBeFocused();
  await page.keyboard.press('Enter');
  await idle(page);
}

/** Follows the hints until the puzzle is solved, and calls `check` after each tap. */
async function followHints(page, press, check = async () => {}) {
  const lit = page.locator('.puzzle .is-lit');
  for (let taps = 0; taps < 40 && !(await page.locator('.puzzle.is-solved').count()); taps += 1) {
    await press((await lit.count()) ? lit : page.locator('.puzzle-actions button').last());
    await idle(page);
    await check();
  }
  await expect(page.locator('.puzzle.is-solved')).toBeVisible();
}

test('the top bar leads to the first level, which is played with one key and remembered', { tag: '@quick' }, async ({ page }) => {
  await page.goto('./');
  await button(page, 'Learn').click();
  await expectNoViolations(page, 'the list');
  await button(page, /Deliver the news/).click();
  for (const name of ['Ann: Write yellow through A', 'Deliver yellow from A to B, for Ann’s write.', 'Ben: Read']) {
    await expect(button(page, name)).toBeFocused();
    await page.keyboard.press('Space');
  }
  await expect(status(page)).toContainText('★ Solved in 3 moves.');
  await expect(button(page, 'Next: Old news')).toBeFocused();
  await expectNoViolations(page, 'a win');
  await page.reload();
  await button(page, 'Learn').click();
  await expect(button(page, /^Puzzle .* Deliver the news/)).toContainText('★ 3 moves');
  await expect(button(page, 'Copy my solution: Deliver the news')).toBeVisible();
});

test('faults, claims and designs work by keyboard', async ({ page }) => {
  await open(page, 'amnesia');
  await followHints(page, (target) => reachAndPress(page, target));
  await expect(status(page)).toContainText('Solved in 8 moves.');

  await open(page, 'the-wall');
  await reachAndPress(page, button(page, 'Ann: Write yellow'));
  await expect(button(page, /^Start Ann’s write at A/)).toBeFocused();
  await page.keyboard.press('Enter');
  await reachAndPress(page, button(page, 'It cannot be done'));
  await expectNoViolations(page, 'the reasons');
  await reachAndPress(page, button(page, /shares a replica/));
  await expect(page.getByRole('figure')).toContainText('share a replica');
  await expectNoViolations(page, 'the overlap');

  await open(page, 'quick-reads');
  await reachAndPress(page, button(page, 'Attack my design'));
  await runUntilText(caption(page), 'A read misses the last write.', { timeout: 10_000 });
  await expectNoViolations(page, 'an attack');
  await reachAndPress(page, button(page, 'Increase W'));
  await page.keyboard.press('Enter');
  await reachAndPress(page, button(page, 'Attack my design'));
  await expect(status(page)).toContainText('No attack succeeds.');
});

for (const address of ['through-the-wall', 'amnesia&lang=de', 'the-fallback']) {
  test(`on a phone, ${address} has large targets that never overlap, and fits the screen`, async ({ page }) => {
    await page.setViewportSize({ width: 390, height: 844 });
    await open(page, address);
    const problems = () =>
      page.evaluate(() => {
        const targets = [...document.querySelectorAll('.puzzles button')].filter((target) => target.checkVisibility());
        const boxes = targets.map((target) => target.getBoundingClientRect());
        const overlap = (one, other) =>
          one.left < other.right - 0.5 && other.left < one.right - 0.5 && one.top < other.bottom - 0.5 && other.top < one.bottom - 0.5;
        const bad = targets.filter((_, index) => {
          const box = boxes[index];
          return Math.min(box.width, box.height) < 43.9 || boxes.slice(0, index).some((other) => overlap(box, other));
        });
        const firstAction = document.querySelector('.puzzle-actions button').getBoundingClientRect();
        const isTooLarge = firstAction.bottom + scrollY > innerHeight || document.documentElement.scrollWidth > innerWidth;
        return [...bad.map((target) => target.outerHTML), ...(isTooLarge ? ['too large'] : [])];
      });
    await followHints(page, (target) => target.click(), async () => {
      await settle(page);
      expect(await problems()).toEqual([]);
    });
    if (address.endsWith('de')) await expect(status(page)).toContainText('In 8 Zügen gelöst.');
  });
}

test('a teacher sees the verdict while typing, and plays her puzzle', async ({ page }) => {
  await page.goto('./#?example=0');
  await page.getByRole('textbox', { name: 'The text of the example' }).fill('puzzle <i>Mine\nR=1 W=1\nx = <b>\nMia reads x via A -> <b>');
  await expect(sentenceIn(page)).toContainText('It can be done in 1 move.');
  await page.locator('.example-buttons').getByRole('button', { name: 'Play' }).click();
  await expect(page.locator('.bar-title')).toHaveText('<i>Mine');
  await button(page, 'Mia: Read').click();
  await expect(caption(page)).toContainText('Mia’s read returns <b>.');
});

test('"Show me" plays on the board, and leads back to the run', async ({ page }) => {
  await page.goto('./');
  await button(page, 'What is guaranteed?').click();
  await button(page, /^Show me/).first().click();
  await runUntilText(caption(page), 'A read misses the last write.', { timeout: 10_000 });
  await button(page, 'Try it yourself').click();
  await followHints(page, (target) => target.click());
  await button(page, 'Back to the run').click();
  await expect(page.getByRole('tab', { name: 'Ring', exact: true })).toBeVisible();
});
