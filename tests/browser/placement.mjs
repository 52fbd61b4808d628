// Where the parts of the main screen are: what lies behind the timeline or under a choice, and where the tabs stand.
import { expect, runFor, settle } from './clock.mjs';
import { Ringside } from './ringside.mjs';

/** The keys that open the views. Unlike the names of the views, they are the same in every language. */
export const VIEW_KEYS = ['d', 'v', 'h', 's', 'c', 'k', 'g', 't', 'r'];

/** Runs in the browser, and describes each text, control or picture that is covered or cut off. */
function findCovered(main) {
  const boxOf = (element) => element.getBoundingClientRect();
  const overlaps = (one, other) =>
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > 1 &&
    Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > 1;
  const hasText = (element) => [...element.childNodes].some((node) => node instanceof Text && node.data.trim());
  const parts = [...main.querySelectorAll('*')].filter(
    (element) =>
      element.checkVisibility({ opacityProperty: true, visibilityProperty: true }) &&
      !element.closest('.visually-hidden') &&
      (hasText(element) || element.matches('button, input, svg, canvas')),
  );
  // Most lessons have no timeline, and end with the window.
  const timeline = document.querySelector('footer');
  const timelineTop = timeline.checkVisibility() ? boxOf(timeline).top : innerHeight;
  const choices = [...main.querySelectorAll('.lesson-choice')];
  return parts.flatMap((part) => {
    const box = boxOf(part);
    const name = part.ariaLabel ?? (part.textContent.trim() || part.tagName);
    const side = part.closest('.side');
    const isUnderChoice = choices.some((choice) => !choice.contains(part) && overlaps(boxOf(choice), box));
    if (box.bottom > timelineTop + 1) return `behind the timeline: ${name}`;
    if (side && box.bottom > boxOf(side).bottom + 1) return `cut off: ${name}`;
    return isUnderChoice ? `under a choice: ${name}` : [];
  });
}

/** Lists what lies behind or below the timeline, outside the side column, or under a question's choices. */
export async function coveredParts(page) {
  await new Ringside(page).viewIsComplete();
  return page.getByRole('main').evaluate(findCovered);
}

/** Returns the places of the six tabs that are always there and of "More", in whole pixels. */
export async function tabPlaces(page) {
  await settle(page);
  const tabs = page.locator('.view-bar [role=tab]:nth-child(-n + 6), .view-bar > button');
  await expect(tabs).toHaveCount(7);
  for (const tab of await tabs.all()) await expect(tab).toBeInViewport({ ratio: 0.99 });
  const boxes = await tabs.evaluateAll((all) => all.map((tab) => tab.getBoundingClientRect().toJSON()));
  return boxes.map(({ left, top }) => ({ left: Math.round(left), top: Math.round(top) }));
}

/** Opens a lesson, and goes on until its first question is asked. */
export async function openFirstQuestion(page, lesson) {
  await page.goto(`./#?lesson=${lesson}&speed=auto~4`);
  await expect(page.locator('#lesson-next')).toBeVisible({ timeout: 30_000 });
  await goOnTo(page.getByRole('radio').first());
}

/** Presses the remote's key until a lesson shows an element. */
export async function goOnTo(element) {
  for (let presses = 0; presses < 40 && !(await element.isVisible()); presses += 1) {
    await element.page().keyboard.press('PageDown');
    await runFor(element.page(), 400);
  }
  await expect(element).toBeVisible();
}
