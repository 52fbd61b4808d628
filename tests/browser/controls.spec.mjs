// Each control acts on the running cluster, and can be used without a mouse.
import { expect, test } from '@playwright/test';
import { Ringside, openRun, show } from './ringside.mjs';

const size = (page, name) => page.getByRole('spinbutton', { name, exact: true });

test('N, R and W act at once, and impossible values cannot be chosen', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.press('Increase R');
  await ringside.press('Increase W');
  await expect(size(page, 'R')).toHaveValue('3');
  await expect(page.getByText('Every read sees the last write.').last()).toBeVisible();
  await expect(ringside.button('Increase R')).toBeDisabled();
  await show(page, 'Log');
  await expect(ringside.log).toContainText('N, R, W are now 3, 3, 3');

  await ringside.press('Decrease N');
  for (const name of ['N', 'R', 'W']) await expect(size(page, name)).toHaveValue('2');
  await ringside.press('Decrease R');
  await ringside.press('Decrease W');
  await expect(page.getByRole('region', { name: 'Copies' })).toContainText(/can miss/);
  await expect(ringside.button('Decrease R')).toBeDisabled();

  await size(page, 'N').fill('99');
  await size(page, 'N').press('Enter');
  await expect(size(page, 'N')).toHaveValue('5');
  await ringside.ask('Write', { value: 'blue' });
  expect((await ringside.stepToTheEnd()).words).toContain('ok: 1 of 5');
});

test('nodes name their data centres, and another consistency level acts at once', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false, fragment: '#?scenario=local-quorum' });
  await ringside.pause();
  for (const node of 'ACE') await expect(ringside.node(node)).toHaveAccessibleName(/, data centre 1\b/);
  for (const node of 'BDF') await expect(ringside.node(node)).toHaveAccessibleName(/, data centre 2\b/);
  await ringside.look('Ranges');
  await ringside.press('Ring as a table');
  await expect(page.getByRole('row', { name: /^B .* 2 its own$/ })).toBeVisible();

  const panel = page.getByRole('region', { name: 'Copies' });
  const level = (name) => panel.getByRole('combobox', { name });
  await expect(size(page, 'N')).toBeDisabled();
  await expect(level('Writes')).toHaveValue('LOCAL_QUORUM');
  await expect(panel).toContainText('can miss that of another one');
  await level('Writes').selectOption('EACH_QUORUM');
  await expect(size(page, 'W')).toHaveValue('4');
  await expect(level('Reads')).toHaveValue('LOCAL_QUORUM');
  await expect(panel).toContainText('A read finds the last write of every data centre.');
  await ringside.ask('Write', { value: 'blue', through: 'A' });
  expect((await ringside.stepToTheEnd()).words).toContain('enough replicas acknowledged for EACH_QUORUM');
  await show(page, 'Votes');
  await expect(ringside.operation).toContainText('A coordinates at EACH_QUORUM');

  // A number of replicas ends the levels.
  await ringside.press('Increase R');
  await expect(level('Reads')).toHaveValue('R');
});

test('crash, restart and wipe act on the selected node', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.stepToTheEnd();
  const [first] = await ringside.replicasOfTheKey();
  const node = ringside.node(first);
  await expect(node).toHaveAccessibleName(/up, 1 key/);
  await show(page, 'Nodes and links');
  await expect(ringside.button('Crash')).toBeDisabled();
  await node.click();
  await expect(node).toHaveAttribute('aria-pressed', 'true');
  await ringside.press('Crash');
  await expect(node).toHaveAccessibleName(/down, 1 key/);
  await expect(ringside.button('Crash')).toBeDisabled();
  await ringside.press('Restart');
  await expect(node).toHaveAccessibleName(/up, 1 key/);
  await ringside.press('Wipe');
  await expect(node).toHaveAccessibleName(/down, 0 keys/);
  await ringside.press('Restart');
  await ringside.ask('Read', { through: first });
  expect((await ringside.stepToTheEnd()).words).toContain('one version');
  await expect(node).toHaveAccessibleName(/up, 1 key/);
});

test('a workload sets the mix of the load, and another mix is no longer that workload', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await show(page, 'Load');
  const panel = page.getByRole('region', { name: 'Load', exact: true });
  const workload = panel.getByRole('combobox', { name: 'Workload' });
  const slider = (name) => panel.getByRole('slider', { name });
  await expect(workload).toHaveValue('own');
  const rate = await slider('Rate').getAttribute('aria-valuetext');
  await workload.selectOption('ycsb-b');
  await expect(workload).toHaveValue('ycsb-b');
  await expect(slider('Reads')).toHaveAttribute('aria-valuetext', /^95\s?%$/);
  await expect(slider('Rate')).toHaveAttribute('aria-valuetext', rate);
  await expect(panel.getByRole('combobox', { name: 'Popularity' })).toHaveValue('zipf');
  await show(page, 'Load');
  await expect(ringside.load).toHaveAttribute('aria-checked', 'true');

  await slider('Working set').press('ArrowLeft');
  await expect(workload).toHaveValue('ycsb-b');
  await panel.getByRole('combobox', { name: 'Popularity' }).selectOption('uniform');
  await expect(workload).toHaveValue('own');
});

