// `npm run bench -- NAME`: builds, then runs one bench.
// Further arguments are passed to the bench, for example `--json`.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { bootstrap } from './bootstrap.mjs';
import { root, run } from './run.mjs';

const FOLDER = join(root, 'packages/bench');

await bootstrap({ site: false });
await run('tsc', ['-p', FOLDER], { quiet: true });
const benches = new Map(
  (await readdir(join(FOLDER, 'dist')))
    .filter((file) => file.endsWith('.bench.js'))
    .map((file) => [file.slice(0, -'.bench.js'.length), join(FOLDER, 'dist', file)]),
);

const [name, ...args] = process.argv.slice(2);
const bench = benches.get(name);
if (!bench) {
  process.stderr.write(`Usage: npm run bench -- NAME [options]\n\nBenches: ${[...benches.keys()].sort().join(', ')}\n`);
  process.exit(2);
}
process.exit(await run('node', [bench, ...args], { tolerate: true }));
