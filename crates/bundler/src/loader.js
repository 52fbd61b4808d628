// Loads the chunks of the app. The bundler appends BYTES, the size of each file, and one export for each chunk.
import { initSync } from './main.js';

const loads = new Map();

/** Downloads a file and instantiates its modules. Each file is loaded once, unless loading it fails. */
function load(name) {
  if (!loads.has(name)) {
    const loading = instantiate(name);
    loading.catch(() => loads.delete(name));
    loads.set(name, loading);
  }
  return loads.get(name);
}

async function instantiate(name) {
  const url = new URL(`./${name}.wasm`, import.meta.url);
  // A worker shows no progress.
  const response = await (self.ringsideFetch?.(url, BYTES[name]) ?? fetch(url));
  // `compileStreaming` would need a server that knows the type of the file.
  const file = await WebAssembly.compile(await response.arrayBuffer());
  // A file of shared code has its modules in custom sections. A module only fills its own places in the program's
  // memory and function table, so the order does not matter.
  const modules = [file, ...WebAssembly.Module.customSections(file, 'module')];
  const imports = { __wasm_split: initSync() };
  await Promise.all(modules.map((module) => WebAssembly.instantiate(module, imports)));
}

/** Returns the function that the program calls to load a chunk. It calls the program back with the outcome. */
function chunk(...files) {
  return async (callback, data) => {
    let hasArrived = true;
    try {
      await Promise.all(files.map(load));
    } catch (error) {
      console.error(error);
      hasArrived = false;
    }
    initSync().__indirect_function_table.get(callback)(data, hasArrived);
  };
}

