// Leaving a guide and coming back: a reload and a double click at every step, and what the browser does not keep.
import { fileURLToPath } from 'node:url';
import { expect, idle, runFor, runUntil, runUntilText, settle, test } from './clock.mjs';
import { sentenceIn } from './ringside.mjs';

const button = (scope, name) => scope.getByRole('button', { name, exact: true });

async function reload(page) {
  // The code that stores the run is requested at the first input, and may still be on its way.
  await idle(page);
  await page.reload();
  await expect(page.getByRole('main')).toBeVisible();
  await runFor(page, 200);
}

for (const [device, viewport] of [['a desktop', { width: 1280, height: 720 }], ['a phone', { width: 390, height: 844 }]]) {
  test.describe(device, () => {
    test.use({ viewport, storageState: { cookies: [], origins: [] } });

    test('each of the first five minutes survives a double click and a reload @long', async ({ page }) => {
      await page.goto('./');
      const row = page.locator('.offers');
      const filled = row.locator('.primary');
      const boxes = () => row.getByRole('button').evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
      await expect(page.getByRole('main')).toBeVisible();
      await page.keyboard.press('PageDown');
      const steps = [];
      while ((await filled.innerText()) !== 'Start the first lesson') {
        steps.push(await filled.innerText());
        await settle(page);
        const before = await boxes();
        await filled.dblclick();
        await idle(page);
        if (await button(row, 'Skip ahead').isVisible()) {
          const during = await boxes();
          expect(during.map(({ x, width }) => [x, width]), steps.at(-1)).toEqual(before.map(({ x, width }) => [x, width]));
        }
        await reload(page);
        await runUntil(page, async () => {
          if (await button(row, 'Skip ahead').isVisible()) await button(row, 'Skip ahead').click();
          return filled.isVisible();
        });
        const question = await row.innerText();
        await reload(page);
        await expect(row).toHaveText(question, { useInnerText: true });
      }
      expect(steps).toEqual([
        ...['R 1 → 2', 'Partition', 'Write', 'Write on the other side', 'Rewind and use W = 1', 'Heal', 'Compare the clocks', 'Merge'],
        ...['Lose a write', 'Compare the trees', 'Start traffic', 'R 2 → 1', 'R and W → 2', 'Partition', 'All keys', 'Heal'],
      ]);
    });
  });
}

test('the tour and its second window go on after a reload of the first', async ({ page, context }) => {
  await page.goto('./#?tour=7');
  await button(page, 'Menu').click();
  const [second] = await Promise.all([context.waitForEvent('page'), button(page, 'Second window').click()]);
  await page.keyboard.press('PageDown');
  await expect(second.locator('.copy')).toContainText('C is down');
  await reload(page);
  await expect(page.locator('.offers')).toContainText('Part 7 of 10');
  await page.keyboard.press('PageDown');
  await expect(sentenceIn(page)).toContainText('Ann');
  await expect(second.locator('.copy').getByRole('status').first()).toContainText('Ann');
  await second.close();
});

test('a graded class is not left without a question', async ({ page }) => {
  await page.goto('./#?teach=all');
  await button(page, 'Grade a class').click();
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(page, 'Add files').click()]);
  await chooser.setFiles(fileURLToPath(new URL('submissions.zip', import.meta.url)));
  await runUntilText(page.getByRole('main'), 'Of 4 students');
  const questions = [];
  const refuse = (dialog) => questions.push(dialog.type()) && dialog.dismiss();
  page.on('dialog', refuse);
  await button(page, 'Menu').click();
  await button(page, 'Deutsch').click();
  await page.evaluate(() => location.reload());
  await expect.poll(() => questions).toEqual(['confirm', 'beforeunload']);
  page.off('dialog', refuse);
  await expect(page.getByRole('main')).toContainText('Of 4 students');
});

test('a browser that stores nothing says so, and offers the link', async ({ page }) => {
  await page.goto('./#?lesson=stale');
  await expect(page.getByRole('main')).toBeVisible();
  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException('full', 'QuotaExceededError');
    };
  });
  await page.locator('#lesson-next').click();
  const notice = page.locator('.notice');
  await runUntilText(notice, 'This browser does not store your progress.');
  await expect(button(notice, 'Copy link')).toBeVisible();
  await button(page, 'Learn').click();
  await expect(page.getByRole('main')).toContainText('This browser does not store your progress.');
});
