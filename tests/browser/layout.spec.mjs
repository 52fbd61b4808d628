// The layout: what is on one screen together, what stays in its place, and what is large enough to read.
import { expect, runFor, runUntilVisible, settle, test } from './clock.mjs';
import { legibilityFaults } from './legibility.mjs';
import { coveredParts, openFirstQuestion, tabPlaces } from './placement.mjs';
import { Ringside, VIEWS, show } from './ringside.mjs';

/** Returns the box of an element on the screen. */
async function box(locator) {
  await settle(locator.page());
  const { x, y, width, height } = await locator.boundingBox();
  return { left: x, top: y, right: x + width, bottom: y + height, width, height };
}

/** The bar with the time controls at the lower edge of the window. */
const bar = (page) => page.getByRole('contentinfo');

/** Writes a value during a partition, heals the partition and reads the key, so that the read repairs a replica. */
async function readWithRepair(ringside) {
  const [first, , last] = await ringside.replicasOfTheKey();
  await ringside.ask('Write', { value: 'blue', through: first });
  await ringside.stepToTheEnd();
  await ringside.choose(last);
  await ringside.click('Partition');
  await ringside.ask('Write', { value: 'red', through: first });
  await ringside.stepToTheEnd();
  await ringside.click('Heal');
  await ringside.ask('Read', { through: first });
  await ringside.stepToTheEnd();
  const caused = (await ringside.explain()).getByRole('list', { name: 'Hints and repairs it caused' });
  for (let steps = 0; steps < 60 && (await caused.count()) === 0; steps += 1) await ringside.click('Step');
  await expect(caused).toContainText('Read repair');
  await show(ringside.page, null);
}

test('the ring, Write and the answer are on one screen, above the time controls', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.stepToTheEnd();
  for (const [width, height] of [[1024, 768], [1280, 720], [1366, 768], [1920, 1080]]) {
    await test.step(`${width} by ${height}`, async () => {
      await page.setViewportSize({ width, height });
      const edge = await box(bar(page));
      expect(edge.bottom).toBeLessThanOrEqual(height);
      for (const part of [page.getByRole('img', { name: /^A ring of/ }), ringside.button('Write'), ringside.button('Why?')]) {
        const { left, top, right, bottom } = await box(part);
        expect(top).toBeGreaterThanOrEqual(0);
        expect(left).toBeGreaterThanOrEqual(0);
        expect(right).toBeLessThanOrEqual(width);
        expect(bottom).toBeLessThanOrEqual(edge.top);
      }
      const ring = await box(page.getByRole('img', { name: /^A ring of/ }));
      expect(ring.height).toBeGreaterThan(height * 0.4);
    });
  }
});

test('the event log keeps four lines in sight beside an operation with a repair', async ({ page }) => {
  const sizes = [[1280, 720], [1366, 768]].map(([width, height]) => ({ width, height }));
  const ringside = await Ringside.open(page);
  const places = async () => {
    await show(page, 'Log');
    const found = [];
    for (const size of sizes) {
      await page.setViewportSize(size);
      found.push([await box(ringside.log), (await box(bar(page))).top]);
    }
    return found;
  };
  const before = await places();
  await readWithRepair(ringside);
  const after = await places();
  expect(after).toEqual(before);
  for (const [log, edge] of after) {
    expect(log.height).toBeGreaterThanOrEqual(4 * 24);
    expect(log.bottom).toBeLessThanOrEqual(edge);
  }
});

test('nothing moves while counters grow, budgets appear and notices come', async ({ page }) => {
  const ringside = await Ringside.open(page, { quiet: false });
  await ringside.click('Reset');
  await ringside.pause();
  const parts = [
    bar(page),
    ringside.button('Write'),
    page.getByRole('img', { name: /^A ring of/ }),
    ringside.button('Increase R'),
  ];
  const places = () => Promise.all(parts.map(box));
  const before = await places();
  await ringside.playUntil(() => ringside.runPast(21, { timeout: 30_000 }));
  await ringside.click('Share');
  const notice = page.getByRole('button', { name: 'Dismiss' });
  await expect(notice).toBeVisible();
  expect(await places()).toEqual(before);

  // The notice has a room of its own.
  const shown = await box(page.locator('.notice'));
  const covered = [page.getByTitle('This run', { exact: true }), ringside.sentence, ringside.button('Share')];
  for (const other of await Promise.all(covered.map(box))) {
    const apart =
      other.right <= shown.left || other.left >= shown.right || other.bottom <= shown.top || other.top >= shown.bottom;
    expect(apart).toBe(true);
  }
});

/** Lists the texts in the app whose letters are lower than `least` pixels. */
const smallText = (page, least) =>
  page.evaluate((least) => {
    const found = new Set();
    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const around = texts.currentNode.parentElement;
      const words = texts.currentNode.data.trim();
      if (!words || !around.checkVisibility() || around.closest('.visually-hidden, script, style, option')) continue;
      // The letters of a picture are scaled with it.
      const picture = around.closest('svg');
      const scale = picture ? picture.getScreenCTM().a : 1;
      const size = Number.parseFloat(getComputedStyle(around).fontSize) * scale;
      if (size < least) found.add(`${size.toFixed(1)} px: ${words.slice(0, 40)}`);
    }
    return [...found];
  }, least);

test('no letter is lower than 11 px on a small projector', async ({ page }) => {
  test.setTimeout(120_000);
  await page.setViewportSize({ width: 1280, height: 720 });
  const ringside = await Ringside.open(page);
  await readWithRepair(ringside);
  const small = [];
  for (const name of VIEWS) {
    await ringside.look(name);
    await ringside.viewIsComplete();
    small.push(...(await smallText(page, 10.95)).map((words) => `${name}: ${words}`));
  }
  expect(small).toEqual([]);
});

