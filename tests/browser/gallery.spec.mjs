// The gallery: its demos have miniatures, and its scenarios tell their stories.
import { violationsInBothThemes } from './axe.mjs';
import { expect, runUntilText, settle, test } from './clock.mjs';
import { sentenceIn } from './ringside.mjs';

// A first visit: the automatic pace is in force.
test.use({ storageState: { cookies: [], origins: [] } });

test('the gallery opens by keyboard, and a card tells the story of its run', { tag: '@release' }, async ({ page }) => {
  const pictures = [];
  page.on('request', (request) => {
    if (request.url().includes('split_lessons')) pictures.push(request.url());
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

  const demos = gallery.getByRole('region', { name: 'Ready demos' }).getByRole('listitem');
  await expect(demos).toHaveCount(12);
  for (const card of await demos.all()) await expect(card.locator('svg').first()).toBeVisible();
  await expect(gallery.getByRole('region', { name: 'More scenarios' }).getByRole('listitem')).toHaveCount(49);
  await expect(gallery.getByRole('region', { name: 'For operators' }).getByRole('listitem')).toHaveCount(6);
  await page.keyboard.press('Escape');
  await expect(gallery).toBeHidden();
  await expect(button).toBeFocused();
  await button.press('Enter');
  await gallery.getByRole('searchbox').fill('xylophone');
  await expect(gallery.getByRole('link')).toHaveText(['Search the manual']);
  await gallery.getByRole('searchbox').fill('Partition');
  await gallery.getByRole('link', { name: 'A partition', exact: true }).press('Enter');
  await expect(gallery).toBeHidden();
  const story = sentenceIn(page);
  await runUntilText(story, 'Each key has three replicas.');
});

test('a demo plays with all controls at hand, and opens as text', async ({ page }) => {
  await page.goto('./#?lesson=handoff.demo');
  await page.getByRole('button', { name: 'Crash B and C' }).click();
  await runUntilText(sentenceIn(page), 'This store has a sloppy quorum');
  await expect(page.getByRole('button', { name: 'Partition', exact: true })).toBeEnabled();
  expect(await violationsInBothThemes(page)).toEqual([]);
  await page.getByRole('button', { name: 'Edit as text' }).click();
  await expect(page.getByRole('textbox', { name: 'The text of the example' })).toHaveValue(/crash B C/);
});
