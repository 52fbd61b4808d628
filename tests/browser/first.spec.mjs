// A first visit: a small stage, the first story, controls that come as they are needed, and the checklist.
import { expect, test } from '@playwright/test';
import { violations } from './axe.mjs';
import { Ringside } from './ringside.mjs';

test.use({ storageState: { cookies: [], origins: [] } });

/** The number of elements that can be operated or get the focus, and are in sight. */
const controls = (page) =>
  page.evaluate(() => {
    const all = 'a, button, input, select, textarea, summary, [tabindex]:not([tabindex="-1"]), [role=button]';
    return [...document.querySelectorAll(all)].filter((it) => it.checkVisibility({ visibilityProperty: true })).length;
  });

/** Opens the page as on a first visit. */
async function visit(page, fragment = '') {
  await page.goto(`./${fragment}`);
  await expect(page.getByRole('main')).toBeVisible();
  return new Ringside(page);
}

/** A task of the checklist, by its title. */
const task = (page, title) => page.getByRole('listitem').filter({ hasText: title });

test('a first visit shows a ring, a sentence, Put, Get, the clock and Start, and fewer than 20 controls', async ({
  page,
}) => {
  for (const [width, height] of [[1366, 768], [1024, 768], [1920, 1080], [390, 844]]) {
    await page.setViewportSize({ width, height });
    const ringside = await visit(page);
    expect(await controls(page)).toBeLessThan(20);
    const ring = page.getByRole('img', { name: /^A ring of 5 nodes/ });
    const parts = [ring, ...['Put', 'Get', 'Start'].map((name) => ringside.button(name))];
    if (width > 859) parts.push(ringside.clock);
    for (const part of parts) await expect(part).toBeInViewport({ ratio: 0.99 });
    await expect(page.getByText('5 nodes that keep 3 copies of each value')).toBeVisible();
  }
});

test('the first story ends in a stale read, and the checklist ticks what the run has shown', async ({ page }) => {
  const ringside = await visit(page);
  await ringside.press('Start');
  const said = page.getByRole('status', { name: 'Story', exact: true });
  await expect(said).toContainText('Step 1 of 5');
  // Four times as fast as the default pace, at which a native test measures it.
  for (const key of ['+', '+']) await page.keyboard.press(key);
  await expect(page.getByRole('button', { name: 'Increase R' })).toBeHidden();
  await expect(said).toContainText('Step 5 of 5: It gets blue, the old value.', { timeout: 30_000 });
  await expect(ringside.operation).toContainText('Stale by 1 write');
  await expect(said).toContainText('The end.', { timeout: 20_000 });

  // More controls are there now. The story was not the user's own work.
  await expect(page.getByRole('button', { name: 'Increase R' })).toBeVisible();
  await expect(page.getByText('0 of 5 done')).toBeVisible();
  const failing = task(page, 'Make a put fail');
  await failing.getByRole('button', { name: 'Make a put fail' }).click();
  const acts = failing.getByRole('list').getByRole('button');
  const names = await acts.allInnerTexts();
  expect(names[0]).toBe('Set W to 3');
  expect(names.length).toBeLessThanOrEqual(4);
  for (const name of names.slice(0, -1)) await failing.getByRole('button', { name }).click();
  await expect(failing).not.toContainText('(done)');
  await failing.getByRole('button', { name: names.at(-1) }).click();
  await expect(ringside.operation).toContainText(/failed: only \d of 3/, { timeout: 20_000 });
  await expect(failing).toContainText('(done)');
  expect(await violations(page)).toEqual([]);

  await page.reload();
  await expect(page.getByText('1 of 5 done')).toBeVisible();
  await page.getByRole('button', { name: /^To try/ }).click();
  await expect(failing).toBeHidden();
});

test('a request on the small stage lets time run, also in dark colours and with reduced motion', async ({ page }) => {
  await page.emulateMedia({ reducedMotion: 'reduce', colorScheme: 'dark' });
  const ringside = await visit(page);
  await expect(ringside.button('Play')).toBeVisible();
  await ringside.press('Put');
  await expect(ringside.operation).toContainText('ok: 1 of 3', { timeout: 20_000 });
  expect(await violations(page)).toEqual([]);
});

test('all controls are remembered, and lead back to a few', async ({ page }) => {
  const ringside = await visit(page);
  await ringside.press('All controls');
  await expect(page.getByRole('tablist', { name: 'View' })).toBeVisible();
  await page.reload();
  await expect(page.getByRole('tablist', { name: 'View' })).toBeVisible();
  await ringside.press('Few controls');
  await expect(ringside.button('Start')).toBeVisible();
  expect(await controls(page)).toBeLessThan(20);
});

test('a link shows the lens that it asks for, without the controls around it', async ({ page }) => {
  const ringside = await visit(page, '#?scenario=healthy&lens=staleness&speed=1');
  await expect(page.getByRole('heading', { name: 'The ring' })).toBeHidden();
  await expect(page.getByRole('img', { name: /fresh/i }).first()).toBeVisible();
  await expect(page.getByRole('tablist', { name: 'View' })).toBeHidden();
  await ringside.press('Back to the ring');
  await expect(page.getByRole('heading', { name: 'The ring' })).toBeVisible();
});
