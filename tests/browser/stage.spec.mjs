// Stage mode: large letters, the ring and Write on one screen, one key in and out, and a presenter's remote.
import { violations } from './axe.mjs';
import { expect, runFor, runUntilText, settle, test } from './clock.mjs';
import { VIEW_KEYS, coveredParts, openFirstQuestion, tabPlaces } from './placement.mjs';
import { Ringside, openRun, sentenceIn, show } from './ringside.mjs';

/** The least size of a letter, in pixels. */
const LEAST_PX = 18;

/**
 * The least height of a node's name on a picture 2 m wide, in millimetres: 15 minutes of arc at 10 m. That is three times
 * what normal sight needs. Other text, at 18 px, has 7 to 9 minutes of arc.
 */
const NAME_MM = 10_000 * Math.tan(((15 / 60) * Math.PI) / 180);

/** Lists the visible texts of the app that are smaller than `least`, with their sizes on the screen. */
function smallTexts(least) {
  const found = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const element = texts.currentNode.parentElement;
    const text = texts.currentNode.textContent.trim();
    if (!text || !element.checkVisibility({ visibilityProperty: true })) continue;
    if (element.closest('.visually-hidden, script, style, option, title')) continue;
    const scale = element instanceof SVGElement ? element.getScreenCTM().a : 1;
    const size = Number.parseFloat(getComputedStyle(element).fontSize) * scale;
    if (size < least - 0.05) found.push(`${text}: ${size.toFixed(1)}`);
  }
  return found;
}

/** The height of the smallest capital among the names of the nodes, in pixels. */
function capital() {
  const context = document.createElement('canvas').getContext('2d');
  // A node's group has its disc and one letter. A vote has a letter too, but no disc.
  const isRound = (shape) => shape.getBBox().width > 30 && shape.getBBox().width === shape.getBBox().height;
  const names = [...document.querySelectorAll('.ring g')].filter((group) => /^[A-E]$/.test(group.textContent) && isRound(group.firstChild));
  if (names.length !== 5) throw new Error(`${names.length} nodes have a name.`);
  const heights = names.map((group) => group.querySelector('text')).map((name) => {
    const { fontWeight, fontSize, fontFamily } = getComputedStyle(name);
    context.font = `${fontWeight} ${fontSize} ${fontFamily}`;
    return context.measureText('E').actualBoundingBoxAscent * name.getScreenCTM().a;
  });
  return Math.min(...heights);
}

test('in stage mode all letters are large, and the ring and Write are on one screen', async ({ page }) => {
  test.slow();
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.stepToTheEnd();
  await ringside.click('Read');
  await ringside.stepToTheEnd();
  const ring = page.getByRole('img', { name: /^A ring of/ });
  const steppers = ['N', 'R', 'W'].map((name) => page.getByRole('status', { name, exact: true }));
  const parts = [ring, ringside.button('Write'), ringside.button('Read'), ...steppers];
  for (const theme of ['light', 'dark']) {
    await page.keyboard.press('l');
    await show(page, null);
    await expect(ringside.sentence).toContainText('The read gets blue.');
    for (const [width, height] of [[1024, 768], [1280, 720]]) {
      const where = `${width} by ${height}, ${theme}`;
      await page.setViewportSize({ width, height });
      await settle(page);
      for (const part of parts) await expect(part, where).toBeInViewport({ ratio: 0.99 });
      expect(await page.evaluate(smallTexts, LEAST_PX), where).toEqual([]);
      const name = ((await page.evaluate(capital)) / width) * 2_000;
      expect(name, where).toBeGreaterThanOrEqual(NAME_MM);
      const { scrollWidth, scrollHeight } = await page.evaluate(() => {
        const { scrollWidth, scrollHeight } = document.documentElement;
        return { scrollWidth, scrollHeight };
      });
      expect([scrollWidth, scrollHeight], where).toEqual([width, height]);
    }
    expect(await violations(page), theme).toEqual([]);
    await page.keyboard.press('l');
    await expect(page.getByRole('tablist', { name: 'View' })).toBeVisible();
    if (theme === 'light') await ringside.click('Dark colours');
  }
});

test('a presenter’s remote goes through the story in stage mode', async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  const ringside = await Ringside.open(page, { quiet: false });
  await openRun(page, 'first-look');
  await ringside.click('Stage');
  // A remote's key for the first slide would reload the app otherwise.
  await page.keyboard.press('F5');
  const said = ringside.sentence;
  await runUntilText(said, 'Step 1 of 5');
  // The walk must end first, or the remote would hold it and play its beats.
  await runFor(page, 3_200);
  await page.keyboard.press('b');
  await expect(ringside.button('Play')).toBeVisible();
  await ringside.click('More');
  await page.getByRole('textbox', { name: 'Value' }).focus();
  for (const [key, step] of [['PageDown', 2], ['PageDown', 3], ['PageUp', 2]]) {
    await page.keyboard.press(key);
    await expect(said).toContainText(`Step ${step} of 5`);
  }
  await settle(page);
  expect(await page.evaluate(smallTexts, LEAST_PX)).toEqual([]);
  await ringside.click('Leave Stage');
  await expect(page.locator('#main-menu')).toBeHidden();
  await expect(page.getByRole('banner')).toContainText('2 of 5');
});

