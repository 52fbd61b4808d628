// A page object of Ringside: every element is found by its role and its name.
import { expect } from '@playwright/test';
import { idle, runFor, runUntil, settle } from './clock.mjs';
import { ringside as command } from './command.mjs';

/** The fixed speeds, from the slowest one up to ten times real time. */
const SPEEDS = [
  ...['1/1000×', '1/500×', '1/300×', '1/200×', '1/100×', '1/50×', '1/30×', '1/20×', '1/10×'],
  ...['1/5×', '1/3×', '1/2×', '1×', '2×', '3×', '5×', '10×'],
];

/** The names for the ring's pictures, each with its label in the choice "Picture". */
export const RING_PICTURES = { Ring: 'One key', 'All keys': 'All keys', Ranges: 'Ranges' };

/** All views, and the other pictures of the ring. */
export const VIEWS = ['Messages', 'Versions', 'Merkle trees', 'Staleness', 'Compare', 'Ranges', 'All keys', 'Gossip', 'Twins', 'Ring'];

/** The buttons whose names an offer under the caption can have too. */
const ALSO_OFFERED = /^(Write|Write on the other side|Read|Partition|Heal|Restart \w+)$/;

/** The entries of the bar's menu. */
const IN_MENU = /^(Shortcuts|Edit or open a scenario|(Dark|Light) colours|Deutsch|Second window|Keep for offline use|Leave Stage)$/;

/** The groups of the panel Settings. */
export const SETTINGS = ['Cluster', 'Network', 'Traffic', 'SLOs', 'Mechanisms'];

/**
 * Opens a panel or a group of Settings, or with null closes it, and returns the one that was open. It clicks from a
 * script, which is quicker.
 */
export async function show(page, name) {
  const panel = SETTINGS.includes(name) ? 'Settings' : name;
  const before = await page.locator('.side').evaluate((side, panel) => {
    const open = side.querySelector('.side-panel[role=group]')?.ariaLabel ?? null;
    const group = side.querySelector('.settings-group[aria-label]')?.ariaLabel;
    const buttons = [...document.querySelectorAll('#more-menu button, .requests button, .view-details, .bar-title')];
    const opener = buttons.find((button) => [button.ariaLabel, button.textContent, button.title].includes(panel));
    if (open !== panel) (panel ? opener : side.querySelector('.panel-close')).click();
    return group ?? open;
  }, panel);
  if (name && before !== name) await page.locator(`.side-panel[aria-label="${panel}"] > .panel`).first().waitFor();
  if (panel !== name) {
    const heading = page.locator('.settings-group > :first-child').getByRole('button', { name, exact: true });
    await heading.evaluate((button) => button.ariaExpanded === 'true' || button.click());
  }
  await idle(page);
  return before;
}

/** Does something in a panel, and returns to the one that was open. */
export async function within(page, name, work) {
  const before = await show(page, name);
  const result = await work();
  if (before !== name) await show(page, before);
  return result;
}

/** Opens all folded content of a panel or a dialog. */
export async function unfold(scope) {
  await scope.locator('.folded').first().waitFor();
  await scope.locator('.folded').evaluateAll((all) => all.forEach((folded) => (folded.open = true)));
}

/** Opens a built-in scenario from "Runs", by its title or its name. */
export async function openRun(page, name) {
  await page.getByRole('button', { name: 'Runs', exact: true }).click();
  const runs = page.getByRole('dialog', { name: 'Runs' });
  const named = runs.getByRole('link', { name, exact: true }).or(runs.locator(`a[href$="=${name}"]`));
  await named.and(runs.locator('a[href*=scenario]')).click();
  await expect(runs).toBeHidden();
}

/** The time for which a scenario plays before a test pauses it, so that some operations have begun. */
const LEAD_IN_MS = 500;

let linkWithoutWorkload;

/** Returns the link to the beginning of the healthy scenario without its workload. */
async function quietLink() {
  linkWithoutWorkload ??= await command('run', 'healthy', '--until', '0s', '--set', 'load.on=false', '--link');
  return linkWithoutWorkload.trim();
}

/** Returns the caption's live region in a page or a frame. */
export const sentenceIn = (scope) => scope.getByRole('group', { name: 'What happens' }).getByRole('status');

/** The app, with names for its parts. */
export class Ringside {
  constructor(page) {
    this.page = page;
    this.why = page.getByRole('group', { name: 'Why?', exact: true });
    this.votes = this.why.getByRole('region', { name: 'Votes' });
    this.sentence = sentenceIn(page);
    this.ring = page.getByRole('img', { name: /^A ring of/ });
    this.picture = page.locator('.scene').getByRole('img').first();
    this.details = page.getByRole('region', { name: 'Details', exact: true });
    this.title = page.getByTitle('This run', { exact: true });
    this.log = page.getByRole('log', { name: 'Event log' });
    this.digest = page.getByRole('status', { name: 'Digest' });
    this.clock = page.getByRole('timer', { name: 'Virtual time' });
    this.workload = page.getByRole('switch', { name: 'Traffic', exact: true });
    this.speedMenu = page.getByRole('group', { name: 'Speed', exact: true });
    this.timeline = page.getByRole('slider', { name: 'Operations', exact: true });
  }

