// The second visit works without a network, and a new build replaces the old one as a whole.
import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chromium } from '../engines/chromium.mjs';
import { play } from '../engines/story.mjs';
import { expect, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';
import { DIST, SUB_PATH, answerFrom } from './server.mjs';

test.use({ serviceWorkers: 'allow', storageState: { cookies: [], origins: [] } });

/** Serves a copy of the site that can change and fail. */
async function serveCopy() {
  const folder = mkdtempSync(join(tmpdir(), 'ringside-'));
  cpSync(DIST, folder, { recursive: true });
  const site = { folder, isDown: false };
  const server = createServer((request, response) => {
    if (site.isDown) return request.socket.destroy();
    return answerFrom(folder, request, response);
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

/** Uses the app for a moment, and waits until the browser has kept the site. */
async function visit(page, site, path = '') {
  await page.goto(site.address + path);
  await new Ringside(page).click('Keep for offline use');
  await expect(page.getByText('The app is saved')).toBeVisible();
  await page.evaluate(async () => {
    await navigator.serviceWorker.ready;
  });
}

test('the second visit works without a network, with all parts of the app', async ({ page }) => {
  const site = await serveCopy();
  try {
    await visit(page, site);
    site.isDown = true;
    await page.goto('about:blank');
    await page.goto(site.address);
    await page.getByRole('button', { name: 'Write', exact: true }).click();
    await expect(page.getByRole('status', { name: 'What happens' })).toContainText('Ann writes');
    await page.getByRole('button', { name: 'Runs', exact: true }).click();
    await expect(page.getByRole('link', { name: 'A partition', exact: true })).toBeVisible();
    await page.keyboard.press('Escape');
    await page.getByRole('tab', { name: 'Messages' }).click();
    await expect(page.getByRole('region', { name: 'Messages' })).toBeVisible();
  } finally {
    site.close();
  }
});

test.describe('in real time', () => {
  // The smoke test is written for any engine, so it cannot run the clock.
  test.use({ hasRealClock: true });

  test('the smoke test passes without a network', async ({ page }) => {
    test.setTimeout(240_000);
    const site = await serveCopy();
    try {
      await visit(page, site);
      site.isDown = true;
      const driver = new Chromium(page);
      const { moments } = await play(driver, site.address);
      expect(moments.length).toBeGreaterThan(3);
      expect(await driver.errors()).toEqual([]);
    } finally {
      site.close();
    }
  });
});

test('a new build is shown at once, and never with files of the old one', async ({ page }) => {
  const site = await serveCopy();
  try {
    await visit(page, site);
    // Another build has its program in another folder, and the old folder is gone.
    const old = readdirSync(site.folder).find((name) => name.startsWith('program-'));
    const own = 'program-00000000000000aa';
    renameSync(join(site.folder, old), join(site.folder, own));
    for (const file of ['index.html', 'offline.js']) {
      const text = readFileSync(join(site.folder, file), 'utf8');
      const build = text.replaceAll(old, own).replace(/ringside-[0-9a-f]{16}/, 'ringside-00000000000000aa');
      writeFileSync(join(site.folder, file), build.replace('content="Ringside"', 'content="Newer"'));
    }
    const loaded = [];
    page.on('request', (request) => loaded.push(request.url()));
    await page.goto('about:blank');
    await page.goto(site.address);
    await expect(page.locator('meta[property="og:title"]')).toHaveAttribute('content', 'Newer');
    await page.getByRole('button', { name: 'Write', exact: true }).click();
    await page.getByRole('button', { name: 'Runs', exact: true }).click();
    await expect(page.getByRole('link', { name: 'A partition', exact: true })).toBeVisible();
    const programs = loaded.filter((url) => url.includes('/program-'));
    expect(programs.length).toBeGreaterThan(3);
    expect(programs.filter((url) => !url.includes(own))).toEqual([]);
  } finally {
    site.close();
  }
});

test('two installations of the app on one host keep their own files', async ({ page }) => {
  const site = await serveCopy();
  const second = SUB_PATH.slice(1);
  const kept = () =>
    page.evaluate(async () => {
      const files = async (name) => (await (await caches.open(name)).keys()).map(({ url }) => `${name} ${url}`);
      return (await Promise.all((await caches.keys()).map(files))).flat();
    });
  try {
    await page.goto(site.address);
    // An earlier version kept the files of all installations in one cache. One of them is visited again, and one inside it is not.
    const old = 'ringside-0123456789abcdef';
    await page.evaluate(async (name) => {
      const shared = await caches.open(name);
      for (const url of ['./', './old.js', './b/', './b/old.js']) await shared.put(url, new Response('old'));
    }, old);
    await visit(page, site);
    await visit(page, site, second);
    // Until then, the worker of the first installation is the only one, also for the folders in it.
    const ownOf = async (path) => (await kept()).filter((file) => file.startsWith(`${site.address}${path} `));
    await expect.poll(async () => (await ownOf(second)).length).toBeGreaterThan(10);
    const inner = ['b/', 'b/old.js'].map((path) => `${old} ${site.address}${path}`);
    await expect.poll(async () => (await kept()).filter((file) => file.startsWith('ringside-'))).toEqual(inner);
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
  } finally {
    site.close();
  }
});
