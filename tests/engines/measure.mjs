// Functions that run in the document, and measure its layout and its styles.

/** Returns the boxes of the main parts, what overflows or overlaps, and whether the app is still loading or measuring. */
export function measureLayout() {
  const PARTS = `header, main, footer, section, dialog, [popover], table, thead, textarea, canvas, svg:not(.value-mark), .card, .caption,
    .side, .view-bar, .view-body, .tile, .scene`;
  const front = [...document.querySelectorAll(':popover-open, :modal')].at(-1) ?? document.body;
  const isShown = (element) =>
    element.checkVisibility({ opacityProperty: true, visibilityProperty: true }) &&
    !element.closest('.visually-hidden, details:not([open]) > :not(summary), option');
  const elements = [front, ...front.querySelectorAll('*')].filter(isShown);
  const nameOf = (element) => [element.localName, element.id || element.classList[0]].filter(Boolean).join('.');

  const boxes = {};
  const counts = {};
  for (const part of elements.filter((element) => element.matches(PARTS) && !element.ownerSVGElement)) {
    const name = `${nameOf(part.parentElement)} > ${nameOf(part)}`;
    const { left, top, width, height } = part.getBoundingClientRect();
    counts[name] = (counts[name] ?? 0) + 1;
    if (width * height > 0) boxes[`${name} ${counts[name]}`] = { left, top, width, height };
  }

  const faults = [];
  const root = document.documentElement;
  if (root.scrollWidth > root.clientWidth + 1) faults.push('the document scrolls sideways');
  const edges = front.getBoundingClientRect();
  if (front !== document.body && Math.min(edges.left, edges.top, innerWidth - edges.right, innerHeight - edges.bottom) < -1) {
    faults.push(`${nameOf(front)} leaves the window`);
  }
  for (const element of elements.filter((shown) => shown instanceof HTMLElement && !shown.matches('input, select, textarea, pre'))) {
    const isShortened = getComputedStyle(element).textOverflow === 'ellipsis';
    const excess = element.scrollWidth - element.clientWidth - 6;
    if (isShortened || element.clientWidth <= 1 || excess <= 0) continue;
    // A negative margin reaches into the padding around the element on purpose.
    const reaches = (inner) => -parseFloat(getComputedStyle(inner).marginRight) >= excess;
    if (![...element.querySelectorAll('*')].some(reaches)) faults.push(`${nameOf(element)} overflows`);
  }

  // A line or a picture counts only as far as the panels around it show it.
  const common = (one, other) => ({
    left: Math.max(one.left, other.left),
    top: Math.max(one.top, other.top),
    right: Math.min(one.right, other.right),
    bottom: Math.min(one.bottom, other.bottom),
  });
  const area = (box) => Math.max(0, box.right - box.left) * Math.max(0, box.bottom - box.top);
  const clipped = (box, element) => {
    if (element === front.parentElement) return box;
    const clips = getComputedStyle(element).overflow !== 'visible';
    return clipped(clips ? common(box, element.getBoundingClientRect()) : box, element.parentElement);
  };
  // The text of a closed `details` has boxes, but is not drawn.
  const lines = elements.filter((element) => !element.matches('details:not([open])')).flatMap((element) =>
    [...element.childNodes].filter((node) => node instanceof Text && node.data.trim()).flatMap((node) => {
      const range = new Range();
      range.selectNode(node);
      return [...range.getClientRects()].map((box) => ({ element, name: `“${node.data.trim().slice(0, 30)}”`, box: clipped(box, element) }));
    }),
  );
  // A picture that lies under the texts of its parent is their background.
  const isBackground = (picture, text) => picture.matches('svg:not([class])') && picture.parentElement.contains(text);
  const pictures = elements
    .filter((element) => element.matches('svg:not(.scene *)'))
    .map((element) => ({ element, name: nameOf(element), box: clipped(element.getBoundingClientRect(), element) }));
  // What scrolls beneath a sticky bar is hidden, and not overlapped.
  const barOf = (element) => element && (/sticky|fixed/.test(getComputedStyle(element).position) ? element : barOf(element.parentElement));
  for (const [index, line] of lines.entries()) {
    for (const other of [...lines.slice(0, index), ...pictures]) {
      const covers = area(common(line.box, other.box)) > 0.4 * Math.min(area(line.box), area(other.box));
      if (!covers || other.element.contains(line.element) || isBackground(other.element, line.element)) continue;
      if (barOf(line.element) === barOf(other.element)) faults.push(`${other.name} covers ${line.name}`);
    }
  }
  const isBusy =
    !document.querySelector('main') ||
    document.querySelector('.awaited, .notice progress, [aria-busy=true]') !== null ||
    document.querySelector('.overview tbody tr:last-child td:last-child')?.textContent === '–' ||
    /Loading…|is predicting|is running each choice|Running to the end/.test(front.innerText);
  return { boxes, faults, isBusy, text: front.innerText };
}

/** Returns those of some selectors and declarations that the engine rejects, with the app's tokens filled in. */
export function rejectedRules({ selectors, declarations }) {
  const tokens = getComputedStyle(document.documentElement);
  const resolved = (text) => text.replaceAll(/var\((--[\w-]+)\)/g, (whole, name) => tokens.getPropertyValue(name) || whole);
  const isSelector = (selector) => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(`${selector} {}`);
    return sheet.cssRules.length > 0;
  };
  return [...selectors.filter((selector) => !isSelector(selector)), ...declarations.filter((text) => !CSS.supports(resolved(text)))];
}

/** Clicks the first visible control with a name, or the first element of a selector. Returns whether there is one. */
export function clickByName(name) {
  const scope = document.querySelector(':modal') ?? document;
  const isSelector = /^[.#[]/.test(name);
  const found = [...scope.querySelectorAll(isSelector ? name : 'button, summary')].find(
    (control) => control.checkVisibility() && (isSelector || [control.ariaLabel, control.textContent.trim()].includes(name)),
  );
  // The focus alone scrolls each engine to another place, and WebKit only some time later.
  found?.scrollIntoView({ block: 'nearest' });
  found?.focus({ preventScroll: true });
  found?.click();
  return found !== undefined;
}
