/** @module-tag exhaustive */

// Customers → the book's nginx → the starter → PostgreSQL, while a version with a migration replaces the instances.

import { readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { applyDiff } from '@synod/test-support/command/walkthrough';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import getPort from 'get-port';
import { afterAll, describe, expect, it, onTestFinished, type TestContext, vi } from 'vitest';
import { startLoad } from './support/load.ts';
import { uninstall } from './support/project.ts';
import { deployBlock, startProxy } from './support/proxy.ts';
import { shell } from './support/shell.ts';
import { edit, outputOf, shopFolder, startShop } from './support/shop.ts';

afterAll(uninstall);

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 60_000, interval: 50 });

/** A route that knows no keys, and whose 503 comes after its effect. */
const CARELESS_ROUTE = `app.post('/careless/:id', async (c) => {
  await orders.get(c.req.param('id')).send({ type: 'ADD', item: 'tea' }, { by: { id: 'ann' } });
  return c.text('unknown', 503);
});`;

async function versionOne(): Promise<string> {
  const folder = await shopFolder();
  const routes = `import { userOf } from './users.ts';\n${deployBlock('isTooNew')}\n${CARELESS_ROUTE}`;
  await edit(folder, 'server.ts', [/^listen\(/m, `${routes}\n$&`]);
  return folder;
}

async function versionTwo(): Promise<string> {
  const folder = await versionOne();
  await edit(folder, 'order.ts', [/\bcart\b/g, 'basket']);
  const command = shell(folder, 'synod shape');
  expect([await command.status, command.output]).toEqual([1, expect.stringContaining('with 1 question')]);
  const module = join(folder, 'order.versions.ts');
  await writeFile(module, applyDiff(await readFile(module, 'utf8'), deployBlock('cart: TODO')));
  await edit(folder, 'order.versions.ts', [/^throw .*/m, '']);
  // Like an app with further kinds, it needs time after it has taken its share of the orders.
  await edit(folder, 'server.ts', [/^listen\(/m, 'await new Promise((resolve) => setTimeout(resolve, 1_500));\n$&']);
  return folder;
}

async function prepare(context: TestContext, count: number) {
  const [one, two, postgres] = await Promise.all([versionOne(), versionTwo(), startPostgres()]);
  const ports = await Promise.all(Array.from({ length: count }, () => getPort({ host: '127.0.0.1' })));
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  return { one, two, ports, database: postgres.url, proxy: await startProxy(context, addresses) };
}

type Load = Awaited<ReturnType<typeof startLoad>>;

/** Waits for more requests, and until each live view has caught up. */
async function expectProgress(load: Load, state: string): Promise<void> {
  const enough = load.requests() + 500;
  await eventually(() => expect(load.requests() >= enough || load.failures.length > 0).toBe(true));
  expect(load.failures).toEqual([]);
  const stale = load.staleViews(state);
  let waiting = stale();
  await eventually(() => {
    waiting = waiting.filter((id) => stale().includes(id));
    expect(waiting).toEqual([]);
  });
}

/** `status` is that of a first try: 502 at a stopped instance, and 503 at an old one. */
async function expectNoFailure(load: Load, tries: () => string, status: 502 | 503): Promise<void> {
  await expectProgress(load, 'basket');
  await load.finish();
  expect(load.failures).toEqual([]);
  for (const method of ['GET', 'POST'])
    expect(tries(), 'what nginx has repeated').toMatch(RegExp(`${method} .*${status}.*200`));
}

/** Returns a function that runs the book's script in a folder. Packages are linked, and jiti stands in for tsx. */
async function bookScript(database: string, ports: readonly number[]) {
  const home = await emptyDirectory();
  const script = deployBlock('for port in')
    .replace('3001 3002', ports.join(' '))
    .replace(/^npm install.*\n/m, '')
    .replace('node --import tsx', 'jiti')
    .replaceAll('../', `${home}/`);
  onTestFinished(() => {
    for (const port of ports) process.kill(Number(readFileSync(join(home, `${port}.pid`), 'utf8')), 'SIGKILL');
  });
  const variable = deployBlock('export DATABASE_URL').replace(/postgres:\S+/, database);
  return (folder: string) => outputOf(folder, `export no_proxy='*' DEMO_SIGN_IN=on\n${variable}\n${script}`);
}

describe.skipIf(lacksPostgres)('a deployment with a migration fails no request', { timeout: 300_000 }, () => {
  it("with the book's script, which stops an instance before it starts the next", async (context) => {
    const { one, two, ports, database, proxy } = await prepare(context, 2);
    const deploy = await bookScript(database, ports);
    await deploy(one);
    const tryOut = deployBlock('-X PUT').replaceAll('http://127.0.0.1:8080', proxy.url);
    expect(await outputOf(one, `export no_proxy='*'\n${tryOut}`)).toMatch(/"state":"cart".*"state":"cart"/s);
    const load = await startLoad(proxy.url);
    await expectProgress(load, 'cart');
    await deploy(two);
    // The script may stop the last old instance before it has met a migrated order.
    await expectNoFailure(load, proxy.tries, 502);
  });

  it.for(['SIGTERM', 'SIGKILL'] as const)(
    'if each old one gets %s after a new one is healthy',
    async (signal, context) => {
      const { one, two, ports, database, proxy } = await prepare(context, 4);
      const olds = await Promise.all(ports.slice(0, 2).map((port) => startShop(one, database, { PORT: port })));
      const load = await startLoad(proxy.url);
      await expectProgress(load, 'cart');
      for (const [at, old] of olds.entries()) {
        const started = await startShop(two, database, { PORT: ports[2 + at] });
        for (const { url } of [started, old]) expect(await (await fetch(`${url}/health`)).text()).toBe('ok');
        await expectProgress(load, 'basket');
        expect(await old.kill(signal)).toBe(signal === 'SIGTERM' ? 0 : null);
      }
      await expectNoFailure(load, proxy.tries, 503);
    },
  );
});

it.skipIf(lacksPostgres)(
  'nginx finds the files of either version, and repeats no POST of a route without keys',
  { timeout: 120_000 },
  async (context) => {
    const { one, two, ports, database, proxy } = await prepare(context, 2);
    await outputOf(two, 'mkdir -p dist/assets\necho new > dist/assets/new.js');
    await Promise.all([one, two].map((folder, at) => startShop(folder, database, { PORT: ports[at] })));
    const call = (method: string, path: string) =>
      fetch(proxy.url + path, { method, headers: { authorization: 'Bearer ann' } });
    for (const _ of ports) expect(await (await call('GET', '/assets/new.js')).text()).toBe('new\n');
    expect((await call('PUT', '/api/orders/1')).status).toBe(201);
    expect((await call('POST', '/careless/1')).status).toBe(503);
    expect(await (await call('GET', '/api/orders/1')).json()).toMatchObject({ view: { items: ['tea'] } });
  },
);

it.skipIf(lacksPostgres)('a switch to WebSockets and back fails no request', { timeout: 300_000 }, async (context) => {
  const { one, ports, database, proxy } = await prepare(context, 2);
  const direct = { INSTANCE_ADDRESS: '127.0.0.1', INSTANCE_PORT: await getPort(), CLUSTER_KEY: 'k'.repeat(32) };
  let old = await startShop(one, database, { PORT: ports[0] });
  const load = await startLoad(proxy.url);
  await expectProgress(load, 'cart');
  for (const variables of [{ PORT: ports[1], ...direct }, { PORT: ports[0] }]) {
    const started = await startShop(one, database, variables);
    expect(await old.kill('SIGTERM')).toBe(0);
    old = started;
    await expectProgress(load, 'cart');
  }
  await load.finish();
  expect(load.failures).toEqual([]);
});
