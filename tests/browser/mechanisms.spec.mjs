// Every mechanism of the store can be switched during a run, has a description, and shows its effect.
import { expectNoViolations } from './axe.mjs';
import { expect, test } from './clock.mjs';
import { Ringside, show, within } from './ringside.mjs';

/** The controls of each group that have a sentence of their own. */
const MECHANISMS = {
  Versions: [
    ['radiogroup', 'Order'],
    ['switch', 'Clock truncation'],
  ],
  'Quorum rules': [
    ['radiogroup', 'Quorum'],
    ['radiogroup', 'Reads ask'],
    ['switch', 'Digest reads'],
    ['switch', 'Speculative reads'],
    ['switch', 'Linearizable register'],
    ['slider', 'In progress'],
  ],
  Coordinator: [['combobox', 'Clients ask']],
  'Read repair': [['radiogroup', 'Repair']],
  'Hinted handoff': [
    ['switch', 'Hinted handoff'],
    ['radiogroup', 'Kept by'],
    ['switch', 'Counts towards W'],
  ],
  'Anti-entropy': [['switch', 'Anti-entropy']],
  Gossip: [
    ['switch', 'Gossip'],
    ['radiogroup', 'Failure detector'],
  ],
  Streaming: [['switch', 'Streaming']],
  'Deletes and expiry': [
    ['slider', 'Tombstones'],
    ['slider', 'Time to live'],
  ],
  'Load on nodes': [
    ['slider', 'Per message'],
    ['slider', 'Mailbox'],
  ],
};

/** The sliders without a sentence of their own, by group. */
const SLIDERS = {
  'Hinted handoff': ['Window', 'Limit per replica', 'Retry every', 'Delivery rate'],
  'Anti-entropy': ['Every', 'Peers at once', 'Sends', 'Tree depth'],
  Gossip: ['Every', 'Phi threshold'],
  Streaming: ['Sends', 'Batch size'],
};

/** Moves a slider by keys. */
async function slide(slider, ...keys) {
  await slider.focus();
  for (const key of keys) await slider.press(key);
}

test('every mechanism has a switch or a slider, and a sentence that describes it', async ({ page }) => {
  const ringside = await Ringside.open(page);
  for (const [name, controls] of Object.entries(MECHANISMS)) {
    const group = await ringside.openGroup(name);
    for (const [role, label] of controls) {
      const control = group.getByRole(role, { name: label, exact: true });
      await expect(control).toBeVisible();
      await expect(control).toHaveAccessibleDescription(/\w.*\.$/);
    }
  }
  for (const [name, labels] of Object.entries(SLIDERS)) {
    const group = await ringside.openGroup(name);
    for (const label of labels) {
      await expect(group.getByRole('slider', { name: label, exact: true })).toBeVisible();
    }
    await expect(group.getByText(/\.$/).first()).toBeVisible();
  }
});

