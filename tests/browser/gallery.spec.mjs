// The gallery: its cards have pictures, open their scenarios and tell their stories.
import { violationsInBothThemes } from './axe.mjs';
import { expect, runUntilText, settle, test } from './clock.mjs';

// A first visit: the automatic pace is in force.
test.use({ storageState: { cookies: [], origins: [] } });

test('the gallery opens by keyboard, and a card tells the story of its run', { tag: '@release' }, async ({ page }) => {
  const pictures = [];
  page.on('request', (request) => {
    if (request.url().includes('split_gallery')) pictures.push(request.url());
  });
  await page.goto('./');
  const button = page.getByRole('button', { name: 'Runs', exact: true });
  await expect(button).toBeVisible();
  await settle(page);
  expect(pictures, 'nothing is loaded before the gallery opens').toEqual([]);

  await button.press('Enter');
  const gallery = page.getByRole('dialog', { name: 'Runs' });
  await expect(gallery).toBeVisible();
  expect(await violationsInBothThemes(page, { part: 'dialog[open]' })).toEqual([]);

  const cards = gallery.getByRole('region', { name: /^See/ }).getByRole('listitem');
  await expect(cards.first()).toBeVisible();
  expect(await cards.count()).toBeGreaterThan(20);
  for (const card of await cards.all()) {
    await card.scrollIntoViewIfNeeded();
    const picture = card.locator('img');
    await expect.poll(() => picture.evaluate((image) => image.naturalWidth)).toBeGreaterThan(100);
  }

  await page.keyboard.press('Escape');
  await expect(gallery).toBeHidden();
  await expect(button).toBeFocused();
  await button.press('Enter');
  await gallery.getByRole('searchbox').fill('xylophone');
  await expect(gallery.getByRole('link')).toHaveCount(0);
  await gallery.getByRole('searchbox').fill('Partition');
  await gallery.getByRole('link', { name: 'A partition', exact: true }).press('Enter');
  await expect(gallery).toBeHidden();
  const story = page.getByRole('status', { name: 'What happens' });
  await runUntilText(story, 'Each key has three replicas.');
});
