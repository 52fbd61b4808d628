// A page object that also reads and moves virtual time.
import { Ringside } from './ringside.mjs';

/** The app, with the moments of its run. */
export class Time extends Ringside {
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
}
