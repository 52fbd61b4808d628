// A page object of the time controls: the scrubber, the marks, the runs, and "Why?".
import { expect } from '@playwright/test';
import { Ringside, within } from './ringside.mjs';

/** The app, with names for the parts that control time. */
export class Time extends Ringside {
  constructor(page) {
    super(page);
    this.moment = page.getByRole('slider', { name: 'Time', exact: true });
    this.kind = page.getByRole('combobox', { name: 'Mark', exact: true });
    this.run = page.getByRole('combobox', { name: 'Run', exact: true });
    this.stride = page.getByRole('combobox', { name: 'Step by', exact: true });
    this.changes = page.getByRole('list', { name: 'What changed' });
    this.why = page.getByRole('region', { name: 'Why', exact: true });
    this.toEnd = page.getByRole('button', { name: /^To the latest time/ });
  }

  static async open(page, options) {
    await Ringside.open(page, options);
    return new Time(page);
  }

  /** The virtual time in microseconds. */
  async us() {
    return Number((await this.clock.innerText()).replaceAll(/[^0-9]/g, ''));
  }

  /** The time and digest, which identify a moment of a run. */
  async now() {
    return { us: await this.us(), digest: await this.digestText() };
  }

  /** Plays until the virtual time is past `second`, and pauses. */
  async playTo(second, { speed = '10×' } = {}) {
    await this.pause();
    await this.setSpeed(speed);
    await this.click('Play');
    await this.runPast(second, { timeout: 30_000 });
    await this.pause();
  }

  async scrubTo(us) {
    await within(this.page, 'Speed and steps', () => this.moment.fill(String(us)));
    await expect.poll(() => this.us()).toBe(us);
  }
}
