// Stories: the page plays a scenario by itself, its view follows, and the user can look around and continue.
import { readFileSync } from 'node:fs';
import { expect, test } from '@playwright/test';
import { violationsInBothThemes } from './axe.mjs';
import { ringside } from './command.mjs';
import { openRun, show } from './ringside.mjs';
import { Time } from './time.mjs';

/** The page while a story is told. */
class Told extends Time {
  constructor(page) {
    super(page);
    this.story = this.button('Close the story');
    this.said = page.getByRole('status', { name: 'What happens' });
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
    await this.press('Tell the story');
  }

  lens(name) {
    return this.page.getByRole('tab', { name, exact: true, selected: true });
  }

  /** Waits for a step, and returns its caption. */
  async caption(step, steps) {
    const begin = `Step ${step} of ${steps}: `;
    await expect(this.said).toContainText(begin);
    return (await this.said.textContent()).slice(begin.length);
  }
}

/** The captions of a story, as its file has them. */
function captions(scenario) {
  const file = new URL(`../../crates/lab/scenarios/${scenario}/story.json`, import.meta.url);
  return JSON.parse(readFileSync(file, 'utf8')).steps.map((step) => step.caption);
}

/** Notes in the page what is shown with each caption, at the moment at which the caption appears. */
function watch() {
  localStorage.setItem('ringside.speed', 'auto');
  globalThis.seen = [];
  const note = () => {
    // The clock says how far it has jumped, for a moment.
    globalThis.jumped ||= /\d m?s later/.test(document.querySelector('.line-clock')?.textContent ?? '');
    const region = document.querySelector('.caption-text:has(.visually-hidden)');
    const caption = region?.textContent.replace(/^Step \d+ of \d+: /, '').trim();
    if (!caption || globalThis.seen.at(-1)?.caption === caption) return;
    const bar = document.querySelector('.caption');
    globalThis.seen.push({
      caption,
      lens: document.querySelector('[role=tab][aria-selected=true]').textContent.trim(),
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
  for (const [index, { lens }] of steps.entries()) {
    expect(seen[index].lens.toLowerCase(), `the lens of step ${index + 1}`).toBe(lens);
  }
  return [...seen, end];
}

/**
 * Stories in three views, each with whether it has idle times. That every caption of every story comes at its moment, with
 * its view and its key, is tested natively, in the player.
 */
const STORIES = { healthy: false, 'latency-alone': true, partition: false };

for (const [scenario, idles] of Object.entries(STORIES)) {
  test(`${scenario} tells its story by itself when its address is opened`, async ({ page }) => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.addInitScript(watch);
    await page.clock.install();
    await page.goto(`./#?scenario=${scenario}&speed=auto~4`);
    const told = new Told(page);
    // A frame of the page stands for a tenth of a second at most.
    for (let frames = 0; frames < 1_200; frames += 1) {
      if ((await told.said.textContent()).startsWith('The end.')) break;
      await page.clock.fastForward(100);
    }
    if (idles) expect(await page.evaluate(() => globalThis.jumped), 'a jump was shown').toBe(true);
    const seen = await compare(page, scenario);
    for (const step of seen) expect(step.size).toBeGreaterThanOrEqual(18);
    expect(new Set(seen.slice(0, -1).map((step) => step.height)).size, 'nothing is pushed about').toBe(1);
    await expect(told.button('Play')).toBeVisible();
  });
}

test.describe('with reduced motion', () => {
  test.use({ reducedMotion: 'reduce' });

  test('each step is reached by Next, and nothing moves by itself', async ({ page }) => {
    await page.addInitScript(() => localStorage.setItem('ringside.speed', 'auto'));
    await page.goto('./#?scenario=versions-d1-d5');
    const told = new Told(page);
    const all = captions('versions-d1-d5');
    for (const [index, caption] of all.entries()) {
      expect(await told.caption(index + 1, all.length)).toBe(caption);
      await expect(told.button('Play')).toBeVisible();
      await page.keyboard.press('PageDown');
    }
    await expect(told.said).toContainText('The end.');
  });
});

test('the speed decides whether a scenario tells its story, and outlives the visit', async ({ page }) => {
  const told = new Told(page);
  await page.goto('./#?scenario=partition');
  await expect(page).toHaveTitle(/^A partition/);
  await show(page, 'Speed and steps');
  await expect(told.story).toBeHidden();
  await expect(page.getByText('1/30×', { exact: true })).toBeVisible();
  await show(page, 'Speed and steps');
  await page.getByRole('radio', { name: 'Automatic' }).check();
  await page.keyboard.press('+');
  await expect(page.getByText('2×', { exact: true })).toBeVisible();
  await openRun(page, 'crash');
  expect(await told.caption(1, captions('crash').length)).toBe(captions('crash')[0]);
  await told.press('Close the story');
  await page.goto('./#?scenario=no-such-thing');
  await expect(page.getByRole('alert')).toContainText('no built-in scenario \u201cno-such-thing\u201d');
  await page.reload();
  await show(page, 'Speed and steps');
  await expect(page.getByText('2×', { exact: true })).toBeVisible();
});

test('the view follows the run until the user selects something', async ({ page }) => {
  await page.addInitScript(() => localStorage.setItem('ringside.speed', 'auto~4'));
  await page.goto('./#?scenario=healthy');
  const told = new Told(page);
  await show(page, 'Votes');
  await told.press('Close the story');
  await told.press('Play');
  const follow = told.button('Follow');
  await expect(follow).toHaveAttribute('aria-pressed', 'true');
  await expect(told.operation).toContainText(/(get|put) k\d+/);
  await show(page, 'Another value or key');
  await expect(told.key).toHaveValue('colour');
  await expect(page.getByRole('contentinfo')).toContainText(/\d m?s later/);
  await told.press('Write');
  await show(page, 'Votes');
  await expect(told.operation).toContainText('put colour');
  await expect(follow).toHaveAttribute('aria-pressed', 'false');
  await follow.click();
  await expect(told.operation).toContainText(/(get|put) k\d+/);
});

test('the user can look around, act, and continue the story', async ({ page }) => {
  const told = await Told.begin(page, 'partition');
  const all = captions('partition');
  await told.caption(1, all.length);
  await page.keyboard.press('PageDown');
  await told.caption(2, all.length);
  await page.keyboard.press('PageDown');
  await told.caption(3, all.length);
  await told.look('Diagram');
  await expect(told.button('Continue the story')).toBeVisible();
  await expect(told.button('Play')).toBeVisible();
  await told.press('Continue the story');
  await expect(told.lens('Ring')).toBeVisible();
  await expect(told.button('Pause')).toBeVisible();
  await told.press('Pause');
  // Back in the past of the story, a request replaces what can be told again, without a fork.
  await page.keyboard.press('PageUp');
  expect(await told.caption(2, all.length)).toBe(all[1]);
  await told.press('Write');
  await expect(told.button('Continue the story')).toBeVisible();
  await expect(told.button('Run 1')).toBeHidden();
  await show(page, 'Votes');
  await expect(told.operation).toContainText('put');
  await told.press('Continue the story');
  expect(await told.caption(2, all.length)).toBe(all[1]);
  await expect(page.getByRole('status').filter({ hasText: 'without your changes' })).toBeVisible();
  await told.press('Close the story');
  await expect(page.getByTitle('This run')).toBeFocused();
});

test('axe finds nothing in a story', async ({ page }) => {
  await page.goto('./#?scenario=healthy');
  await expect(page.getByRole('main')).toBeVisible();
  const check = async (part) => expect(await violationsInBothThemes(page, { part })).toEqual([]);
  await check('.bar');
  const told = new Told(page);
  await told.choose('partition');
  await told.caption(1, 6);
  await check('.caption');
  while (await told.button('Next step').isEnabled()) await told.press('Next step');
  await expect(told.said).toContainText('The end.');
  await check('.caption');
});
