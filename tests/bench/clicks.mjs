// Every kind of click, in a fresh run and late in a class: its longest task, and the time until its result is shown.
import { TRAFFIC, classScenario } from './class-run.mjs';

const VIEWPORT = { width: 1366, height: 768 };
const VIEWS = [...'dvhsgkr'];
const EXPORTS = { Report: ['Save as HTML'], 'Picture, scenario, series, rules': ['Save as SVG', 'Save scenario', 'Save series as CSV', 'Save rules'] };

const button = (page, name) => page.getByRole('button', { name, exact: true }).first();

/** Runs in the app's window. A timer that comes late shows a task, also one too short for the browser's own list of long tasks. */
function watch() {
  localStorage.setItem('ringside.speed', '1');
  const seen = (window.seen = { longest: 0, began: undefined, frames: 0 });
  let last = performance.now();
  setInterval(() => {
    const now = performance.now();
    seen.longest = Math.max(seen.longest, now - last);
    last = now;
  }, 4);
  for (const kind of ['keydown', 'click', 'input']) addEventListener(kind, () => (seen.began ??= performance.now()), true);
  // The app asks for frames until it has come to rest.
  const request = (window.nextFrame = window.requestAnimationFrame.bind(window));
  window.requestAnimationFrame = (callback) => {
    seen.frames += 1;
    return request((now) => {
      seen.frames -= 1;
      callback(now);
    });
  };
  addEventListener('TrunkApplicationStarted', (event) => (window.programMemory = event.detail?.wasm?.memory));
}

/** Waits for the next painted frame, or with `atRest` for the first in which the app has nothing left to do. */
const shown = (page, atRest) =>
  page.evaluate(async (atRest) => {
    do await new Promise((resolve) => window.nextFrame(() => setTimeout(resolve)));
    while (atRest && window.seen.frames > 0);
    const total = performance.now() - (window.seen.began ?? 0);
    await new Promise((resolve) => setTimeout(resolve, 8));
    return { longest: window.seen.longest, total };
  }, atRest);

/** Measures the clicks in one window, and keeps the worst of each kind. */
class Clicks {
  rows = {};

  constructor(page) {
    this.page = page;
  }

  async time(name, act, atRest = true) {
    await this.page.waitForTimeout(60);
    await this.page.evaluate(() => Object.assign(window.seen, { longest: 0, began: undefined }));
    await act();
    const { longest, total } = await shown(this.page, atRest);
    const worst = this.rows[name] ?? { longest: 0, total: 0 };
    this.rows[name] = { longest: Math.max(worst.longest, longest), total: Math.max(worst.total, total) };
  }

  key(name, key, atRest) {
    return this.time(name, () => this.page.keyboard.press(key), atRest);
  }

  /** Measures an action, and lets two seconds pass after it. */
  async act(name, act) {
    await this.time(name, act, false);
    if (await button(this.page, 'Play').isVisible()) await button(this.page, 'Play').click();
    await this.page.waitForTimeout(2_000);
    await button(this.page, 'Pause').click();
    await this.page.evaluate(() => document.activeElement.blur());
  }

  save(name, act) {
    return this.time(name, () => Promise.all([this.page.waitForEvent('download'), act()]));
  }
}

async function actAndRewind(clicks) {
  const { page } = clicks;
  await clicks.act('Write, Read', () => page.keyboard.press('p'));
  await clicks.act('Partition, Heal, N/R/W', () => page.keyboard.press('x'));
  await clicks.act('Partition, Heal, N/R/W', () => page.keyboard.press('Shift+X'));
  await clicks.act('Partition, Heal, N/R/W', () => page.getByRole('spinbutton', { name: 'R', exact: true }).press('ArrowUp'));
  for (let turn = 0; turn < 3; turn += 1) await clicks.key('Undo', 'Control+z');
  await clicks.act('Write, Read', () => page.keyboard.press('e'));
  await clicks.key('Step', 'ArrowRight');
  for (let turn = 0; turn < 3; turn += 1) await clicks.key('Step back', 'ArrowLeft');
  await page.keyboard.press('End');
}

async function look(clicks) {
  const { page } = clicks;
  for (const key of VIEWS) await clicks.key('Slowest view', key, false);
  await button(page, 'More').click();
  await clicks.time('Slowest view', () => button(page, 'Log').click());
  await clicks.time('Settings, Share', () => button(page, 'Settings').click());
  await button(page, 'Close the panel').click();
  await clicks.time('Settings, Share', () => button(page, 'Share').click());
}

