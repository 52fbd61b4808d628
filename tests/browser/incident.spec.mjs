// An incident in the browser: nothing in the app or on the projector names its cause before the review.
import { expectNoViolations } from './axe.mjs';
import { expect, runUntilText, test } from './clock.mjs';
import { Ringside } from './ringside.mjs';

const CAUSE = /partition|\bcut\b|not receive/i;

test('an incident hides its cause until it is solved', async ({ page, context }) => {
  test.slow();
  const ringside = new Ringside(page);
  await page.goto('./#?lesson=checkout-errors');
  await runUntilText(ringside.sentence, 'Page: ', { timeout: 30_000 });
  const opened = context.waitForEvent('page');
  await ringside.button('Second window').click();
  const projector = await opened;
  for (const chart of ['Over time', 'SLOs', 'Nodes']) {
    await ringside.button(chart).click();
    await page.keyboard.press('r');
    await expect(projector.locator('.chart-choice [aria-pressed="true"]')).toHaveText(chart);
    for (const window of [page, projector]) expect(await window.locator('.screen').innerHTML()).not.toMatch(CAUSE);
  }
  await ringside.button('Node C').click();
  await expectNoViolations(page);
  await ringside.button('C has a faulty network').click();
  await page.getByText('Stop, restart or wipe').click();
  await ringside.button('Stop').click();
  await ringside.button('Let 10 s pass').click();
  await ringside.button('Let 10 s pass').click();
  await runUntilText(ringside.sentence, 'The goals are met.', { timeout: 30_000 });
  expect(await page.locator('body').ariaSnapshot()).not.toMatch(CAUSE);
  await ringside.button('Review').click();
  await runUntilText(ringside.sentence, 'Solved. C could send, but not receive.', { timeout: 30_000 });
  // The projector shows the review a page at a time, and none of them has to be scrolled.
  for (const heading of ['The evidence when you took over', 'The tempting fix', 'Prevention']) {
    await expect(projector.getByRole('heading', { name: heading })).toBeInViewport();
    await expectNoViolations(page);
    await page.keyboard.press('PageDown');
  }
});
