// Starts one of the app's web workers. Its URL names the kind and the app's own program, which runs here without a
// window: worker.js#KIND&PROGRAM&WASM, and behind it the tag and the file of a language that is not English.
const [kind, program, wasm] = location.hash.split('&').map(decodeURIComponent);
/** Ends this worker. The app learns its kind, and what has happened, from the words of the error. */
function stop(what, why) {
  setTimeout(close);
  throw new Error(`The worker ${kind.slice(1)} ${what}: ${why}`);
}
addEventListener('error', (event) => {
  if (event.message.includes('The worker ')) return;
  event.preventDefault();
  setTimeout(() => stop('has stopped', event.message));
});
// The app hears of a worker's errors, but not of its unhandled rejections.
addEventListener('unhandledrejection', ({ reason }) => {
  stop(reason instanceof WebAssembly.RuntimeError ? 'has stopped' : 'could not start', reason);
});
// The single file puts the program and `ringsideStart` before this script.
(self.ringsideStart?.() ?? import(program).then((page) => page.default({ module_or_path: wasm }))).catch((error) => {
  // The user left the app while its worker was loading.
  if (error?.name !== 'AbortError') throw error;
});
