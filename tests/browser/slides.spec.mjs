// The app in a real reveal.js deck from another origin, and in a long course page.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, runFor, runUntilText, settle, test as base } from './clock.mjs';
import { sentenceIn } from './ringside.mjs';

/** The tests' user has chosen a fixed speed, at which a scenario would play without its story. */
const STORY = '?scenario=versions-d1-d5&speed=auto';
const REVEAL = dirname(createRequire(import.meta.url).resolve('reveal.js'));
const asset = (name) => readFileSync(join(REVEAL, name), 'utf8');

/** `host(body)` opens a page with this body on another host name than the app's. */
const test = base.extend({
  host: async ({ page }, use) => {
    let document;
    const server = createServer((request, response) => response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(document));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await use(async (body, hash = '') => {
      document = `<!doctype html><title>Slides</title>${body}`;
      await page.goto(`http://localhost:${server.address().port}/${hash}`);
    });
    server.close();
  },
});

const deck = (frame) => `<style>${asset('reveal.css')}</style>
  <div class="reveal"><div class="slides"><section>Before</section><section>${frame}</section><section>After</section></div></div>
  <script>${asset('reveal.js')}</script><script>Reveal.initialize({ transition: 'none', hash: true })</script>`;
const embed = (baseURL, fragment) => `<iframe src="${baseURL}?embed=1#${fragment}" width="640" height="400" title="Ringside"></iframe>`;
const caption = (page) => sentenceIn(page.frameLocator('iframe'));
const slide = (page) => page.evaluate(() => Reveal.getIndices().h);
const frameOf = (page) => page.frames()[1];

/** Opens a deck, and turns to its second slide, whose frame then has the keys. */
async function turnToFrame(page, host, frame) {
  await host(deck(frame));
  await expect(caption(page)).toBeAttached();
  await runFor(page, 200);
  await page.keyboard.press('PageDown');
  await expect.poll(() => runFor(page, 100).then(() => frameOf(page).evaluate(() => document.hasFocus()))).toBe(true);
}

/** Presses a key of the remote, and lets the frame finish the step. */
async function press(page, key) {
  await page.keyboard.press(key);
  await runFor(page, 200);
}

test('the remote steps through a story, and then through the deck', async ({ page, host, baseURL }) => {
  await turnToFrame(page, host, embed(baseURL, STORY));
  await runUntilText(caption(page), 'Step 1 of 6');
  await press(page, 'PageUp');
  await expect.poll(() => slide(page)).toBe(0);

  await press(page, 'PageDown');
  await expect.poll(() => frameOf(page).evaluate(() => document.hasFocus())).toBe(true);
  for (let step = 2; step <= 6; step += 1) {
    await press(page, 'PageDown');
    await expect(caption(page)).toContainText(`Step ${step} of 6`);
  }
  await press(page, 'PageDown');
  expect(await slide(page), 'the summary is the last step').toBe(1);
  await press(page, 'PageDown');
  await expect.poll(() => slide(page)).toBe(2);
  await press(page, 'PageUp');
  await expect.poll(() => slide(page)).toBe(1);
});

test.describe('in real time', () => {
  // reveal.js has timers of its own.
  test.use({ hasRealClock: true });

  for (const attribute of ['src', 'data-src', 'data-preload data-src']) {
    for (const first of [0, 1]) {
      test(`the remote steps a frame with ${attribute} in a deck that opens at slide ${first}`, async ({ page, host, baseURL }) => {
        await host(deck(embed(baseURL, STORY).replace('src', attribute)), `#/${first}`);
        await expect.poll(() => page.evaluate(() => Reveal.isReady())).toBe(true);
        if (first === 0) await page.keyboard.press('PageDown');
        const hasKeys = () => page.evaluate(() => document.activeElement.tagName === 'IFRAME');
        await expect.poll(hasKeys).toBe(true);
        // For about a second, reveal.js takes the focus away from frames.
        await page.waitForTimeout(1_500);
        await expect.poll(hasKeys).toBe(true);
        await page.keyboard.press('PageDown');
        await page.keyboard.press('PageDown');
        await expect(caption(page)).toContainText(/Step [2-6] of 6/);
        expect(await slide(page)).toBe(1);
      });
    }
  }
});

test('a typed example is presented in its frame', async ({ page, host }) => {
  await page.goto('./#?example=0');
  await page.getByRole('textbox', { name: 'The text of the example' }).fill('P: a\nQ: b\na -> b');
  await page.getByRole('button', { name: 'Share' }).click();
  await page.getByRole('button', { name: 'Copy the HTML to embed' }).click();
  await expect(page.getByText('The code is copied.')).toBeVisible();
  await turnToFrame(page, host, await page.evaluate(() => navigator.clipboard.readText()));
  await expect(caption(page)).toContainText('Which timestamps');
  await press(page, 'PageDown');
  await press(page, 'PageDown');
  await expect(caption(page)).toContainText('b has the Lamport timestamp 2');
  await press(page, 'PageDown');
  await expect.poll(() => slide(page)).toBe(2);
});

test('in a long page, a story waits until it is scrolled into view', { tag: '@long' }, async ({ page, host, baseURL }) => {
  await host(`<div style="height: 300vh"></div>${embed(baseURL, STORY)}`);
  const play = page.frameLocator('iframe').getByRole('button', { name: 'Play', exact: true });
  await expect(caption(page)).toBeAttached();
  await expect.poll(() => runFor(page, 100).then(() => play.count())).toBe(1);
  await runFor(page, 20_000);
  await expect(caption(page)).not.toContainText(/Step [2-6]/);
  await page.locator('iframe').scrollIntoViewIfNeeded();
  await expect(play).toHaveCount(0);
  await runUntilText(caption(page), 'Step 2 of 6', { timeout: 20_000 });
});

for (const fragment of ['?scenario=partition&speed=auto', '?scenario=anti-entropy&speed=auto', '?puzzle=old-news', '?example=0']) {
  test(`${fragment} fits a frame of 640 by 400`, async ({ page }) => {
    await page.setViewportSize({ width: 640, height: 400 });
    await page.goto(`./?embed=1#${fragment}`);
    await expect(page.getByRole('main')).toBeVisible();
    await runFor(page, 8_000);
    await settle(page);
    const scrolls = (element) => element.scrollHeight > element.clientHeight + 1 || element.scrollWidth > element.clientWidth + 1;
    for (const area of await page.locator('html, .view-body, .board-net').all()) expect(await area.evaluate(scrolls)).toBe(false);
  });
}

test('an example shows its author’s words and view in a deck', async ({ page, host, baseURL }) => {
  const text = 'say Nothing is stored.\nview Ring\nAnn writes x = v1\nsay Two of three suffice!';
  await turnToFrame(page, host, embed(baseURL, `?text=${encodeURIComponent(text)}&lang=en`));
  await expect(caption(page)).toContainText('Nothing is stored.');
  await page.keyboard.press('PageDown');
  await runUntilText(caption(page), 'Two of three suffice!');
  await expect(page.frameLocator('iframe').getByRole('img', { name: /^A ring of/ })).toBeVisible();
});
