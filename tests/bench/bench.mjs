// Benchmark of the app in Chromium: work per frame, long tasks, seeks, memory, and the first paint.
//
//   node bench/bench.mjs --ringside PATH [--minutes 90] [--beside SITE] [--only first|frames|views|keys|motions|puzzles|lectures|window|ten|clicks]
//
// prints one JSON object; `cargo xtask bench --browser` runs it and makes the table. With `--beside`, the frames, the
// seeks and the clicks are also measured in the site of that folder, in turns.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { parseArgs } from 'node:util';
import { headless } from '../browser/headless.mjs';
import { answerFrom } from '../browser/server.mjs';
import { everyClick } from './clicks.mjs';
import { lectures, secondWindow } from './lectures.mjs';
import { SNAPSHOT_MARK, framesOf, quantile } from './trace.mjs';

const { values: options } = parseArgs({
  options: {
    ringside: { type: 'string' },
    minutes: { type: 'string', default: '90' },
    beside: { type: 'string' },
    only: { type: 'string' },
  },
});
if (!options.ringside) throw new Error('Name the command line with --ringside.');

const VIEWPORT = { width: 1366, height: 768 };

/** Scenes: an address, changes to the healthy scenario, or the nodes and a load whose mean messages in flight are rate x messages x delay. */
const SCENES = [
  { name: 'the scenario `healthy`', address: '#?scenario=healthy', limits: { 4: 16 } },
  { name: 'the ring at 200 requests a second', changes: { 'load.rate': 200 }, limits: { 4: 16 } },
  { name: '10 nodes, with about 300 messages in flight', nodes: 10, rate: 480, limits: { 1: 5, 4: 12 } },
  { name: '100 nodes, with about 2,000 messages in flight', nodes: 100, rate: 3_200, limits: { 1: 12 } },
  { name: '"All messages", 10 nodes under load', nodes: 10, rate: 480, showsAllMessages: true, limits: { 1: 12 } },
];

/** The views at real time: the key of each, the changes to the healthy scenario, the throttle, and the aim. */
const VIEWS = [
  ...Object.entries({ Messages: 'd', Versions: 'v', 'Merkle trees': 'h', Staleness: 's', Compare: 'c', Ranges: 'k', Gossip: 'g', Twins: 't' }).map(
    ([name, key]) => ({ name, key, changes: { 'store.gossip.on': true, 'store.anti_entropy.on': true }, throttle: 4, aim: name === 'Messages' ? '16 ms' : '25 ms' }),
  ),
  { name: 'Staleness at 200 requests a second', key: 's', changes: { 'load.rate': 200 }, throttle: 4, aim: '50 frames a second' },
  { name: 'Messages with 10 nodes under load', key: 'd', crowd: { nodes: 10, rate: 480 }, throttle: 1, aim: '12 ms' },
];

/** The motions that explain: how each is prepared, and how it is played for the nth time. */
const MOTIONS = [
  { name: 'the walk to the replicas of a new key', play: (page, turn) => page.getByLabel('Key', { exact: true }).fill(`pizza${turn}`) },
  {
    name: 'the birth of a conflict',
    prepare: async (page) => {
      await page.keyboard.press('v');
      await button(page, 'Make a conflict').click();
      await button(page, 'Watch again').waitFor();
      await button(page, 'Pause').click();
    },
    play: (page) => button(page, 'Watch again').click(),
  },
];

/** Returns the fragment that opens a run of the healthy scenario with some fields changed. */
function link(settings, until = '1ms') {
  const set = Object.entries(settings).flatMap(([field, value]) => ['--set', `${field}=${value}`]);
  const run = ['run', 'healthy', '--until', until, ...set, '--link'];
  return execFileSync(options.ringside, run, { encoding: 'utf8' }).trim();
}

const button = (page, name) => page.getByRole('button', { name, exact: true });

/** Opens a window that plays in real time, and that records its long tasks and the program's memory. */
async function newPage(browser) {
  const page = await (await browser.newContext({ viewport: VIEWPORT })).newPage();
  await page.addInitScript(() => {
    // A first visit has the automatic pace.
    localStorage.setItem('ringside.speed', '1');
    window.longTasks = [];
    new PerformanceObserver((list) => {
      for (const task of list.getEntries()) {
        window.longTasks.push({ at: task.startTime, ms: task.duration });
      }
    }).observe({ type: 'longtask', buffered: true });
    window.addEventListener('TrunkApplicationStarted', (event) => {
      window.programMemory = event.detail?.wasm?.memory;
    });
  });
  return page;
}

