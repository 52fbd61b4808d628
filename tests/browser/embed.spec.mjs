// The app embedded in another site, whose policy allows little.
import { createServer } from 'node:http';
import { violationsInBothThemes } from './axe.mjs';
import { expect, runUntilText, runUntilVisible, test } from './clock.mjs';
import { ringside } from './command.mjs';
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

/** Shows the app in a frame of another origin, and calls `use` with that frame. */
async function inFrame(page, source, attributes, use) {
  const host = await serve(`<iframe src="${source}" width="1200" height="700" title="Ringside" ${attributes}></iframe>`, source);
  try {
    await page.goto(host.address);
    await use(page.frameLocator('iframe'));
  } finally {
    host.close();
  }
}

test('a puzzle is handed in from a frame that forbids the clipboard', async ({ page, baseURL }) => {
  await inFrame(page, `${baseURL}?embed=1#?puzzle=deliver-the-news`, '', async (frame) => {
    for (const name of ['Ann: Write yellow through A', 'Deliver yellow from A to B, for Ann’s write.', 'Ben: Read']) {
      await frame.getByRole('button', { name }).click();
    }
    await frame.getByLabel('Your name').fill('Mia Stone');
    await frame.getByRole('button', { name: 'Copy my solution' }).click();
    const field = frame.getByRole('dialog', { name: 'Copy it from here' }).getByRole('textbox');
    await expect(field).toBeFocused();
    const link = await field.inputValue();
    expect(link).not.toContain('embed');
    expect(await ringside('grade', 'puzzles', '--levels', 'deliver-the-news', link)).toMatch(/Mia Stone.*pass/);
  });
});

test('a frame that forbids downloads and tabs shows the address for a tab of its own', async ({ page, baseURL }) => {
  await inFrame(page, `${baseURL}#?scenario=partition`, 'sandbox="allow-scripts allow-same-origin"', async (frame) => {
    await frame.getByRole('button', { name: 'Menu' }).click();
    await frame.getByRole('button', { name: 'Second window' }).click();
    await frame.getByRole('button', { name: 'Open in its own tab' }).click();
    await expect(frame.getByRole('textbox', { name: 'The text to copy' })).toHaveValue(new RegExp(`^${baseURL}#.`));
  });
});

test('a frame that forbids the program offers a tab of its own', async ({ page, baseURL }) => {
  await inFrame(page, `${baseURL}?embed=1#?scenario=partition`, 'sandbox="allow-scripts"', async (frame) => {
    await expect(frame.getByRole('status')).toContainText('this frame forbids it');
    await expect(frame.getByRole('link', { name: 'Open in its own tab' })).toHaveAttribute('href', `${baseURL}#?scenario=partition`);
  });
});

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
