// The manual in the site: its links, its search and its examples, and the ways from the app to it.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@playwright/test';
import axe from 'axe-core';
import { DIST, SUB_PATH, fileFor } from './server.mjs';

const filesBelow = (folder, ending) => readdirSync(folder, { recursive: true }).filter((name) => name.endsWith(ending));
const pages = () => filesBelow(join(DIST, 'manual'), '.html').map((name) => `manual/${name.replaceAll('\\', '/')}`);
const matches = (file, pattern) => [...readFileSync(file, 'utf8').matchAll(pattern)].map((match) => match[1]);

test('every link and anchor leads somewhere, and every page is linked', { tag: '@quick' }, () => {
  const site = `http://site${SUB_PATH}`;
  const links = pages().flatMap((name) =>
    matches(join(DIST, name), /<\w+ [^>]*?\b(?:href|src)="([^"]*)"/g).map((target) => new URL(target, site + name)),
  );
  const app = fileURLToPath(new URL('../../web/src', import.meta.url));
  const fromApp = filesBelow(app, '.rs').flatMap((name) => matches(join(app, name), /"((?!ringside)\w[\w/-]*\.html(?:#[\w-]+)?)"/g));
  expect(fromApp.length).toBeGreaterThan(20);
  links.push(...fromApp.map((target) => new URL(`${site}manual/${target}`)));
  const isBroken = ({ href, hash, protocol }) => {
    if (protocol === 'https:') return false;
    const file = href.startsWith(site) && fileFor(DIST, href);
    // A native test checks the runs that links into the app name.
    return !file || (/^#\w/.test(hash) && !readFileSync(file, 'utf8').includes(` id="${hash.slice(1)}"`));
  };
  expect(links.filter(isBroken).map(String)).toEqual([]);
  expect(pages().filter((name) => !links.some(({ pathname }) => pathname.endsWith(name)))).toEqual([]);
});

test('a reader searches from the app, opens a page and runs its example, under a sub-path', async ({ page }) => {
  const requested = [];
  const errors = [];
  page.on('request', (request) => requested.push(request.url()));
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  await page.goto(SUB_PATH);
  await expect(page.getByRole('link', { name: 'Manual' })).toHaveAttribute('target', '_blank');
  await page.getByRole('button', { name: 'Runs' }).click();
  await page.getByRole('searchbox').fill('privacy');
  const address = await page.getByRole('link', { name: 'Search the manual' }).evaluate((link) => link.href);
  expect(requested.filter((url) => url.includes('/manual/'))).toEqual([]);

  await page.goto(address);
  requested.length = 0;
  await expect(page.getByRole('main').getByRole('link').first()).toHaveText('About Ringside: Privacy');
  await page.getByRole('searchbox').fill('vector clocks');
  await page.getByRole('main').getByRole('link', { name: 'Vector clocks', exact: true }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Vector clocks');
  expect(requested.filter((url) => url.includes('/program-'))).toEqual([]);

  await page.getByRole('link', { name: 'Run it' }).click();
  const frame = page.frameLocator('iframe');
  await expect(async () => {
    await frame.getByRole('button', { name: /^Next/ }).click();
    await expect(frame.getByRole('main')).toContainText('eggs and tea', { timeout: 500 });
  }).toPass();
  await page.getByRole('button', { name: 'Show the text' }).click();
  await page.setViewportSize({ width: 390, height: 844 });
  await page.getByRole('link', { name: 'Run it' }).click();
  await expect(page.getByRole('button', { name: 'Next line' })).toBeVisible();
  expect(page.url()).toContain(SUB_PATH);
  expect(errors).toEqual([]);
});

test('a column of numbers is aligned, and no page has a style attribute for the policy to block', async ({ page }) => {
  expect(pages().filter((name) => matches(join(DIST, name), /<[^>]* (style)=/g).length > 0)).toEqual([]);
  await page.goto('manual/performance.html');
  await expect(page.locator('td.align-right').first()).toHaveCSS('text-align', 'right');
});

test('on a phone, no example that explains the store is cut off', async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  for (const name of pages().filter((name) => name.includes('/store/'))) {
    await page.goto(name);
    expect(await page.locator('.example pre').evaluate((text) => text.scrollWidth - text.clientWidth), name).toBe(0);
  }
});

test('on a phone, an example is stepped through from its first line', async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto('manual/store/quorums.html');
  await page.getByRole('link', { name: 'Run it' }).click();
  await expect(page.getByRole('button', { name: 'Previous' })).toHaveAttribute('aria-disabled', 'true');
  await expect(page.getByRole('button', { name: 'Next line' })).toBeInViewport();
});

test('in the example of Merkle trees, the trees send fewer bytes than all keys would', async ({ page }) => {
  await page.goto('manual/store/merkle-trees.html');
  await page.getByRole('link', { name: 'Run it' }).click();
  const frame = page.frameLocator('iframe');
  await expect(async () => {
    await frame.getByRole('button', { name: /^Next/ }).click();
    await expect(frame.getByRole('main')).toContainText('Now both trees have the same root', { timeout: 500 });
  }).toPass();
  const [sent, all] = (await frame.getByText(/^\d+ bytes$/).allTextContents()).map((text) => parseInt(text, 10));
  expect(sent).toBeLessThan(all);
});

test('a finished lesson offers its summary', async ({ page }) => {
  await page.addInitScript(() => localStorage.setItem('ringside.course', '{"lessons":[{"name":"quorums","is_finished":true}]}'));
  await page.goto('#?puzzle=all');
  await page.getByRole('button', { name: /^Summary: / }).click();
  await expect(page.getByRole('main')).toContainText('If R + W > N, a read reaches a replica');
});

for (const [colorScheme, width] of [['light', 1366], ['dark', 390]]) {
  test(`every page is accessible in ${colorScheme} colours, ${width} pixels wide`, { tag: '@long' }, async ({ page }) => {
    test.setTimeout(240_000);
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    const faults = [];
    for (const name of [...pages(), 'manual/#?search=quorum']) {
      await page.goto(name);
      await page.evaluate(axe.source);
      const { violations } = await page.evaluate(() => globalThis.axe.run({ resultTypes: ['violations'] }));
      faults.push(...violations.map(({ id, nodes }) => `${name}: ${id}: ${nodes[0].html}`));
      if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) faults.push(`${name} is too wide`);
    }
    expect(faults).toEqual([]);
  });
}