/** Opens a run in a new window, paused at the moment of its link. */
async function open(browser, base, fragment, { throttle = 1 } = {}) {
  const page = await newPage(browser);
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Emulation.setCPUThrottlingRate', { rate: throttle });
  await page.goto(`${base}${fragment}`);
  await page.getByRole('timer', { name: 'Virtual time' }).waitFor();
  // A scenario plays by itself.
  if (await button(page, 'Pause').isVisible()) await button(page, 'Pause').click();
  await button(page, 'Play').waitFor();
  return { page, devtools };
}

/** The highest speed, as the number of notches above real time, at which each run opens. */
const FULL_SPEED = 12;

async function speedUp(page, notches) {
  for (let notch = 0; notch < notches; notch += 1) await page.keyboard.press('+');
}

/** The virtual time in seconds, whose thousands are separated. */
const seconds = async (page) => {
  const time = await page.getByRole('timer', { name: 'Virtual time' }).innerText();
  return Number.parseFloat(time.replace(/[^\d.]/g, ''));
};

/** Returns the fragment of a scene with slow messages, so that many are in flight. */
const crowded = (scene) =>
  link({
    'cluster.nodes': scene.nodes,
    'network.latency': '{"constant":"100ms"}',
    'network.client_latency': '{"constant":"100ms"}',
    'network.client_timeout': '5s',
    'cluster.request_timeout': '2s',
    'load.rate': scene.rate,
    'load.keys': 1000,
    'load.clients': 20,
  });

/** The milliseconds in which frames are measured in one turn. */
const TRACED = 5_000;

/** Plays at real time, returns the frames, and closes the window. */
async function traceFrames(browser, page) {
  if (await button(page, 'Play').isVisible()) await button(page, 'Play').click();
  // The clock changes with each snapshot, and only then. This works in earlier builds too.
  await page.getByRole('timer', { name: 'Virtual time' }).evaluate((clock, mark) => {
    new MutationObserver(() => console.timeStamp(mark)).observe(clock, { childList: true, characterData: true, subtree: true });
  }, SNAPSHOT_MARK);
  await page.waitForTimeout(4_000);
  return traceDuring(browser, page, () => page.waitForTimeout(TRACED));
}

/** Returns the frames during `work`, and closes the window. */
async function traceDuring(browser, page, work) {
  await browser.startTracing(page, {
    categories: ['devtools.timeline', 'disabled-by-default-devtools.timeline'],
  });
  await work();
  const frames = framesOf(JSON.parse((await browser.stopTracing()).toString()).traceEvents);
  await page.context().close();
  return frames;
}

/** Sums up the frames of several turns. Those with a snapshot are few and costly, so a quantile of all would hide them. */
function sumUpFrames(turns) {
  const group = (hasSnapshot) => {
    const work = turns.flat().filter((frame) => frame.hasSnapshot === hasSnapshot).map(({ ms }) => ms);
    return { rate: (work.length / (turns.length * TRACED)) * 1e3, p50: quantile(work, 0.5), p95: quantile(work, 0.95) };
  };
  return { snapshots: group(true), others: group(false) };
}

/** Measures the frames of a scene. */
async function sceneFrames(browser, base, scene, throttle) {
  const fragment = scene.address ?? (scene.changes ? link(scene.changes) : crowded(scene));
  const { page } = await open(browser, base, fragment, { throttle });
  if (scene.showsAllMessages) {
    await page.getByRole('tab', { name: 'Messages', exact: true }).click();
    await button(page, 'All messages').click();
  }
  return traceFrames(browser, page);
}

/** Measures the frames of a view. */
async function viewFrames(browser, base, { key, changes, crowd, throttle }) {
  const { page } = await open(browser, base, crowd ? crowded(crowd) : link(changes), { throttle });
  await page.keyboard.press(key);
  return traceFrames(browser, page);
}

