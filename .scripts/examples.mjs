// Generates the tests and the modules of versions of packages/examples: `node .scripts/examples.mjs` writes, `--check`
// compares and fails.
import { cp, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { root, run } from './run.mjs';

/** Extra flags by example. The search reaches a draw in tic-tac-toe only after nearly all other boards. */
const EXTRA = { 'tic-tac-toe': ['--patience', '10000'] };

const FOLDER = 'packages/examples';

/** The stored machine of each app. */
const STORED = {
  'apps/agent': 'run.ts',
  'apps/nest': 'src/order.machine.ts',
  'apps/shop': 'order.ts',
  'minimal-app': 'ticket.ts',
};

const MAIN = join(root, 'packages/cli/dist/main.js');

const { check } = parseArgs({ options: { check: { type: 'boolean', default: false } } }).values;
const names = (await readdir(join(root, FOLDER, 'src'))).map((file) => file.replace(/\.ts$/, ''));
let failed = 0;
// The shop's tests import its module of versions, so these come first.
for (const [app, machine] of Object.entries(STORED)) if ((await recordShape(app, machine)) !== 0) failed++;
const next = [generateShop, ...names.map((name) => () => generate(name))].values();
// Two workers share one iterator.
await Promise.all(
  [next, next].map(async (mine) => {
    for (const job of mine) if ((await job()) !== 0) failed++;
  }),
);
if (failed > 0) {
  process.stderr.write(
    check
      ? 'The generated files of packages/examples are out of date; run: npm run examples\n'
      : 'Some files could not be generated.\n',
  );
  process.exitCode = 1;
}

/** Runs `synod generate` from the root, as a reader would. Resolves to its exit status. */
function generate(name) {
  const args = [`${FOLDER}/src/${name}.ts`, '--out', `${FOLDER}/test/${name}.generated.test.ts`];
  const flags = [...(EXTRA[name] ?? []), ...(check ? ['--check'] : [])];
  return run('node', [MAIN, 'generate', ...args, ...flags], { quiet: true, tolerate: true });
}

/** Calls `work` with a copy of an app whose imports name the workspace's packages, so that nothing is installed. */
async function inCopyOf(app, work) {
  const cwd = await mkdtemp(join(tmpdir(), 'synod-example-'));
  try {
    await cp(app, cwd, { recursive: true, filter: (path) => path !== join(app, 'node_modules') });
    for (const file of await readdir(cwd, { recursive: true })) {
      const path = join(cwd, file);
      if (file.endsWith('.ts')) await writeFile(path, (await readFile(path, 'utf8')).replaceAll("'synod/", "'@synod/"));
    }
    await symlink(join(root, 'node_modules'), join(cwd, 'node_modules'), 'junction');
    return await work(cwd);
  } finally {
    await rm(cwd, { recursive: true });
  }
}

/** Writes an app's module of versions anew. A copy of the app has no stored data, so it begins with version 1. */
function recordShape(app, machine) {
  const file = machine.replace(/\.ts$/, '.versions.ts');
  const committed = join(root, FOLDER, app, file);
  return inCopyOf(join(root, FOLDER, app), async (cwd) => {
    await rm(join(cwd, file), { force: true });
    const status = await run('node', [MAIN, 'shape', machine], { cwd, quiet: true, tolerate: true });
    if (status !== 0) return status;
    const text = await readFile(join(cwd, file), 'utf8');
    if (!check) await writeFile(committed, text);
    if (text === (await readFile(committed, 'utf8'))) return 0;
    process.stderr.write(`${FOLDER}/${app}/${file} is outdated.\n`);
    return 1;
  });
}

/** Runs the shop's script `generate`. */
async function generateShop() {
  const shop = join(root, FOLDER, 'apps/shop');
  const [, ...args] = JSON.parse(await readFile(join(shop, 'package.json'), 'utf8')).scripts.generate.split(' ');
  const out = args[args.indexOf('--out') + 1];
  return inCopyOf(shop, async (cwd) => {
    const command = [MAIN, ...args, ...(check ? ['--check'] : [])];
    const status = await run('node', command, { cwd, quiet: true, tolerate: true });
    for (const file of status === 0 && !check ? [out, `${out}.synod.json`] : [])
      await writeFile(join(shop, file), (await readFile(join(cwd, file), 'utf8')).replaceAll("'@synod/", "'synod/"));
    return status;
  });
}
