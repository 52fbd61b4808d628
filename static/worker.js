// Starts one of the page's web workers. Its address names the kind and the page's own program, which runs here without a
// window: worker.js#KIND&PROGRAM&WASM, and behind it the tag and the file of a language that is not English.
const [, program, wasm] = location.hash.split('&').map(decodeURIComponent);
import(program)
  .then((page) => page.default({ module_or_path: wasm }))
  .catch((error) => {
    // The page was left while its worker was loading.
    if (error?.name !== 'AbortError') throw error;
  });
