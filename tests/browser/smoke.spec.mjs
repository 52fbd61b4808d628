// The app loads: it logs no error, contacts no other server, and axe finds nothing wrong with it.
import { violationsInBothThemes } from './axe.mjs';
import { expect, runFor, test } from './clock.mjs';
import { SUB_PATH } from './server.mjs';

const SIZES = [
  { width: 1366, height: 768 },
  { width: 1920, height: 1080 },
  { width: 390, height: 844 },
];

/** Opens the app and waits until it is rendered; returns the errors until then. */
async function open(page, baseURL, path = '/') {
  const wrong = [];
  page.on('console', (message) => {
    if (message.type() === 'error') wrong.push(`console: ${message.text()}`);
  });
  page.on('pageerror', (error) => wrong.push(`thrown: ${error.message}`));
  page.on('request', (request) => {
    const url = new URL(request.url());
    const isOurs = url.origin === new URL(baseURL).origin || url.protocol === 'data:';
    if (!isOurs && url.protocol !== 'blob:') wrong.push(`contacted another server: ${url}`);
  });
  page.on('response', (response) => {
    if (response.status() >= 400) wrong.push(`${response.status()}: ${response.url()}`);
  });
  await page.goto(new URL(path, baseURL).href);
  await expect(page.getByRole('main')).toBeVisible();
  // The opening gets under way, so that its messages are drawn.
  await runFor(page, 3_000);
  return wrong;
}

test('the app loads without an error, and axe finds nothing at any size', { tag: '@quick' }, async ({ page, baseURL }) => {
  const wrong = await open(page, baseURL);
  await expect(page).toHaveTitle(/Ringside/);
  for (const size of SIZES) {
    await page.setViewportSize(size);
    expect(await violationsInBothThemes(page), `${size.width} px wide`).toEqual([]);
  }
  expect(wrong).toEqual([]);
});

test('the app works below a path, on a server that knows no type for .wasm', { tag: '@quick' }, async ({ page, baseURL }) => {
  expect(await open(page, baseURL, SUB_PATH)).toEqual([]);
});

test('an app that cannot start says so', { tag: '@quick' }, async ({ page }) => {
  await page.route('**/*.wasm', (route) => route.abort());
  await page.goto('./#?scenario=healthy');
  await expect(page.getByRole('status')).toContainText('Ringside could not start');
});
