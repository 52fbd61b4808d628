// The labelled picture of the ring, taken at the stale read of the opening.

const MARGIN = 250;

/** Each label has a side, a height, the text in the picture that it points near, and the offset from that text. */
const LABELS = [
  { words: 'The key, at its hash', side: 'left', y: 25, near: 'key colour', offset: [-44, 0] },
  { words: 'A node, at its token', side: 'left', y: 104, near: 'E', offset: [-19, 0] },
  { words: 'A client', side: 'left', y: 195, near: 'Ben read', offset: [6, -22] },
  { words: 'A message on its way', side: 'right', y: 300, near: 'B', offset: [-73, 97] },
  { words: 'Another key: red if\nits replicas disagree', side: 'left', y: 236, near: 'D', offset: [-32, -72] },
  { words: 'Dotted: answered the read', side: 'left', y: 445, near: 'C', offset: [8, 49] },
  { words: 'Solid: had the write', side: 'right', y: 197, near: 'B', offset: [-3, -22] },
  { words: 'A replica’s value', side: 'right', y: 72, near: 'replica', offset: [34, 21] },
  { words: 'The dark arc runs\nover the N replicas', side: 'right', y: 132, near: 'B', offset: [-8, -72] },
  { words: 'Votes, with a line\nat R or W', side: 'right', y: 408, near: 'has R = 1', offset: [0, 22] },
];

/** Returns the centre of the first text in a picture that has these words, relative to the picture. */
function centreOf(picture, words) {
  const text = [...picture.querySelectorAll('text')].find((text) => text.textContent.trim() === words);
  if (!text) throw new Error(`The ring does not say "${words}".`);
  const [box, frame] = [text, picture].map((element) => element.getBoundingClientRect());
  return [box.x + box.width / 2 - frame.x, box.y + box.height / 2 - frame.y];
}

/** Saves the ring with labels beside it. */
export async function saveLabelledRing({ page, ring }, path) {
  const { width, height } = await ring.boundingBox();
  const image = (await ring.screenshot({ animations: 'disabled' })).toString('base64');
  const paper = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const shapes = [];
  for (const { words, side, y, near, offset } of LABELS) {
    const [targetX, targetY] = (await ring.evaluate(centreOf, near)).map((value, axis) => value + offset[axis]);
    const [x, gap, anchor] = side === 'left' ? [0, -8, 'end'] : [width + 20, 8, 'start'];
    const line = (text, index) => `<text x="${x + gap}" y="${y + 6 + 22 * index}" text-anchor="${anchor}">${text}</text>`;
    shapes.push(`<path d="M${x} ${y}L${targetX} ${targetY}" stroke="currentColor"/>`, ...words.split('\n').map(line));
    shapes.push(`<circle cx="${targetX}" cy="${targetY}" r="2.5"/>`);
  }
  const sheet = await page.context().browser().newPage();
  await sheet.setContent(`
    <svg width="${width + 2 * MARGIN}" height="${height + 60}" fill="currentColor"
        style="background: ${paper}; color: rebeccapurple; font: 19px Arial, sans-serif">
      <g transform="translate(${MARGIN} 20)"><image style="clip-path: inset(2px 0 0)" href="data:image/png;base64,${image}"/>${shapes.join('')}</g>
    </svg>`);
  await sheet.locator('svg').screenshot({ path });
  await sheet.close();
}