  /** Opens the healthy cluster paused, or else opens `fragment`. With `quiet`, the healthy cluster has no workload. */
  static async open(page, { quiet = true, fragment = '' } = {}) {
    const ringside = new Ringside(page);
    const isLinked = quiet && !fragment;
    await page.goto(`${process.env.RINGSIDE_PAGE ?? './'}${isLinked ? await quietLink() : fragment || '#?scenario=healthy'}`);
    // The first test of a worker compiles the whole program, which takes long on a busy machine.
    await expect(page.getByRole('main')).toBeVisible({ timeout: 30_000 });
    if (!isLinked) await runFor(page, LEAD_IN_MS);
    if (!quiet && !fragment) await ringside.pause();
    await idle(page);
    return ringside;
  }

  button(name) {
    const named = this.page.getByRole('button', { name, exact: true });
    return ALSO_OFFERED.test(name) ? named.and(this.page.locator(':not(.offers *)')) : named;
  }

  node(letter) {
    return this.page.getByRole('button', { name: new RegExp(`^Node ${letter},`) });
  }

  /** Clicks a button, in the panel or the menu that has it. */
  async click(name) {
    if (IN_MENU.test(name)) await this.button('Menu').click();
    if (name === 'Export a report or a file') await this.button('Share').click();
    if (name === 'Tell the story') await show(this.page, 'This run');
    await this.button(name).click();
    await idle(this.page);
  }

  /** Opens the side column, the tabs and the timeline on Stage. */
  async showAllControls() {
    await this.page.locator('[popovertarget=stage-more]').first().click();
    await this.page.locator('#stage-more button').last().click();
    await idle(this.page);
  }

  async digestText() {
    return within(this.page, 'Log', () => this.digest.innerText());
  }

  /** Clicks "Step" so many times: once as a user does, and then from a script, which waits for nothing. */
  async step(times) {
    await this.click('Step');
    await this.page.locator('.line-step').evaluate((button, more) => {
      for (let step = 0; step < more; step += 1) button.click();
    }, times - 1);
  }

  /** Selects a view by its name. */
  async look(name) {
    const tab = this.page.getByRole('tab', { name: name in RING_PICTURES ? 'Ring' : name, exact: true });
    await expect(this.page.getByRole('main')).toBeVisible({ timeout: 30_000 });
    if (await tab.isVisible()) {
      await tab.click();
    } else {
      await this.button('More').click();
      await this.page.getByRole('group', { name: 'More' }).getByRole('button', { name, exact: true }).click();
    }
    if (name in RING_PICTURES) await this.ringPicture(RING_PICTURES[name]).check();
    await idle(this.page);
  }

  /** The radio button of one of the ring's pictures. */
  ringPicture(name) {
    return this.page.getByRole('radiogroup', { name: 'Picture' }).getByRole('radio', { name, exact: true });
  }

  /** Waits until the open view and the open panel are complete and at rest. It works in every language. */
  async viewIsComplete() {
    await settle(this.page);
    await expect(this.page.locator('.awaited')).toHaveCount(0);
    // A worker predicts the figures of Compare, row by row.
    const unpredicted = this.page.locator('table.overview td:last-child', { hasText: '–' });
    await expect(unpredicted).toHaveCount(0, { timeout: 30_000 });
    await settle(this.page);
  }

  switch(name) {
    return this.page.getByRole('switch', { name, exact: true });
  }

  /** A group of mechanisms, by its name. */
  group(name) {
    return this.page.getByRole('region', { name, exact: true });
  }

  /** Shows or hides the panel of all mechanisms. */
  async showMechanisms(shown = true) {
    await show(this.page, shown ? 'Mechanisms' : null);
  }

  /** Opens a group of mechanisms and returns it. */
  async openGroup(name) {
    await this.showMechanisms();
    const button = this.button(name);
    if ((await button.getAttribute('aria-expanded')) === 'false') await button.click();
    return this.group(name);
  }

  /** Selects exactly these nodes for the next partition. */
  async choose(...letters) {
    const selected = this.page.getByRole('button', { name: /^Node /, pressed: true });
    while ((await selected.count()) > 0) await selected.first().click({ modifiers: ['Shift'] });
    for (const letter of letters) await this.node(letter).click({ modifiers: ['Shift'] });
  }

