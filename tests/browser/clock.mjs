// The app's clock in the tests. The clock stands still until a test runs it, so the speed of the machine does not matter.
//
// While the clock stands still, a run that plays does not move, a notice does not fade, and no time budget runs out, so
// every seek and every rendering is completed at once. Playwright's `page.clock` would also stop the timers without a
// delay, which the app's focus handling, its background work and axe all need.
import { test as base, expect } from '@playwright/test';
import { useWideFont } from './font.mjs';

/** The time between two checks of a condition, in milliseconds on the app's clock. */
const CHECK_EVERY_MS = 100;

/** The default limit of a condition, in milliseconds on the app's clock. It equals the default limit of `expect`. */
const TIMEOUT_MS = 5_000;

/** Runs in the browser before the app starts, and replaces the app's sources of time. Workers keep the real time. */
export function installClock() {
  const FRAME_MS = 20;
  const realSetTimeout = setTimeout.bind(globalThis);
  const realClearTimeout = clearTimeout.bind(globalThis);
  const realRequestFrame = requestAnimationFrame.bind(globalThis);

  // The app starts about a second after the navigation.
  let nowMs = 1_000;
  const originMs = Date.now() - nowMs;
  performance.now = () => nowMs;
  Date.now = () => originMs + nowMs;

  /** The work that needs no time on the clock: code that is loading, and timers without a delay. */
  const work = new Set();
  const startingWorkers = new Set();
  /** Adds a task to a set, and returns the function that ends the task. */
  function begin(tasks) {
    const { promise: task, resolve: end } = Promise.withResolvers();
    tasks.add(task);
    return () => {
      tasks.delete(task);
      end();
    };
  }

  /** Counts each call of an asynchronous method as work, if it is about code. */
  function watch(owner, name, isCode = () => true) {
    const method = owner[name];
    owner[name] = function (...parameters) {
      const result = method.apply(this, parameters);
      return isCode(this, ...parameters) ? result.finally(begin(work)) : result;
    };
  }
  // Code is loading from its request until it can run.
  watch(globalThis, 'fetch', (_, url) => String(url).endsWith('.wasm'));
  watch(Response.prototype, 'arrayBuffer', (response) => response.url.endsWith('.wasm'));
  for (const name of ['compile', 'instantiate', 'instantiateStreaming']) watch(WebAssembly, name);

  globalThis.Worker = class extends Worker {
    #started = begin(startingWorkers);

    constructor(...parameters) {
      super(...parameters);
      // A worker sends its first message when it has loaded its code.
      for (const event of ['message', 'error']) this.addEventListener(event, this.#started);
    }

    terminate() {
      this.#started();
      super.terminate();
    }
  };

  // These ids are far above the browser's own.
  let lastId = 1e9;
  const timers = new Map();
  const immediates = new Map();
  const frames = new Map();
  globalThis.setTimeout = (callback, delayMs = 0, ...parameters) => {
    if (typeof callback !== 'function') return realSetTimeout(callback, delayMs);
    if (delayMs > 0) {
      timers.set(++lastId, { dueMs: nowMs + delayMs, call: () => callback(...parameters) });
      return lastId;
    }
    const id = realSetTimeout(() => {
      clearTimeout(id);
      callback(...parameters);
    });
    immediates.set(id, begin(work));
    return id;
  };
  globalThis.clearTimeout = (id) => {
    timers.delete(id);
    immediates.get(id)?.();
    immediates.delete(id);
    realClearTimeout(id);
  };
  globalThis.requestAnimationFrame = (callback) => {
    frames.set(++lastId, callback);
    return lastId;
  };
  globalThis.cancelAnimationFrame = (id) => void frames.delete(id);

  async function idle() {
    do {
      await Promise.all(work);
      // Work that has ended may begin more work before the next task.
      await scheduler.postTask(() => {});
    } while (work.size > 0);
  }

  async function runFor(durationMs) {
    await idle();
    for (let passedMs = 0; passedMs < durationMs; passedMs += FRAME_MS) {
      nowMs += FRAME_MS;
      const due = [...timers].filter(([, timer]) => timer.dueMs <= nowMs);
      due.sort(([, one], [, other]) => one.dueMs - other.dueMs);
      for (const [id, timer] of due) if (timers.delete(id)) timer.call();
      for (const [id, callback] of [...frames]) if (frames.delete(id)) callback(nowMs);
      await idle();
    }
  }

  async function settle() {
    await idle();
    await Promise.all(startingWorkers);
    // Observers of size and visibility report at the end of a real frame.
    await new Promise((resolve) => realRequestFrame(() => realRequestFrame(resolve)));
    await idle();
    await Promise.allSettled(document.getAnimations().map((animation) => animation.finished));
  }

  globalThis.testClock = { idle, runFor, settle };
}

/** Playwright's `test`, in which the app's clock stands still unless a test sets the option `hasRealClock`. */
export const test = base.extend({
  hasRealClock: [false, { option: true }],
  hasWideFont: [false, { option: true }],
  context: async ({ context, hasRealClock, hasWideFont }, use) => {
    if (hasWideFont) await useWideFont(context);
    if (!hasRealClock) await context.addInitScript(installClock);
    await use(context);
  },
});

export { expect };

/** Waits until the app has loaded the code that it has asked for, and has done its background work. */
export async function idle(page) {
  // The scripts that draw the manual's pictures use the page objects with the real clock.
  await page.evaluate(() => globalThis.testClock?.idle());
}

/** Waits like `idle`, and also until workers have started, the layout is up to date and CSS animations have ended. */
export async function settle(page) {
  await page.evaluate(() => globalThis.testClock.settle());
}

/** Runs the app's clock for `durationMs`, frame by frame. Each window has its own clock. */
export async function runFor(page, durationMs) {
  for (const frame of page.frames()) await frame.evaluate((ms) => globalThis.testClock.runFor(ms), durationMs);
}

/** Runs the app's clock until `condition` holds or `timeout` has passed on that clock. Returns whether it holds. */
async function reaches(page, condition, { timeout = TIMEOUT_MS } = {}) {
  await idle(page);
  for (let passedMs = 0; passedMs < timeout; passedMs += CHECK_EVERY_MS) {
    if (await condition()) return true;
    await runFor(page, CHECK_EVERY_MS);
  }
  return condition();
}

/**
 * Runs the app's clock until `condition` returns true, and leaves the clock there. `options.timeout` is in milliseconds
 * on that clock. The answer of a worker takes real time, so wait for it with `expect` instead.
 */
export async function runUntil(page, condition, options) {
  expect(await reaches(page, condition, options), `The app did not reach ${condition}`).toBe(true);
}

/** Runs the app's clock until an element is visible. */
export async function runUntilVisible(locator, options) {
  await reaches(locator.page(), () => locator.isVisible(), options);
  await expect(locator).toBeVisible();
}

/** Runs the app's clock until an element contains a string, or matches a regular expression. */
export async function runUntilText(locator, words, options) {
  const matches = (text) => (words instanceof RegExp ? words.test(text) : text.replaceAll(/\s+/g, ' ').includes(words));
  await reaches(locator.page(), async () => (await locator.allTextContents()).some(matches), options);
  await expect(locator).toContainText(words);
}
