// Asking the store: keys of the keyboard, and texts of any length and direction.
import { expect, runUntilText, test } from './clock.mjs';
import { show } from './ringside.mjs';
import { Time } from './time.mjs';

const field = (page, name) => page.getByRole('textbox', { name, exact: true });

test('Space pauses after a click on Write, and writes nothing', async ({ page }) => {
  const time = await Time.open(page);
  await time.click('Play');
  await time.click('Write');
  await show(page, 'Log');
  await runUntilText(time.log, 'write colour');
  await page.keyboard.press('Space');
  await expect(time.button('Play')).toBeVisible();
  await page.keyboard.press('Space');
  await expect(time.button('Pause')).toBeVisible();
  await page.keyboard.press('Space');
  await expect(time.log.getByRole('listitem').filter({ hasText: 'Ann: write colour' })).toHaveCount(1);
  // A node that was clicked, and a list that the mouse has used.
  await time.choose('B');
  await page.keyboard.press('Space');
  await expect(time.button('Pause')).toBeVisible();
  await expect(time.node('B')).toHaveAttribute('aria-pressed', 'true');
  await page.keyboard.press('Space');
  await expect(time.button('Play')).toBeVisible();
  // By keyboard: Enter presses a button, and Space changes what is switched.
  await time.button('Write').focus();
  await page.keyboard.press('Tab');
  await expect(time.button('Read')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(await time.explain()).toContainText('read colour');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Space');
  await expect(time.button('Pause')).toBeVisible();
  await page.keyboard.press('Space');
  const repair = time.switch('Read repair');
  await show(page, null);
  await repair.focus();
  await page.keyboard.press('Shift+Tab');
  await page.keyboard.press('Tab');
  const on = await repair.getAttribute('aria-checked');
  await page.keyboard.press('Space');
  await expect(repair).not.toHaveAttribute('aria-checked', on);
  await expect(time.button('Play')).toBeVisible();
});

test('keys write, read, partition and heal', async ({ page }) => {
  const time = await Time.open(page);
  await time.sentence.click();
  await page.keyboard.press('p');
  await expect(await time.explain()).toContainText('write colour = blue');
  await show(page, null);
  await time.stepToTheEnd();
  await page.keyboard.press('e');
  await expect(await time.explain()).toContainText('read colour');
  await show(page, null);
  // Without a selection, the partition splits the replicas of the key.
  await page.keyboard.press('x');
  await expect(time.ring).toHaveAccessibleName(/partitioned: A, B, E \| C, D/);
  await page.keyboard.press('Shift+X');
  await time.choose('A', 'B', 'C', 'D', 'E');
  await page.keyboard.press('x');
  await expect(page.getByText('Select some nodes on the ring, but not all')).toBeVisible();
  await time.choose('C', 'D');
  await page.keyboard.press('x');
  await expect(time.ring).toHaveAccessibleName(/partitioned: .*C, D/);
  await page.keyboard.press('Shift+X');
  await expect(time.ring).not.toHaveAccessibleName(/partitioned/);
  await field(page, 'Key').fill('');
  await page.keyboard.press('p');
  await expect(field(page, 'Key')).toHaveValue('p');
});

test('a text that is too long is shortened with a word', async ({ page }) => {
  const time = await Time.open(page);
  await field(page, 'Value').fill('v'.repeat(230));
  await expect(field(page, 'Value')).toHaveValue('v'.repeat(200));
  await expect(page.getByText('Value: the maximum is 200 characters, so the last 30 were left out.')).toBeVisible();
  await field(page, 'Key').fill('k'.repeat(64));
  // On macOS, Home does not move the cursor.
  await field(page, 'Key').press('ControlOrMeta+A');
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.type('x');
  await expect(field(page, 'Key')).toHaveValue('k'.repeat(64));
  await expect(page.getByText('Key: the maximum is 64 characters, so the last 1 were left out.')).toBeVisible();
  await time.click('Write');
  await expect(time.sentence).toContainText('Ann writes vvv');
});

test('an empty value is visible, and one from right to left keeps its place', async ({ page }) => {
  const time = await Time.open(page);
  await time.ask('Write', { value: '' });
  await time.stepToTheEnd();
  await expect(await time.explain()).toContainText('write colour = empty');
  await show(page, 'Log');
  await expect(time.log).toContainText('write colour = ""');
  await time.ask('Read');
  await time.stepToTheEnd();
  await expect((await time.explain()).getByRole('table')).toContainText('empty');
  await show(page, null);

  const [key, value] = ['\u{645}\u{641}\u{62a}\u{627}\u{62d}', '\u{642}\u{64a}\u{645}\u{629} 123'];
  await time.ask('Write', { key, value });
  await time.stepToTheEnd();
  // What stands first in the text stands first on the screen.
  const votes = await time.explain();
  const texts = [key, value].map((text) => votes.getByText(text, { exact: true }).first());
  const places = await Promise.all(texts.map(async (text) => (await text.boundingBox()).x));
  expect(places[0]).toBeLessThan(places[1]);
  await show(page, 'Log');
  await expect(time.log).toContainText(`write \u{2068}${key}\u{2069} = \u{2068}${value}\u{2069}`);
});
