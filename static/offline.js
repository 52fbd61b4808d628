// The service worker: it keeps the files of one build, and gives them out when the network does not.
//
// BUILD names the build, and FILES lists its files; `cargo xtask build` writes both before this text. The program is in a
// folder whose name changes with its content, so that a page never mixes the files of two builds. The worker of an
// earlier build reads the line with FILES, so its form must stay.

/** How long the network may take to deliver the whole of a file that is kept, in milliseconds. */
const PATIENCE_MS = 3_000;

/** How long a visit waits for the whole program of a new build, in milliseconds. */
const UPDATE_PATIENCE_MS = 5_000;

/** The beginning of the names of this copy's caches. Another path of the same host may have a copy with caches of its own. */
const OWN = `${registration.scope} `;
const CACHE = OWN + BUILD;
const PROGRAM = /\/program-[0-9a-f]+\//;
const OWN_PROGRAM = FILES.find((file) => PROGRAM.test(file)).match(PROGRAM)[0];

/** Whether the network has failed during this visit. Its other files then come from the saved copy, without a wait. */
let usesSavedCopy = false;

addEventListener('install', (event) => event.waitUntil(keepFiles()));

/** Keeps all files of this build, or none. After a failure, the browser tries again at the next visit. */
async function keepFiles() {
  // The HTTP cache may have files of the previous build, and so may a proxy.
  const page = await fetch('./', { cache: 'no-store' });
  if (!page.ok || !(await page.clone().text()).includes(OWN_PROGRAM)) throw new Error('The page is of another build.');
  await keep(FILES.filter((file) => file !== './'));
  await (await caches.open(CACHE)).put('./', page);
}

/** Puts files into this build's cache. A file of a program never changes, so it is downloaded only if no cache has it. */
async function keep(files, signal) {
  const cache = await caches.open(CACHE);
  const missing = [];
  const copy = async (file) => {
    const saved = PROGRAM.test(file) && (await caches.match(file));
    if (saved) await cache.put(file, saved);
    else missing.push(new Request(file, { cache: 'no-store', signal }));
  };
  await Promise.all(files.map(copy));
  await cache.addAll(missing);
}

/** Keeps the program that a page of another build names, or fails: without its program, that page could not start. */
async function keepProgramOf(page) {
  const program = (await page.text()).match(PROGRAM)?.[0];
  if (!program || program === OWN_PROGRAM) return;
  const signal = AbortSignal.timeout(UPDATE_PATIENCE_MS);
  const worker = await (await fetch(location.href, { cache: 'no-store', signal })).text();
  const files = JSON.parse(worker.match(/^const FILES = (.*);$/m)[1]).filter((file) => file.includes(program));
  if (files.length === 0) throw new Error('The list of files is of another build.');
  await keep(files, signal);
}

// An older build's files are in use as long as one of its pages is open, and this event waits for that.
addEventListener('activate', (event) => {
  const isOutdated = (name) => name.startsWith(OWN) && name !== CACHE;
  event.waitUntil(caches.keys().then((names) => Promise.all(names.filter(isOutdated).map((name) => caches.delete(name)))));
  // The tab that saved the app may still have chunks to load.
  event.waitUntil(clients.claim());
});

/** Returns the kept file for a request, or undefined if there is none. */
const kept = async (request) => (await caches.open(CACHE)).match(request, { ignoreSearch: true });

/** Whether an address is that of this copy's page, and not of another copy in a folder of it. */
const isPage = (url) => url.replace(/[?#].*$/, '').replace(/index\.html$/, '') === registration.scope;

/** Returns the kept file for an address. Some hosts redirect `page.html` to `page`. */
async function keptFor(url) {
  if (isPage(url)) return kept('./');
  const path = url.replace(/[?#].*$/, '');
  const file = path.endsWith('/') ? await kept(`${path}index.html`) : ((await kept(path)) ?? (await kept(`${path}.html`)));
  // A browser refuses to show a page from an answer that was redirected.
  return file?.redirected ? withoutAddress(file) : file;
}

/** Asks the network first, so that a new build is found, and returns the kept file after an error or a stall. */
async function newest(request) {
  const old = await keptFor(request.url);
  if (!old) return fetch(request, { cache: 'no-cache' });
  if (isPage(request.url)) usesSavedCopy = false;
  if (usesSavedCopy) return old;
  try {
    const answer = await fetch(request, { cache: 'no-cache', signal: AbortSignal.timeout(PATIENCE_MS) });
    if (answer.type === 'opaqueredirect') return answer;
    if (answer.status >= 400) throw new Error(`The server answered ${answer.status}.`);
    // The timeout also aborts a body that nobody has read yet.
    const whole = await withoutAddress(answer);
    if (isPage(request.url)) await keepProgramOf(whole.clone());
    return whole;
  } catch {
    usesSavedCopy = true;
    return old;
  }
}

/** Reads a whole answer, and returns it without an address: a worker then has the one that it was started with. */
const withoutAddress = async (answer) => {
  const { status, headers } = await answer;
  return new Response(await (await answer).blob(), { status, headers });
};

addEventListener('fetch', (event) => {
  const { request } = event;
  if (request.method !== 'GET' || !request.url.startsWith(registration.scope)) return;
  const isProgram = PROGRAM.test(request.url);
  const answer = isProgram ? kept(request).then((file) => file ?? fetch(request)) : newest(request);
  event.respondWith(request.destination === 'worker' ? withoutAddress(answer) : answer);
});
