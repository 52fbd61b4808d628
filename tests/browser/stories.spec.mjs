// Stories: the app plays a scenario by itself.
import { violationsInBothThemes } from './axe.mjs';
import { expect, runFor, runUntilText, test } from './clock.mjs';
import { ringside } from './command.mjs';
import { Ringside, openRun } from './ringside.mjs';
import { Time } from './time.mjs';

/** The app while a story is told. */
class Told extends Time {
  constructor(page) {
    super(page);
    this.story = this.button('Close the story');
    this.key = page.getByRole('textbox', { name: 'Key', exact: true });
  }

  /** Opens a scenario, whose file's name is given, and begins its story. */
  static async begin(page, scenario) {
    const told = new Told(page);
    await page.goto('./#?scenario=healthy');
    await told.choose(scenario);
    return told;
  }

  async choose(scenario) {
    await openRun(this.page, scenario);
    await this.click('Tell the story');
  }

  /** Waits for a step, and returns its caption. */
  async caption(step, steps) {
    const begin = `Step ${step} of ${steps}: `;
    await runUntilText(this.sentence, begin);
    return (await this.sentence.textContent()).slice(begin.length);
  }
}

/** Runs in the browser, and notes what is shown with each caption, at the moment at which the caption appears. */
function watch() {
  localStorage.setItem('ringside.speed', 'auto');
  globalThis.seen = [];
  const note = () => {
    // The clock says how far it has jumped, for a moment.
    globalThis.jumped ||= /\d m?s skipped/.test(document.querySelector('.line-clock')?.textContent ?? '');
    const region = document.querySelector('.caption-text:has(.visually-hidden)');
    const caption = region?.textContent.replace(/^Step \d+ of \d+: /, '').trim();
    if (!caption || globalThis.seen.at(-1)?.caption === caption) return;
    const bar = document.querySelector('.caption');
    globalThis.seen.push({
      caption,
      view: document.querySelector('[role=tab][aria-selected=true]').firstChild.textContent,
      height: bar.getBoundingClientRect().height,
      size: Number.parseFloat(getComputedStyle(bar.querySelector('p')).fontSize),
    });
  };
  const all = { childList: true, characterData: true, subtree: true };
  new MutationObserver(note).observe(document, all);
}

/** Compares what was shown with each caption with what the command line tells of the story. */
async function compare(page, scenario) {
  const { steps } = JSON.parse(await ringside('tell', scenario, '--json'));
  const seen = await page.evaluate(() => globalThis.seen);
  const end = seen.pop();
  expect(end.caption).toContain('To remember: ');
  expect(seen.map((step) => step.caption)).toEqual(steps.map((step) => step.caption));
  for (const [index, { lens: view }] of steps.entries()) {
    expect(seen[index].view.toLowerCase(), `the view of step ${index + 1}`).toBe(view);
  }
  return [...seen, end];
}

/**
 * Stories in three views, each with whether it has idle times. That every caption of every story comes at its moment, with
 * its view and its key, is tested natively.
 */
const STORIES = { healthy: false, 'latency-alone': true, partition: false };

for (const [scenario, idles] of Object.entries(STORIES)) {
  test(`${scenario} tells its story by itself when its address is opened`, async ({ page }) => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.addInitScript(watch);
    await page.goto(`./#?scenario=${scenario}&speed=auto~4`);
    const told = new Told(page);
    await told.sentence.waitFor();
    await runUntilText(told.sentence, /^The end\./, { timeout: 120_000 });
    if (idles) expect(await page.evaluate(() => globalThis.jumped), 'a jump was shown').toBe(true);
    const seen = await compare(page, scenario);
    for (const step of seen) expect(step.size).toBeGreaterThanOrEqual(18);
    expect(new Set(seen.slice(0, -1).map((step) => step.height)).size, 'nothing is pushed about').toBe(1);
    await expect(told.button('Play')).toBeVisible();
  });
}

test('axe finds nothing in a story', { tag: '@long' }, async ({ page }) => {
  await page.goto('./#?scenario=healthy');
  await expect(page.getByRole('main')).toBeVisible();
  const check = async (part) => expect(await violationsInBothThemes(page, { part })).toEqual([]);
  await check('.bar');
  const told = new Told(page);
  await told.choose('partition');
  await told.caption(1, 6);
  await check('.caption');
  while (await told.button('Next step').isEnabled()) await told.click('Next step');
  await expect(told.sentence).toContainText('The end.');
  await check('.caption');
});

test.describe('on a first visit', () => {
  test.use({ storageState: { cookies: [], origins: [] } });

  test('Reload returns to the step of a story, under its short address', async ({ page }) => {
    const ringside = await Ringside.open(page, { fragment: '#?scenario=racks' });
    await ringside.click('Next step');
    await ringside.click('Next step');
    await ringside.pause();
    await runFor(page, 1_000);
    const caption = await ringside.sentence.textContent();
    expect(page.url()).toMatch(/#\?scenario=racks&step=[2-9]$/);
    await page.reload();
    await expect(page.getByRole('main')).toBeVisible();
    await runUntilText(ringside.sentence, caption);
  });
});
