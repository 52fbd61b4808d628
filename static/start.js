// Starts the page's program, which is in the same folder. Once the page has been used for a while, the browser is asked to
// keep the site for visits without a network. A page that is only looked at loads nothing more.
import start from './main.js';

const wasm = await start({ module_or_path: new URL('main_bg.wasm', import.meta.url) });
dispatchEvent(new CustomEvent('TrunkApplicationStarted', { detail: { wasm } }));

if (new URLSearchParams(location.search).has('heard')) await import('../heard.js');

const keep = () => {
  // It fails where browsers keep nothing, as in a private window, and the page works as before.
  navigator.serviceWorker?.register(new URL('../offline.js', import.meta.url)).catch(() => {});
};
if (self === top) addEventListener('pointerdown', () => setTimeout(keep, 5_000), { once: true });
