// Starts the app's program, which is in the same folder.
import start from './main.js';

/**
 * Keeps the site for visits without a network, and returns whether all its files have arrived. It fails where browsers
 * keep nothing, as in a private window.
 */
self.ringsideKeep = async () => {
  const registering = navigator.serviceWorker.register(new URL('../offline.js', import.meta.url));
  // Like `fetch`, it reports a failure of the network as a TypeError.
  if (await registering.then(() => false, (error) => error instanceof TypeError)) return false;
  const { installing } = await registering;
  while (installing?.state === 'installing') {
    await new Promise((changed) => installing.addEventListener('statechange', changed, { once: true }));
  }
  return installing?.state !== 'redundant';
};

/** The bytes of the downloads that have begun since the last time that none was under way. */
let downloads = { open: 0, arrived: 0, total: 0 };

/** Fetches a file of the program, whose size is known, and shows the progress of all downloads in the app's bars. */
self.ringsideFetch = (url, bytes) => {
  if (downloads.open === 0) downloads = { open: 0, arrived: 0, total: 0 };
  downloads.open += 1;
  downloads.total += bytes;
  const write = (chunk) => {
    downloads.arrived += chunk.length;
    for (const bar of document.querySelectorAll('progress.download')) bar.value = downloads.arrived / downloads.total;
  };
  const end = () => (downloads.open -= 1);
  const answer = fetch(url);
  answer.then((response) => response.clone().body.pipeTo(new WritableStream({ write }))).then(end, end);
  return answer;
};

const bytes = Number(document.querySelector('meta[name=program-bytes]').content);
const wasm = await start({ module_or_path: ringsideFetch(new URL('main_bg.wasm', import.meta.url), bytes) });
dispatchEvent(new CustomEvent('TrunkApplicationStarted', { detail: { wasm } }));