test('a cut link is shown as cut until "Heal"', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await show(page, 'Nodes and links');
  await ringside.node('A').click();
  await ringside.node('B').click();
  await ringside.press('Partition');
  await expect(ringside.ring).toHaveAccessibleName(/cut/i);
  await ringside.press('Heal');
  await expect(ringside.ring).not.toHaveAccessibleName(/cut:/i);
  await expect(ringside.button('Heal')).toBeDisabled();
});

test('a message can be held, released and dropped', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  for (let step = 0; step < 12; step += 1) {
    await show(page, 'Log');
    await page.getByRole('tab', { name: /In flight/ }).click();
    if ((await page.getByRole('button', { name: /^Hold write/ }).count()) === 2) break;
    await ringside.press('Step');
  }
  await page.getByRole('button', { name: /^Hold write/ }).first().click();
  await page.getByRole('button', { name: /^Drop write/ }).last().click();
  await expect(page.getByRole('button', { name: /^Release write/ })).toHaveCount(1);
  expect(await ringside.outcome()).toBeUndefined();
  await page.getByRole('button', { name: /^Release write/ }).click();
  await expect(page.getByRole('button', { name: /^Hold write/ })).toHaveCount(1);
  expect((await ringside.stepToTheEnd()).words).toContain('ok: 2 of 3');
});

test('Space plays and pauses, but not while typing', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await page.getByRole('status', { name: 'What happens' }).click();
  await page.keyboard.press('Space');
  await expect(ringside.button('Pause')).toBeVisible();
  await page.keyboard.press('Space');
  await expect(ringside.button('Play')).toBeVisible();
  await show(page, 'Another value or key');
  await page.getByRole('textbox', { name: 'Key', exact: true }).fill('two');
  await page.keyboard.press('Space');
  await expect(ringside.button('Play')).toBeVisible();
  await expect(page.getByRole('textbox', { name: 'Key', exact: true })).toHaveValue('two ');
});

test('the clock stands still while paused, and moves at the selected speed while playing', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false });
  const before = await ringside.clock.innerText();
  await page.waitForTimeout(300);
  expect(await ringside.clock.innerText()).toBe(before);
  await show(page, 'Speed and steps');
  await page.getByRole('slider', { name: 'Speed' }).focus();
  await page.keyboard.press('End');
  await ringside.press('Play');
  await expect.poll(async () => Number.parseFloat(await ringside.clock.innerText())).toBeGreaterThan(20);
});

test('a whole operation can be done by keyboard', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await show(page, 'Another value or key');
  await page.getByRole('textbox', { name: 'Key', exact: true }).focus();
  await page.keyboard.press('Control+A');
  await page.keyboard.type('fruit');
  await page.keyboard.press('Tab');
  await page.keyboard.type('plum');
  await page.keyboard.press('Enter');
  await show(page, 'Votes');
  await expect(ringside.operation).toContainText('put fruit = plum');
  await ringside.button('Step').focus();
  for (let step = 0; step < 60 && !(await ringside.outcome()); step += 1) {
    await page.keyboard.press('Enter');
  }
  expect(await ringside.outcome()).toContain('ok: 2 of 3');
});

test('a legend entry hides its kind, and its state shows that', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.look('Ranges');
  const entry = ringside.button('write');
  await expect(entry).toHaveAttribute('aria-pressed', 'true');
  await entry.click();
  await expect(entry).toHaveAttribute('aria-pressed', 'false');
});

test('a scenario and a seed can be chosen, and Reset goes back to the start', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false });
  await openRun(page, 'A partition');
  await ringside.pause();
  await ringside.setSpeed('3×');
  await ringside.press('Play');
  // The scenario cuts the network at two seconds and heals it at eight.
  await show(page, 'Nodes and links');
  await expect(ringside.button('Heal')).toBeEnabled();
  await expect(ringside.button('Heal')).toBeDisabled({ timeout: 20_000 });
  await ringside.pause();
  await ringside.press('Reset');
  await expect(ringside.clock).toHaveText(/^0\.000000\s*s$/);
  await expect(ringside.button('Play')).toBeVisible();
});

test('an invalid seed is rejected, and stays in the field', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false });
  await show(page, 'This run');
  const seed = page.getByRole('textbox', { name: 'Seed' });
  await seed.fill('lucky');
  await seed.press('Enter');
  await expect(page.getByText('Seed: “lucky” is no whole number')).toBeVisible();
  await expect(seed).toHaveValue('lucky');
  const before = await ringside.digestText();
  await seed.fill('99');
  await seed.press('Enter');
  await expect(seed).toHaveValue('99');
  await ringside.step(5);
  await show(page, 'Log');
  await expect(ringside.digest).not.toHaveText(before);
});

test('an operation that no node accepts says so', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await show(page, 'Nodes and links');
  for (const letter of 'ABCDE') await ringside.node(letter).click();
  await ringside.press('Crash');
  await ringside.ask('Write', { value: 'blue' });
  expect((await ringside.stepToTheEnd()).words).toContain('every node that was asked');
  await show(page, 'Votes');
  await expect(ringside.operation).toContainText('no replica was asked');
});
