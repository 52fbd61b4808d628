// The second visit works without a network, and a new build replaces the old one as a whole.
import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chromium } from '../engines/chromium.mjs';
import { play } from '../engines/story.mjs';
import { expect, runFor, settle, test as base } from './clock.mjs';
import { Ringside, sentenceIn, show } from './ringside.mjs';
import { DIST, SUB_PATH, answerFrom, fileFor } from './server.mjs';
import { Time } from './time.mjs';

const test = base.extend({
  site: async ({}, use) => {
    const site = await serveCopy();
    await use(site);
    site.close();
  },
});

// Playwright resets a reused context by opening each origin of the previous test. That test's service worker would answer, and
// could stall the reset.
test.use({ reuseContext: false, serviceWorkers: 'allow', storageState: { cookies: [], origins: [] } });

/** Serves a copy of the site that can change and fail, with the cache header of GitHub Pages. */
async function serveCopy() {
  const folder = mkdtempSync(join(tmpdir(), 'ringside-'));
  cpSync(DIST, folder, { recursive: true });
  const site = { folder, isDown: false, hasError: false, stallMs: 0, faultyFiles: /./, shortensAddresses: false };
  const server = createServer((request, response) => {
    if (!site.faultyFiles.test(request.url)) return answerFrom(folder, request, response, 'max-age=600');
    if (site.isDown) return request.socket.destroy();
    if (site.hasError) return response.writeHead(503).end('The server is unavailable.');
    if (site.shortensAddresses) {
      const short = request.url.replace(/(index)?\.html$/, '');
      if (short !== request.url) return response.writeHead(308, { location: short }).end();
      if (fileFor(folder, `${short}.html`)) request.url += '.html';
    }
    if (site.stallMs && fileFor(folder, request.url)) {
      const body = readFileSync(fileFor(folder, request.url));
      response.write(body.subarray(0, body.length >> 1));
      return setTimeout(() => response.end(body.subarray(body.length >> 1)), site.stallMs).unref();
    }
    return answerFrom(folder, request, response, 'max-age=600');
  });
  await new Promise((listens) => server.listen(0, '127.0.0.1', listens));
  site.address = `http://127.0.0.1:${server.address().port}/`;
  site.close = () => {
    server.close();
    server.closeAllConnections();
    rmSync(folder, { recursive: true });
  };
  return site;
}

/** Replaces the site by another build, whose program is in another folder. Returns the name of that folder. */
function publishUpdate(site) {
  const old = readdirSync(site.folder).find((name) => name.startsWith('program-'));
  const own = 'program-00000000000000aa';
  renameSync(join(site.folder, old), join(site.folder, own));
  for (const file of ['index.html', 'offline.js']) {
    const text = readFileSync(join(site.folder, file), 'utf8');
    const build = text.replaceAll(old, own).replace(/ringside-[0-9a-f]{16}/, 'ringside-00000000000000aa');
    writeFileSync(join(site.folder, file), build.replace('content="Ringside"', 'content="Newer"'));
  }
  return own;
}

/** Empties the HTTP cache, as ten minutes do. */
async function expireHttpCache(page) {
  const session = await page.context().newCDPSession(page);
  await session.send('Network.clearBrowserCache');
  await session.detach();
}

const title = (page) => page.locator('meta[property="og:title"]');

/** Uses the app for a moment, and waits until the browser has kept the site. */
async function visit(page, site, path = '') {
  await page.goto(site.address + path);
  await new Ringside(page).click('Keep for offline use');
  await expect(page.getByText('The app is saved')).toBeVisible();
  await page.evaluate(async () => {
    await navigator.serviceWorker.ready;
  });
}

test('the second visit works without a network, with all parts of the app', async ({ page, site }) => {
  await visit(page, site);
  site.isDown = true;
  await page.goto('about:blank');
  await page.goto(site.address);
  await page.getByRole('button', { name: 'Write', exact: true }).click();
  await expect(sentenceIn(page)).toContainText('Ann writes');
  await page.getByRole('button', { name: 'Runs', exact: true }).click();
  await expect(page.getByRole('link', { name: 'A partition', exact: true })).toBeVisible();
  await page.keyboard.press('Escape');
  await page.getByRole('tab', { name: 'Messages' }).click();
  await expect(page.getByRole('region', { name: 'Messages' })).toBeVisible();
});

test('the saved copy has the text, the search and the drawings of the manual, but no screenshots', { tag: '@long' }, async ({ page, site }) => {
  await visit(page, site);
  site.isDown = true;
  await page.goto(`${site.address}manual/#?search=quorums`);
  await page.getByRole('main').getByRole('link', { name: 'Quorums', exact: true }).click();
  await expect(page.getByRole('img', { name: 'C has the old price' })).not.toHaveJSProperty('naturalWidth', 0);
  expect(await page.evaluate(async () => Boolean(await caches.match('../pictures/ring.png')))).toBe(false);
});

