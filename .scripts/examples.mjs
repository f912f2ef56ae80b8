// Generates the tests of packages/examples: `node .scripts/examples.mjs` writes, `--check` compares and fails.
import { cp, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { root, run } from './run.mjs';

/** Extra flags by example. The search reaches a draw in tic-tac-toe only after nearly all other boards. */
const EXTRA = { 'tic-tac-toe': ['--patience', '10000'] };

const FOLDER = 'packages/examples';

const { check } = parseArgs({ options: { check: { type: 'boolean', default: false } } }).values;
const names = (await readdir(join(root, FOLDER, 'src'))).map((file) => file.replace(/\.ts$/, ''));
let failed = 0;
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
      ? 'The tests of packages/examples are out of date; run: npm run examples\n'
      : 'Some tests could not be generated.\n',
  );
  process.exitCode = 1;
}

/** Runs `synod generate` from the root, as a reader would. Resolves to its exit status. */
function generate(name) {
  const args = [`${FOLDER}/src/${name}.ts`, '--out', `${FOLDER}/test/${name}.generated.test.ts`];
  const flags = [...(EXTRA[name] ?? []), ...(check ? ['--check'] : [])];
  return run('node', ['packages/cli/dist/main.js', 'generate', ...args, ...flags], { quiet: true, tolerate: true });
}

/** Runs the shop's script `generate` in a copy whose imports name the workspace's packages, so nothing is installed. */
async function generateShop() {
  const shop = join(root, FOLDER, 'apps/shop');
  const [, ...args] = JSON.parse(await readFile(join(shop, 'package.json'), 'utf8')).scripts.generate.split(' ');
  const out = args[args.indexOf('--out') + 1];
  const cwd = await mkdtemp(join(tmpdir(), 'synod-shop-'));
  const copied = (file) => readFile(join(cwd, file), 'utf8');
  try {
    await cp(shop, cwd, { recursive: true, filter: (path) => path !== join(shop, 'node_modules') });
    for (const file of await readdir(cwd, { recursive: true }))
      if (file.endsWith('.ts'))
        await writeFile(join(cwd, file), (await copied(file)).replaceAll("'synod/", "'@synod/"));
    await symlink(join(root, 'node_modules'), join(cwd, 'node_modules'), 'junction');
    const command = [join(root, 'packages/cli/dist/main.js'), ...args, ...(check ? ['--check'] : [])];
    const status = await run('node', command, { cwd, quiet: true, tolerate: true });
    for (const file of status === 0 && !check ? [out, `${out}.synod.json`] : [])
      await writeFile(join(shop, file), (await copied(file)).replaceAll("'@synod/", "'synod/"));
    return status;
  } finally {
    await rm(cwd, { recursive: true });
  }
}