test('each change is one command, and in force at once', async ({ page }) => {
  const ringside = await Ringside.open(page);
  const says = (text) =>
    within(page, 'Log', () => expect(ringside.log.getByRole('listitem').last()).toContainText(text));
  const groups = {};
  for (const name of Object.keys(MECHANISMS)) {
    groups[name] = await ringside.openGroup(name);
  }
  const radio = (name) => page.getByRole('radio', { name, exact: true }).check({ force: true });

  await radio('last write wins');
  await says('versions.order = last_write_wins');
  await ringside.switch('Clock truncation').click();
  await says('versions.truncation');
  await slide(groups.Versions.getByRole('slider', { name: 'Writers kept' }), 'Home');
  await says('"entries":1');
  await radio('sloppy');
  await says('quorum.sloppy = true');
  await radio('R only');
  await says('quorum.ask = quorum');
  for (const name of ['Digest reads', 'Speculative reads', 'Linearizable register']) {
    await ringside.switch(name).click();
    await expect(ringside.switch(name)).toHaveAttribute('aria-checked', 'true');
  }
  await says('quorum.register = true');
  await slide(page.getByRole('slider', { name: 'In progress', exact: true }), 'Home');
  await says('quorum.most_in_progress = 1');
  await page.getByRole('combobox', { name: 'Clients ask' }).selectOption('any node');
  await says('clients ask any node');
  await radio('blocking');
  await says('read_repair = blocking');
  for (const name of ['Hinted handoff', 'Anti-entropy', 'Gossip']) {
    await ringside.switch(name).click();
    await expect(ringside.switch(name)).toHaveAttribute('aria-checked', 'true');
  }
  await says('gossip.on = true');
  await radio('the coordinator');
  await says('hints.holder = coordinator');
  await radio('timeout');
  await says('gossip.detection');
  await slide(groups.Streaming.getByRole('slider', { name: 'Sends' }), 'Home');
  await says('streaming.keys_per_second = 1');
  await ringside.switch('Streaming').click();
  await says('streaming.on = false');
  await slide(page.getByRole('slider', { name: 'Time to live' }), 'Home');
  await says('deletes.default_ttl');
  await slide(page.getByRole('slider', { name: 'Per message' }), 'End');
  await says('a node takes 100.0 ms per message');
  await show(page, 'Network');
  await ringside.click('Rare faults');
  await slide(page.getByRole('slider', { name: 'Duplication' }), 'End');
  await says('100.0% of messages between nodes arrive twice');
  await slide(page.getByRole('slider', { name: 'Reordering' }), 'End');
  await says('100.0% of messages between nodes are delayed a second time');
  await slide(page.getByRole('slider', { name: 'Chaos' }), 'End');
  await says('chaos is at 1');
});

test('with gossip on, its messages are shown', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.showMechanisms();
  await ringside.switch('Gossip').click();
  const dots = page.locator('.moving .as-dots[d^=M]');
  for (let step = 0; step < 40 && (await dots.count()) === 0; step += 1) await ringside.click('Step');
  await expect(dots.first()).toBeInViewport();
  await ringside.look('Messages');
  await ringside.click('All messages');
  const family = ringside.button('gossip');
  await expect(family).toHaveAttribute('aria-pressed', 'false');
  await family.click();
  await expect(family).toHaveAttribute('aria-pressed', 'true');
});

test('nodes show that they are paused or slow, or that their clock is wrong', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.node('C').click();
  await ringside.click('Pause node');
  await expect(ringside.node('C')).toHaveAccessibleName(/paused/);
  await expect(ringside.ring).toContainText('paused');
  await ringside.click('Resume');
  await expect(ringside.node('C')).not.toHaveAccessibleName(/paused/);
  await ringside.click('Slow');
  await expect(ringside.node('C')).toHaveAccessibleName(/slow/);
  await ringside.click('Full speed');
  await expect(ringside.node('C')).not.toHaveAccessibleName(/slow/);
  await ringside.click('Set clock');
  await ringside.click('Clock 1 s ahead');
  await expect(page.getByRole('region', { name: 'Node C' })).toContainText('· clock 1 s ahead');
});

test('a key opens the panel, Escape closes it, and the focus follows', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await show(page, null);
  await ringside.button('Write').focus();
  await page.keyboard.press('m');
  await expect(page.getByRole('group', { name: 'Settings' })).toBeFocused();
  await expect(ringside.group('Versions')).toBeVisible();
  // The focus passes Close and the five groups of Settings.
  for (let stop = 0; stop < 7; stop += 1) await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('radiogroup', { name: 'Order' })).toBeVisible();
  await page.keyboard.press('Tab');
  await page.keyboard.press('ArrowRight');
  await show(page, 'Log');
  await expect(ringside.log).toContainText('versions.order = plain');
  await page.keyboard.press('Escape');
  await expect(ringside.button('Write')).toBeFocused();
  await expect(ringside.button('Partition')).toBeVisible();
});

test('axe finds nothing where everything is open', { tag: '@long' }, async ({ page }) => {
  const ringside = await Ringside.open(page);
  await show(page, 'Network');
  await ringside.click('Rare faults');
  await ringside.actOn('A', 'Pause node');
  await expectNoViolations(page);
  for (const name of Object.keys(MECHANISMS)) await ringside.openGroup(name);
  for (const name of ['Clock truncation', 'Gossip']) await ringside.switch(name).click();
  await expectNoViolations(page);
});
