// Starts the app from a single file. The program and the other files are texts of this document; each gets a URL here.
const text = (id) => document.getElementById(id).textContent;
const address = (content, type) => URL.createObjectURL(new Blob([content], { type }));

const files = JSON.parse(text('files'));
const addresses = {};

/** Returns the content of a file of the site. A worker can't import the program from this document: it is a part of it. */
function content(name) {
  if (name !== 'worker.js') return files[name];
  const program = text('program').replace(/^export .*$/m, '').replaceAll('import.meta', '({ url: "" })');
  const bytes = `Uint8Array.from(atob('${text('wasm')}'), (letter) => letter.charCodeAt(0))`;
  return `${program}\nself.ringsideStart = () => __wbg_init({ module_or_path: ${bytes} });\n{\n${files[name]}\n}`;
}

/** Returns the address of a file of the site by its name. */
globalThis.ringsideFile = (name) => {
  const types = { svg: 'image/svg+xml', txt: 'text/plain;charset=utf-8' };
  const type = types[name.split('.').at(-1)] ?? 'text/javascript';
  return (addresses[name] ??= address(content(name), type));
};

const bytes = Uint8Array.from(atob(text('wasm')), (letter) => letter.charCodeAt(0));
const page = await import(address(text('program'), 'text/javascript'));
await page.default({ module_or_path: bytes });
