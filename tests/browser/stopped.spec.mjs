// What the user gets if the program stops in mid-run.
import { expect, runFor, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

/** Runs in the browser, and makes the program's next look at a clock, `performance` or `Date`, end in a WebAssembly trap. */
function armTrap(clockName) {
  // A module that exports one function, `t`, whose only instruction is `unreachable`.
  const bytes = [0, 97, 115, 109, 1, 0, 0, 0, 1, 4, 1, 96, 0, 0, 3, 2, 1, 0, 7, 5, 1, 1, 116, 0, 0, 10, 5, 1, 3, 0, 0, 11];
  const trap = new WebAssembly.Instance(new WebAssembly.Module(Uint8Array.from(bytes))).exports.t;
  const clock = globalThis[clockName];
  const now = clock.now;
  clock.now = () => {
    if (!new Error().stack.includes('wasm')) return now();
    clock.now = now;
    return trap();
  };
}

async function forceTrap(page) {
  const box = await page.getByRole('tab').last().boundingBox();
  await page.evaluate(armTrap, 'performance');
  await page.mouse.click(box.x + 5, box.y + 5);
}

const secondsOn = async (ringside) => Number.parseFloat(await ringside.clock.innerText());

test('after a trap an alert says so, and Reload restores the run of a few seconds ago', async ({ page }) => {
  await Ringside.open(page, { quiet: false, fragment: '#?scenario=healthy&lens=versions&speed=1' });
  await runFor(page, 5_000);
  await page.reload();
  const ringside = new Ringside(page);
  await ringside.click('Play');
  await runFor(page, 15_000);
  const before = await secondsOn(ringside);
  expect(before).toBeGreaterThan(15);

  await forceTrap(page);
  const dialog = page.getByRole('dialog', { name: 'Ringside has stopped' });
  await expect(dialog.getByRole('alert')).toContainText('Reload to go on with your run');
  await expect(dialog).toContainText(/report this.*unreachable/s);
  await page.keyboard.press('Escape');
  await expect(dialog).toBeVisible();

  await dialog.getByRole('button', { name: 'Reload' }).click();
  await expect(dialog).toBeHidden();
  await expect.poll(() => secondsOn(ringside)).toBeGreaterThan(before - 5);
  await expect(page.getByRole('tab', { name: 'Versions' })).toHaveAttribute('aria-selected', 'true');
});

test('a trap in a worker ends only that worker', async ({ page }) => {
  // During a scenario's story, Compare would show its predicted table, which has another worker.
  const ringside = await Ringside.open(page);
  const starting = page.waitForEvent('worker', (worker) => worker.url().includes('#comparer'));
  await Promise.all([starting.then((worker) => worker.evaluate(armTrap, 'Date')), ringside.look('Compare')]);
  await expect(ringside.sentence).toContainText('The comparison has stopped with an error.');
  await expect(page.getByRole('dialog', { name: 'Ringside has stopped' })).toBeHidden();
  await ringside.look('Ring');
  await expect(ringside.ring).toBeVisible();
});

test('a stack overflow opens the alert, another RangeError does not, and a new run can be started', async ({ page }) => {
  const ringside = await Ringside.open(page, { fragment: '#?scenario=healthy' });
  const dialog = page.getByRole('dialog', { name: 'Ringside has stopped' });
  await page.evaluate(() => reportError(new RangeError('Invalid array length')));
  await expect(dialog).toBeHidden();
  await page.evaluate(() => queueMicrotask(function overflow() { overflow(); }));
  await dialog.getByRole('button', { name: 'Start a new run' }).click();
  await expect(ringside.sentence).toContainText('This database runs on five computers');
  expect(page.url()).not.toContain('#');
});

test('the alert is in the language of the app', async ({ page }) => {
  await Ringside.open(page, { fragment: '#?scenario=healthy&lang=de' });
  await forceTrap(page);
  await expect(page.getByRole('alert').filter({ hasText: 'Ringside wurde unerwartet beendet' })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Neu laden' })).toBeVisible();
});