test('a key of 64 letters moves and covers nothing', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.look('Ranges');
  const before = await box(ringside.picture);
  await page.getByRole('textbox', { name: 'Key', exact: true }).fill('k'.repeat(64));
  await expect(ringside.picture).toContainText('kkkk');
  expect(await box(ringside.picture)).toEqual(before);
  expect(await legibilityFaults(page, 13)).toEqual([]);
  await expect(ringside.button('Write')).toBeInViewport();
});

for (const [words, width, height, share] of [
  ['a phone', 390, 844, 0.15],
  ['a laptop at 200%', 683, 384, 0.15],
  ['a laptop at 400%', 320, 256, 0.22],
]) {
  test(`${words}: nothing sticks out, every tab is in sight, the transport leaves room`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    const ringside = await Ringside.open(page, { quiet: false });
    const root = page.locator('html');
    expect(await root.evaluate((html) => html.scrollWidth - html.clientWidth)).toBe(0);
    for (const tab of await page.getByRole('tablist', { name: 'View' }).getByRole('tab').all()) {
      const { left, right } = await box(tab);
      expect(left).toBeGreaterThanOrEqual(0);
      expect(right).toBeLessThanOrEqual(width);
    }
    const lowest = await box(ringside.button('Play'));
    expect(lowest.bottom).toBeLessThanOrEqual(height);
    const covered = await page.evaluate(() => {
      const fixed = [...document.querySelectorAll('footer')].filter((footer) => getComputedStyle(footer).position === 'sticky');
      const tops = fixed.map((footer) => footer.getBoundingClientRect().top);
      return innerHeight - Math.min(...tops);
    });
    expect(covered).toBeGreaterThan(0);
    expect(covered / height).toBeLessThan(share);
  });
}

test.describe('on a first visit', () => {
  test.use({ storageState: { cookies: [], origins: [] } });

  for (const language of ['English', 'Deutsch']) {
    test(`the first five minutes have one filled button, and their offers take one line: ${language}`, { tag: '@long' }, async ({ page }) => {
      test.setTimeout(120_000);
      await page.setViewportSize({ width: 1366, height: 768 });
      await page.goto('./');
      const ringside = new Ringside(page);
      if (language === 'Deutsch') await ringside.click(language);
      await expect(page.locator(`html[lang=${language === 'Deutsch' ? 'de' : 'en'}] main`)).toBeVisible();
      const next = page.locator('.offers .primary');
      for (let step = 0; step <= 16; step += 1) {
        if (step > 0) await next.click();
        await runUntilVisible(next, { timeout: 30_000 });
        await expect(page.locator('button.primary:visible')).toHaveCount(1);
        expect(await page.locator('.offers button').count()).toBeLessThanOrEqual(3);
        expect((await box(page.locator('.offers'))).height, await next.innerText()).toBeLessThan(1.5 * (await box(next)).height);
      }
      await expect(next).toHaveText(/first lesson|ersten Lektion/i);
    });
  }
});

test('no view has more than one filled button or two links in a partition under traffic', async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 768 });
  await page.goto('./');
  const ringside = new Ringside(page);
  await ringside.workload.click();
  await ringside.click('Partition');
  await runFor(page, 8_000);
  for (const name of VIEWS) {
    await ringside.look(name);
    expect(await page.locator('button.primary:visible').count(), name).toBeLessThanOrEqual(1);
    expect(await page.locator('.offers .link').count(), name).toBeLessThanOrEqual(2);
  }
});

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

  test('the first screen and every view fit above the timeline, and the tabs stay in one place', async ({ page }) => {
    await page.goto('./');
    await expect(page.getByRole('main')).toBeVisible();
    const places = await tabPlaces(page);
    expect(await coveredParts(page)).toEqual([]);
    const ringside = new Ringside(page);
    await ringside.click('All controls');
    for (const name of VIEWS) {
      await ringside.look(name);
      expect(await tabPlaces(page), name).toEqual(places);
      expect(await coveredParts(page), name).toEqual([]);
    }
  });

  for (const language of ['English', 'Deutsch']) {
    test(`All keys leaves N, R, W and Heal on the screen in a partition: ${language}`, async ({ page }) => {
      await page.goto('./');
      const ringside = new Ringside(page);
      await ringside.click('All controls');
      if (language === 'Deutsch') await ringside.click(language);
      await ringside.switch(language === 'Deutsch' ? 'Last' : 'Traffic').click();
      await runFor(page, 3_000);
      await page.keyboard.press('x');
      await runFor(page, 8_000);
      await expect(page.locator('.has-all-keys textPath')).toHaveCount(5);
      expect(await coveredParts(page)).toEqual([]);
    });
  }

  for (const lesson of ['crdts', 'merkle']) {
    test(`the first question of ${lesson} covers nothing, and its button is on the screen`, async ({ page }) => {
      await openFirstQuestion(page, lesson);
      expect(await coveredParts(page)).toEqual([]);
      await page.getByRole('radio').last().tap();
      expect(await coveredParts(page)).toEqual([]);

      // A browser's own bars leave less room, so that the document scrolls.
      await page.setViewportSize({ width: 390, height: 664 });
      await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
      expect(await coveredParts(page)).toEqual([]);
    });
  }
});

test('on a laptop, the tabs stay in one place for every view', async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 768 });
  const ringside = await Ringside.open(page);
  const places = await tabPlaces(page);
  for (const name of VIEWS) {
    await ringside.look(name);
    expect(await tabPlaces(page), name).toEqual(places);
  }
});
