// The app as a screen reader has it, as text. `--update-snapshots` rewrites the texts: read them before you keep them.
import { expect, runUntilText, test } from './clock.mjs';
import { Time } from './time.mjs';

/** Opens the app with its text beside it, and returns the text without what differs from run to run. */
async function heard(page, fragment = '') {
  await page.goto(`./?heard=1${fragment}`);
  const list = page.locator('#heard pre').first();
  await expect(list).toContainText('heading "Ringside"');
  return list;
}

test.describe('on a first visit', () => {
  test.use({ storageState: { cookies: [], origins: [] }, reducedMotion: 'reduce' });

  test('the text has what Playwright finds by role and name', async ({ page }) => {
    const list = await heard(page);
    // The app selects a key a moment after it is there.
    await expect(list).toContainText('a stale value');
    await expect(list).toContainText('Hold the message');
    const text = await list.innerText();
    expect(`${text}\n`).toMatchSnapshot('first-visit.txt');
    const found = [...text.matchAll(/^ *(button|heading|textbox|region) "([^"]+)"/gm)];
    expect(found.length).toBeGreaterThan(10);
    for (const [, role, name] of found) {
      expect(await page.getByRole(role, { name, exact: true }).count(), `${role} ${name}`).toBeGreaterThan(0);
    }
  });

  test('what is announced in a lesson is written down', async ({ page }) => {
    await heard(page, '#?lesson=stale');
    await page.locator('#lesson-next').click();
    const said = page.locator('#heard pre').last();
    await runUntilText(said, 'Step 1 of 7: A book costs 10');
    await page.locator('#lesson-next').click();
    await runUntilText(said, 'Step 2 of 7: C took the request');
  });
});

test('letters work with Alt, also when single keys are switched off', async ({ page }) => {
  const time = await Time.open(page);
  await page.keyboard.press('?');
  await page.getByRole('checkbox', { name: 'Use single keys as shortcuts' }).uncheck();
  await page.keyboard.press('Escape');
  await page.keyboard.press('g');
  await expect(page.getByRole('tab', { name: 'Ring', selected: true })).toBeVisible();
  await page.keyboard.press('Alt+g');
  await expect(page.getByRole('tab', { name: 'Gossip', selected: true })).toBeVisible();
  await page.keyboard.press('Alt+p');
  await expect(await time.explain()).toContainText('write colour');
  await expect(time.button('Write')).toHaveAttribute('aria-keyshortcuts', 'Alt+P P');
});
