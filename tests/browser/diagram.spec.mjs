// The zoomable diagram in the details of Messages: its window, messages and events by pointer and by keys, highlights, and the file.
import { violations, violationsInBothThemes } from './axe.mjs';
import { expect, runUntil, settle, test } from './clock.mjs';
import { Ringside, show } from './ringside.mjs';

/** The diagram, with names for its parts. */
class Diagram extends Ringside {
  constructor(page) {
    super(page);
    this.view = page.getByRole('group', { name: 'Space-time diagram' });
    this.picture = page.getByRole('application', { name: /^Space-time diagram from/ });
    this.said = page.getByRole('status', { name: 'Selected event' });
    this.table = page.getByRole('table', { name: 'Events in view' });
    this.width = page.getByRole('status', { name: 'Width of the window' });
    this.why = page.getByRole('region', { name: 'Why', exact: true });
  }

  static async open(page, options) {
    await Ringside.open(page, options);
    const diagram = new Diagram(page);
    await diagram.showDiagram();
    return diagram;
  }

  async showDiagram() {
    await this.look('Messages');
    await show(this.page, 'Details');
    await expect(this.picture).toBeVisible();
    // The canvas is painted once its size is known.
    await settle(this.page);
  }

  /** Sends a request and steps until it has ended. */
  async askAndStep(what, asked) {
    await this.ask(what, asked);
    return this.stepToTheEnd();
  }

  /** The number of messages that the picture's name states. */
  async messages() {
    const name = await this.picture.getAttribute('aria-label');
    return Number.parseInt(name.match(/([\d\u202f]+) messages?/)[1].replaceAll('\u202f', ''), 10);
  }

  /** The number of pixels that differ from the background. */
  async inked() {
    return this.picture.locator('canvas').evaluate((canvas) => {
      const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
      const pixels = new Uint32Array(data.buffer);
      return pixels.reduce((count, pixel) => count + (pixel === pixels[0] ? 0 : 1), 0);
    });
  }
}

test('a write is drawn, walked through by keys, selected and explained', async ({ page }) => {
  const diagram = await Diagram.open(page);
  await expect(diagram.picture).toHaveAccessibleName(/0 messages/);
  const empty = await diagram.inked();
  await diagram.askAndStep('Write', { key: 'cart', value: 'bread', through: 'A' });
  // A request, a reply, and at least a write and its acknowledgement with each of two replicas.
  expect(await diagram.messages()).toBeGreaterThanOrEqual(6);
  expect(await diagram.inked()).toBeGreaterThan(empty);

  await diagram.picture.focus();
  await page.keyboard.press('ArrowLeft');
  await expect(diagram.said).toContainText('write cart, Ann');
  await expect(diagram.said).toContainText(/\d+ recorded events? may have led to it/);
  // A late acknowledgement may be the last event of all. The last one on the top lane is the answer to the client.
  for (const key of ['ArrowUp', 'ArrowUp', 'ArrowUp', 'ArrowRight']) await page.keyboard.press(key);
  await expect(diagram.said).toContainText(/^Ann, /);
  await page.keyboard.press('ArrowLeft');
  await expect(diagram.said).toContainText('reply from A to Ann');
  const delivered = await diagram.said.innerText();
  await page.keyboard.press('ArrowDown');
  await expect(diagram.said).toContainText(/^A, /);
  await expect(diagram.said).toContainText('Reply from A to Ann is sent');
  await diagram.click('Other end of the message');
  await expect(diagram.said).toHaveText(delivered, { useInnerText: true });

  await diagram.click('Select operation');
  await show(page, 'Votes');
  await expect(diagram.operation).toContainText('cart');
  await diagram.showDiagram();
  await diagram.picture.focus();
  await page.keyboard.press('w');
  await expect(diagram.why).toContainText('this write was acknowledged');
  await expect(diagram.picture).toBeVisible();
  await diagram.picture.focus();
  await page.keyboard.press('Escape');
  await expect(diagram.said).toContainText('The evidence for the sentences under “Why” is highlighted');
  await page.keyboard.press('Escape');
  await expect(page.getByRole('tab', { name: 'Ring', exact: true })).toHaveAttribute('aria-selected', 'true');
});

