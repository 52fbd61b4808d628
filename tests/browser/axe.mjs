// Runs axe in the app's own tab. That takes a quarter of the time of a builder, which opens another tab for its results.
import { expect } from '@playwright/test';
import axe from 'axe-core';
import { settle } from './clock.mjs';

/** A laptop and a phone. */
export const WIDTHS = [{ width: 1366, height: 768 }, { width: 390, height: 844 }];

/** Lists what axe finds in a part of the app, as the rule's name and the elements; `only` names the rules to run. */
export async function violations(page, { part = 'html', rules = {}, only } = {}) {
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(axe.source);
  // An element that is still fading in has too little contrast.
  await settle(page);
  const options = { resultTypes: ['violations'], rules, ...(only && { runOnly: only }) };
  return page.evaluate(
    async ([part, options]) => {
      const found = await globalThis.axe.run(part, options);
      const elements = (nodes) => nodes.slice(0, 3).map((node) => node.html.slice(0, 160));
      return found.violations.map(({ id, nodes }) => `${id}: ${elements(nodes).join(' ')}`);
    },
    [part, options],
  );
}

/** Lists what axe finds in a part of the app, in both themes. */
export async function violationsInBothThemes(page, { part, rules } = {}) {
  // Colours that are still changing would be checked halfway.
  await page.evaluate(() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('* { transition: none !important }');
    document.adoptedStyleSheets.push(sheet);
  });
  const found = await violations(page, { part, rules });
  // Only colours depend on the theme.
  const root = page.locator('html');
  const theme = await root.getAttribute('data-theme');
  const use = (name) => root.evaluate((html, name) => html.setAttribute('data-theme', name), name);
  await use(theme === 'dark' ? 'light' : 'dark');
  found.push(...(await violations(page, { part, only: ['color-contrast'] })));
  await use(theme);
  return found;
}

/** Expects that axe finds nothing, on a laptop and on a phone, in both themes. `what` names what is open. */
export async function expectNoViolations(page, what = 'the app') {
  for (const viewport of WIDTHS) {
    await page.setViewportSize(viewport);
    expect(await violationsInBothThemes(page), `${what}, ${viewport.width} px wide`).toEqual([]);
  }
}
