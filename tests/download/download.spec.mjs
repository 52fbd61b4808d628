// What a visitor downloads in an ordinary first minute. Never raise a limit to pass: move code into a part that loads later.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { brotliCompressSync } from 'node:zlib';
import { expect, runFor, runUntil, runUntilText, settle, test } from '../browser/clock.mjs';
import { DIST, answerFrom, fileFor } from '../browser/server.mjs';
import { sentenceIn } from '../browser/ringside.mjs';

/** The limits, in KiB of brotli. */
const UNTOUCHED = 762;
const AFTER_FIRST_STEPS = 960;

test.use({ storageState: { cookies: [], origins: [] }, viewport: { width: 1366, height: 768 } });

test('a first visit downloads only what it uses', async ({ page }) => {
  // A server of its own also sees what the workers ask for.
  const files = new Set();
  const server = createServer((request, response) => {
    files.add(fileFor(DIST, request.url));
    answerFrom(DIST, request, response);
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const downloaded = () => {
    const sizes = [...files].filter(Boolean).map((file) => brotliCompressSync(readFileSync(file)).length);
    return Math.round(sizes.reduce((sum, size) => sum + size) / 1024);
  };
  try {
    await page.goto(`http://127.0.0.1:${server.address().port}/`);
    const requests = page.getByRole('region', { name: 'Your requests' });
    await expect(requests).toBeVisible({ timeout: 60_000 });
    await runUntilText(sentenceIn(page), 'a stale value', { timeout: 60_000 });
    await settle(page);
    const untouched = downloaded();

    for (const name of [/^Write$/, /^Read$/, /^Increase R/]) await page.getByRole('button', { name }).click();
    await page.getByRole('button', { name: /^Partition/ }).click();
    await runUntil(page, () => /#./.test(page.url()));
    // Whatever the app asks for in the next two seconds counts too.
    await runFor(page, 2_000);
    await settle(page);
    const afterFirstSteps = downloaded();

    console.log(`untouched: ${untouched} KiB; after write, read, R and a partition: ${afterFirstSteps} KiB`);
    expect(untouched).toBeLessThanOrEqual(UNTOUCHED);
    expect(afterFirstSteps).toBeLessThanOrEqual(AFTER_FIRST_STEPS);
  } finally {
    server.closeAllConnections();
    server.close();
  }
});
