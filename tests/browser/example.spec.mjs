// Typed examples: from typing to presenting, with the keyboard and on a phone.
import { readFileSync } from 'node:fs';
import { violations } from './axe.mjs';
import { expect, runUntil, runUntilText, runUntilVisible, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

const TEXT = 'nodes Oslo Rome Lima\nx = old\nMia writes x = "<b>new", lost to Oslo\nTom reads x, lost to Lima ?';

const area = (page) => page.getByRole('textbox', { name: 'The text of the example' });
const lines = (page) => page.getByRole('list', { name: 'Lines and answers' }).getByRole('listitem');

async function openEditor(page) {
  await page.goto('./#?example=0');
  await expect(area(page)).toHaveValue(/writes/);
  return new Ringside(page);
}

test('an example is typed, corrected and presented by keyboard', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.button('Runs').press('Enter');
  await page.getByRole('dialog', { name: 'Runs' }).getByRole('link', { name: 'My example' }).press('Enter');
  await area(page).press('ControlOrMeta+a');
  await page.keyboard.type(TEXT.replace('reads', 'raeds'));
  await expect(page.getByText(/line 4, at “raeds”/i)).toBeVisible();
  await expect(ringside.picture).toContainText('Rome');
  await page.getByRole('button', { name: /^Try: Tom reads/ }).press('Enter');
  await expect(area(page)).toHaveValue(TEXT);
  await page.keyboard.press('ControlOrMeta+z');
  await expect(area(page)).toHaveValue(TEXT.replace('reads', 'raeds'));
  await page.keyboard.press('ControlOrMeta+Shift+z');
  await expect(lines(page).nth(3)).toContainText('hidden');
  await area(page).press('ArrowUp');
  await expect(ringside.sentence).toContainText('Mia writes x = <b>new: ok.');
  expect(await violations(page)).toEqual([]);

  await ringside.button('Present').press('Enter');
  // The script would give the plot away.
  await expect(lines(page)).toHaveCount(0);
  await ringside.showAllControls();
  await page.keyboard.press('PageDown');
  await runUntilText(lines(page).first(), /Oslo\s*ok/);
  // While the line is still playing, the key would only end it.
  await runUntilVisible(ringside.button('Play'));
  await page.keyboard.press('PageDown');
  await runUntilVisible(ringside.button('Show the answer'));
  await expect(lines(page).last()).not.toContainText('new');
  await page.keyboard.press('PageDown');
  await runUntilText(lines(page).last(), '<b>new');
  await runUntilText(ringside.sentence, 'Oslo answered old, but Rome has a newer version.');
  expect(await violations(page)).toEqual([]);
  await ringside.button('Edit').press('Enter');
  await expect(area(page)).toHaveValue(TEXT);
});

test('the presented line stays in sight when its answer makes it taller', { tag: '@long' }, async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  const ringside = await openEditor(page);
  const writes = ['Ann writes cart = [milk, flour, eggs, bacon]', 'Ben writes cart = [eggs, milk, ham]'];
  await area(page).fill([...Array(8).fill('Cy reads cart'), ...writes, 'Cy reads cart'].join('\n'));
  await ringside.click('Present');
  await ringside.showAllControls();
  for (let line = 0; line < 11; line += 1) {
    await page.keyboard.press('PageDown');
    await runUntilText(lines(page).nth(line).locator('span').first(), /\w/);
    await runUntilVisible(ringside.button('Play'));
  }
  await expect(lines(page).last()).toContainText('ham');
  await expect(lines(page).last()).toBeInViewport({ ratio: 0.95 });
});

test('a click on a line puts the caret there, and the help leaves the text in sight', async ({ page }) => {
  await openEditor(page);
  await area(page).fill(TEXT);
  await page.getByText('What can I type?').click();
  await expect(lines(page).nth(3)).toBeInViewport({ ratio: 1 });
  const line = await lines(page).nth(1).boundingBox();
  await page.mouse.click(line.x + 150, line.y + line.height / 2);
  await page.keyboard.type('er');
  await expect(area(page)).toHaveValue(TEXT.replace('old', 'older'));
});

test('the draft survives a reload, its link carries it, and its picture is an SVG', async ({ page, browser }) => {
  const ringside = await openEditor(page);
  const text = TEXT.replace(' ?', '');
  const before = page.url();
  await area(page).fill(text);
  await expect(ringside.sentence).toContainText('Tom reads x');
  const download = page.waitForEvent('download');
  await ringside.click('Save picture');
  const picture = readFileSync(await (await download).path(), 'utf8');
  expect(picture).toMatch(/^<svg [^]*Oslo/);
  expect(picture).toContain('&lt;b&gt;new');

  await runUntil(page, () => page.url() !== before);
  await expect(page).toHaveURL(/example=4/);
  const student = await browser.newPage();
  await student.goto(page.url());
  await expect(area(student)).toHaveValue(text);
  await student.close();

  await area(page).fill(`${text}\nTom wri`);
  await page.reload();
  await expect(area(page)).toHaveValue(`${text}\nTom wri`);
});

test('on a phone, a history is typed and decided', async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  const ringside = await openEditor(page);
  await area(page).fill('P1: W(x)a\nP2: W(x)b\nP3: R(x)a R(x)b\nP4: R(x)b R(x)a');
  await expect(ringside.sentence).toContainText('not sequentially consistent');
  await expect(ringside.picture).toContainText('W(x)a');
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  expect(await violations(page)).toEqual([]);
});

test('a saved picture shows a hidden answer only if the user says so', async ({ page }) => {
  const ringside = await openEditor(page);
  await area(page).fill(TEXT);
  const save = async (withAnswers) => {
    await expect(ringside.sentence).toContainText('What is the answer?');
    await ringside.click('Save picture');
    if (withAnswers) {
      await ringside.switch('Show hidden answers').click();
      await runUntilText(ringside.picture, /Tom reads/);
    }
    expect(await violations(page)).toEqual([]);
    const download = page.waitForEvent('download');
    await ringside.click('Save as SVG');
    return readFileSync(await (await download).path(), 'utf8');
  };
  expect(await save(true)).not.toContain('answer hidden');
  expect(await save(false)).toContain('answer hidden');
});

test('an event is selected by keyboard, and the figure is saved without N, R and W', async ({ page }) => {
  const ringside = await openEditor(page);
  await area(page).fill('P1: a <b>\nP2: c d\n<b> -> c\na and d?');
  await expect(lines(page).nth(3)).toContainText('before');
  const event = ringside.button('Event c of P2');
  await event.press('Enter');
  await expect(event).toHaveAttribute('aria-pressed', 'true');
  await expect(ringside.picture).toContainText('past of c');
  expect(await violations(page)).toEqual([]);
  const download = page.waitForEvent('download');
  await ringside.click('Save picture');
  const picture = readFileSync(await (await download).path(), 'utf8');
  expect(picture).toContain('[2,2]');
  expect(picture).toContain('&lt;b&gt;');
  expect(picture).not.toContain('N = 3');
});

test('on a phone, the lines of bars keep their columns', async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  const ringside = await openEditor(page);
  await area(page).fill('C1: |--Wx1--| |-----------------------Wx2-----------------------|\nC2:              |--Rx1--|');
  await expect(ringside.sentence).toContainText('The history is linearizable.');
  const [long, short] = await Promise.all([0, 1].map((index) => lines(page).nth(index).boundingBox()));
  expect(long.height).toBe(short.height);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  expect(await violations(page)).toEqual([]);
});