test('Lamport timestamps and the order of events are in the table', async ({ page }) => {
  const diagram = await Diagram.open(page);
  await diagram.askAndStep('Write', { key: 'cart', value: 'bread', through: 'A' });
  await diagram.picture.focus();
  await page.keyboard.press('ArrowLeft');
  await expect(diagram.said).toContainText(/Lamport: \d+\. Vector clock: A = \d+/);
  await diagram.click('Table of events');
  const cells = await diagram.table.getByRole('row').evaluateAll((rows) =>
    rows.slice(1).map((row) => [...row.cells].map((cell) => cell.textContent)),
  );
  const column = async (name) =>
    (await diagram.table.getByRole('columnheader').allTextContents()).findIndex((head) => head.trim() === name);
  const [lamport, order] = [await column('Lamport'), await column('Order')];
  const chosen = cells.find((row) => row[order] === 'selected');
  const before = cells.filter((row) => row[order] === 'before' && row[lamport]);
  expect(before.length).toBeGreaterThan(2);
  for (const row of before) expect(Number(row[lamport])).toBeLessThan(Number(chosen[lamport]));
});

test('the window follows now, moves, and holds the whole operation', async ({ page }) => {
  const diagram = await Diagram.open(page);
  await diagram.askAndStep('Write', { key: 'cart', value: 'bread', through: 'B' });
  await expect(diagram.width).toHaveText('100 ms');
  await diagram.click('Wider window');
  await expect(diagram.width).toHaveText('200 ms');
  await diagram.picture.focus();
  await page.keyboard.press('-');
  await page.keyboard.press('-');
  await expect(diagram.width).toHaveText('50 ms');
  const follow = diagram.button('Follow now');
  await expect(follow).toHaveAttribute('aria-pressed', 'true');
  for (let widths = 0; widths < 3; widths += 1) await diagram.click('Narrower window');
  await expect(diagram.button('Narrower window')).toBeDisabled();
  const shown = await diagram.messages();
  await diagram.click('Operation');
  expect(await diagram.messages()).toBeGreaterThan(shown);
  await expect(follow).toHaveAttribute('aria-pressed', 'false');
  await diagram.click('Earlier');
  await diagram.click('Follow now');
  await expect(follow).toHaveAttribute('aria-pressed', 'true');
  await diagram.click('Earlier');
  await expect(follow).toHaveAttribute('aria-pressed', 'false');
  // It follows the current time as soon as time runs.
  await diagram.click('Play');
  await runUntil(page, async () => (await follow.getAttribute('aria-pressed')) === 'true');
  await diagram.pause();
});

test('a pointer shows a message, a click selects it, and the legend hides a family', async ({ page }) => {
  const diagram = await Diagram.open(page);
  await diagram.askAndStep('Write', { key: 'cart', value: 'bread', through: 'A' });
  await diagram.click('Operation');
  const box = await diagram.picture.boundingBox();
  const tip = diagram.view.locator('.diagram-tip');
  // Along the middle of the picture lie messages between the client above and the nodes below.
  let found;
  for (let x = 90; x < box.width - 10 && !found; x += 3) {
    await page.mouse.move(box.x + x, box.y + box.height * 0.42);
    if ((await tip.count()) > 0 && / to /.test(await tip.innerText())) found = x;
  }
  expect(found).toBeDefined();
  await expect(tip).toContainText(/sent at 0\.\d+ s/);
  await expect(tip).toContainText('write cart');
  await page.mouse.click(box.x + found, box.y + box.height * 0.42);
  await expect(diagram.said).toContainText(/ from .* to /);
  await expect(diagram.button('Other end of the message')).toBeEnabled();

  const all = await diagram.messages();
  await diagram.button('write').click();
  await expect.poll(() => diagram.messages()).toBeLessThan(all);
  await diagram.button('write').click();
  await expect.poll(() => diagram.messages()).toBe(all);
});

