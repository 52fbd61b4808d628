// A page object of Ringside: every element is found by its role and its name.
import { expect } from '@playwright/test';

/** What the speed control shows at its notches, from the slowest one up to ten times real time. */
const SPEEDS = [
  ...['1/1000×', '1/500×', '1/300×', '1/200×', '1/100×', '1/50×', '1/30×', '1/20×', '1/10×'],
  ...['1/5×', '1/3×', '1/2×', '1×', '2×', '3×', '5×', '10×'],
];

/** The page, with names for its parts. */
export class Ringside {
  constructor(page) {
    this.page = page;
    this.operation = page.getByRole('region', { name: 'Selected operation' });
    this.replicas = page.getByRole('table', { name: 'What each replica holds' });
    this.log = page.getByRole('log', { name: 'Event log' });
    this.digest = page.getByRole('status', { name: 'Digest' });
    this.clock = page.getByRole('timer', { name: 'Virtual time' });
    this.load = page.getByRole('switch', { name: 'Load' });
    this.speed = page.getByRole('slider', { name: 'Speed', exact: true });
  }

  /** Opens the page and pauses it; with `quiet`, the load is off, so that only the test acts. */
  static async open(page, { quiet = true, fragment = '' } = {}) {
    const ringside = new Ringside(page);
    await page.goto(`./${fragment}`);
    // The first page of a worker compiles the whole program, which takes long on a busy machine.
    await expect(page.getByRole('main')).toBeVisible({ timeout: 30_000 });
    if (!fragment) await ringside.pause();
    if (quiet) {
      // Operations that the load began earlier must not be mistaken for the test's.
      await ringside.press('Reset');
      await ringside.pause();
      await ringside.load.click();
      await expect(ringside.load).toHaveAttribute('aria-checked', 'false');
    }
    return ringside;
  }

  button(name) {
    return this.page.getByRole('button', { name, exact: true });
  }

  node(letter) {
    return this.page.getByRole('button', { name: new RegExp(`^Node ${letter},`) });
  }

  async press(name) {
    await this.button(name).click();
  }

  /** Presses "Step" so many times: once as a user does, and then within the page, which waits for nothing. */
  async step(times) {
    await this.press('Step');
    await this.button('Step').evaluate((button, more) => {
      for (let step = 0; step < more; step += 1) button.click();
    }, times - 1);
  }

  /** Selects a lens by its name. */
  async look(name) {
    await this.page.getByRole('tab', { name, exact: true }).click();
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
    const panel = this.page.getByRole('region', { name: 'Mechanisms', exact: true });
    if ((await panel.isVisible()) !== shown) await this.press('Mechanisms');
    await expect(panel).toBeVisible({ visible: shown });
  }

  /** Opens a group of mechanisms and returns it. */
  async openGroup(name) {
    await this.showMechanisms();
    const button = this.button(name);
    if ((await button.getAttribute('aria-expanded')) === 'false') await button.click();
    return this.group(name);
  }

  /** Selects exactly these nodes on the ring. */
  async choose(...letters) {
    const clear = this.button('Deselect all');
    if (await clear.isVisible()) await clear.click();
    for (const letter of letters) await this.node(letter).click();
  }

  /** Moves the speed control to a notch, and takes the focus from it, since keys would move it on. */
  async #turnTo(notch) {
    await this.speed.fill(String(notch));
    await this.speed.blur();
  }

  /** Sets a fixed speed, by what its control shows. */
  async setSpeed(shown) {
    await this.#turnTo(SPEEDS.indexOf(shown));
    await expect(this.page.getByText(shown, { exact: true })).toBeVisible();
  }

  /** Plays at a speed `faster` notches higher until `holds` returns. */
  async playUntil(holds, { faster = 9 } = {}) {
    const before = Number(await this.speed.inputValue());
    await this.#turnTo(before + faster);
    await this.press('Play');
    await holds();
    await this.press('Pause');
    await this.#turnTo(before);
  }

  async pause() {
    const [pause, play] = [this.button('Pause'), this.button('Play')];
    await expect(pause.or(play)).toBeVisible();
    if (await pause.isVisible()) await pause.click();
    await expect(play).toBeVisible();
  }

  /** Fills in a key, a value, a person and a coordinator, and presses a button; the value is optional. */
  async ask(what, { key = 'colour', value, as = 'You', through } = {}) {
    await this.page.getByRole('textbox', { name: 'Key', exact: true }).fill(key);
    if (value !== undefined) {
      await this.page.getByRole('textbox', { name: 'Value', exact: true }).fill(value);
    }
    await this.page.getByRole('combobox', { name: 'As', exact: true }).selectOption({ label: as });
    await this.page
      .getByRole('combobox', { name: 'Through' })
      .selectOption({ label: through ?? 'Automatic' });
    await this.press(what);
  }

  /** The number of lit lamps of the selected operation. */
  async litLamps() {
    return this.operation.getByRole('img', { name: /^lamp \d+ of \d+: lit by/ }).count();
  }

  /** The outcome of the selected operation, or undefined while it is in progress. */
  async outcome() {
    const words = this.operation.getByText(/^(ok|failed|no answer)\b/);
    return (await words.count()) > 0 ? words.first().innerText() : undefined;
  }

  /** Steps until the selected operation has ended; returns its outcome and the counts of lit lamps. */
  async stepToTheEnd() {
    // Within the page, since each click of a test takes longer than ten steps.
    const lamps = await this.button('Step').evaluate(async (step) => {
      const operation = document.querySelector('[aria-labelledby=operation-heading]');
      const seen = [];
      for (let steps = 0; steps < 400; steps += 1) {
        const lit = operation.querySelectorAll('.lamp.is-lit').length;
        if (seen.at(-1) !== lit) seen.push(lit);
        if (operation.querySelector('.outcome:not(.is-open)')) break;
        step.click();
        // The page is drawn in a task of its own.
        await new Promise((drawn) => setTimeout(drawn));
      }
      // Figures such as the digest are drawn a few times a second, and later on a busy machine.
      const digest = document.querySelector('output[aria-label=Digest]');
      for (let before; before !== digest?.innerText;) {
        before = digest?.innerText;
        await new Promise((drawn) => setTimeout(drawn, 400));
      }
      return seen;
    });
    const words = await this.outcome();
    if (words === undefined) throw new Error('The operation has not ended after 400 steps.');
    return { words, lamps };
  }

  /** The letters of the replicas of the selected key, in ring order. */
  async replicasOfTheKey() {
    return this.replicas.getByRole('rowheader').allInnerTexts();
  }
}