/** Returns the fragment of a quiet cluster in which about so many keys are stored, with the traffic of the switch ready. */
function storeOf(keys) {
  const traffic = { on: false, rate: 200, read_share: 0.75, keys: 500, clients: 20, distribution: { hotspot: { keys: 0.02, operations: 0.9 } } };
  return link({
    load: JSON.stringify({ rate: keys / 10, read_share: 0, insert_share: 1, keys: 1, clients: 20 }),
    events: JSON.stringify([{ at: '10s', do: { load: traffic } }]),
  }, '11s');
}

/** Measures the frames of a picture of the ring, under traffic and in a partition. */
async function ringFrames(browser, base, picture, fragment) {
  const { page, devtools } = await open(browser, base, fragment);
  await page.getByRole('timer', { name: 'Virtual time' }).filter({ hasText: /^11/ }).waitFor({ timeout: 120_000 });
  await page.getByRole('switch', { name: 'Traffic' }).click();
  await button(page, 'Partition').first().click();
  await page.getByRole('radio', { name: picture }).check();
  await devtools.send('Emulation.setCPUThrottlingRate', { rate: 4 });
  return traceFrames(browser, page);
}

/** Measures All keys beside One key, and Ranges and a large store beside that. The turns go there and back. */
async function allKeys(browser, base) {
  const [small, large] = [500, 100_000].map(storeOf);
  const scenes = [
    { view: 'One key in a partition, with 500 stored keys', picture: 'One key', fragment: small },
    { view: 'All keys in a partition, with 500 stored keys', picture: 'All keys', fragment: small, most: 1.2, baseline: 0 },
    { view: 'All keys in a partition, with 100,000 stored keys', picture: 'All keys', fragment: large, most: 2, baseline: 1 },
    { view: 'Ranges in a partition, with 500 stored keys', picture: 'Ranges', fragment: small, most: 1, baseline: 1 },
  ].map((scene) => ({ ...scene, turns: [] }));
  for (const scene of [...scenes, ...scenes.toReversed()]) scene.turns.push(await ringFrames(browser, base, scene.picture, scene.fragment));
  const work = scenes.map(({ turns }) => sumUpFrames(turns));
  return scenes.map(({ view, most, baseline }, index) => {
    const ratio = most && work[index].snapshots.p50 / work[baseline].snapshots.p50;
    return { view, throttle: 4, aim: most ? `${most} times row ${baseline + 1}, and it is ${ratio.toFixed(2)}` : '16 ms', ...work[index] };
  });
}

/** Measures the frames of a motion that plays twice in a pause. Only its beginning has a snapshot. */
async function motionFrames(browser, base, { prepare, play }) {
  const { page } = await open(browser, base, link({ 'load.on': false }), { throttle: 4 });
  await page.mouse.move(9, 99);
  await prepare?.(page);
  await page.evaluate((mark) => {
    for (const type of ['input', 'click']) document.addEventListener(type, () => console.timeStamp(mark), true);
  }, SNAPSHOT_MARK);
  await page.waitForTimeout(2_000);
  return traceDuring(browser, page, async () => {
    for (const turn of [1, 2]) {
      await play(page, turn);
      await page.waitForTimeout(TRACED / 2);
    }
  });
}

async function motions(browser, base) {
  const measured = [];
  for (const motion of MOTIONS) {
    const turns = [await motionFrames(browser, base, motion), await motionFrames(browser, base, motion)];
    measured.push({ view: motion.name, throttle: 4, aim: '16 ms', ...sumUpFrames(turns) });
  }
  return measured;
}

