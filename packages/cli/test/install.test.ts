/** @module-tag slow */

import { spawnSync } from 'node:child_process';
import { cp, mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { GIT, packTarball, ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory, LONG_TIMEOUT_ARGS, startCommand } from '@synod/test-support/command/synod';
import { fencedBlocksOf } from '@synod/test-support/command/walkthrough';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import { describe, expect, it } from 'vitest';

// Installs Synod in an empty folder, as a user would. Needs the registry, and uses the npm and Node that run this test.

/** The installation guide promises less than this. */
const LARGEST_MB = 110;

/** A user's machine, built with the app's copy of XState. */
const OWN = `import { defineProtocol } from 'synod';
import { createSynodInspector } from 'synod/inspector/xstate';
import { createActor, setup } from 'xstate';

const machine = setup({ types: { context: {} as { count: number }, events: {} as { type: 'go' } } }).createMachine({
  context: { count: 0 },
  on: { go: {} },
});
export const protocol = defineProtocol({ name: 'own', machine, messages: {}, durable: ['count'] });
export const actor = createActor(machine, { inspect: createSynodInspector({ url: 'ws://127.0.0.1:1/publish?token=x' }) });
`;

/** The documented pages, with the servers that they take their types from. */
const WEB_FILES = {
  'book/lists.md': ['question.ts', 'server.ts', 'questions.tsx'],
  'book/web.md': ['server/order.ts', 'server/setup.ts', 'server/shop.ts'],
  'reference/entities-http.md': ['page.ts'],
};

const WRONG_CALL = `// @ts-expect-error: the types come from the schemas
export const wrong = (): Promise<string> => client.call.add({ a: 1, b: 2 });
`;

/**
 * Without these caches, arethetypeswrong lists all files for each directory, and parses `package.json` for each file.
 */
const ATTW_CACHES = `import { Package } from '@arethetypeswrong/core';
import { CompilerHostWrapper } from './node_modules/@arethetypeswrong/core/dist/internal/multiCompilerHost.js';
const { createCompilerHost } = CompilerHostWrapper.prototype;
CompilerHostWrapper.prototype.createCompilerHost = function (...args) {
  return { ...createCompilerHost.apply(this, args), getModuleResolutionCache: () => this.normalModuleResolutionCache };
};
const [{ directoryExists }, answers] = [Package.prototype, new Map()];
Package.prototype.directoryExists = function (path) {
  if (!answers.has(path)) answers.set(path, directoryExists.call(this, path));
  return answers.get(path);
};
`;

const isRepository =
  spawnSync('git', ['rev-parse', 'HEAD'], { cwd: ROOT, env: { ...process.env, ...GIT } }).status === 0;

/** An app with Synod from `source`, and with the documented examples. */
async function app(source: string, ...flags: string[]): Promise<string> {
  const folder = await emptyDirectory();
  await writeFile(join(folder, 'package.json'), JSON.stringify({ name: 'app', private: true, type: 'module' }));
  await runInCleanShell(folder, 'npm', 'install', ...flags, source, 'xstate@5');
  expect(await megabytes(join(folder, 'node_modules'))).toBeLessThan(LARGEST_MB);
  const compilers = ['typescript@5.9', 'typescript7@npm:typescript@7', '@types/node@26'];
  await runInCleanShell(
    folder,
    'npm',
    'install',
    ...flags,
    ...compilers,
    'react@19',
    '@types/react@19',
    '@xstate/react@6',
    'pg@8',
    '@types/pg@8',
  );
  const guide = fencedBlocksOf(await readFile(join(ROOT, 'packages/docs/book/actors.md'), 'utf8'));
  const readme = fencedBlocksOf(await readFile(join(ROOT, 'packages/docs/book/rpc.md'), 'utf8'));
  const example = guide.find(({ info }) => info === 'raft.ts');
  await writeFile(join(folder, 'example.ts'), example?.text ?? '');
  const calls = readme.find(({ text }) => text.includes("from 'synod/rpc'"));
  await writeFile(join(folder, 'calls.ts'), `${calls?.text}\n${WRONG_CALL}`);
  await writeFile(join(folder, 'own.ts'), OWN);
  await cp(join(ROOT, 'packages/cli/test/fixtures/embedding.ts'), join(folder, 'embedding.ts'));
  await cp(join(ROOT, 'packages/cli/test/fixtures/entity-page.ts.txt'), join(folder, 'hook.ts'));
  await mkdir(join(folder, 'server'));
  for (const [page, names] of Object.entries(WEB_FILES)) {
    const blocks = fencedBlocksOf(await readFile(join(ROOT, 'packages/docs', page), 'utf8'));
    for (const name of names)
      await writeFile(join(folder, name), blocks.find(({ info }) => info === name)?.text ?? name);
  }
  await runInCleanShell(folder, 'npx', '--no', '--', 'synod', 'shape', 'server/order.ts');
  const compilerOptions = {
    module: 'NodeNext',
    target: 'ES2023',
    jsx: 'react-jsx',
    strict: true,
    types: ['node'],
    skipLibCheck: false,
    rewriteRelativeImportExtensions: true,
  };
  await writeFile(
    join(folder, 'tsconfig.json'),
    JSON.stringify({
      compilerOptions,
      files: ['example.ts', 'calls.ts', 'own.ts', 'embedding.ts', 'hook.ts', ...Object.values(WEB_FILES).flat()],
    }),
  );
  return folder;
}

async function megabytes(folder: string): Promise<number> {
  const files = await readdir(folder, { recursive: true, withFileTypes: true });
  const sizes = files
    .filter((each) => each.isFile())
    .map(async (each) => (await stat(join(each.parentPath, each.name))).size);
  return (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0) / 1e6;
}

const ON_POSTGRES = `import pg from 'pg';
import { entities } from 'synod/entities';
import { postgresStore } from 'synod/entities/postgres';
import { createMemoryStorage, createSystem } from 'synod/runtime';
import { createMachine } from 'xstate';
const store = postgresStore(new pg.Pool({ connectionString: process.argv[2] }));
const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
const machine = createMachine({ initial: 'open', states: { open: {} } });
const orders = await entities({ system, store, name: 'order', machine });
console.log((await orders.get('1').getOrCreate()).value);
await system.shutdown();
process.exit();`;

/** Runs the guide's commands for ES modules on a server with `pg` and a top-level await. */
async function bundlesForPostgres(folder: string): Promise<void> {
  await writeFile(join(folder, 'server.js'), ON_POSTGRES);
  const guide = await readFile(join(ROOT, 'packages/docs/reference/platforms.md'), 'utf8');
  for (const [command] of guide.matchAll(/^npx (?!.*\.cjs).*/gm)) await runInCleanShell(folder, 'sh', '-ec', command);
  const deployed = await emptyDirectory();
  const { url } = await startPostgres();
  await cp(join(folder, 'out'), deployed, { recursive: true });
  await writeFile(join(deployed, 'package.json'), JSON.stringify({ type: 'module' }));
  for (const file of ['server.mjs', 'vite/server.js'])
    expect(await runInCleanShell(deployed, 'node', file, url), file).toBe('open\n');
}

/** Follows the guide to bundling. Each bundle then runs in a folder that has no package but LMDB. */
async function bundles(folder: string): Promise<void> {
  await runInCleanShell(folder, 'npm', 'install', 'esbuild@0.28', 'vite@8');
  const guide = fencedBlocksOf(await readFile(join(ROOT, 'packages/docs/reference/platforms.md'), 'utf8'));
  for (const { language, info, text } of guide)
    await (language === 'sh' ? runInCleanShell(folder, 'sh', '-ec', text) : writeFile(join(folder, info), text));
  for (const file of ['server.cjs', 'server.mjs', 'vite/server.js']) {
    const deployed = await emptyDirectory();
    await cp(join(folder, 'out'), deployed, { recursive: true });
    await writeFile(join(deployed, 'package.json'), JSON.stringify({ type: 'module' }));
    await mkdir(join(deployed, 'node_modules'));
    await symlink(join(folder, 'node_modules/lmdb'), join(deployed, 'node_modules/lmdb'));
    expect(await runInCleanShell(deployed, 'node', file), file).toBe('red\n');
  }
  // A page gets only the code that it uses. That includes XState, because the client's failover is a statechart.
  await writeFile(join(folder, 'page.js'), "export { createKvClient } from 'synod/kv/client';");
  const page = await runInCleanShell(folder, 'npx', 'esbuild', 'page.js', '--bundle', '--format=esm');
  expect(page).toContain('createKvClient');
  expect(page.match(/node_modules\/immutable\/.*|function defineProtocol/g)).toBeNull();
}

describe('a new project', { tags: 'exhaustive', timeout: 1_800_000 }, () => {
  const works = async (folder: string) => {
    expect(JSON.parse(await runInCleanShell(folder, 'npx', 'synod', 'check', '2pc', '--json'))).toMatchObject({
      distinct: 288,
    });
    await runInCleanShell(folder, 'npx', 'synod', 'experiment', 'two-generals', '--svg', 'picture.svg');
    expect(await readFile(join(folder, 'picture.svg'), 'utf8')).toBe(
      await readFile(join(ROOT, 'packages/experiments/two-generals.svg'), 'utf8'),
    );
    expect(
      await runInCleanShell(folder, 'npx', 'synod', 'inspect', 'raft', '--role', 'server', '--export', 'svg'),
    ).toContain('follower');
    // An exported page must embed ELK's worker from the package's single shared copy.
    await runInCleanShell(
      folder,
      'npx',
      'synod',
      'sim',
      'raft',
      '--seed',
      '7',
      '--seconds',
      '1',
      '--trace',
      'raft.trace',
    );
    await runInCleanShell(folder, 'npx', 'synod', 'inspect', 'raft.trace', '--export', 'html', '--out', 'page.html');
    const [, worker] = /id="synod-worker">([^<]*)/.exec(await readFile(join(folder, 'page.html'), 'utf8')) ?? [];
    expect(worker?.length).toBeGreaterThan(400_000);
    // Type-check with TypeScript 7 and 5, including all declaration files.
    expect(await runInCleanShell(folder, 'node_modules/typescript7/bin/tsc', '--noEmit', '--checkers', '1')).toBe('');
    expect(await runInCleanShell(folder, 'node_modules/typescript/bin/tsc')).toBe('');
    await startCommand([], undefined, folder, join(folder, 'example.js')).saw(/n3 follows raft@n\d/);
    expect(await runInCleanShell(folder, 'node', 'calls.js')).toBe('3\n');
    expect(await runInCleanShell(folder, 'node', 'embedding.js')).toBe(
      '["paid","reserved",[true,false],2,"function","function"]\n',
    );

    const main = join(folder, 'node_modules/synod/.package/cli/dist/main.js');
    const cluster = startCommand(['run', 'kv', '--port', '0'], undefined, folder, main);
    await cluster.saw(/Write a key/);
    expect(await runInCleanShell(folder, 'npx', 'synod', 'put', 'greeting', 'good day', ...LONG_TIMEOUT_ARGS)).toMatch(
      /greeting/,
    );
    expect(await runInCleanShell(folder, 'npx', 'synod', 'get', 'greeting', ...LONG_TIMEOUT_ARGS)).toBe('good day\n');
    const { nodes } = JSON.parse(await runInCleanShell(folder, 'npx', 'synod', 'status', '--json'));
    expect(await (await fetch(`${nodes[0].api}/metrics`)).text()).toContain('synod_has_leader{shard="0"}');
    expect(await runInCleanShell(folder, 'node', '-p', "require('synod/kv/dashboard.json').uid")).toBe('synod-kv\n');
    await runInCleanShell(folder, 'npx', 'synod', 'stop');
  };

  it('installs the packed package, runs the command and the examples, and bundles a server', async () => {
    const folder = await app(await packTarball());
    await works(folder);
    await bundles(folder);
    if (!lacksPostgres) await bundlesForPostgres(folder);
  });

  it.runIf(isRepository)(
    'installs from a git tag, and runs the command and the documented examples',
    { tags: 'exhaustive' },
    async () => {
      const clone = await emptyDirectory();
      await runInCleanShell(ROOT, 'git', 'clone', '--bare', '.', clone);
      await runInCleanShell(clone, 'git', 'tag', 'v99.0.0');
      await works(await app(`git+file://${clone}#v99.0.0`, '--allow-git=root'));
    },
  );

  it('installs the packed package with the documented pnpm command', { tags: 'exhaustive' }, async () => {
    const guide = await readFile(join(ROOT, 'packages/docs/book/install.md'), 'utf8');
    const [, command = ''] = /^pnpm (add .*)$/m.exec(guide) ?? [];
    const file = await packTarball();
    const folder = await emptyDirectory();
    await writeFile(join(folder, 'package.json'), '{}');
    await runInCleanShell(
      folder,
      'npx',
      '--yes',
      'pnpm@12',
      ...command.split(' ').map((arg) => (arg.endsWith('.tgz') ? file : arg)),
    );
    expect(JSON.parse(await runInCleanShell(folder, 'npx', 'synod', 'check', '2pc', '--json'))).toMatchObject({
      distinct: 288,
    });
  });

  it('generates tests that ts-jest type-checks and runs in CommonJS', { tags: 'exhaustive' }, async () => {
    const folder = await emptyDirectory();
    const jest = { preset: 'ts-jest/presets/js-with-ts', transformIgnorePatterns: ['/node_modules/(?!synod/)'] };
    const modules = { module: 'commonjs', moduleResolution: 'node10', esModuleInterop: true };
    const compilerOptions = { ...modules, target: 'es2019', strict: true, skipLibCheck: true };
    const lamp = "export default { initial: 'off', states: { off: { on: { PRESS: 'on' } }, on: {} } };";
    await writeFile(join(folder, 'package.json'), JSON.stringify({ jest }));
    await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
    await writeFile(join(folder, 'lamp.ts'), lamp);
    const tools = ['xstate@5', 'jest@29', 'ts-jest@29', 'typescript@5'];
    await runInCleanShell(folder, 'npm', 'install', await packTarball(), ...tools);
    await runInCleanShell(folder, 'npx', 'synod', 'generate', 'lamp.ts', '--runner', 'jest', '--out', 'lamp.test.ts');
    expect(JSON.parse(await runInCleanShell(folder, 'npx', 'jest', '--json'))).toMatchObject({ numPassedTests: 1 });
    await writeFile(join(folder, 'package.json'), JSON.stringify({ jest: { preset: 'ts-jest' } }));
    expect(JSON.parse(await runInCleanShell(folder, 'npx', 'jest', '--json'))).toMatchObject({ numPassedTests: 1 });
  });

  it('gets a package that passes publint and arethetypeswrong', async () => {
    const file = await packTarball();
    const folder = await emptyDirectory();
    await writeFile(join(folder, 'package.json'), '{}');
    await runInCleanShell(folder, 'npm', 'install', '--no-audit', 'publint@0.3', '@arethetypeswrong/cli@0.18');
    expect(await runInCleanShell(folder, 'node_modules/.bin/publint', file)).toMatch(/All good/);
    await writeFile(join(folder, 'cache.mjs'), ATTW_CACHES);
    const attw = ['node_modules/.bin/attw', file, '--profile', 'esm-only'];
    expect(await runInCleanShell(folder, 'node', '--import', './cache.mjs', ...attw)).toContain('"synod/runtime"');
  });
});

const TRACED_APP = `import { createKvNode, createKvServer } from 'synod/kv';
import { createMemoryNetwork, createMemoryStorage, createSystem } from 'synod/runtime';
const system = await createSystem({ node: 'n1', transport: createMemoryNetwork().transport(), storage: createMemoryStorage() });
const server = createKvServer({ node: await createKvNode({ system, peers: [] }) });
await server.start();
await fetch(server.url + '/v1/kv/a', { method: 'PUT', body: 'x' });
await server.stop();
await system.kill();`;

it.each(['npm install', 'npx --yes pnpm@12 add'])(
  'a request produces spans when the OpenTelemetry SDK of the reference is installed with %s',
  { tags: 'exhaustive', timeout: 600_000 },
  async (install) => {
    const [, sdk] =
      /npm install (@opentelemetry.*)/.exec(
        await readFile(join(ROOT, 'packages/docs/reference/kv-operations.md'), 'utf8'),
      ) ?? [];
    const folder = await emptyDirectory();
    await writeFile(join(folder, 'package.json'), '{}');
    await writeFile(join(folder, 'app.mjs'), TRACED_APP);
    await cp(join(ROOT, 'packages/kv/test/observe/otel.mjs'), join(folder, 'otel.mjs'));
    for (const names of [`'${await packTarball()}' xstate@5`, sdk])
      await runInCleanShell(folder, 'sh', '-c', `${install} --ignore-scripts ${names}`);
    expect(await runInCleanShell(folder, 'node', '--import', './otel.mjs', 'app.mjs')).toMatch(/ put n1$/m);
  },
);
