// `npm run simulate`: bundles the simulations with the sources that they run, and starts one.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { bootstrap } from './bootstrap.mjs';
import { root, run } from './run.mjs';

const SOURCES = join(root, 'packages/test-support/src/simulation');
const SIMULATIONS = ['bank', 'cluster', 'deployments', 'entities', 'subscriptions', 'transactions', 'wallets'];
// The runtime's own dependencies resolve from this folder.
const CACHE = join(root, 'runtime/node_modules/.cache');

function refuse(text) {
  process.stderr.write(`${text}\n`);
  process.exit(2);
}

/** Returns the text of each file that the mutant changes. */
async function mutatedFiles(simulation, name) {
  const mutants = JSON.parse(await readFile(join(SOURCES, simulation, 'mutants.json'), 'utf8'));
  if (!Object.hasOwn(mutants, name))
    refuse(`Unknown mutant "${name}"; use one of: ${Object.keys(mutants).join(', ')}.`);
  const files = new Map();
  for (const { file, from, to } of mutants[name].edits) {
    const path = join(root, file);
    const parts = (files.get(path) ?? (await readFile(path, 'utf8'))).split(from);
    if (parts.length !== 2) refuse(`${file} must contain "${from}" once; update the mutant ${name}.`);
    files.set(path, parts.join(to));
  }
  return files;
}

const options = Object.fromEntries(
  ['seed', 'runs', 'minutes', 'plan', 'mutant'].map((name) => [name, { type: 'string' }]),
);
const { values, positionals } = parseArgs({ options, strict: false });
const simulation = positionals.join(' ') || 'cluster';
if (!SIMULATIONS.includes(simulation))
  refuse(`Unknown simulation "${simulation}"; use one of: ${SIMULATIONS.join(', ')}.`);
const files = values.mutant === undefined ? new Map() : await mutatedFiles(simulation, values.mutant);
if (!existsSync(join(root, 'node_modules/rolldown'))) await bootstrap({ site: false });
// The other simulations become empty modules, which saves bundling them.
for (const other of SIMULATIONS.filter((each) => each !== simulation)) files.set(join(SOURCES, other, 'run.ts'), '');
const { build } = await import('rolldown');
await mkdir(CACHE, { recursive: true });
const dir = await mkdtemp(join(CACHE, 'simulation-'));
try {
  await build({
    input: join(SOURCES, 'main.ts'),
    platform: 'node',
    external: ['lmdb', 'msgpackr', 'ws'],
    resolve: { conditionNames: ['@synod/source', 'node', 'import', 'default'] },
    plugins: [{ name: 'mutant', load: (path) => files.get(path) }],
    output: { dir, entryFileNames: '[name].mjs', chunkFileNames: '[name]-[hash].mjs' },
  });
  process.exitCode = await run('node', [join(dir, 'main.mjs'), ...process.argv.slice(2)], { tolerate: true });
} finally {
  await rm(dir, { recursive: true });
}
