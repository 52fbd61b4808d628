// Presenting: a second window of the browser shows what the first shows, without any control.
import { expect, runFor, runUntilText, settle, test } from './clock.mjs';
import { goOnTo } from './placement.mjs';

/** Opens the second window from the menu. */
async function present(page) {
  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  const opened = page.waitForEvent('popup');
  await page.getByRole('button', { name: 'Second window' }).click();
  const screen = await opened;
  // In a test, only one of the two windows is in front. On a desktop, both are.
  await page.bringToFront();
  return screen;
}

const screenShows = (locator) => expect(locator).toBeVisible();

/** Returns what a class should see: the caption, the picture with its charts, N, R and W, and the open explanation. */
function picture() {
  const visible = (selector) => [...document.querySelectorAll(selector)].filter((element) => element.checkVisibility());
  const sum = (canvas) => {
    const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
    return data.reduce((total, byte, index) => (index % 4 === 3 ? total + byte : total), 0);
  };
  const attributes = (shape) => [...shape.attributes].map(({ name, value }) => `${name}=${value}`).sort().join();
  // Only the teacher's window has the cards of pickers, and the controls of the view.
  const withoutPickers = (part) => {
    const copy = part.cloneNode(true);
    for (const card of copy.querySelectorAll('.picker, .view-tools')) card.remove();
    return copy.textContent;
  };
  return {
    texts: visible('.caption-text p, .view-body, .board, .why-reasons, .contents, .example-text ol').map(withoutPickers),
    shapes: visible('.scene > svg').flatMap((scene) => [...scene.querySelectorAll('*')].map(attributes)),
    charts: visible('.view-body canvas').map(sum),
    fields: visible('.example textarea').map((field) => field.value),
    // An editor has no steppers, and only a lesson's copy has them.
    quorum: visible('.example').length > 0 ? [] : visible('.stepper input, .stage-state b').map((size) => size.value ?? size.textContent.slice(2)),
  };
}

/** The controls that the random user chooses from: first one of these groups, and then one of its buttons. */
const GROUPS = [
  '[role=tab], #more-menu div:first-child button',
  '.view-tools button, .view-tools input',
  '.sends button',
  '.offers button, .story-arrow, #lesson-next, .example-buttons > :first-child',
  '.hands button, .switches button, .stepper button',
  '.scene button, .board button',
  '.actions button',
];

/** Clicks the button that a number chooses, and returns its name. */
function clickAny([groups, number]) {
  const lists = groups.map((group) => [...document.querySelectorAll(`:is(${group}):enabled`)]).filter((list) => list.length > 0);
  const list = lists[number % lists.length];
  const button = list?.[(number >> 8) % list.length];
  button?.click();
  return button?.ariaLabel ?? button?.textContent;
}

const type = (text) => async (page) => {
  await page.getByRole('button', { name: 'Runs', exact: true }).click();
  await page.getByRole('link', { name: 'My example' }).click();
  await page.locator('.example textarea').fill(text);
};
const goTo = (fragment) => (page) => page.evaluate((fragment) => (location.hash = fragment), fragment);

for (const [mode, actions, begin] of [
  ['free play', 70, () => {}],
  ['a story', 25, goTo('?scenario=latency-alone')],
  ['a lesson', 15, goTo('?lesson=quorums')],
  ['a puzzle', 8, goTo('?puzzle=old-news')],
  ['a typed example', 10, type('Ann writes x = 1, lost to B\nBen reads x')],
  ['a diagram of events', 6, type('P1: a b\nP2: c d\nb -> c')],
]) {
  test(`in ${mode}, both windows show the same after each action of a random user`, { tag: '@long' }, async ({ page }) => {
    await page.goto('./');
    const screen = await present(page);
    await begin(page);
    let number = actions;
    const clicked = [];
    for (let action = 0; action < actions; action += 1) {
      await runFor(page, 400);
      await settle(page);
      // A worker can still change the first window, so both are read again until they agree.
      await expect(async () => {
        const shown = await page.evaluate(picture);
        expect(shown.texts.length).toBeGreaterThan(0);
        expect(await screen.evaluate(picture), clicked.join(', ')).toEqual(shown);
      }).toPass({ timeout: 15_000 });
      number = (number * 48_271) % 2_147_483_647;
      clicked.push(await page.evaluate(clickAny, [GROUPS, number]));
    }
    for (const node of await screen.locator('.board-node').all()) await expect(node).toBeInViewport({ ratio: 0.99 });
    await expect(screen.getByRole('button', { disabled: false })).toHaveCount(0);
    await screen.close();
  });
}

