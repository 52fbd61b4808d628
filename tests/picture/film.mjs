// The film of the app for the README: `cargo xtask picture` runs this with the file to write.
//
//   node picture/film.mjs FILE
//
// One lecture on one run: the walk, a stale read with its window, a conflict, a Merkle exchange, the windows as W
// is raised, and all keys in a partition. The viewport is the smallest that has the tiles, so that its letters can be read in the README.
import { writeFileSync } from 'node:fs';
import { expect } from '@playwright/test';
import gifenc from 'gifenc';
import { PNG } from 'pngjs';
import { headless } from '../browser/headless.mjs';
import { Ringside } from '../browser/ringside.mjs';

const [file] = process.argv.slice(2);
if (!file) throw new Error('Name the file to write.');

const [width, height] = [1200, 700];
/** The time on the app's clock between two frames. */
const STEP_MS = 240;
/** The time for which a frame is shown. It is shorter than a step, to keep the film short. */
const FRAME_MS = 80;
/** The time for which the result of a scene is shown. */
const STILL_MS = 1_600;
const LONGEST_MS = 40_000;
const MOST_FRAMES = 700;
const MOST_BYTES = 2_000_000;
/** The colour of a pixel that stays as it was. */
const SAME = 255;

const frames = [];
await headless(async (browser, baseURL) => {
  const page = await browser.newPage({ viewport: { width, height }, colorScheme: 'light', baseURL });
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(60_000);
  await page.goto('./');
  const ringside = new Ringside(page);
  const shoot = async (delay) => {
    const { data } = PNG.sync.read(await page.screenshot({ animations: 'disabled' }));
    frames.push({ data, delay });
  };
  const filmFor = async (ms, stepMs = STEP_MS) => {
    for (let filmed = 0; filmed < ms; filmed += stepMs) {
      await page.clock.runFor(stepMs);
      await shoot(FRAME_MS);
    }
  };
  const filmUntil = async (words) => {
    while (!(await ringside.sentence.innerText()).includes(words)) {
      if (frames.length >= MOST_FRAMES) throw new Error(`The page never said "${words}", but "${await ringside.sentence.innerText()}".`);
      await filmFor(STEP_MS);
    }
    await shoot(STILL_MS);
  };
  /** Clicks a button or a tab as soon as its part of the app has arrived. */
  const click = async (role, name) => {
    const control = page.getByRole(role, { name }).first();
    await expect.poll(() => page.clock.runFor(20).then(() => control.isVisible())).toBe(true);
    await control.dispatchEvent('click');
  };

  await expect.poll(() => page.clock.runFor(20).then(() => ringside.ring.isVisible())).toBe(true);
  await filmUntil('a stale value');
  await click('tab', 'Staleness');
  await click('button', 'Play on');
  await filmUntil('closed');
  await click('tab', 'Versions');
  await click('button', 'Make a conflict');
  await filmUntil('succeeds');
  // With R = 1, a read right now would miss a sibling.
  await filmFor(3_000, 1_000);
  await click('button', /^Merge$/);
  await filmUntil('so one version is left');
  await click('tab', 'Merkle trees');
  await filmFor(1_000);
  await click('button', /^Lose a write$/);
  await filmFor(12_000, 2_000);
  await click('button', 'Compare the trees');
  await filmUntil('the same root');
  await click('tab', 'Staleness');
  await click('button', 'Start traffic');
  await click('button', 'After a write');
  if ((await page.getByRole('spinbutton', { name: 'W', exact: true }).inputValue()) !== '1') await click('button', 'Decrease W');
  for (const w of [1, 2, 3]) {
    if (w > 1) await click('button', 'Increase W');
    await filmFor(6_000, 750);
    await shoot(STILL_MS);
  }
  await click('tab', 'Ring');
  await click('radio', 'All keys');
  await click('button', 'Decrease W');
  await click('button', /^Partition$/);
  await filmFor(12_000, 1_500);
  await shoot(STILL_MS);
});

const lengthMs = frames.reduce((sum, frame) => sum + frame.delay, 0);
if (lengthMs >= LONGEST_MS) throw new Error(`The film lasts ${lengthMs} ms, which is too long.`);

const stills = frames.filter((frame) => frame.delay === STILL_MS).map((frame) => frame.data);
const palette = gifenc.quantize(new Uint8Array(Buffer.concat(stills)), SAME);
const film = gifenc.GIFEncoder();
let before;
for (const { data, delay } of frames) {
  const colours = gifenc.applyPalette(new Uint8Array(data), palette);
  const [now, then] = [data, before].map((it) => it && new Uint32Array(new Uint8Array(it).buffer));
  const changed = colours.map((colour, pixel) => (now[pixel] === then?.[pixel] ? SAME : colour));
  film.writeFrame(changed, width, height, {
    palette: before ? undefined : Array.from({ length: 256 }, (_, index) => palette[index] ?? [0, 0, 0]),
    delay,
    transparent: true,
    transparentIndex: SAME,
    dispose: 1,
  });
  before = data;
}
film.finish();
if (film.bytes().length > MOST_BYTES) throw new Error(`The film has ${film.bytes().length} bytes, which is too many.`);
writeFileSync(file, film.bytes());
console.log(`${file}: ${Math.round(film.bytes().length / 1000)} KB, ${lengthMs / 1000} s`);