test('the saved manual opens under both addresses of a host that redirects .html away', { tag: '@long' }, async ({ page, site }) => {
  site.shortensAddresses = true;
  await visit(page, site);
  await page.goto(`${site.address}manual/store/ring.html`);
  await expect(page).toHaveURL(/\/ring$/);
  site.isDown = true;
  await expireHttpCache(page);
  const titles = { 'store/ring': 'The ring', 'store/gossip.html': 'Gossip', '': 'The Ringside manual', 'index.html': 'The Ringside manual' };
  for (const [path, heading] of Object.entries(titles)) {
    await page.goto(`${site.address}manual/${path}`);
    await expect(page.getByRole('heading', { level: 1 })).toHaveText(heading);
  }
});

test.describe('in real time', () => {
  // The smoke test is written for any engine, so it cannot run the clock.
  test.use({ hasRealClock: true });

  test('the saved files stand in for those that stall halfway, and any other file is waited for', { tag: '@long' }, async ({ page, site }) => {
    test.slow();
    await visit(page, site);
    writeFileSync(join(site.folder, 'own.txt'), 'A teacher’s file');
    site.stallMs = 4_000;
    await page.goto('about:blank');
    await page.goto(`${site.address}#?lang=de`);
    await expect(page.getByRole('button', { name: 'Schreiben', exact: true })).toBeVisible({ timeout: 30_000 });
    expect(await page.evaluate(async () => (await fetch('own.txt')).text())).toBe('A teacher’s file');
  });

  test('the smoke test passes without a network', { tag: '@release' }, async ({ page, site }) => {
    test.setTimeout(240_000);
    await visit(page, site);
    site.isDown = true;
    const driver = new Chromium(page);
    const { moments } = await play(driver, site.address);
    expect(moments.length).toBeGreaterThan(3);
    expect(await driver.errors()).toEqual([]);
  });
});

test('a new build is shown at once, and never with files of the old one', { tag: '@release' }, async ({ page, site }) => {
  await visit(page, site);
  const own = publishUpdate(site);
  const loaded = [];
  page.on('request', (request) => loaded.push(request.url()));
  await page.goto('about:blank');
  await page.goto(site.address);
  await expect(title(page)).toHaveAttribute('content', 'Newer');
  await page.getByRole('button', { name: 'Write', exact: true }).click();
  await page.getByRole('button', { name: 'Runs', exact: true }).click();
  await expect(page.getByRole('link', { name: 'A partition', exact: true })).toBeVisible();
  const programs = loaded.filter((url) => url.includes('/program-'));
  expect(programs.length).toBeGreaterThan(3);
  expect(programs.filter((url) => !url.includes(own))).toEqual([]);
});

test('two installations of the app on one host keep their own files', { tag: '@release' }, async ({ page, site }) => {
  const second = SUB_PATH.slice(1);
  const kept = () =>
    page.evaluate(async () => {
      const files = async (name) => (await (await caches.open(name)).keys()).map(({ url }) => `${name} ${url}`);
      return (await Promise.all((await caches.keys()).map(files))).flat();
    });
  await visit(page, site);
  await visit(page, site, second);
  // Until then, the worker of the first installation is the only one, also for the folders in it.
  const ownOf = async (path) => (await kept()).filter((file) => file.startsWith(`${site.address}${path} `));
  await expect.poll(async () => (await ownOf(second)).length).toBeGreaterThan(10);
  // Only the first installation finds a new build, which replaces the old one when the user leaves the app.
  const worker = join(site.folder, 'offline.js');
  const newer = 'ringside-00000000000000aa';
  writeFileSync(worker, readFileSync(worker, 'utf8').replace(/ringside-[0-9a-f]{16}/, newer));
  await page.goto(site.address);
  await page.evaluate(async () => void (await (await navigator.serviceWorker.ready).update()));
  const isWaiting = () => page.evaluate(async () => (await navigator.serviceWorker.ready).waiting !== null);
  await expect.poll(isWaiting).toBe(true);
  await page.goto('about:blank');
  site.isDown = true;
  await page.goto(site.address + second);
  await page.getByRole('button', { name: 'Write', exact: true }).click();
  await expect.poll(async () => (await ownOf('')).every((file) => file.includes(newer))).toBe(true);
  expect((await ownOf('')).length).toBeGreaterThan(10);
});

test('after an update, the saved copy is the new build as a whole', { tag: '@long' }, async ({ page, site }) => {
  await visit(page, site);
  publishUpdate(site);
  await page.evaluate(async () => void (await (await navigator.serviceWorker.ready).update()));
  await expect.poll(() => page.evaluate(async () => (await navigator.serviceWorker.ready).waiting !== null)).toBe(true);
  site.isDown = true;
  await expireHttpCache(page);
  // The new worker takes over once no tab uses the old one.
  await expect(async () => {
    await page.goto('about:blank');
    await page.waitForTimeout(500);
    await page.goto(site.address);
    expect(await title(page).getAttribute('content')).toBe('Newer');
  }).toPass({ timeout: 30_000 });
  await expect(new Ringside(page).button('Write')).toBeVisible();
});

