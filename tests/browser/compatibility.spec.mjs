// What people have from the first release, and only a browser can open: stored preferences, and addresses of each kind.
// ../compatibility/README.md says what is guaranteed. These tests look for what people still have to find, wherever it is.
import { readFileSync } from 'node:fs';
import { expect, test } from './clock.mjs';
import { show } from './ringside.mjs';

const links = Object.fromEntries(
  readFileSync(new URL('../compatibility/links.txt', import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((row) => row.split('\t')),
);

/** The title of the run, which the choice of scenarios shows. */
const title = (page) => page.locator('.bar-title');
const selectedView = (page, name) => page.getByRole('tab', { name, exact: true, selected: true });
const key = (page) => page.getByRole('textbox', { name: 'Key', exact: true });

/** Stores texts in the app's local storage, as an earlier visit has left them. */
const store = (page, texts) =>
  page.addInitScript((texts) => {
    for (const [name, text] of Object.entries(texts)) localStorage.setItem(name, text);
  }, texts);

test('the preferences of an earlier visit are kept', async ({ page }) => {
  await store(page, {
    'ringside.controls': 'all',
    'ringside.keys': 'off',
    'ringside.language': 'de',
    'ringside.lens': 'Gossip',
    'ringside.open': '1',
    'ringside.speed': '1-200',
    'ringside.theme': 'dark',
  });
  await page.goto('./');
  await expect(selectedView(page, 'Ring')).toBeVisible();
  await page.goto('about:blank');
  await page.goto('./#?scenario=healthy');
  await expect(selectedView(page, 'Gossip')).toBeVisible();
  await expect(page.locator('html')).toHaveAttribute('lang', 'de');
  await expect(page.locator('html')).toHaveCSS('color-scheme', 'dark');
  await expect(page.getByRole('region', { name: 'Mechanismen', exact: true })).toBeVisible();
  await expect(page.locator('.line-speed')).toContainText('1/200');
  await page.keyboard.press('d');
  await expect(selectedView(page, 'Gossip')).toBeVisible();
});

test('a link opens its run, and shows what follows its question mark', async ({ page }) => {
  await page.goto(`./${links['built-in partition']}?lens=diagram&key=k1&speed=1-30`);
  await expect(title(page)).toContainText('A partition');
  await expect(page.getByRole('timer', { name: 'Virtual time' })).toContainText('20.000');
  await expect(selectedView(page, 'Messages')).toBeVisible();
  await expect(key(page)).toHaveValue('k1');
});

test('an address names a scenario, a view and a language', async ({ page }) => {
  await page.goto('./#?scenario=partition&lens=versions&speed=1-30&lang=de');
  await expect(title(page)).toHaveText('Eine Partition');
  await expect(page.getByRole('tab', { name: 'Versionen', selected: true })).toBeVisible();
});

test('an address gives a lesson, and a link with a solution its challenge', async ({ page }) => {
  await page.goto('./#?lesson=stale');
  await expect(page.getByRole('heading', { name: 'A write takes time to travel' })).toBeVisible();
  await page.goto('about:blank');
  await page.goto(`./${links['homework stale']}`);
  await expect(page.getByRole('list', { name: 'The goals so far' })).toHaveText(/met: A read is stale$/);
});

test('an embedded app can be read-only', async ({ page }) => {
  await page.goto(`./?embed=1&readonly=1${links['built-in partition']}`);
  await expect(page.getByRole('button', { name: /^Node A/ })).toBeDisabled();
  await expect(page.getByRole('button', { name: 'Write', exact: true })).toHaveCount(0);
  await page.goto(`./?embed=1${links['built-in partition']}`);
  await expect(page.getByRole('button', { name: 'Write', exact: true })).toBeVisible();
});

test('the app lists what a screen reader would announce if the address asks for it', async ({ page }) => {
  await page.goto('./?heard=1');
  await expect(page.getByText('heading "Ringside"')).toBeVisible();
});