test('the table has the same events, and an event selected in it is selected in the picture', async ({ page }) => {
  const diagram = await Diagram.open(page);
  await diagram.askAndStep('Write', { key: 'cart', value: 'bread', through: 'A' });
  await diagram.click('Operation');
  await diagram.click('Table of events');
  const rows = diagram.table.getByRole('row');
  expect(await rows.count()).toBeGreaterThan(10);
  await diagram.table.getByRole('button', { name: 'Request from Ann to A is sent' }).click();
  await expect(diagram.said).toContainText('request from Ann to A, sent at');
  await diagram.click('Table of events');
  await expect(diagram.picture).toBeVisible();
  await expect(diagram.said).toContainText('request from Ann to A, sent at');
});

test('a crash and a partition are described, and a lost message has its reason', async ({ page }) => {
  const diagram = await Diagram.open(page);
  await diagram.look('Ring');
  await diagram.choose('C');
  await diagram.click('Crash');
  await diagram.choose('D');
  await diagram.click('Partition');
  await diagram.showDiagram();
  await expect(diagram.picture).toHaveAccessibleName(/C stopped/);
  await expect(diagram.picture).toHaveAccessibleName(/D cut off from/);
  for (const key of ['one', 'two', 'three']) {
    await diagram.ask('Write', { key, value: 'x', through: 'A' });
    await diagram.step(25);
  }
  await diagram.click('Follow now');
  while (!(await diagram.width.innerText()).endsWith('2 s')) await diagram.click('Wider window');
  await diagram.click('Table of events');
  const lost = diagram.table.getByRole('button', { name: /lost/ });
  await lost.first().click();
  await expect(diagram.said).toContainText(/lost at .*: the (link is cut|receiver is stopped)/);
});

test('the picture is saved as an SVG file that stands alone', async ({ page }) => {
  const diagram = await Diagram.open(page);
  await diagram.askAndStep('Write', { key: 'a<b>&"c"', value: 'x', through: 'A' });
  await diagram.click('Operation');
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    diagram.click('Save picture (SVG)'),
  ]);
  expect(download.suggestedFilename()).toBe('ringside-diagram.svg');
  const stream = await download.createReadStream();
  const chunks = [];
  for await (const chunk of stream) chunks.push(chunk);
  const text = Buffer.concat(chunks).toString('utf8');
  const parsed = await page.evaluate((svg) => {
    const root = new DOMParser().parseFromString(svg, 'image/svg+xml').documentElement;
    const words = [...root.querySelectorAll('text')].map((label) => label.textContent);
    return { name: root.nodeName, title: root.querySelector('title').textContent, words };
  }, text);
  expect(parsed.name).toBe('svg');
  expect(parsed.title).toMatch(/^Space-time diagram from .* nodes, \d+ messages/);
  expect(parsed.words).toEqual(expect.arrayContaining(['A', 'B', 'Ann', 'now']));
  expect(text).not.toMatch(/var\(|NaN|url\(/);
});

test('axe finds nothing wrong with the diagram and its table', async ({ page }) => {
  const diagram = await Diagram.open(page, { quiet: false });
  await diagram.picture.focus();
  await page.keyboard.press('ArrowLeft');
  expect(await violationsInBothThemes(page)).toEqual([]);
  await diagram.click('Table of events');
  expect(await violationsInBothThemes(page)).toEqual([]);
  await diagram.click('Table of events');
  await page.setViewportSize({ width: 390, height: 844 });
  await expect(diagram.picture).toBeVisible();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  expect(await violations(page)).toEqual([]);
});
