// The windows that teachers really have: the picture and the main controls are on the screen together.
import { expect, idle, settle, test } from './clock.mjs';

const CAPTION_AND_PICTURE = ['.caption-text', '.view-body', '[role=tab]'];
const CONTROLS = ['.sends .bold', '.stepper input', '.hands > :first-child'];

/** Lists the selectors that match nothing, or an element that is not wholly in sight. */
const outOfSight = (page, selectors) =>
  page.evaluate((selectors) => {
    const isInSight = (element) => {
      const { left, right, top, bottom } = element.getBoundingClientRect();
      const isOnTop = (y) => element.contains(document.elementFromPoint((left + right) / 2, y));
      return left >= 0 && right <= innerWidth && isOnTop(top + 2) && isOnTop(bottom - 2);
    };
    return selectors.filter((selector) => {
      const elements = [...document.querySelectorAll(selector)];
      return elements.length === 0 || !elements.every(isInSight);
    });
  }, selectors);

/** Clicks from a script, which scrolls nothing and works in every language. */
async function click(page, selector) {
  await page.locator(selector).first().dispatchEvent('click');
  await idle(page);
}

const STEPS = {
  'the first screen': '.bar-action + .bar-action',
  'a partition': '.hands > :first-child',
  'a node': '.ring .handle',
  'a long panel': '#more-menu div:last-child button:last-child',
  'the live chart': '#tab-staleness',
};

for (const language of ['en', 'de']) {
  for (const run of ['', '&scenario=local-quorum']) {
    test(`real windows hold the picture and the controls: ${language} ${run}`, { tag: '@long' }, async ({ page }) => {
      await page.goto(`./#?lang=${language}${run}`);
      await expect(page.getByRole('main')).toBeVisible();
      await expect(page.locator('html')).toHaveAttribute('lang', language);
      await page.mouse.move(1, 1);
      const faults = [];
      for (const [step, selector] of Object.entries(STEPS)) {
        await click(page, selector);
        for (const [width, height] of [[1366, 650], [1280, 600], [1024, 768], [820, 1180], [911, 512]]) {
          await page.setViewportSize({ width, height });
          await settle(page);
          await page.locator('.side').evaluate((side) => side.scrollTo(0, 0));
          // In the lowest window, the side column may scroll.
          const wanted = height < 600 ? CAPTION_AND_PICTURE : [...CAPTION_AND_PICTURE, ...CONTROLS];
          faults.push(...(await outOfSight(page, wanted)).map((missing) => `${step}, ${width}x${height}: ${missing}`));
          expect((await page.locator('.view-body').boundingBox()).height).toBeGreaterThan(0.4 * height);
        }
      }
      expect(faults).toEqual([]);
    });
  }
}

test('the tabs are tiles where there is room, and describe their state everywhere', async ({ page }) => {
  await page.goto('./');
  await page.getByRole('button', { name: 'Partition' }).click();
  await page.getByRole('tab', { name: 'Staleness' }).click();
  const ring = page.getByRole('tab', { name: 'Ring', exact: true });
  for (const [width, height, visible] of [[390, 844, false], [1024, 768, false], [1366, 650, true], [1920, 1080, true]]) {
    await page.setViewportSize({ width, height });
    await settle(page);
    await expect(ring.locator('+ svg')).toBeVisible({ visible });
    await expect(ring).toHaveAccessibleDescription('partitioned');
    await expect(page.getByRole('switch', { name: 'Traffic' })).toBeVisible();
  }
  await page.getByRole('button', { name: 'Menu' }).click();
  await page.getByRole('button', { name: 'Hide the tiles' }).click();
  await expect(ring.locator('+ svg')).toBeHidden();
});
