// Each control acts on the running cluster, and can be used without a mouse.
import { expect, runUntilVisible, test } from './clock.mjs';
import { Ringside, show } from './ringside.mjs';

const size = (page, name) => page.getByRole('spinbutton', { name, exact: true });

test('nodes name their data centres, and another consistency level acts at once', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false, fragment: '#?scenario=local-quorum' });
  await ringside.pause();
  for (const node of 'ACE') await expect(ringside.node(node)).toHaveAccessibleName(/, data centre 1\b/);
  for (const node of 'BDF') await expect(ringside.node(node)).toHaveAccessibleName(/, data centre 2\b/);

  const panel = page.getByRole('region', { name: 'Quorum' });
  const level = (name) => panel.getByRole('combobox', { name });
  await expect(size(page, 'N')).toHaveValue('3');
  await expect(panel).toContainText('N counts each data centre: 6 replicas in all.');
  await expect(level('Writes')).toHaveValue('LOCAL_QUORUM');
  await expect(panel).toContainText('can miss a write from another data centre until that write arrives');
  await level('Writes').selectOption('EACH_QUORUM');
  await expect(size(page, 'W')).toHaveValue('4');
  await expect(level('Reads')).toHaveValue('LOCAL_QUORUM');
  await expect(panel).toContainText('A read sees the last write from any data centre.');
  await ringside.ask('Write', { value: 'blue', through: 'A' });
  await ringside.stepToTheEnd();
  expect(await ringside.outcome()).toContain('enough replicas acknowledged for EACH_QUORUM');
  await expect(await ringside.explain()).toContainText('A coordinates at EACH_QUORUM');

  // A number of replicas ends the levels.
  await show(page, null);
  await ringside.click('Increase R');
  await expect(level('Reads')).toHaveValue('R');
});

test('crash, restart and wipe act on the selected node', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.stepToTheEnd();
  const [first] = await ringside.replicasOfTheKey();
  const node = ringside.node(first);
  await expect(node).toHaveAccessibleName(/up, 1 key/);
  await node.click();
  const keys = page.getByRole('table', { name: 'Keys' });
  await expect(keys).toHaveText(/^colour\s*blue \[[A-E]:1\]$/);
  await ringside.click('Crash');
  await expect(node).toHaveAccessibleName(/down, 1 key/);
  await ringside.click('Restart');
  await expect(node).toHaveAccessibleName(/up, 1 key/);
  await ringside.click('Wipe');
  await expect(node).toHaveAccessibleName(/down, 0 keys/);
  await expect(keys.getByRole('row')).toHaveCount(0);
  await ringside.click('Restart');
  await show(page, null);
  await ringside.ask('Read', { through: first });
  await ringside.stepToTheEnd();
  expect(await ringside.outcome()).toContain('one version');
  await expect(node).toHaveAccessibleName(/up, 1 key/);
});

test('a preset sets the mix of the workload, and another mix is no longer that preset', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await show(page, 'Traffic');
  const panel = ringside.group('Traffic');
  const preset = panel.getByRole('combobox', { name: 'Preset' });
  const field = (name) => panel.getByRole('textbox', { name });
  const rate = await field('Requests a second').inputValue();
  await preset.selectOption(await preset.getByRole('option', { name: /YCSB.B/ }).getAttribute('value'));
  await expect(field('Reads')).toHaveValue('95%');
  await expect(field('Requests a second')).toHaveValue(rate);
  await expect(panel.getByRole('combobox', { name: 'Popularity' })).toHaveValue(/^Zipf/);
  await expect(ringside.workload).not.toBeChecked();

  await field('Keys').fill('70');
  await field('Keys').press('Enter');
  await expect(preset).toHaveValue(/YCSB.B/);
  await panel.getByRole('combobox', { name: 'Popularity' }).selectOption('all keys equally');
  await expect(preset).toHaveValue('my own');
});

test('a message can be held, dropped and delivered by keyboard', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.pause();
  const moving = page.getByRole('button', { name: /^Hold the message .*: write$/ });
  const held = page.getByRole('button', { name: /^Held message .*: write$/ });
  const menu = page.getByRole('group', { name: /^Message from/ });
  for (let step = 0; step < 12 && (await moving.count()) < 2; step += 1) await ringside.click('Step');

  await moving.first().press('Enter');
  await expect(menu).toBeFocused();
  await expect(menu.locator('.actions button')).toHaveText(['Deliver', 'Drop', 'Delay 100 ms', 'Duplicate']);
  await page.keyboard.press('Escape');
  await expect(held).toBeFocused();

  await moving.press('Enter');
  await expect(menu).toBeFocused();
  for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
  await expect(held).toHaveCount(1);
  expect(await ringside.outcome()).toBeUndefined();

  await held.press('Enter');
  await expect(menu).toBeFocused();
  for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
  await expect(moving).toHaveCount(1);
  await ringside.stepToTheEnd();
  expect(await ringside.outcome()).toContain('ok: 2 of 3');
});

test('Space plays and pauses, but not while typing', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.sentence.click();
  await page.keyboard.press('Space');
  await expect(ringside.button('Pause')).toBeVisible();
  await page.keyboard.press('Space');
  await expect(ringside.button('Play')).toBeVisible();
  await page.getByRole('textbox', { name: 'Key', exact: true }).fill('two');
  await page.keyboard.press('Space');
  // The walk of the new key plays on. A Space that had left the field would hold it, or start the run.
  const time = await ringside.clock.innerText();
  await expect(ringside.button('Pause')).toBeVisible();
  await runUntilVisible(ringside.button('Play'));
  await expect(ringside.clock).toHaveText(time);
  await expect(page.getByRole('textbox', { name: 'Key', exact: true })).toHaveValue('two ');
});

test('a whole operation can be done by keyboard', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await page.getByRole('textbox', { name: 'Key', exact: true }).focus();
  await page.keyboard.press('ControlOrMeta+A');
  await page.keyboard.type('fruit');
  await page.keyboard.press('Tab');
  await page.keyboard.type('plum');
  await page.keyboard.press('Enter');
  await expect(await ringside.explain()).toContainText('write fruit = plum');
  await ringside.button('Step').focus();
  for (let step = 0; step < 60 && !(await ringside.votes.innerText()).includes('Result:'); step += 1) {
    await page.keyboard.press('Enter');
  }
  expect(await ringside.outcome()).toContain('ok: 2 of 3');
});

test('an invalid seed is rejected, and stays in the field', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false });
  await show(page, 'This run');
  const seed = page.getByRole('textbox', { name: 'Seed' });
  await seed.fill('lucky');
  await seed.press('Enter');
  await expect(page.getByText('Seed: “lucky” is not a whole number')).toBeVisible();
  await expect(seed).toHaveValue('lucky');
  const before = await ringside.digestText();
  await seed.fill('99');
  await seed.press('Enter');
  await expect(seed).toHaveValue('99');
  await ringside.step(5);
  await show(page, 'Log');
  await expect(ringside.digest).not.toHaveText(before);
});
