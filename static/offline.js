// The service worker: it keeps the files of one build, and gives them out when the network does not.
//
// BUILD names the build, and FILES lists its files; `cargo xtask build` writes both before this text. The program is in a
// folder whose name changes with its content, so that a page never mixes the files of two builds.

/** How long the network may take to deliver the whole of a file that is kept, in milliseconds. */
const PATIENCE_MS = 3_000;

/** The beginning of the names of this copy's caches. Another path of the same host may have a copy with caches of its own. */
const OWN = `${registration.scope} `;
const CACHE = OWN + BUILD;
const PROGRAM = /\/program-[0-9a-f]+\//;

addEventListener('install', (event) => event.waitUntil(keepFiles()));

/** Keeps all files of this build, or none. After a failure, the browser tries again at the next visit. */
async function keepFiles() {
  // The HTTP cache may have files of the previous build, and so may a proxy.
  const page = await fetch('./', { cache: 'no-store' });
  const program = FILES.find((file) => PROGRAM.test(file)).match(PROGRAM)[0];
  if (!page.ok || !(await page.clone().text()).includes(program)) throw new Error('The page is of another build.');
  const request = (file) => new Request(file, { cache: 'no-store' });
  const cache = await caches.open(CACHE);
  await cache.addAll(FILES.filter((file) => file !== './').map(request));
  await cache.put('./', page);
}

// An older build's files are in use as long as one of its pages is open, and this event waits for that.
addEventListener('activate', (event) => {
  const forgotten = (name) => {
    if (name.startsWith(OWN)) return name !== CACHE && caches.delete(name);
    return /^ringside-[0-9a-f]{16}$/.test(name) && forgetShared(name);
  };
  event.waitUntil(caches.keys().then((names) => Promise.all(names.map(forgotten))));
  // The tab that saved the app may still have parts to load.
  event.waitUntil(clients.claim());
});

/** Deletes this copy's files from a cache of an earlier version, which all deployments of one build shared. */
async function forgetShared(name) {
  const shared = await caches.open(name);
  const files = await shared.keys();
  // Each copy has kept its page by the address of its folder, and one copy may be inside the folder of another.
  const inner = files.map(({ url }) => url).filter((url) => url.endsWith('/') && url.length > registration.scope.length);
  const isOwn = ({ url }) => url.startsWith(registration.scope) && !inner.some((folder) => url.startsWith(folder));
  await Promise.all(files.filter(isOwn).map((file) => shared.delete(file)));
  if (files.every(isOwn)) await caches.delete(name);
}

/** Returns the kept file for a request, or undefined if it is none of this build. */
const kept = async (request) => (await caches.open(CACHE)).match(request, { ignoreSearch: true });

/** Whether an address is that of this copy's page, and not of another copy in a folder of it. */
const isPage = (url) => url.replace(/[?#].*$/, '').replace(/index\.html$/, '') === registration.scope;

/** Asks the network first, so that a new build is found, and returns the kept file after an error or a stall. */
async function newest(request) {
  const old = await kept(isPage(request.url) ? './' : request);
  if (!old) return fetch(request, { cache: 'no-cache' });
  try {
    const answer = await fetch(request, { cache: 'no-cache', signal: AbortSignal.timeout(PATIENCE_MS) });
    if (answer.type === 'opaqueredirect') return answer;
    // The timeout also aborts a body that nobody has read yet.
    return answer.status < 400 ? await withoutAddress(answer) : old;
  } catch {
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
