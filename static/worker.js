// Starts one of the app's web workers. Its URL names the kind and the app's own program, which runs here without a
// window: worker.js#KIND&PROGRAM&WASM, and behind it the tag and the file of a language that is not English.
const [, program, wasm] = location.hash.split('&').map(decodeURIComponent);
// The app hears of a worker's errors, but not of its unhandled rejections.
addEventListener('unhandledrejection', (event) => {
  throw new Error(`The worker could not start: ${event.reason}`);
});
import(program)
  .then((page) => page.default({ module_or_path: wasm }))
  .catch((error) => {
    // The user left the app while its worker was loading.
    if (error?.name !== 'AbortError') throw error;
  });
