// What holds for every view: it can be read in a room, plays on, has a text equivalent, and keeps the rest in Details.
import { WIDTHS, violations, violationsInBothThemes } from './axe.mjs';
import { expect, runFor, runUntilText, test } from './clock.mjs';
import { legibilityFaults } from './legibility.mjs';
import { RING_PICTURES, Ringside, VIEWS } from './ringside.mjs';

const OTHER_VIEWS = VIEWS.filter((view) => view !== 'Ring');

const SCREENS = [
  { name: 'a laptop', viewport: { width: 1366, height: 768 }, letters: 13 },
  { name: 'a projector with Stage', viewport: { width: 1280, height: 720 }, letters: 16, isStage: true },
  { name: 'a phone', viewport: { width: 390, height: 844 }, letters: 11 },
];

/** The stories in which the views are opened, each with the number of a step. */
const MOMENTS = [['lecture-cart', 5], ['anti-entropy', 4]];

/** The keys of the views. Stage has no tabs. */
const KEYS = { Messages: 'd', Versions: 'v', 'Merkle trees': 'h', Staleness: 's', Compare: 'c', Ranges: 'k', Gossip: 'g', Twins: 't', Ring: 'r' };

/** Opens a story, and turns to a step. */
async function openStory(page, scenario, step) {
  const ringside = new Ringside(page);
  await page.goto(`./#?scenario=${scenario}&speed=auto`);
  await expect(page.getByRole('main')).toBeVisible();
  for (let shown = 1; shown <= step; shown += 1) {
    await runUntilText(ringside.sentence, `Step ${shown} of`, { timeout: 30_000 });
    if (shown < step) await page.keyboard.press('PageDown');
  }
  return ringside;
}

/** Opens a view by its key, and waits for its picture. Returns the picture. */
async function openView(page, view) {
  await page.keyboard.press('r');
  const ringside = new Ringside(page);
  if (view !== 'All keys') {
    await page.keyboard.press(KEYS[view]);
  } else if (await ringside.button('View: Ring').count()) {
    await ringside.click('View: Ring');
    await ringside.click(view);
  } else {
    await ringside.ringPicture(view).check();
  }
  const region = page.getByRole('region', { name: view in RING_PICTURES ? 'The ring' : view, exact: true });
  const picture = region.getByRole(view === 'Compare' ? 'table' : 'img').first();
  await expect(picture).toBeVisible();
  return picture;
}

for (const { name, viewport, letters, isStage } of SCREENS) {
  for (const [scenario, step] of MOMENTS) {
    test(`every view of ${scenario} can be read on ${name}`, { tag: '@long' }, async ({ page }) => {
      await page.setViewportSize(viewport);
      const ringside = await openStory(page, scenario, step);
      if (isStage) await page.keyboard.press('l');
      await ringside.pause();
      for (const view of VIEWS) {
        await openView(page, view);
        await ringside.viewIsComplete();
        expect(await legibilityFaults(page, letters), view).toEqual([]);
      }
      await openView(page, 'Staleness');
      for (const chart of ['After a write', 'SLOs', 'Nodes']) {
        if (isStage) await ringside.click('View: Staleness');
        await ringside.click(chart);
        await expect.poll(() => legibilityFaults(page, letters), chart).toEqual([]);
      }
    });
  }
}

test('the measure of legibility notices small letters, many words and covered texts', async ({ page }) => {
  await openStory(page, 'lecture-cart', 1);
  await openView(page, 'Versions');
  await page.getByRole('region', { name: 'Versions' }).evaluate((view) => {
    for (const words of ['many words '.repeat(40), 'other words']) {
      const text = view.appendChild(Object.assign(document.createElement('p'), { textContent: words }));
      Object.assign(text.style, { position: 'fixed', top: '300px', fontSize: '9px' });
    }
  });
  const faults = (await legibilityFaults(page, 13)).join('; ');
  expect(faults).toMatch(/\d+ words; letters of 9.0 px; texts cover each other/);
});

test('on a first visit no view pauses the run, and each has a text equivalent', async ({ page }) => {
  const ringside = new Ringside(page);
  await page.goto('./');
  await expect(page.getByRole('main')).toBeVisible();
  await runUntilText(ringside.sentence, 'Ann writes', { timeout: 30_000 });
  for (const view of OTHER_VIEWS) {
    const picture = await openView(page, view);
    await runFor(page, 100);
    await expect(ringside.button('Pause'), view).toBeVisible();
    await expect(picture, view).toHaveAccessibleName(view === 'Compare' ? /Choices/ : /\w.{30}/);
  }
});

test('axe finds nothing in any view or its details, and nothing sticks out', { tag: '@long' }, async ({ page }) => {
  test.slow();
  const ringside = await openStory(page, 'anti-entropy', 5);
  await ringside.pause();
  for (const view of OTHER_VIEWS) {
    await openView(page, view);
    const hasDetails = !['Messages', 'Compare', 'All keys'].includes(view);
    if (hasDetails) {
      await ringside.click('Details');
      await expect(page.locator('.side-panel[role=group] > .panel')).toBeVisible();
    }
    await page.setViewportSize(WIDTHS[0]);
    expect(await violationsInBothThemes(page, { part: 'main' }), view).toEqual([]);
    await page.setViewportSize(WIDTHS[1]);
    expect(await violations(page, { part: 'main' }), `${view} on a phone`).toEqual([]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth), view).toBe(WIDTHS[1].width);
    if (hasDetails) await ringside.click('Details');
  }
});

test('with reduced motion a picture changes in steps, and nothing slides', async ({ page }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const ringside = await Ringside.open(page);
  await ringside.click('Write');
  await ringside.setSpeed('1/100×');
  const picture = await openView(page, 'Messages');
  await picture.evaluate((svg) => {
    globalThis.changes = 0;
    const count = () => (globalThis.changes += 1);
    new MutationObserver(count).observe(svg, { attributes: true, childList: true, subtree: true });
  });
  await ringside.click('Play');
  await runFor(page, 2_000);
  await ringside.pause();
  const changes = await page.evaluate(() => globalThis.changes);
  expect(changes).toBeGreaterThan(2);
  expect(changes).toBeLessThan(20);

  await openView(page, 'Versions');
  await ringside.ask('Write', { value: 'green' });
  await ringside.stepToTheEnd();
  const durations = await page.evaluate(() => document.getAnimations().map((moving) => moving.effect.getTiming().duration));
  expect(durations.filter((ms) => ms > 20)).toEqual([]);
});
