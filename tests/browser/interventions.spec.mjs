// Interventions of the user: on links, in the schedule, and in the scenario itself.
import { expectNoViolations } from './axe.mjs';
import { expect, test } from './clock.mjs';
import { Ringside, openRun, show } from './ringside.mjs';

async function logSays(ringside, words) {
  await show(ringside.page, 'Log');
  await expect(ringside.log).toContainText(words);
}

/** Opens the less common faults. */
async function moreFaults(ringside) {
  await show(ringside.page, 'Network');
  const more = ringside.button('Rare faults');
  if ((await more.getAttribute('aria-expanded')) === 'false') await more.click();
  return ringside.page.getByRole('region', { name: 'One direction of a link' });
}

/** Sets a slider to one of its stops. */
async function slide(slider, stops) {
  await slider.focus();
  await slider.press('Home');
  for (let stop = 0; stop < stops; stop += 1) await slider.press('ArrowRight');
}

test('a link can be cut, slowed and made lossy in one direction, and healed', async ({ page }) => {
  const ringside = await Ringside.open(page);
  const link = await moreFaults(ringside);
  await slide(link.getByRole('slider', { name: 'Slower by' }), 4);
  await slide(link.getByRole('slider', { name: 'Loses' }), 12);
  await ringside.actOn('A', 'Cut a link', 'Cut A → B');
  await expect(ringside.ring).toContainText('cut: A ↛ B');
  await logSays(ringside, 'the link from A to B takes 50ms longer');
  await show(page, 'Log');
  await expect(ringside.log).toContainText('the link from A to B loses 50.0% of its messages');
  await expect(ringside.log).toContainText('the network was cut: A to B blocked');
  await moreFaults(ringside);
  await expect(link).toContainText('50%');
  await ringside.click('Heal');
  await expect(link).not.toContainText('50%');
  await expect(ringside.ring).not.toContainText('cut:');
});

test('the schedule of a scenario is listed and can be cancelled', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false });
  await openRun(page, 'A partition');
  await ringside.pause();
  await page.getByRole('button', { name: /^Next: cut A, B off/ }).click();
  const planned = page.getByRole('region', { name: 'Scheduled' });
  await expect(planned).toContainText('Cut A, B off from the others');
  await planned.getByRole('button', { name: /^Cancel: cut A, B off/ }).click();
  await expect(planned).not.toContainText('Cut A, B');
  await expect(planned).toContainText('Heal the network');
});

test.describe('the scenario editor', () => {
  const open = async (page) => {
    const ringside = await Ringside.open(page, { quiet: false });
    await ringside.click('Edit or open a scenario');
    const dialog = page.getByRole('dialog', { name: 'Edit scenario' });
    const text = dialog.getByRole('textbox', { name: 'Scenario file' });
    await expect(text).toHaveValue(/"title": "A healthy cluster"/);
    return { ringside, dialog, text };
  };
  const line = (text) => text.evaluate((field) => field.value.slice(field.selectionStart, field.selectionEnd));

  test('opens the edited scenario as the user’s own', async ({ page }) => {
    const { ringside, dialog, text } = await open(page);
    const json = JSON.parse(await text.inputValue());
    json.title = 'Mine';
    json.cluster.nodes = 7;
    json.load.on = false;
    json.events = [{ at: '1s', do: { crash: 'G' } }];
    await text.fill(JSON.stringify(json));
    await dialog.getByRole('button', { name: 'Open', exact: true }).click();
    await expect(dialog).toBeHidden();
    await expect(ringside.node('G')).toHaveAccessibleName(/up/);
    await expect(ringside.title).toHaveText('Mine');
    await show(page, 'This run');
    await expect(page.getByRole('region', { name: 'Scheduled' })).toContainText('Crash G');
  });

  test('names the field and the line of an error, and loses nothing', async ({ page }) => {
    const { ringside, dialog, text } = await open(page);
    const wrong = (await text.inputValue()).replace(/"w": \d+/, '"w": 9');
    await text.fill(wrong);
    await dialog.getByRole('button', { name: 'Open', exact: true }).click();
    await expect(dialog.getByRole('alert')).toHaveText(/^Line \d+, cluster\.w: w is 9/);
    await expect(text).toHaveValue(wrong);
    expect(await line(text)).toContain('"w": 9');

    const loss = wrong.replace('"w": 9', '"w": 2').replace(/"loss": [\d.]+/, '"loss": 7');
    await text.fill(loss);
    await dialog.getByRole('button', { name: 'Open', exact: true }).click();
    await expect(dialog.getByRole('alert')).toHaveText(/^Line \d+, network\.loss: 7 is out of bounds/);
    expect(await line(text)).toContain('"loss": 7');

    const broken = loss.replace('"seed":', '"seed"');
    await text.fill(broken);
    await dialog.getByRole('button', { name: 'Open', exact: true }).click();
    await expect(dialog.getByRole('alert')).toHaveText(/^line \d+, column \d+: not JSON/);
    expect(await line(text)).toContain('"seed"');

    // The text is kept when the dialog is closed and opened again.
    await page.keyboard.press('Escape');
    await expect(dialog).toBeHidden();
    await ringside.click('Edit or open a scenario');
    await expect(text).toHaveValue(broken);
    await dialog.getByRole('button', { name: 'Discard changes' }).click();
    await expect(text).toHaveValue(/"title": "A healthy cluster"/);
    expect(await text.inputValue()).not.toBe(broken);
  });
});

test('axe finds nothing in the faults and the editor', async ({ page }) => {
  const ringside = await Ringside.open(page);
  const link = await moreFaults(ringside);
  await slide(link.getByRole('slider', { name: 'Loses' }), 12);
  await expectNoViolations(page, 'the faults');
  await ringside.click('Edit or open a scenario');
  const dialog = page.getByRole('dialog', { name: 'Edit scenario' });
  await dialog.getByRole('textbox', { name: 'Scenario file' }).fill('{');
  await dialog.getByRole('button', { name: 'Open', exact: true }).click();
  await expect(dialog.getByRole('alert')).toContainText('not JSON');
  await expectNoViolations(page, 'the editor');
});
