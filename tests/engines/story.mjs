// The steps of the smoke test, by role and name, for a driver of any engine.
//
// A driver has `open(address)`, `address()`, `click(role, name)`, `type(role, name, text)`,
// `text(role, name)`, which returns undefined if there is no such element, and `errors()`. A name is the
// whole accessible name, or `{ starts }`.
import { expect } from '@playwright/test';

/** The views, each with words of its picture. */
const VIEWS = {
  Messages: /Ann reads green pear/,
  Versions: /green\spear/,
  'Merkle trees': /\b[\da-f]{3,4}\b/,
  Gossip: /“[A-E] is up”/,
  Twins: /reads were stale/,
  Staleness: /Stale replicas/,
  Compare: /Measured with/,
  Ring: /green pear/,
};

/** The time that the app has for an answer. */
const LIMIT = { timeout: 20_000 };

/** The most steps that an operation takes. */
const STEPS = 400;

/** The steps from the partition to the look at each view. */
const STEPS_AFTER_PARTITION = 10;

/** Plays the story; returns what was seen at its moments, and the link to the last of them. */
export async function play(driver, address) {
  const app = new App(driver);
  await app.begin(address);
  const moments = [await app.moment()];

  // These words differ from the defaults of the fields.
  await driver.type('textbox', 'Key', 'fruit');
  await driver.type('textbox', 'Value', 'green pear');
  await driver.click('button', 'Write');
  const write = await app.outcome(/write fruit = green pear/);
  expect(write).toMatch(/ok: 2 of 3/);
  moments.push({ write: compact(write), ...(await app.moment()) });

  await driver.click('button', 'Read');
  const read = await app.outcome(/read fruit/);
  expect(read).toMatch(/green pear[^]*ok: [23] of 3/);
  moments.push({ read: compact(read), ...(await app.moment()) });

  await driver.click('button', { starts: 'Node B,' });
  await app.shows('button', 'Cut off', /./);
  await driver.click('button', 'Cut off');
  for (let step = 0; step < STEPS_AFTER_PARTITION; step += 1) await driver.click('button', 'Step');
  await app.more('Log');
  const log = await app.shows('log', 'Event log', /cut/);
  const partition = await app.moment();
  moments.push({ log: compact(log), ...partition });

  for (const [view, words] of Object.entries(VIEWS)) {
    await ((await driver.text('tab', view)) === undefined ? app.more(view) : driver.click('tab', view));
    await app.shows('tabpanel', view, words);
    // Looking at a run does not change it.
    expect(await app.moment()).toEqual(partition);
  }

  await app.playTo(3);
  await driver.click('tab', 'Versions');
  const last = await app.moment();
  const link = await app.link('versions');
  await driver.open(link);
  await app.shows('tabpanel', 'Versions', /./);
  await expect.poll(() => app.moment(), LIMIT).toEqual(last);
  return { moments, link, last };
}

/** Removes the white space, which each engine places by rules of its own between elements. */
const compact = (text) => text.replaceAll(/\s+/g, '');

/** What is read from the app, and actions of several clicks. */
class App {
  #driver;

  constructor(driver) {
    this.#driver = driver;
  }

  /** Opens the app, then the healthy cluster, and sets that back to the start. */
  async begin(address) {
    await this.#driver.open(address);
    // The opening pauses by itself, so a click on Pause could come too late.
    await this.shows('timer', 'Virtual time', /\d/);
    // At a fixed speed a scenario does not tell its story.
    await this.#driver.open(`${address}#?scenario=healthy&speed=1-30`);
    await this.shows('button', 'A healthy cluster', /./);
    await this.#pause();
    await this.shows('button', 'Reset', /./);
    await this.#driver.click('button', 'Reset');
    await expect.poll(() => this.#now(), LIMIT).toBe(0);
  }

  /** Chooses an entry of the menu "More". */
  async more(name) {
    await this.#driver.click('button', 'More');
    await this.#driver.click('button', name);
  }

  /** Waits until an element has a text that matches; returns the text. */
  async shows(role, name, words) {
    let text;
    const read = async () => (text = await this.#driver.text(role, name)) ?? '';
    await expect.poll(read, { ...LIMIT, message: `${role} ${name}` }).toMatch(words);
    return text;
  }

  /** Returns the virtual time, in microseconds, and the digest of the run until then. */
  async moment() {
    if ((await this.#driver.text('status', 'Digest')) === undefined) await this.more('Log');
    const digest = await this.shows('status', 'Digest', /^[0-9a-f]{16,}$/);
    return { us: await this.#now(), digest };
  }

  /** Opens "Why?" in place of the open panel, and steps until the operation has ended. Returns the text of its votes. */
  async outcome(request) {
    await this.#driver.click('button', 'Close the panel');
    await this.#driver.click('button', 'Why?');
    const unfold = { starts: 'Times, clocks' };
    await this.shows('button', unfold, /./);
    await this.#driver.click('button', unfold);
    let text = await this.shows('region', 'Votes', request);
    for (let step = 0; step < STEPS && !text.includes('Result:'); step += 1) {
      await this.#driver.click('button', 'Step');
      text = await this.#driver.text('region', 'Votes');
    }
    return text;
  }

  /** Plays in real time until the virtual time is past `second`. */
  async playTo(second) {
    await this.#driver.click('button', { starts: 'Speed' });
    await this.#driver.click('button', 'Real time');
    await this.#driver.click('button', 'Play');
    await expect.poll(() => this.#now(), { timeout: 60_000 }).toBeGreaterThan(second * 1e6);
    await this.#pause();
  }

  /** Returns the link to the run at this moment. `view` is the stored name of the view that was opened last. */
  async link(view) {
    await this.#driver.click('button', 'Share');
    // The address already has a fragment, but an older one names another view.
    await expect.poll(() => this.#driver.address(), LIMIT).toMatch(new RegExp(`#.*lens=${view}`));
    return this.#driver.address();
  }

  async #pause() {
    const has = async (name) => (await this.#driver.text('button', name)) !== undefined;
    await expect.poll(async () => (await has('Pause')) || (await has('Play')), LIMIT).toBe(true);
    if (await has('Pause')) await this.#driver.click('button', 'Pause');
    await expect.poll(() => has('Play'), LIMIT).toBe(true);
  }

  async #now() {
    const text = (await this.#driver.text('timer', 'Virtual time')) ?? '';
    return Number(text.replaceAll(/\D/g, '') || Number.NaN);
  }
}