/** The menu "Share" must be open. */
async function saveFiles(clicks, hasLog) {
  const { page } = clicks;
  await button(page, 'Export a report or a file').click();
  await page.getByText('For other tools').click();
  for (const [name, labels] of Object.entries(EXPORTS)) {
    for (const label of labels) await clicks.save(name, () => button(page, label).click());
  }
  const record = async (label) => {
    await button(page, label).click();
    const part = page.getByRole('button', { name: /^Save the (last|first)/ });
    if (await part.isVisible()) await part.click();
  };
  await clicks.save('History', () => record('Save history'));
  if (hasLog) await clicks.save('ShiViz', () => record('Save ShiViz log'));
  await page.getByRole('dialog').getByRole('button', { name: /^Close/ }).click();
}

async function seek(clicks) {
  const slider = clicks.page.getByRole('slider', { name: 'Operations', exact: true });
  for (const share of [0.6, 0.13, 0.97, 0.35, 0.81]) {
    await clicks.time('Seek', () =>
      slider.evaluate((slider, share) => {
        slider.value = String(Math.floor(share * Number(slider.max)));
        slider.dispatchEvent(new InputEvent('input', { bubbles: true }));
      }, share),
    );
  }
}

/** Makes the run the first step of a lecture, and adds another step. */
async function lecture(clicks, fragment) {
  const { page } = clicks;
  await page.evaluate(() => (location.hash = '?teach=all'));
  for (const name of ['My lectures', 'New lecture', 'Add a ready part']) await button(page, name).click();
  await page.getByLabel('Any link of the app').fill(fragment);
  await button(page, 'Add it').click();
  await shown(page, true);
  await clicks.act('Write, Read', () => button(page, 'Write').click());
  await clicks.time('Add step', () => button(page, 'Add step').click());
  await clicks.save('Handout', async () => {
    await button(page, 'Handout').click();
    if (await button(page, 'Make the handout').isVisible()) await button(page, 'Make the handout').click();
  });
  await button(page, 'Present').click();
  await shown(page, true);
  await clicks.key('Next', 'PageDown');
  await clicks.key('Previous', 'PageUp');
}

async function measure(browser, site, fragment, { hasLog, hasLecture }) {
  // With reduced motion, the app comes to rest as soon as it shows a result.
  const context = await browser.newContext({ viewport: VIEWPORT, reducedMotion: 'reduce', permissions: ['clipboard-write'] });
  context.setDefaultTimeout(300_000);
  const page = await context.newPage();
  await page.addInitScript(watch);
  const clicks = new Clicks(page);
  await page.goto(`${site}${fragment}`);
  await page.getByRole('timer', { name: 'Virtual time' }).waitFor();
  await page.evaluate(() => (window.seen.longest = 0));
  clicks.rows['Opening the link'] = await shown(page, true);
  await actAndRewind(clicks);
  await seek(clicks);
  const bytes = await page.evaluate(() => window.programMemory.buffer.byteLength);
  await page.evaluate(() => document.activeElement.blur());
  await clicks.key('Seek', 'End');
  await look(clicks);
  await saveFiles(clicks, hasLog);
  if (hasLecture) await lecture(clicks, fragment);
  await context.close();
  return { memory_mb: bytes / 1e6, clicks: clicks.rows };
}

/**
 * Measures each kind of traffic after each number of minutes. `link` returns the fragment of a scenario at its end. `otherSite` is
 * measured too, without the ShiViz log of a long run, which stops an earlier build.
 */
export async function everyClick(browser, site, { minutes, kinds = Object.keys(TRAFFIC), link, otherSite }) {
  const runs = [];
  for (const traffic of kinds) {
    // A run without faults differs from the others only once it is long.
    for (const length of traffic === 'no faults' ? minutes.slice(-1) : minutes) {
      const fragment = link(classScenario(length, traffic));
      const hasLecture = traffic === kinds[0];
      const own = await measure(browser, site, fragment, { hasLog: true, hasLecture });
      const beside = otherSite && (await measure(browser, otherSite, fragment, { hasLog: length === 0, hasLecture }));
      runs.push({ traffic, minutes: length, ...own, beside });
    }
  }
  return runs;
}
