// Time travel: commands in the past, keys, and the accessibility of its panels.
import { expectNoViolations } from './axe.mjs';
import { expect, test } from './clock.mjs';
import { show } from './ringside.mjs';
import { Time } from './time.mjs';

test('commands in the past begin one branch, and none while nothing lies ahead', async ({ page }) => {
  const time = await Time.open(page);
  const others = page.getByRole('contentinfo').getByRole('button', { name: /^Run \d/ });
  await time.ask('Write', { value: 'blue' });
  await time.stepToTheEnd();
  await time.click('Decrease R');
  await expect(others).toHaveCount(0);
  const last = await time.now();
  await time.rewindTo(0);
  for (const node of 'AB') await time.actOn(node, 'Crash');
  for (const letter of 'AB') await expect(time.node(letter)).toHaveAccessibleName(/down/);
  await expect(page.getByText('You started a new branch. Click the thin line to return to Run 1.')).toBeVisible();
  await expect(others).toHaveText(['Run 1']);

  await others.click();
  await expect(time.node('A')).toHaveAccessibleName(/up/);
  await expect(others).toHaveText(['Run 2']);
  await page.keyboard.press('End');
  await expect.poll(() => time.now()).toEqual(last);
});

test('keys go back and forth as well, but not while typing', async ({ page }) => {
  const time = await Time.open(page);
  await time.ask('Write', { value: 'blue' });
  await time.stepToTheEnd();
  await time.actOn('E', 'Crash');
  await expect(time.node('E')).toHaveAccessibleName(/down/);
  await time.sentence.click();
  const last = await time.now();
  await page.keyboard.press('ArrowLeft');
  await show(page, 'Log');
  await expect(time.digest).not.toHaveText(last.digest);
  await page.keyboard.press('ArrowRight');
  await expect(time.digest).toHaveText(last.digest);
  await page.keyboard.press('PageUp');
  await expect(time.digest).not.toHaveText(last.digest);
  await page.keyboard.press('PageDown');
  await expect(time.digest).toHaveText(last.digest);
  await page.keyboard.press('Home');
  await expect.poll(() => time.us()).toBe(0);
  await page.keyboard.press('Shift+ArrowRight');
  await expect(page.getByText(/^Fault at/)).toBeVisible();
  await expect(time.node('E')).toHaveAccessibleName(/down/);
  await page.keyboard.press('Shift+ArrowLeft');
  await expect(page.getByText('No earlier marks.')).toBeVisible();
  await page.keyboard.press('End');
  await expect.poll(() => time.now()).toEqual(last);

  const stays = await time.now();
  await page.getByRole('textbox', { name: 'Key', exact: true }).focus();
  for (const key of ['ArrowLeft', 'Home', 'PageUp']) await page.keyboard.press(key);
  expect(await time.now()).toEqual(stays);
});

test('axe finds nothing in a jump, an explanation and a branch', { tag: '@long' }, async ({ page }) => {
  const time = await Time.open(page);
  await time.ask('Write', { value: 'blue' });
  await time.stepToTheEnd();
  await time.explain();
  await expectNoViolations(page, 'the explanation');
  await show(page, null);
  await time.actOn('E', 'Crash');
  await time.rewindTo(0);
  await page.keyboard.press('Shift+ArrowRight');
  await expect(page.getByText(/^Fault at/)).toBeVisible();
  await expectNoViolations(page, 'the jump');
  await time.rewindTo(0);
  await expect(time.node('E')).toHaveAccessibleName(/up/);
  await time.actOn('E', 'Crash');
  await expect(time.button('Run 1')).toBeVisible();
  await expectNoViolations(page, 'the branch');
});
