// Whether the open view can be read from the back of a room: few words and controls, a large picture, large letters.
import { settle } from './clock.mjs';

const MOST_WORDS = 60;
/** Compare, SLOs and Nodes are tables, so they have more words and need no picture. */
const MOST_WORDS_OF_TABLE = 110;
const MOST_CONTROLS = 4;
const LEAST_PICTURE_SHARE = 0.5;

/** Runs in the browser, and measures the pane of the views. */
function measure(pane) {
  const room = pane.getBoundingClientRect();
  const shared = (one, other) =>
    Math.max(0, Math.min(one.right, other.right) - Math.max(one.left, other.left)) *
    Math.max(0, Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top));
  const size = (box) => box.width * box.height;
  const isVisible = (element) =>
    element.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !element.closest('.visually-hidden');
  const elements = [...pane.querySelectorAll('*')].filter(isVisible);

  const texts = elements.flatMap((element) => {
    const written = [...element.childNodes].filter((node) => node instanceof Text && node.data.trim());
    const scale = element instanceof SVGGraphicsElement ? element.getScreenCTM().a : 1;
    const letters = Number.parseFloat(getComputedStyle(element).fontSize) * scale;
    return written.map((node) => {
      const range = new Range();
      range.selectNode(node);
      return { words: node.data.trim(), letters, lines: [...range.getClientRects()] };
    });
  });
  const covers = (one, other) =>
    one.lines.some((line) => other.lines.some((rival) => shared(line, rival) > 0.3 * Math.min(size(line), size(rival))));
  const covered = texts.filter((text) => texts.some((other) => other.words !== text.words && covers(text, other)));

  const pictures = elements.filter((element) => element.matches('svg, canvas')).map((picture) => picture.getBoundingClientRect());
  const largest = pictures.reduce((one, other) => (size(other) > size(one) ? other : one), new DOMRect());
  const isInPicture = (box) => shared(box, largest) > 0.9 * size(box);
  // The choice of a chart is one control.
  const controls = elements.filter((element) => element.matches(':is(button, select, input, summary, a[href]):not(.chart-choice > * + *)'));
  const overflows = (element) =>
    /auto|scroll/.test(getComputedStyle(element).overflow) &&
    Math.max(element.scrollHeight - element.clientHeight, element.scrollWidth - element.clientWidth) > 8;
  const isWord = (word) => /\p{L}{2}/u.test(word) && !/^[\da-f]{4,}$/.test(word);
  return {
    isTable: pane.querySelector('table.overview, .slo-statement, .nodes') !== null,
    words: texts.flatMap((text) => text.words.split(/\s+/)).filter(isWord).length,
    controls: controls.filter((control) => !control.closest('tbody') && !isInPicture(control.getBoundingClientRect())).length,
    pictureShare: shared(largest, room) / size(room),
    letters: Math.min(...texts.map((text) => text.letters)),
    scrolls: [pane, ...elements].some(overflows),
    covered: covered.map((text) => text.words),
  };
}

/** Lists what makes the open view hard to read. No letter may be smaller than `leastLetters`, in pixels. */
export async function legibilityFaults(page, leastLetters) {
  // Cards that are still sliding in cover each other.
  await settle(page);
  const seen = await page.getByRole('tabpanel').first().evaluate(measure);
  const isPhone = page.viewportSize().width < 600;
  const faults = [
    seen.words > (seen.isTable ? MOST_WORDS_OF_TABLE : MOST_WORDS) && `${seen.words} words`,
    seen.controls > MOST_CONTROLS && `${seen.controls} controls`,
    !seen.isTable && seen.pictureShare < LEAST_PICTURE_SHARE && `the picture takes ${seen.pictureShare.toFixed(2)} of the pane`,
    seen.letters < leastLetters - 0.25 && `letters of ${seen.letters.toFixed(1)} px`,
    seen.scrolls && !(seen.isTable && isPhone) && 'it scrolls',
    seen.covered.length > 0 && `texts cover each other: ${seen.covered.join(', ')}`,
  ];
  return faults.filter(Boolean);
}
