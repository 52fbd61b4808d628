// Lessons: each is gone through by keyboard, and the run gives the answer that the text explains.
import { violationsInBothThemes } from './axe.mjs';
import { expect, runFor, runUntilText, runUntilVisible, test } from './clock.mjs';
import { ringside } from './command.mjs';

/** The app while a lesson is given. */
class Lesson {
  constructor(page) {
    this.page = page;
    this.panel = page.locator('.lesson');
    this.next = page.locator('#lesson-next');
    this.question = this.panel.locator('#lesson-question');
  }

  static async open(page, name) {
    await page.goto(`./#?lesson=${name}&speed=auto~4`);
    const lesson = new Lesson(page);
    await expect(lesson.next).toHaveText('Begin the lesson');
    return lesson;
  }

  /** Presses the key that leads on, until the lesson shows `what`. */
  async goOnTo(what) {
    for (let times = 0; times < 40; times += 1) {
      if (await what.isVisible()) return;
      await this.page.keyboard.press('PageDown');
      await runFor(this.page, 400);
    }
    await expect(what).toBeVisible();
  }
}

test('all questions of a lesson are answered by keyboard alone, rightly and wrongly', async ({ page }) => {
  // Three runs, of which one has two questions. That the runs of all lessons answer as their texts explain, and that
  // every question is asked where its run stops, is tested natively.
  const name = 'handoff';
  await page.setViewportSize({ width: 1280, height: 720 });
  const { questions, flaws } = JSON.parse(await ringside('lesson', 'check', name, '--json'));
  expect(flaws).toEqual([]);
  expect(questions).toHaveLength(4);
  const lesson = await Lesson.open(page, name);
  for (const [index, { question, choices, right }] of questions.entries()) {
    await test.step(question, async () => {
      await lesson.goOnTo(lesson.question.filter({ hasText: question }));
      const rightly = index % 2 === 0;
      const picked = rightly ? right : (right + 1) % choices.length;
      const radio = page.getByRole('radio', { name: choices[picked], exact: true });
      await radio.focus();
      await page.keyboard.press('Space');
      await expect(radio).toBeChecked();
      await page.keyboard.press('PageDown');
      const verdict = lesson.panel.locator('.lesson-verdict');
      await lesson.goOnTo(verdict);
      await expect(verdict).toHaveText(rightly ? /^Right\./ : /^Not quite\./);
      await expect(lesson.panel.locator('[role=status] h3')).toHaveText(choices[right]);
      await page.keyboard.press('PageDown');
      await runFor(page, 100);
    });
  }
  await lesson.goOnTo(page.getByRole('heading', { name: 'To remember' }));
});

test('"Learn" leads to the second step of a lesson in a browser that refuses storage', async ({ page }) => {
  await page.addInitScript(() => {
    Object.defineProperty(window, 'localStorage', {
      get() {
        throw new DOMException('refused', 'SecurityError');
      },
    });
  });
  await page.goto('./');
  const learn = page.getByRole('button', { name: 'Learn', exact: true });
  await learn.click();
  await page.getByRole('button', { name: /A stale read with nothing broken/ }).click();
  const lesson = new Lesson(page);
  await lesson.next.click();
  const caption = page.getByRole('status', { name: 'What happens' });
  await runUntilText(caption, 'Three of five nodes');
  await page.keyboard.press('PageDown');
  await runUntilText(caption, 'A client writes blue.');
  await learn.click();
  await page.getByRole('button', { name: 'Continue: A stale read with nothing broken' }).click();
  await runUntilText(caption, 'A client writes blue.');
});

test('a lesson is found in the course, and axe finds nothing on any of its screens', async ({ page }) => {
  test.setTimeout(120_000);
  await page.addInitScript(() => localStorage.setItem('ringside.speed', 'auto~4'));
  await page.goto('./#?scenario=healthy');
  const check = async () => expect(await violationsInBothThemes(page)).toEqual([]);
  await page.getByRole('button', { name: 'Learn', exact: true }).click();
  const card = page.getByRole('button', { name: /A stale read with nothing broken/ });
  await expect(card).toBeVisible();
  await check();
  await card.click();
  const lesson = new Lesson(page);
  await expect(lesson.next).toHaveText('Begin the lesson');
  await check();
  await lesson.next.click();
  await runUntilVisible(lesson.question, { timeout: 30_000 });
  await check();
  // The show of hands is for a class.
  await page.keyboard.press('l');
  await page.getByText('Show of hands').click();
  await page.getByRole('spinbutton', { name: 'Blue' }).fill('12');
  await check();
  await page.getByRole('radio').first().check();
  await page.keyboard.press('l');
  await lesson.next.click();
  await runUntilText(lesson.next, /^Continue$/, { timeout: 30_000 });
  await check();
  await page.getByRole('button', { name: 'Why?', exact: true }).first().click();
  await expect(page.getByRole('group', { name: 'Why?', exact: true })).toBeVisible();
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'End the lesson' }).click();
  await expect(lesson.panel).toBeHidden();
});
