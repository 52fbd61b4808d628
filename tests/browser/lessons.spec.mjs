// Lessons: each is gone through by keyboard, and the run gives the answer that the text explains.
import { expectNoViolations, violationsInBothThemes } from './axe.mjs';
import { expect, runFor, runUntilText, test } from './clock.mjs';
import { ringside } from './command.mjs';
import { goOnTo } from './placement.mjs';
import { sentenceIn } from './ringside.mjs';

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
}

test('all questions of a lesson are answered by keyboard alone, rightly and wrongly', async ({ page }) => {
  // That the runs of all lessons answer as their texts explain is tested natively.
  const name = 'crdts';
  await page.setViewportSize({ width: 1280, height: 720 });
  const { questions, flaws } = JSON.parse(await ringside('lesson', 'check', name, '--json'));
  expect(flaws).toEqual([]);
  expect(questions).toHaveLength(3);
  const lesson = await Lesson.open(page, name);
  const pressEnterUntil = async (element) => {
    while (!(await element.isVisible())) {
      await expect(lesson.next).toBeFocused();
      await page.keyboard.press('Enter');
      await runFor(page, 200);
    }
  };
  for (const [index, { question, choices, right }] of questions.entries()) {
    await test.step(question, async () => {
      await pressEnterUntil(lesson.question.filter({ hasText: question }));
      await expect(lesson.question).toBeFocused();
      await expect(lesson.next).toBeDisabled();
      const rightly = index % 2 === 0;
      const picked = rightly ? right : (right + 1) % choices.length;
      for (const key of ['Tab', 'Space', ...Array(picked).fill('ArrowDown'), 'Tab']) await page.keyboard.press(key);
      const chosen = lesson.panel.locator('.lesson-idea.is-picked');
      await pressEnterUntil(chosen);
      await expect(chosen).toContainText(`${rightly ? '✓ Right' : '✗ Not quite'}. You chose: ${choices[picked]}`);
      await expect(lesson.panel.locator('.is-right b')).toHaveText(choices[right]);
      await expect(lesson.panel.getByRole('heading', { level: 3 })).toHaveText(question);
    });
  }
  await pressEnterUntil(page.getByRole('heading', { name: 'Your best score: 2 of 3 right.' }));
});

test('a term explains itself, and Escape closes the menu', async ({ page }) => {
  const lesson = await Lesson.open(page, 'replicas');
  await lesson.next.click();
  await runUntilText(page.locator('[aria-current=step]'), 'Put milk into the cart');
  await sentenceIn(page).getByText('nodes', { exact: true }).click();
  await expect(page.getByRole('tooltip')).toContainText('One of the computers that make up the store.');
  await page.getByRole('button', { name: 'Menu' }).click();
  await expect(page.locator(':popover-open')).toHaveCount(1);
  await page.keyboard.press('Escape');
  await expect(page.locator(':popover-open')).toHaveCount(0);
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
  await page.getByRole('button', { name: /A write takes time to travel/ }).click();
  const lesson = new Lesson(page);
  await lesson.next.click();
  const caption = sentenceIn(page);
  await runUntilText(caption, 'A book costs 10');
  await page.keyboard.press('PageDown');
  await runUntilText(caption, 'C took the request');
  await learn.click();
  await page.getByRole('button', { name: 'Continue: A write takes time to travel' }).click();
  await runUntilText(caption, 'C took the request');
});

test('a lesson is found in the course, and axe finds nothing on any of its screens', async ({ page }) => {
  test.setTimeout(120_000);
  await page.addInitScript(() => localStorage.setItem('ringside.speed', 'auto~4'));
  await page.goto('./#?scenario=healthy');
  const check = async () => expect(await violationsInBothThemes(page)).toEqual([]);
  await page.getByRole('button', { name: 'Learn', exact: true }).click();
  const card = page.getByRole('button', { name: /A write takes time to travel/ });
  await expect(card).toBeVisible();
  await check();
  await card.click();
  const lesson = new Lesson(page);
  await expect(lesson.next).toHaveText('Begin the lesson');
  await check();
  await lesson.next.click();
  await runUntilText(lesson.next, 'Read the price through C');
  await check();
  await goOnTo(lesson.question);
  await check();
  // The show of hands is for a class.
  await page.keyboard.press('l');
  await page.getByText('Show of hands').click();
  await page.getByRole('spinbutton', { name: 'Before C' }).fill('12');
  await check();
  await page.getByRole('radio').last().check();
  await page.keyboard.press('l');
  await lesson.next.click();
  await runUntilText(lesson.next, /^Continue$/, { timeout: 30_000 });
  await check();
  await page.getByRole('button', { name: 'Why?', exact: true }).first().click();
  await expect(page.getByRole('group', { name: 'Why?', exact: true })).toBeVisible();
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'End the lesson' }).click();
  await expect(lesson.panel).toBeHidden();
  await page.getByRole('button', { name: 'Learn', exact: true }).click();
  await page.getByRole('button', { name: 'Challenge: Who is still there?' }).click();
  await runUntilText(page.getByRole('list', { name: 'The goals so far' }), 'D is suspected');
  await check();
});

test('a tap on a hash or a node answers, and a wrong answer can be tried again', async ({ page }) => {
  const outcome = page.locator('.lesson-outcome');
  await page.goto('./#?lesson=merkle.1');
  await goOnTo(page.locator('#lesson-question'));
  await expectNoViolations(page);
  await page.getByRole('button', { name: 'That of the left half' }).click();
  await runUntilText(outcome, 'Right.');

  await page.goto('./#?lesson=replicas.2');
  await goOnTo(page.locator('#lesson-question'));
  await page.getByRole('button', { name: /^(Node )?B\b/ }).click();
  await runUntilText(outcome, 'Not quite.');
  await expectNoViolations(page);
  await page.getByRole('button', { name: 'Try again' }).click();
  await expect(page.getByRole('radio', { checked: false })).toHaveCount(3);
});
