/** @module-tag exhaustive */

import { cp, readdir, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packTarball, ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { fencedBlocksOf } from '@synod/test-support/command/walkthrough';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import { expect, it } from 'vitest';

// Installs Synod with the lowest version of XState and of each peer dependency that package.json allows.
// Needs the registry and PostgreSQL.

const manifest: {
  dependencies: { xstate: string };
  peerDependencies: Record<string, string>;
  exports: Record<string, unknown>;
} = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'));

/** The lowest version of a range such as `^5.19.0 || ^6` or `>=18`. */
function lowest(range: string): string {
  const [, major, minor = 0, patch = 0] = /^(?:\^|>=)(\d+)(?:\.(\d+)\.(\d+))?(?: |$)/.exec(range) ?? [];
  if (major === undefined) throw new Error(`The range "${range}" must start with its lowest version`);
  return `${major}.${minor}.${patch}`;
}

const PEERS = Object.entries({ ...manifest.peerDependencies, xstate: manifest.dependencies.xstate }).map(
  ([name, range]) => `${name}@${lowest(range)}`,
);

/** Runs a program in the app. A failure gives its output, so that the later checks still run. */
const run = (app: string, command: string, ...args: string[]): Promise<string> =>
  runInCleanShell(app, command, ...args).catch(({ stdout, stderr }) => `failed\n${stdout}${stderr}`);

/** Gives the app the library that a folder of the checkout has. */
async function link(app: string, folder: string, name: string): Promise<void> {
  await rm(join(app, 'node_modules', name), { recursive: true, force: true });
  await symlink(await realpath(join(ROOT, folder, 'node_modules', name)), join(app, 'node_modules', name));
}

async function install(): Promise<string> {
  const app = await emptyDirectory();
  await writeFile(join(app, 'package.json'), JSON.stringify({ type: 'module' }));
  // @types/react 18.0 accepts any @types/scheduler, but imports a file that later versions lack.
  const tools = [`react-dom@${lowest(manifest.peerDependencies.react ?? '')}`, '@types/scheduler@0.16'];
  await runInCleanShell(app, 'npm', 'install', '--no-audit', '--save-exact', await packTarball(), ...PEERS, ...tools);
  for (const name of ['vitest', '@types/node']) await link(app, '.', name);
  await link(app, 'packages/cli', '@types/ws');
  await symlink('../vitest/vitest.mjs', join(app, 'node_modules/.bin/vitest'));
  await cp(join(ROOT, 'packages/cli/test/fixtures/oldest-peers'), app, { recursive: true });
  return app;
}

async function importPaths(app: string): Promise<string[]> {
  const files = await readdir(join(app, 'node_modules/synod/.package/machines/dist'), { recursive: true });
  const protocols = files.flatMap((file) => /^[a-z][\w-]*(?=.index\.d\.ts$)/.exec(file)?.[0] ?? []);
  const listed = Object.keys(manifest.exports).filter((path) => !/\*|\.json$/.test(path));
  return [...listed.map((path) => path.replace('.', 'synod')), ...protocols.map((name) => `synod/machines/${name}`)];
}

async function importsAndCompiles(app: string, paths: readonly string[]): Promise<void> {
  await writeFile(join(app, 'imports.js'), paths.map((path) => `import '${path}';\n`).join(''));
  expect.soft(await run(app, 'node', 'imports.js'), 'imports').toBe('');
  await cp(join(app, 'imports.js'), join(app, 'imports.ts'));
  await cp(join(ROOT, 'packages/cli/test/fixtures/entity-page.ts.txt'), join(app, 'hook.ts'));
  const flags = '--noEmit --strict --allowImportingTsExtensions --module nodenext --types node --checkers 1'.split(' ');
  expect.soft(await run(app, 'node_modules/.bin/tsc', ...flags, 'imports.ts', 'hook.ts', 'app.ts'), 'types').toBe('');
}

/** Writes the README's files, and runs its commands that use them. */
async function followsReadme(app: string): Promise<void> {
  const blocks = fencedBlocksOf(await readFile(join(ROOT, 'README.md'), 'utf8'));
  for (const { info, text } of blocks) if (/\.[jt]s$/.test(info)) await writeFile(join(app, info), text);
  const outputs: string[] = [];
  for (const { language, info, text } of blocks) {
    if (language !== 'sh' || !text.startsWith('npx ')) continue;
    const output = await run(app, 'sh', '-ec', text.replaceAll(/^npx /gm, 'node_modules/.bin/'));
    expect.soft(output.startsWith('failed'), `${text}${output}`).toBe(info === 'fails');
    outputs.push(output);
  }
  expect.soft(outputs.join('')).toMatch(/Tests +\d+ passed.*Gets shipped.*^17$/ms);
}

/** Runs the tests that compare the compiler with XState, on the installed package. */
async function passesDifferentialTests(app: string): Promise<void> {
  const built = (file: string) => join(app, 'node_modules/synod/.package', file);
  const alias = {
    '../../src/index.ts': built('statechart/dist/index.js'),
    '../../src/internal.ts': built('statechart/dist/internal.js'),
    '../../src/base/errors.ts': built('statechart/dist/internal.js'),
    '../../src/time/deadline.ts': built('statechart/dist/internal.js'),
    '../../src/hosting.ts': built('statechart/dist/hosting.js'),
    '@synod/protocol/internal/observer': built('protocol/dist/observer/internal.js'),
    '@synod/protocol/internal/values': built('protocol/dist/values/internal.js'),
    '@synod/protocol': built('protocol/dist/index.js'),
    '@synod/test-support/few': join(app, 'few.ts'),
    '@synod/test-support/fuzz': join(app, 'fuzz.ts'),
  };
  // protocols.test.ts reads the checkout's machines. `protocols.mjs` runs those of the package.
  const filter = (path: string) => !path.endsWith('protocols.test.ts');
  await cp(join(ROOT, 'packages/statechart/test/compile'), join(app, 'compile'), { recursive: true, filter });
  for (const file of ['few.ts', 'fuzz.ts']) await cp(join(ROOT, 'packages/test-support/src', file), join(app, file));
  const test = {
    include: ['compile/*.test.ts'],
    alias,
    tags: [{ name: 'exhaustive' }, { name: 'slow' }],
    isolate: false,
    maxWorkers: 1,
    testTimeout: 300_000,
  };
  await writeFile(join(app, 'differential.js'), `export default ${JSON.stringify({ test })};`);
  // A random chart can loop when a host starts it, and the oldest XState has no `maxIterations` to end that.
  const names = '^(?!.*a host sees the same steps of random charts)';
  const args = ['run', '--config', 'differential.js', '--tagsFilter', '!exhaustive', '--testNamePattern', names];
  expect.soft(await run(app, 'node_modules/.bin/vitest', ...args)).not.toMatch(/^failed/);
}

/** Replaces the app's XState, so it runs last. */
async function protocolsEqualThoseOnNewestXState(app: string, paths: readonly string[]): Promise<void> {
  const protocols = paths.filter((path) => path.startsWith('synod/machines/'));
  const results = async () => JSON.parse(await runInCleanShell(app, 'node', 'protocols.mjs', ...protocols));
  const oldest = await results();
  await link(app, 'packages/cli', 'xstate');
  expect(oldest).toEqual(await results());
  expect(oldest['synod/machines/raft'].steps).toBeGreaterThan(100);
}

it.skipIf(lacksPostgres)(`works with ${PEERS.join(', ')}`, async () => {
  const app = await install();
  const paths = await importPaths(app);
  await followsReadme(app);
  await importsAndCompiles(app, paths);
  await passesDifferentialTests(app);
  expect.soft(await run(app, 'node', 'cluster.mjs')).toBe('red true');
  expect.soft(await run(app, 'node', 'history.mjs')).toBe('paid paid paid');
  expect.soft(await run(app, 'node', 'page.mjs')).toBe('<synod-chart class="wide"></synod-chart> cart paid');
  expect.soft(await run(app, 'node', 'inspected.mjs')).toBe('cart paid');
  const { url } = await startPostgres({ settings: { max_prepared_transactions: '10' } });
  expect.soft(await run(app, 'node', 'database.mjs', url)).toBe('["held",{"open":"paid"},"three-phase","two-phase"]');
  await protocolsEqualThoseOnNewestXState(app, paths);
});
