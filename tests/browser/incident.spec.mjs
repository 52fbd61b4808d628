// An incident in the browser: nothing on the page or on the projector names its cause before the review.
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
  await ringside.click('Second window');
  const projector = await opened;
  for (const chart of ['Over time', 'SLOs', 'Nodes']) {
    await ringside.click(chart);
    await page.keyboard.press('r');
    await expect(projector.locator('.chart-choice [aria-pressed="true"]')).toHaveText(chart);
    for (const window of [page, projector]) expect(await window.locator('.screen').innerHTML()).not.toMatch(CAUSE);
  }
  await ringside.click('Node C');
  await expectNoViolations(page);
  await ringside.click('C has a faulty network');
  await page.getByText('Stop, restart or wipe').click();
  await ringside.click('Stop');
  await ringside.click('Let 10 s pass');
  await ringside.click('Let 10 s pass');
  await runUntilText(ringside.sentence, 'The goals are met.', { timeout: 30_000 });
  expect(await page.locator('body').ariaSnapshot()).not.toMatch(CAUSE);
  await ringside.click('Review');
  await runUntilText(ringside.sentence, 'Solved. C could send, but not receive.', { timeout: 30_000 });
  await expectNoViolations(page);
});
