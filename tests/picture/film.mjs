// The film of the page for the README: `cargo xtask picture` runs this with the file to write.
//
//   node picture/film.mjs FILE
//
// A first visit up to the old value, the press that the sentence offers, and the read after it. The page is little wider than
// the 830 pixels in which a repository shows the film, so that its letters can be read there.
import { writeFileSync } from 'node:fs';
import gifenc from 'gifenc';
import { PNG } from 'pngjs';
import { headless } from '../browser/headless.mjs';
import { Ringside } from '../browser/ringside.mjs';

const [file] = process.argv.slice(2);
if (!file) throw new Error('Name the file to write.');

const [width, height] = [960, 660];
const [FRAME_MS, STILL_MS, FRAMES_MAX] = [80, 4_000, 400];
/** The colour of a pixel that stays as it was. */
const SAME = 255;

const frames = [];
await headless(async (browser, baseURL) => {
  const page = await browser.newPage({ viewport: { width, height }, colorScheme: 'light', baseURL });
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(60_000);
  await page.goto('./');
  const ringside = new Ringside(page);
  const filmUntil = async (words) => {
    for (let isThere = false; !isThere; ) {
      if (frames.length === FRAMES_MAX) throw new Error(`The page never said "${words}".`);
      await page.clock.runFor(FRAME_MS);
      isThere = (await ringside.sentence.innerText()).includes(words);
      const { data } = PNG.sync.read(await page.screenshot({ animations: 'disabled' }));
      frames.push({ data, delay: isThere ? STILL_MS : FRAME_MS });
    }
  };
  await filmUntil('a stale value');
  await ringside.button('R 1 → 2').dispatchEvent('click');
  await filmUntil('The read gets green');
});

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
writeFileSync(file, film.bytes());
console.log(`${file}: ${Math.round(film.bytes().length / 1000)} KB`);