  /** Clicks a node and then some buttons of its panel, and returns to the panel that was open. */
  async actOn(letter, ...buttons) {
    const before = await show(this.page, null);
    await this.node(letter).click();
    for (const name of buttons) await this.click(name);
    await show(this.page, before);
  }

  /** Opens the menu at the clock, clicks one of its buttons so many times, and closes the menu. */
  async clickInSpeedMenu(name, times = 1) {
    await this.page.locator('.line-speed').click();
    await this.speedMenu.getByRole('button', { name, exact: true }).evaluate((button, times) => {
      for (let click = 0; click < times; click += 1) button.click();
      button.closest('[popover]').hidePopover();
    }, times);
    await idle(this.page);
  }

  /** Sets a fixed speed, by its label. */
  async setSpeed(label) {
    const notches = SPEEDS.indexOf(label) - SPEEDS.indexOf('1×');
    await this.clickInSpeedMenu('Real time');
    await this.clickInSpeedMenu(notches > 0 ? 'Faster' : 'Slower', Math.abs(notches));
    await expect(this.button(`Speed ${label}`)).toBeVisible();
  }

  /** Plays at a speed `faster` notches higher while `runClock` runs the app's clock, and then pauses. */
  async playUntil(runClock, { faster = 9 } = {}) {
    await this.clickInSpeedMenu('Faster', faster);
    await this.click('Play');
    await runClock();
    await this.click('Pause');
    await this.clickInSpeedMenu('Slower', faster);
  }

  /** Moves the timeline to a share of its length, from 0 to 1. */
  async rewindTo(share) {
    const columns = Number(await this.timeline.getAttribute('max'));
    await this.timeline.fill(String(Math.floor(columns * share)));
    await this.timeline.blur();
    await idle(this.page);
  }

  /** Runs the app's clock until the virtual time is past `seconds`. The run must be playing. */
  async runPast(seconds, options) {
    await runUntil(this.page, async () => Number.parseFloat(await this.clock.innerText()) > seconds, options);
  }

  /** Pauses the run if it is playing. The run cannot stop by itself meanwhile, because the clock stands still. */
  async pause() {
    await idle(this.page);
    const [pause, play] = [this.button('Pause'), this.button('Play')];
    await expect(pause.or(play)).toBeVisible();
    if (await pause.isVisible()) await pause.click();
    await expect(play).toBeVisible();
  }

  /** Fills in a key, a value, a person and a coordinator, and clicks a button; the value is optional. */
  async ask(what, { key = 'colour', value, as = 'Ann', through } = {}) {
    await within(this.page, 'Request options', async () => {
      await this.page.getByRole('textbox', { name: 'Key', exact: true }).fill(key);
      if (value !== undefined) {
        await this.page.getByRole('textbox', { name: 'Value', exact: true }).fill(value);
      }
      await this.page.getByRole('combobox', { name: 'Person', exact: true }).selectOption({ label: as });
      await this.page
        .getByRole('combobox', { name: 'Coordinator', exact: true })
        .selectOption({ label: through ?? 'Automatic' });
    });
    await this.click(what);
  }

  /** Opens "Why?" for the selected operation, unfolds its evidence, and returns the votes. */
  async explain() {
    await show(this.page, 'Why?');
    const unfold = this.why.getByRole('button', { name: /^Times, clocks/, expanded: false });
    if (await unfold.isVisible()) await unfold.click();
    await expect(this.votes).toBeVisible();
    return this.votes;
  }

  /** The outcome of the selected operation, or undefined while it is in progress. */
  async outcome() {
    const text = await within(this.page, 'Why?', async () => (await this.explain()).innerText());
    return text.match(/^Result: (.*)/m)?.[1];
  }

  /** Steps until the selected operation has ended. */
  async stepToTheEnd() {
    // A script takes the steps, because each click of a test takes longer than ten steps.
    const hasEnded = await this.page.locator('.line-step').evaluate(async (step) => {
      for (let steps = 0; steps < 400; steps += 1) {
        if (!document.querySelector('.requests [title$="waits for"]')) return true;
        step.click();
        await globalThis.testClock.idle();
      }
      return false;
    });
    if (!hasEnded) throw new Error('The operation has not ended after 400 steps.');
  }

  /** The letters of the replicas of the selected key, in ring order. */
  async replicasOfTheKey() {
    const replicas = this.page.getByRole('button', { name: /replica of the selected key/ });
    await expect(replicas.first()).toBeVisible();
    const names = await replicas.evaluateAll((nodes) => nodes.map((node) => node.ariaLabel));
    const rank = (name) => Number(name.match(/(\d+)\w* replica of/)[1]);
    return names.toSorted((one, other) => rank(one) - rank(other)).map((name) => name.match(/^Node (\w+)/)[1]);
  }
}