/** Serves the site of `--beside` and returns its address, or returns undefined if there is none. */
async function serveOtherSite() {
  if (!options.beside) return undefined;
  const other = createServer((request, response) => answerFrom(options.beside, request, response));
  await once(other.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${other.address().port}/`;
}

const otherSite = await serveOtherSite();

/** Measures each site twice, in the order A, B, B, A, so that a machine that speeds up or slows down favours neither. */
async function inTurns(base, measure, sumUp) {
  const own = [await measure(base)];
  const beside = otherSite && sumUp([await measure(otherSite), await measure(otherSite)]);
  own.push(await measure(base));
  return { ...sumUp(own), beside };
}

async function frames(browser, base) {
  const measured = [];
  for (const scene of SCENES) {
    for (const [throttle, limit] of Object.entries(scene.limits)) {
      const work = await inTurns(base, (site) => sceneFrames(browser, site, scene, Number(throttle)), sumUpFrames);
      measured.push({ view: scene.name, throttle: Number(throttle), aim: `${limit} ms`, ...work });
    }
  }
  return measured;
}

async function views(browser, base) {
  const measured = [];
  for (const view of VIEWS) {
    const work = await inTurns(base, (site) => viewFrames(browser, site, view), sumUpFrames);
    measured.push({ view: view.name, throttle: view.throttle, aim: view.aim, ...work });
  }
  return measured;
}

/** The levels that are won by moves, and the levels in which a search has to try every state. */
const WINNABLE = ['old-news', 'where-is-my-write', 'ask-two', 'failed-yet-there', 'back-in-time', 'through-the-wall', 'two-carts',
  'the-slow-clock', 'acknowledged-and-gone', 'the-fallback', 'amnesia'];
const EXHAUSTIVE = {
  'the-wall': ['It cannot be done', /shares a replica/],
  'repair-first': ['It cannot be done', /before it answers/],
  'no-way-back': ['Increase R', 'Increase W', 'Blocking read repair', 'Attack my design'],
  'five-nodes': ['Increase R', 'Increase W', 'Attack my design'],
  'trust-no-clock': [/Vector clocks/, 'Attack my design'],
};

async function openPuzzle(browser, base, name, throttle) {
  const page = await (await browser.newContext({ viewport: VIEWPORT })).newPage();
  await page.goto(`${base}#?puzzle=${name}`);
  await page.locator('.board-node').first().waitFor();
  await page.mouse.move(9, 99);
  // The first input makes the app load more of its code.
  await page.waitForTimeout(1_000);
  await (await page.context().newCDPSession(page)).send('Emulation.setCPUThrottlingRate', { rate: throttle });
  return page;
}

/** Clicks, and returns the frames until the screen has changed, and the milliseconds until no search is under way. */
function timeClick(target) {
  return target.evaluate(async (element) => {
    const screen = document.querySelector('.puzzle');
    const frame = () => new Promise(requestAnimationFrame);
    await frame();
    const before = screen.innerHTML;
    const began = performance.now();
    element.click();
    let frames = 0;
    do {
      await frame();
      frames += 1;
    } while (screen.innerHTML === before && frames < 9);
    while (screen.querySelector('.puzzle-status').textContent.startsWith('Searching')) await frame();
    return { frames, ms: performance.now() - began };
  });
}

/** Measures taps and hints along random games, and the searches that try every state. */
async function puzzles(browser, base) {
  const taps = [];
  const hints = [];
  let random = 1;
  for (const name of WINNABLE) {
    const page = await openPuzzle(browser, base, name, 4);
    const hint = page.getByRole('button', { name: /hint/i });
    await hint.click();
    // The moves are random, because a hint along an earlier hint needs no search.
    for (let move = 0; move < 8 && (await hint.count()); move += 1) {
      const { ms } = await timeClick(hint);
      if (!(await page.locator(':is(.board, .puzzle-faults) .is-lit').count())) break;
      hints.push(ms);
      for (const selector of ['.board button', 'button.board-node']) {
        const targets = await page.locator(selector).all();
        random = (random * 48_271) % 2_147_483_647;
        if (targets.length) taps.push(await timeClick(targets[random % targets.length]));
      }
    }
    await page.context().close();
  }
  const searches = {};
  for (const [name, buttons] of Object.entries(EXHAUSTIVE)) {
    const page = await openPuzzle(browser, base, name, 1);
    for (const label of buttons) searches[name] = (await timeClick(page.getByRole('button', { name: label }).or(page.getByRole('switch', { name: label })))).ms;
    await page.locator('.puzzle.is-solved').waitFor();
    await page.context().close();
  }
  return {
    taps: taps.length,
    tap_frames: Math.max(...taps.map(({ frames }) => frames)),
    tap_p95: quantile(taps.map(({ ms }) => ms), 0.95),
    hints: hints.length,
    hint_p95: quantile(hints, 0.95),
    searches,
    longest_search: Math.max(...Object.values(searches)),
  };
}

/** Plays ten virtual minutes at full speed, counts long tasks, and then seeks to random moments. */
async function tenMinutes(browser, base) {
  const { page } = await open(browser, base, link({ 'load.rate': 100 }));
  await page.waitForTimeout(1_000);
  await speedUp(page, FULL_SPEED);
  const began = await page.evaluate(() => performance.now());
  await button(page, 'Play').click();
  while ((await seconds(page)) < 600) await page.waitForTimeout(250);
  await button(page, 'Pause').click();
  const [took, tasks] = await page.evaluate((from) => {
    const tasks = window.longTasks.filter(({ at }) => at >= from).map(({ ms }) => ms);
    return [performance.now() - from, tasks];
  }, began);
  const seeks = await seekAtRandom(page, 60);
  await page.context().close();
  return { took, tasks, seeks };
}

/** Seeks to random moments, which are the same in every turn, and returns the milliseconds of each seek. */
async function seekAtRandom(page, count) {
  const seeks = [];
  let random = 1;
  while (seeks.length < count) {
    random = (random * 48_271) % 2_147_483_647;
    seeks.push(await seekTo(page, random / 2_147_483_647));
  }
  return seeks;
}

/** Sums up several turns of ten minutes. The time and the long tasks are those of the last turn. */
function sumUpTenMinutes(turns) {
  const { took, tasks } = turns.at(-1);
  const seeks = turns.flatMap((turn) => turn.seeks);
  return {
    took_s: took / 1e3,
    long_tasks: tasks.length,
    longest_ms: Math.max(0, ...tasks),
    seeks: seeks.length,
    seek_p50: quantile(seeks, 0.5),
    seek_p90: quantile(seeks, 0.9),
    seek_max: Math.max(...seeks),
  };
}

/** Moves the timeline to a share of its length, and returns the milliseconds until the app shows it. */
function seekTo(page, share) {
  return page.getByRole('slider', { name: 'Operations', exact: true }).evaluate(
    (slider, share) =>
      new Promise((resolve) => {
        const clock = document.querySelector('[role=timer]');
        const before = clock.textContent;
        const began = performance.now();
        const poll = () => {
          if (clock.textContent !== before) resolve(performance.now() - began);
          else setTimeout(poll, 0);
        };
        // The column that is shown already would not move the clock.
        const column = Math.floor(share * Number(slider.max));
        slider.value = String(column === slider.valueAsNumber ? column + 1 : column);
        slider.dispatchEvent(new InputEvent('input', { bubbles: true }));
        poll();
      }),
    share,
  );
}

/** Measures every kind of click in a fresh run, after ten minutes, and at the end of a class. */
function clicks(browser, base) {
  const linkOf = (scenario) => link(Object.fromEntries(Object.entries(scenario).map(([field, value]) => [field, JSON.stringify(value)])), scenario.duration);
  const minutes = [...new Set([0, 10, Number(options.minutes)])];
  return everyClick(browser, base, { minutes, link: linkOf, otherSite });
}

/** Returns the milliseconds from the request to the first interactive paint, throttled four times. */
async function firstPicture(browser, base) {
  const times = [];
  for (let visit = 0; visit < 7; visit += 1) {
    const page = await (await browser.newContext({ viewport: VIEWPORT })).newPage();
    const devtools = await page.context().newCDPSession(page);
    await devtools.send('Emulation.setCPUThrottlingRate', { rate: 4 });
    await page.addInitScript(() => {
      const painted = () =>
        requestAnimationFrame(() =>
          requestAnimationFrame(() => {
            window.firstPicture = performance.now();
          }),
        );
      new MutationObserver((_, observer) => {
        if (!document.querySelector('main button')) return;
        observer.disconnect();
        painted();
      }).observe(document, { childList: true, subtree: true });
    });
    await page.goto(base);
    await page.waitForFunction(() => window.firstPicture !== undefined);
    times.push(await page.evaluate(() => window.firstPicture));
    await page.context().close();
  }
  return { visits: times.length, p50: quantile(times, 0.5), max: Math.max(...times) };
}

/** The measurements by name; `--only` selects one. */
const MEASURES = {
  first: firstPicture,
  frames,
  views,
  keys: allKeys,
  motions,
  puzzles,
  lectures,
  window: secondWindow,
  ten: (browser, base) => inTurns(base, (site) => tenMinutes(browser, site), sumUpTenMinutes),
  clicks,
};

const report = await headless(async (browser, base) => {
  const report = {};
  for (const [name, measure] of Object.entries(MEASURES)) {
    if (!options.only || options.only === name) report[name] = await measure(browser, base);
  }
  return report;
});
console.log(JSON.stringify(report));
