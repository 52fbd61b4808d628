// The panel Settings, and the zones that it makes.
import { expectNoViolations } from './axe.mjs';
import { expect, idle, runFor, test } from './clock.mjs';
import { dropFile } from './files.mjs';
import { Ringside, show } from './ringside.mjs';

const control = (page, role, name) =>
  page.getByRole('group', { name: 'Settings' }).getByRole(role, { name, exact: true });

async function choose(page, name, choice) {
  await control(page, 'combobox', name).selectOption(choice);
  await idle(page);
}

async function type(page, name, text) {
  await control(page, 'textbox', name).fill(text);
  await page.keyboard.press('Enter');
  await idle(page);
}

test('nine nodes in three zones keep their delays, and a zone crashes by keyboard', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await show(page, 'Network');
  await choose(page, 'Delay, one way', 'my own');
  await type(page, 'Median', '1.4');
  await type(page, 'p99', '9 ms');
  await show(page, 'Cluster');
  await choose(page, 'Nodes', '9');
  await choose(page, 'Zones', '3');
  await expect(ringside.title).toHaveText('Your cluster: 9 nodes in 3 zones');
  await show(page, 'Network');
  await expect(control(page, 'textbox', 'Median')).toHaveValue(/^1\.4\sms$/);

  await ringside.button('Zone 3').press('Enter');
  const picker = page.getByRole('dialog', { name: 'Zone 3' });
  await expect(picker).toBeVisible();
  await expectNoViolations(page);
  await picker.getByRole('button', { name: 'Crash' }).press('Enter');
  await expect(ringside.sentence).toContainText('Zone 3 is down.');
});

test('a running cluster leaves typing alone, and a refused text stays with its reason', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false });
  await ringside.click('Play');
  await show(page, 'Traffic');
  const rate = control(page, 'textbox', 'Requests a second');
  await rate.fill('many');
  await runFor(page, 500);
  await rate.press('Enter');
  await expect(rate).toHaveAccessibleDescription('Type a number.');
  await expect(rate).toHaveValue('many');
  await type(page, 'Requests a second', '300');
  await expect(ringside.group('Traffic')).toContainText('300 a second');
  await expect(rate).toBeFocused();
});

test('a table from a mail becomes the network, and only what it leaves open is asked', async ({ page }) => {
  const table = ['Percentile Read Latency Write Latency', '(micros) (micros)', '50% 943 263', '95% 2347 1630', '99% 4866 2816'];
  const mail = ['ops@db-1:~$ nodetool proxyhistograms', ...table, ...table].map((line) => `> ${line}\r`).join('');
  const ringside = await Ringside.open(page, { quiet: false });
  await dropFile(page, 'mail.txt', mail);
  const network = ringside.group('Network');
  await expect(network.getByRole('alert')).toContainText('it has proxy 1 and proxy 2');
  await choose(page, 'Series', 'proxy 2');
  await expect(control(page, 'combobox', 'Delay, one way')).toHaveValue('mail.txt');
  await expect(network).toContainText('It has no percentile above 99%.');
  await expect(control(page, 'combobox', 'Time unit')).toHaveCount(0);
  await type(page, 'Measured level', 'quorum');
  await expect(network).toContainText('The measured reads waited for 2 of 3 replicas');
  await expectNoViolations(page);
});