test('in the second window, each group of a picture keeps its element while a motion plays', async ({ page }) => {
  await page.goto('./');
  const screen = await present(page);
  await screenShows(screen.locator('.scene g[data-group]').first());
  await screen.evaluate(() => {
    globalThis.renamed = [];
    const note = (changes) => globalThis.renamed.push(...changes.map((change) => change.oldValue));
    new MutationObserver(note).observe(document.body, { subtree: true, attributeFilter: ['data-group'], attributeOldValue: true });
  });
  await page.getByLabel('Key', { exact: true }).fill('pizza');
  await runFor(page, 4_000);
  await screenShows(screen.locator('.scene svg').getByText('key “pizza”'));
  expect(await screen.evaluate(() => globalThis.renamed)).toEqual([]);
  await screen.close();
});

test('the room sees the question, the choices and the hands, and the teacher sees the notes', async ({ page }) => {
  await page.goto('./#?lesson=stale&speed=auto~4');
  const opened = page.waitForEvent('popup');
  await page.getByRole('button', { name: 'Show it in a second window' }).click();
  const screen = await opened;
  // In a test, only one of the two windows is in front. On a desktop, both are.
  await page.bringToFront();
  await expect(screen.getByRole('main')).toBeVisible();
  const panel = page.locator('.lesson');
  await expect(panel).toContainText('Ask for a show of hands before Ben reads.');
  await expect(screen.getByRole('main')).not.toContainText('Ask for a show of hands');
  const next = page.locator('#lesson-next');
  await next.click();
  await goOnTo(page.locator('#lesson-question'));
  const sentence = screen.getByRole('status').first();
  await screenShows(sentence.filter({ hasText: /The message to C is slow\. When is she told “ok”\?/ }));
  await expect(sentence).not.toContainText('Before C has the new price');
  await next.click();
  await page.getByText('Show of hands', { exact: true }).click();
  await page.getByRole('spinbutton', { name: 'Before C has the new price' }).fill('12');
  await screenShows(sentence.filter({ hasText: /new price\s*12/ }));
  await next.click();
  await runUntilText(next, /^Continue$/, { timeout: 30_000 });
  await screenShows(sentence.filter({ hasText: /Ann’s write is confirmed\./ }));
});

test('the second window keeps playing while the first is hidden', async ({ browser, baseURL }) => {
  // This test needs real timers.
  const context = await browser.newContext({ baseURL, storageState: { cookies: [], origins: [] } });
  const page = await context.newPage();
  await page.goto('./');
  const screen = await present(page);
  await page.evaluate(() => {
    Object.defineProperty(document, 'hidden', { value: true });
    window.requestAnimationFrame = () => 0;
  });
  await page.getByRole('button', { name: 'Delete', exact: true }).dispatchEvent('click');
  await expect(screen.locator('.caption-text')).toContainText('delete succeeds');
  await context.close();
});

test('the remote works in the second window, which shows only the tab that opened it', async ({ page, context }) => {
  const other = await context.newPage();
  await other.goto('./#?text=title%20Private%0Ax%20%3D%20secret');
  await (await present(other)).close();
  await page.goto('./#?scenario=partition&speed=auto');
  const screen = await present(page);
  const step = (number) => expect(screen.locator('.stage-state')).toContainText(`${number} of 6`);
  await runUntilText(page.getByRole('banner'), '1 of 6');
  await step(1);
  // The first window is not on Stage, where an arrow key would only take a single step.
  for (const [key, number] of [['PageDown', 2], ['ArrowRight', 3], ['PageUp', 2]]) {
    await screen.keyboard.press(key);
    await step(number);
  }
  await screen.reload();
  await step(2);
  await screen.setViewportSize({ width: 1100, height: 700 });
  await other.close();
  await screen.keyboard.press('ArrowDown');
  await step(3);
  await expect(screen.locator('body')).not.toContainText('secret');
  await expect(screen.locator('.side .card, .view-bar, .line')).toHaveCount(0);
  await screen.close();
});