test('the saved copy stands in for a server with an error', async ({ page, site }) => {
  await visit(page, site);
  site.hasError = true;
  await expireHttpCache(page);
  await page.reload();
  await expect(new Ringside(page).button('Write')).toBeVisible();
});

for (const [fault, settings] of Object.entries({
  stalls: { stallMs: 600_000, faultyFiles: /main_bg\.wasm$/ },
  fails: { hasError: true, faultyFiles: /\.wasm$/ },
})) {
  test(`the whole saved copy starts if the program of a new build ${fault}`, { tag: '@long' }, async ({ page, site }) => {
    await visit(page, site);
    await page.goto('about:blank');
    publishUpdate(site);
    const german = join(site.folder, 'languages/de.json');
    writeFileSync(german, readFileSync(german, 'utf8').replaceAll('"Schreiben"', '"Neu schreiben"'));
    Object.assign(site, settings);
    const expectBuild = async (name, button) => {
      await page.goto('about:blank');
      await page.goto(`${site.address}#?lang=de`);
      expect(await title(page).getAttribute('content')).toBe(name);
      await expect(page.getByRole('button', { name: button, exact: true })).toBeVisible();
    };
    // The server would deliver the new translation, so the old one shows that the network was not asked again.
    await expectBuild('Ringside', 'Schreiben');
    await expectBuild('Ringside', 'Schreiben');
    Object.assign(site, { stallMs: 0, hasError: false });
    await expect(() => expectBuild('Newer', 'Neu schreiben')).toPass({ timeout: 60_000 });
  });
}

test('a page whose program is gone asks for a reload', async ({ page, site }) => {
  const oldPage = readFileSync(join(site.folder, 'index.html'));
  publishUpdate(site);
  writeFileSync(join(site.folder, 'index.html'), oldPage);
  await page.goto(site.address);
  await expect(page.getByRole('status')).toContainText('Reload the page');
});

test.describe('an update while a tab has parts to load', { tag: '@release' }, () => {
  test('does not disturb a saved app', async ({ page, site }) => {
    await visit(page, site);
    publishUpdate(site);
    await expireHttpCache(page);
    const ringside = new Ringside(page);
    await ringside.look('Merkle trees');
    await expect(ringside.picture).toHaveAccessibleName(/^The Merkle trees of/);
  });

  test('leads to a reload that keeps the run and the progress', async ({ page, site }) => {
    await page.goto(`${site.address}#?scenario=healthy&speed=1-30`);
    const progress = '1~old-news.s0a.s1b~c4fca5e1';
    await page.evaluate((text) => localStorage.setItem('ringside.puzzles', text), progress);
    const time = new Time(page);
    await time.click('Write');
    await runFor(page, 300);
    await time.pause();
    await show(page, 'Log');
    const digest = await time.digestText();
    publishUpdate(site);
    await time.look('Merkle trees');
    await time.button('Reload').click();
    await expect(title(page)).toHaveAttribute('content', 'Newer');
    await expect(time.picture).toHaveAccessibleName(/^The Merkle trees of/);
    await show(page, 'Log');
    await expect(time.digest).toHaveText(digest);
    expect(await page.evaluate(() => localStorage.getItem('ringside.puzzles'))).toBe(progress);
  });

  test('offers an untouched tab the reload before its first action', async ({ page, site }) => {
    await page.goto(site.address);
    const ringside = new Ringside(page);
    await expect(ringside.button('Write')).toBeVisible();
    await settle(page);
    publishUpdate(site);
    await page.keyboard.press('Shift');
    await ringside.button('Reload').click();
    await expect(title(page)).toHaveAttribute('content', 'Newer');
  });

  test('keeps the run of a tab that has waited untouched in the background', async ({ page, site }) => {
    await page.goto(site.address);
    const ringside = new Ringside(page);
    await expect(ringside.button('Write')).toBeVisible();
    await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
    await settle(page);
    publishUpdate(site);
    await ringside.click('Partition');
    await runFor(page, 2_000);
    await ringside.button('Runs').click();
    await expect.poll(() => runFor(page, 100).then(() => ringside.button('Reload').count())).toBe(1);
    await ringside.button('Reload').click();
    await expect(title(page)).toHaveAttribute('content', 'Newer');
    await expect(ringside.button('Heal')).toBeVisible();
  });
});

test('a worker whose program is gone leads to the offer of a reload', async ({ page, site }) => {
  await page.goto(`${site.address}#?scenario=healthy`);
  const ringside = new Ringside(page);
  await expect(ringside.button('Write')).toBeVisible();
  const program = readdirSync(site.folder).find((name) => name.startsWith('program-'));
  rmSync(join(site.folder, program, 'main_bg.wasm'));
  await expireHttpCache(page);
  await ringside.look('Compare');
  await expect.poll(() => runFor(page, 100).then(() => ringside.button('Reload').count())).toBe(1);
});
