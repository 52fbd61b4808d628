// The app in another language: how it is chosen, and that nothing of English is left.
import { readFileSync } from 'node:fs';
import { expect, runUntil, runUntilText, settle, test } from './clock.mjs';
import { Ringside, show } from './ringside.mjs';
import { goOnTo } from './placement.mjs';

/** Words that are in most English sentences, and in no German one. */
const ENGLISH =
  /\b(the|of|and|is|are|with|from|has|have|had|this|that|not|it|its|for|to|by|at|which|when|were|been|you|your|no)\b/;

/** The English texts that German has another text for, whole and as patterns with any values. */
const translated = Object.entries(JSON.parse(readFileSync(new URL('../../static/languages/de.json', import.meta.url))))
  .filter(([english, german]) => english !== german && /[a-z]{3}/.test(english))
  .map(([english]) => english);
const whole = new Set(translated);
const patterns = translated
  .filter((english) => /[{#]/.test(english) && ENGLISH.test(english))
  .map((english) => new RegExp(english.replace(/[.*+?^$()|[\]\\]/g, '\\$&').replace(/\{[^}]*\}|#/g, '.+')));

/** Lists the texts that people see or hear, except for what is in fields and code. */
const texts = (page) =>
  page.evaluate(() => {
    const found = new Set();
    const nodes = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (nodes.nextNode()) {
      const around = nodes.currentNode.parentElement;
      if (!around.closest('script, noscript, style, textarea, code, [lang="en"]')) found.add(nodes.currentNode.data.trim());
    }
    for (const name of ['aria-label', 'title', 'placeholder', 'aria-description', 'aria-valuetext']) {
      for (const element of document.querySelectorAll(`[${name}]:not([lang="en"])`)) found.add(element.getAttribute(name));
    }
    return [...found];
  });

/** The tabs of the views. */
const viewTabs = (page) => page.getByRole('tablist').first().getByRole('tab');

/** Clicks an entry of "More", by its name or its place. */
async function inMore(page, entry) {
  await page.getByRole('button', { name: 'Mehr', exact: true }).click();
  const entries = page.getByRole('group', { name: 'Mehr' }).getByRole('button');
  await (typeof entry === 'number' ? entries.nth(entry) : entries.filter({ hasText: entry })).click();
}

/** Collects in `left` what is English in the app although German has it. */
async function look(page, left) {
  const isLeft = (text) => whole.has(text) || (ENGLISH.test(text) && patterns.some((pattern) => pattern.test(text)));
  for (const text of await texts(page)) if (isLeft(text)) left.add(text);
}

test('one button changes the language, and the run stays', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.stepToTheEnd();
  const [digest, clock] = [await ringside.digestText(), await ringside.clock.innerText()];

  // Each change of language reloads the app, which `Ringside.click` does not expect.
  await ringside.click('Menu');
  await ringside.button('Deutsch').click();
  await expect(page.getByRole('button', { name: 'Teilen' })).toBeVisible();
  await inMore(page, 'Protokoll');
  await expect(page.locator('html')).toHaveAttribute('lang', 'de');
  await expect(page.getByRole('status', { name: 'Digest' })).toHaveText(digest);
  await expect(page.getByRole('timer')).toHaveText(clock.replace('.', ','));
  await expect(page).toHaveURL(/lang=de/);

  await ringside.click('Menü');
  await page.getByRole('button', { name: 'English' }).click();
  await expect(ringside.button('Share')).toBeVisible();
  await show(page, 'Log');
  await expect(ringside.digest).toHaveText(digest);
  await page.reload();
  await expect(ringside.button('Share')).toBeVisible();
});

test('a link opens in its language, and its reader keeps their own', async ({ page }) => {
  await page.goto('./#?scenario=partition&lang=de');
  await expect(page.getByRole('button', { name: 'Läufe' })).toBeVisible();
  await page.goto('about:blank');
  await page.goto('./#?scenario=healthy');
  await expect(page.getByRole('button', { name: 'Runs' })).toBeVisible();
});

test('a language that does not arrive leaves the app in English, and says so', async ({ page }) => {
  await page.route('**/languages/de.json', (route) => route.abort());
  await page.goto('./#?scenario=partition&lang=de');
  await expect(page.getByText('The translations in Deutsch could not be loaded.')).toBeVisible();
  await expect(page.getByRole('button', { name: 'Share' })).toBeVisible();
});

test('no view, panel or dialog has a text in English that German has', async ({ page }) => {
  test.setTimeout(180_000);
  const left = new Set();
  const ringside = new Ringside(page);
  await page.goto('./#?scenario=chaos&lang=de');
  const click = (name) => page.getByRole('button', { name, exact: true }).first().click();
  await expect(page.getByRole('tab', { name: 'Ring' })).toBeVisible();
  await look(page, left);
  await viewTabs(page).nth(4).click();
  await click('Details');
  await click('1000-mal lesen');
  await runUntilText(page.getByRole('tabpanel'), '%', { timeout: 30_000 });
  await runUntil(page, () => ringside.button('Pause').isHidden(), { timeout: 30_000 });
  for (const tab of await viewTabs(page).all()) {
    await tab.click();
    await ringside.viewIsComplete();
    await look(page, left);
  }
  for (let entry = 0; entry < (await page.locator('#more-menu button').count()); entry += 1) {
    await inMore(page, entry);
    await ringside.viewIsComplete();
    await page.locator('.side-panel [aria-expanded="false"]').evaluateAll((all) => all.forEach((button) => button.click()));
    await ringside.viewIsComplete();
    await look(page, left);
  }
  await page.locator('#run-title').click();
  await ringside.viewIsComplete();
  await look(page, left);
  for (const names of [['Läufe'], ['Teilen', 'Bericht oder Datei exportieren'], ['Menü', 'Szenario bearbeiten oder öffnen'], ['Menü', 'Tastenkürzel']]) {
    for (const name of names) await click(name);
    await expect(page.getByRole('dialog')).toBeVisible();
    await look(page, left);
    await page.keyboard.press('Escape');
  }
  expect([...left]).toEqual([]);
});

test('a lesson is told and asked in German', async ({ page }) => {
  const left = new Set();
  await page.goto('./#?lesson=stale&lang=de');
  await page.getByRole('button', { name: 'Lektion beginnen' }).click();
  await expect(page.getByRole('heading', { level: 2 }).first()).toBeVisible();
  await look(page, left);
  await goOnTo(page.locator('#lesson-question'));
  await look(page, left);
  expect([...left]).toEqual([]);
});

test('German fits into windows of all sizes', async ({ page }) => {
  await page.goto('./#?scenario=partition&lang=de');
  await expect(page.getByRole('button', { name: 'Schreiben', exact: true }).first()).toBeVisible();
  for (const tab of await viewTabs(page).all()) {
    await tab.click();
    await new Ringside(page).viewIsComplete();
    for (const [width, height] of [[1024, 768], [1280, 720], [1366, 768], [1920, 1080], [390, 844]]) {
      await page.setViewportSize({ width, height });
      await settle(page);
      const beyond = await page.evaluate(() => {
        // The table of N, R and W scrolls by itself.
        const sticksOut = (control) =>
          control.checkVisibility() && !control.closest('.choices') && control.getBoundingClientRect().right > innerWidth + 1;
        const controls = [...document.querySelectorAll('button, output, select, [role="timer"]')];
        return controls.filter(sticksOut).map((control) => control.outerHTML);
      });
      const where = `${await tab.innerText()}, ${width} by ${height}`;
      expect(beyond, where).toEqual([]);
      const wider = () => document.documentElement.scrollWidth - innerWidth;
      expect(await page.evaluate(wider), where).toBeLessThanOrEqual(0);
    }
  }
});
