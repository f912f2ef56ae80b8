/** @module-tag exhaustive */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeLoopbackPort } from '@synod/cluster/postgres';
import { VERSION } from '@synod/terminal/version';
import { useBrowser } from '@synod/test-support/browser';
import { packTarballInto, ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';

/** The page says "less than 5 MB". */
const LARGEST_MB = 5;

const SMALL = `synod-stored-${VERSION}.tgz`;

/** The machine uses each kind of name that the tools must recognise in another copy of Synod. */
const ORDER = `import { deadline, dueAt } from 'synod';
import { cron } from 'synod/cron';
import { setup } from 'xstate';

export const order = setup({
  types: { events: {} as { type: 'PAY' } },
  delays: { closing: deadline(() => Date.UTC(2100, 0)), night: cron('0 3 * * *', { timeZone: 'UTC' }) },
}).createMachine({
  id: 'order',
  initial: 'cart',
  states: {
    cart: {
      on: { PAY: 'paid' },
      after: { closing: { guard: ({ event }) => dueAt(event)!.toFixed() !== '', target: 'closed' } },
    },
    paid: { after: { night: 'closed' } },
    closed: { type: 'final' },
  },
});`;

const ROWS = `export const table = new Map();
export const rows = {
  load: (id) => table.get(id),
  save: (id, { snapshot }, revision) =>
    table.get(id)?.revision === revision && !!table.set(id, { snapshot, revision: (revision ?? 0) + 1 }),
};`;

/** A program that pays an order, with further options of `storedMachine`. */
const payment = (options = '') => `import { storedMachine } from 'synod/stored';
import { order } from './order.js';
import { rows } from './rows.js';

const orders = storedMachine({ machine: order, ...rows, ${options} });
await orders.create('17');
const state = (await orders.send('17', { type: 'PAY' })).snapshot.value;`;

const FILES = {
  'order.ts': ORDER,
  'order.js': ORDER.replace(/^ {2}types.*\n/m, '').replace(')!.', ').'),
  'rows.js': ROWS,
  'server.js': `${payment()}
    import { testRows } from 'synod/stored/test';
    import { table } from './rows.js';
    await testRows({ machine: order, ...rows, remove: (id) => table.delete(id) });
    console.log(state);`,
};

/** A machine that needs a module of versions, and a server that shows its context. */
const CART_FILES = {
  'cart.ts': `import { setup } from 'xstate';
    export const cart = setup({ types: { context: {} as { items: string[] } } }).createMachine({
      context: () => ({ items: [] }),
    });`,
  'carts.js': `import { storedMachine } from 'synod/stored';
    import { cart } from './cart.ts';
    import { versions } from './cart.versions.ts';
    import { rows } from './rows.js';
    const carts = storedMachine({ machine: cart, ...versions, ...rows });
    export default async () => Response.json((await carts.create('17')).snapshot.context);`,
};

const page = await readFile(join(ROOT, 'packages/docs/book/small-package.md'), 'utf8');
const [INSTALL = '', DEPLOY = '', SHAPE = ''] = page.match(/(?<=^```sh\n).*?(?=^```$)/gms) ?? [];

const open = useBrowser();
let app: string;
const run = (command: string, folder = app) => runInCleanShell(folder, 'sh', '-ec', command);

/** Starts Vite's dev server in the app, and returns its address. */
async function startVite(): Promise<string> {
  const port = await freeLoopbackPort();
  const url = `http://127.0.0.1:${port}`;
  const args = ['node_modules/vite/bin/vite.js', '--host', '127.0.0.1', '--port', `${port}`, '--strictPort'];
  const vite = spawn(process.execPath, args, { cwd: app, env: { PATH: process.env.PATH }, stdio: 'ignore' });
  onTestFinished(async () => {
    if (vite.kill('SIGKILL')) await once(vite, 'exit');
  });
  await expect.poll(() => fetch(`${url}/@vite/client`).then(({ ok }) => ok)).toBe(true);
  return url;
}

async function write(folder: string, files: Record<string, string>): Promise<void> {
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
}

// The app begins with the full package, as one does that switches.
beforeAll(async () => {
  app = await mkdtemp(join(tmpdir(), 'synod-small-'));
  await write(app, { ...FILES, 'package.json': '{ "name": "app", "type": "module" }' });
  const full = await packTarballInto(app);
  await run(`npm install ${full} xstate@5 && npm install --save-dev vitest@5 vite@8 @types/node@26`);
  await run(INSTALL.replace('/path/to/synod-VERSION.tgz', full).replaceAll('VERSION', VERSION));
  await write(app, CART_FILES);
  await run(SHAPE);
}, 1_200_000);

afterAll(() => rm(app, { recursive: true, force: true }));

it('a server installs less than 5 MB without scripts, and runs a stored machine', async () => {
  const server = await emptyDirectory();
  for (const file of [SMALL, 'package.json', 'package-lock.json']) await copyFile(join(app, file), join(server, file));
  await write(server, FILES);
  await run(DEPLOY, server);
  expect(await run('node server.js', server)).toBe('paid\n');
  for (const file of [...Object.keys(CART_FILES), 'cart.versions.ts'])
    await copyFile(join(app, file), join(server, file));
  await write(server, { 'cart-server.js': "import get from './carts.js';\nconsole.log(await (await get()).text());" });
  expect(await run('node cart-server.js', server)).toBe('{"items":[]}\n');

  const installed = JSON.parse(await readFile(join(server, 'node_modules/.package-lock.json'), 'utf8')).packages;
  const names = ['@standard-schema/spec', 'croner', 'synod', 'xstate'];
  expect(Object.keys(installed)).toEqual(names.map((name) => `node_modules/${name}`));
  expect(Object.values(installed).filter((each) => Object(each).hasInstallScript)).toEqual([]);
  const entries = await readdir(join(server, 'node_modules'), { recursive: true, withFileTypes: true });
  const files = await Promise.all(
    entries.filter((each) => each.isFile()).map((each) => stat(join(each.parentPath, each.name))),
  );
  expect(files.reduce((sum, { size }) => sum + size, 0) / 1e6).toBeLessThan(LARGEST_MB);

  // This flag selects the CommonJS build, as Jest does.
  const paths = ['synod', 'synod/cron', 'synod/stored', 'synod/stored/test'];
  const required = `${JSON.stringify(paths)}.map((path) => require(path) && require.resolve(path).slice(-4)).join('')`;
  const loaded = await runInCleanShell(server, 'node', '--no-experimental-require-module', '--print', required);
  expect(loaded).toBe(`${'.cjs'.repeat(4)}\n`);
});

it('a path for servers is missing in development too', async () => {
  await expect(run(`node --eval "import('synod/entities')"`)).rejects.toThrow('ERR_PACKAGE_PATH_NOT_EXPORTED');
});

it('each path has the names of the full package', async () => {
  await write(app, {
    'names.js': `import small from 'synod/package.json' with { type: 'json' };
      const namesOf = async (path) => Object.keys(await import(path)).join();
      // The wrappers for React need that library.
      for (const path of Object.keys(small.exports).filter((each) => !/json$|react$/.test(each)))
        console.log(path, (await namesOf('synod' + path.slice(1))) === (await namesOf('synod-tools' + path.slice(1))));`,
  });
  const lines = (await run('node --no-warnings names.js')).trim().split('\n');
  expect(lines).toEqual(expect.arrayContaining(['. true', './vite true', './testgen/play true']));
  expect(lines.filter((line) => !line.endsWith(' true'))).toEqual([]);
});

it('check passes the machine, and the tests of generate pass', async () => {
  await run('npx --no -- synod check order.ts');
  await run('npx --no -- synod generate order.ts --out order.test.ts');
  await run('npx vitest run --reporter=json --outputFile=report.json');
  const { numPassedTests, numFailedTests } = JSON.parse(await readFile(join(app, 'report.json'), 'utf8'));
  expect([numPassedTests > 1, numFailedTests]).toEqual([true, 0]);
  expect(await readFile(join(app, 'order.test.ts'), 'utf8')).toContain('3 of 3 transitions');
});

it('the declarations of both packages compile', async () => {
  await write(app, {
    'types.ts': `import { storedMachine } from 'synod/stored';
      import { testRows } from 'synod/stored/test';
      import { checkMachine } from 'synod/testgen';
      import { order } from './order.ts';
      const rows = { machine: order, load: () => undefined, save: () => true };
      // @ts-expect-error
      void storedMachine(rows).send('17', { type: 'PAID' });
      // @ts-expect-error
      void testRows(rows);
      // @ts-expect-error
      void checkMachine();`,
  });
  const options = '--noEmit --strict --module nodenext --allowImportingTsExtensions --types node';
  expect(await run(`npx --no -- tsc ${options} types.ts cart.versions.ts || true`)).toBe('');
});

it('serveApp records an edit of the machine with the command of the full package', async () => {
  const { 'cart.ts': cart } = CART_FILES;
  const module = await readFile(join(app, 'cart.versions.ts'), 'utf8');
  onTestFinished(() => write(app, { 'cart.ts': cart, 'cart.versions.ts': module }));
  await write(app, {
    'vite.config.js': "import { serveApp } from 'synod/vite';\nexport default { plugins: [serveApp('carts.js')] };",
  });
  const url = await startVite();
  const context = async () => (await fetch(`${url}/api/`)).text();
  expect(await context()).toBe('{"items":[]}');
  await write(app, { 'cart.ts': cart.replace('string[]', '$&; tip: number').replace('items: []', '$&, tip: 0') });
  await expect.poll(context, { timeout: 60_000 }).toBe('{"items":[],"tip":0}');
});

it("Vite's plugin shows the steps of a stored machine, and leaves the inspector out of a build", async (context) => {
  await write(app, {
    'vite.config.js': "import { synod } from 'synod/vite';\nexport default { plugins: [synod()] };",
    'index.html': '<body><script type="module" src="/page.js"></script></body>',
    'page.js': `import { createSynodInspector } from 'synod/inspector/xstate';
      ${payment("inspect: createSynodInspector({ name: 'shop' })")}
      document.body.append(state);`,
  });
  await run('npx vite build');
  expect(await run('cat dist/assets/*.js')).not.toContain('WebSocket');

  const url = await startVite();
  await (await open(context, url)).page.getByText('paid').waitFor();
  await (await open(context, `${url}/__synod/`)).page.getByText('PAY').first().waitFor();
});
