// The app embedded in another site, whose policy allows little.
import { createServer } from 'node:http';
import { violationsInBothThemes } from './axe.mjs';
import { expect, runUntilText, runUntilVisible, test } from './clock.mjs';
import { sentenceIn } from './ringside.mjs';

/** Serves a page that contains only `body`, under a policy that allows it nothing but this frame. */
async function serve(body, frame) {
  const policy = `default-src 'none'; frame-src ${new URL(frame).origin}`;
  const server = createServer((request, response) => {
    response.writeHead(200, { 'content-type': 'text/html', 'content-security-policy': policy });
    response.end(`<!doctype html><title>Slides</title>${body}`);
  });
  await new Promise((listens) => server.listen(0, '127.0.0.1', listens));
  return { address: `http://127.0.0.1:${server.address().port}/`, close: () => server.close() };
}

for (const [name, sandbox] of [['plain', ''], ['sandboxed', ' sandbox="allow-scripts allow-same-origin"']]) {
  test(`a ${name} frame shows the run, and takes requests`, async ({ page, baseURL }) => {
    const source = `${baseURL}?embed=1`;
    const frame = `<iframe src="${source}" width="480" height="320" title="Ringside"${sandbox}></iframe>`;
    const host = await serve(frame, source);
    try {
      await page.goto(host.address);
      const inner = page.frameLocator('iframe');
      await inner.getByRole('button', { name: 'Write', exact: true }).click();
      const holder = inner.getByRole('button', { name: /^Node [A-E], up, .*holds green/ });
      await runUntilVisible(holder.first(), { timeout: 20_000 });
    } finally {
      host.close();
    }
  });
}

test('a frame for watching tells a story in one view, and has no way to act', async ({ page }) => {
  await page.setViewportSize({ width: 480, height: 320 });
  await page.goto('./?embed=1&readonly=1#?scenario=versions-d1-d5&speed=auto~4');
  await expect(page.getByRole('main')).toBeVisible();
  await runUntilText(sentenceIn(page), 'Step 1 of 6');
  await expect(page.getByRole('region', { name: /Versions/ })).toBeVisible();
  for (const name of ['Write', 'Read', 'Crash', 'Runs']) {
    await expect(page.getByRole('button', { name, exact: true })).toHaveCount(0);
  }
  await expect(page.getByRole('link', { name: 'Ringside' })).not.toHaveAttribute('href', /embed/);
  expect(await violationsInBothThemes(page)).toEqual([]);
});