/** Stories that lead to another view than the ring, each with the step that shows it. */
const VIEWS = { 'anti-entropy': 6, 'failure-detector': 4, 'latency-alone': 3, 'lecture-cart': 3 };

test('letters are as large in the views to which stories lead', { tag: '@long' }, async ({ page }) => {
  test.slow();
  await page.setViewportSize({ width: 1024, height: 768 });
  for (const [scenario, step] of Object.entries(VIEWS)) {
    await test.step(scenario, async () => {
      await page.goto('about:blank');
      await page.goto(`./#?scenario=${scenario}&speed=auto`);
      const said = sentenceIn(page);
      await expect(page.getByRole('main')).toBeVisible();
      await runUntilText(said, 'Step 1 of', { timeout: 20_000 });
      // The tab stays on Stage.
      if (scenario === 'anti-entropy') await page.keyboard.press('l');
      for (let next = 2; next <= step; next += 1) {
        await page.keyboard.press('PageDown');
        await expect(said).toContainText(`Step ${next} of`);
      }
      await expect(page.getByRole('tabpanel').getByRole('region').first()).toBeVisible();
      await settle(page);
      expect(await page.evaluate(smallTexts, LEAST_PX)).toEqual([]);
    });
  }
});

/** Counts the rows in which the tabs and "More" stand. */
const tabRows = (page) =>
  page
    .locator('.view-bar [role=tab], .view-bar > button')
    .evaluateAll((tabs) => new Set(tabs.map((tab) => tab.offsetTop)).size);

const STALE_READ = `nodes A B C
R=1 W=1
price = 10
Alice writes price = 12, lost to B C
Bob reads price from C ?
Bob reads price from A
show price`;

for (const viewport of [{ width: 1366, height: 768 }, { width: 1280, height: 720 }]) {
  test.describe(`at ${viewport.width} by ${viewport.height}`, () => {
    test.use({ viewport, reducedMotion: 'reduce' });

    for (const language of ['en', 'de']) {
      test(`nothing is covered, and among all controls the tabs form one row that stays in its place (${language})`, { tag: '@long' }, async ({ page }) => {
        await page.goto(`./#?scenario=partition&lang=${language}`);
        await expect(page.getByRole('main')).toBeVisible();
        await page.keyboard.press('l');
        for (const key of VIEW_KEYS) {
          await page.keyboard.press(key);
          expect(await coveredParts(page), key).toEqual([]);
          await expect(page.locator('[popovertarget=stage-more]').first()).toBeInViewport({ ratio: 0.99 });
        }
        await new Ringside(page).showAllControls();
        const places = await tabPlaces(page);
        for (const key of VIEW_KEYS) {
          await page.keyboard.press(key);
          expect(await coveredParts(page), key).toEqual([]);
          expect(await tabPlaces(page), key).toEqual(places);
          expect(await tabRows(page), key).toBe(1);
        }
      });
    }

    for (const lesson of ['crdts', 'merkle']) {
      test(`the first question of ${lesson} covers nothing`, async ({ page }) => {
        await openFirstQuestion(page, lesson);
        await page.keyboard.press('l');
        await expect(page.getByRole('radio').first()).toBeVisible();
        expect(await coveredParts(page)).toEqual([]);
        await expect(page.getByRole('tab')).toHaveCount(0);
      });
    }

    test('in Present, no caption changes the size of the picture, and no answer is cut short', async ({ page }) => {
      await page.goto('./#?example=0');
      await page.getByRole('textbox', { name: 'The text of the example' }).fill(STALE_READ, { timeout: 30_000 });
      const ringside = new Ringside(page);
      await ringside.click('Present');
      await ringside.viewIsComplete();
      const pane = await page.getByRole('tabpanel').boundingBox();
      for (const caption of ['Alice writes', 'What is the answer?', 'The read is stale', 'price: 12', 'C: 10']) {
        await page.keyboard.press('PageDown');
        await expect(ringside.sentence).toContainText(caption);
        expect(await coveredParts(page), caption).toEqual([]);
        expect(await page.getByRole('tabpanel').boundingBox(), caption).toEqual(pane);
      }
      const script = page.getByRole('list', { name: 'Lines and answers' });
      await expect(script).toHaveCount(0);
      await ringside.showAllControls();
      const answer = script.getByText('A: 12; B: 10; C: 10');
      expect(await answer.evaluate((text) => text.scrollWidth - text.clientWidth)).toBe(0);
    });
  });
}
