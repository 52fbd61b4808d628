// The size of every file of the app: raw, gzip and brotli, at their best compression. Node has both
// compressors, so that xtask need not compile one. Prints one JSON object, path to three sizes.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';

const folder = process.argv.at(-1);
const best = { params: { [constants.BROTLI_PARAM_QUALITY]: 11, [constants.BROTLI_PARAM_LGWIN]: 24 } };
const sizes = {};
for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
  if (!entry.isFile()) continue;
  const path = join(entry.parentPath ?? entry.path, entry.name);
  const bytes = readFileSync(path);
  const name = path.slice(folder.length + 1).replaceAll('\\', '/');
  if (name.startsWith('manual/')) continue;
  sizes[name] = [
    bytes.length,
    gzipSync(bytes, { level: 9 }).length,
    brotliCompressSync(bytes, best).length,
  ];
}
console.log(JSON.stringify(sizes));
