// The labelled picture of the ring, taken at the stale read of the opening.

const MARGIN = 250;

/** Each label has a side, a height, the text in the picture that it points near, and the offset from that text. */
const LABELS = [
  { words: 'The key, at its hash', side: 'left', y: 72, near: 'key “colour”', offset: [-22, -32] },
  { words: 'A node, at its token', side: 'left', y: 114, near: 'E', offset: [-17, 0] },
  { words: 'Another key: red if\nits replicas disagree', side: 'left', y: 160, near: 'E', offset: [-33, 54] },
  { words: 'A message on its way', side: 'left', y: 222, near: 'B', offset: [-162, -2] },
  { words: 'A client', side: 'left', y: 336, near: 'Ben read', offset: [8, -22] },
  { words: 'A message that arrived', side: 'left', y: 445, near: 'answer', offset: [-34, 14] },
  { words: 'A replica’s value', side: 'right', y: 60, near: 'A', offset: [96, 2] },
  { words: 'The dark arc runs\nover the N replicas', side: 'right', y: 100, near: 'A', offset: [56, 48] },
  { words: 'The nodes that\nconfirmed the write', side: 'right', y: 170, near: 'write quorum', offset: [56, 0] },
  { words: 'Votes, with a line\nat R or W', side: 'right', y: 350, near: '1 of 1 answer', offset: [11, 39] },
  { words: 'The nodes that\nanswered the read', side: 'right', y: 412, near: 'C', offset: [14, 50] },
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
