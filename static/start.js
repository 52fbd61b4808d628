// Starts the app's program, which is in the same folder.
import start from './main.js';

/** Keeps the site for visits without a network. It fails where browsers keep nothing, as in a private window. */
self.ringsideKeep = async () => {
  const { installing } = await navigator.serviceWorker.register(new URL('../offline.js', import.meta.url));
  while (installing?.state === 'installing') {
    await new Promise((changed) => installing.addEventListener('statechange', changed, { once: true }));
  }
  if (installing?.state === 'redundant') throw new Error('A file of the site did not arrive.');
};

const wasm = await start({ module_or_path: new URL('main_bg.wasm', import.meta.url) });
dispatchEvent(new CustomEvent('TrunkApplicationStarted', { detail: { wasm } }));
