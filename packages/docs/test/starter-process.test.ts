/** @module-tag exhaustive */

// The starter app as a process: where it listens, how its instances connect, and how it stops.
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { Agent, type IncomingMessage, request } from 'node:http';
import { connect, createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { read } from '../src/pages.ts';
import { uninstall } from './support/project.ts';
import { shell } from './support/shell.ts';
import { SHOP, shopFolder } from './support/shop.ts';

afterAll(uninstall);

const ANN = { authorization: 'Bearer ann' };
const CHOSEN = 'DATA_FOLDER=data DEMO_SIGN_IN=on';
const lacksIpv6 = !Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'));

async function start(folder: string, variables = '') {
  const app = shell(folder, `unset DATABASE_URL LISTEN_ADDRESS\nPORT=0 ${variables} jiti server.ts`);
  const sign = /Process (\d+) serves (\S+:(\d+))\n/;
  expect(await app.shows(sign), app.output).toBe(true);
  const [, pid, url = '', port] = sign.exec(app.output) ?? [];
  return { app, url, port: Number(port), signal: () => process.kill(Number(pid), 'SIGTERM') };
}

const accepts = (host: string, port: number) =>
  new Promise<boolean>((resolve) => {
    const socket = connect(port, host, () => resolve(Boolean(socket.destroy()))).on('error', () => resolve(false));
  });

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '::1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  await once(server.close(), 'close');
  return port;
}

describe.skipIf(lacksIpv6)('the addresses of the starter', () => {
  it.for([
    ['', '127.0.0.1', ['127.0.0.1']],
    ['::1', '[::1]', ['::1']],
    ['[::1]', '[::1]', ['::1']],
    ['::', '[::]', ['127.0.0.1', '127.0.0.2', '::1']],
  ] as const)('with LISTEN_ADDRESS="%s", it listens on %s', async ([variable, printed, open]) => {
    const { url, port } = await start(await shopFolder(), `LISTEN_ADDRESS='${variable}'`);
    expect(url).toBe(`http://${printed}:${port}`);
    for (const host of ['127.0.0.1', '127.0.0.2', '::1'])
      expect(await accepts(host, port), host).toBe(open.some((each) => each === host));
  });

  it("with the image's variables, it listens on all addresses, and its health check follows PORT", async () => {
    const dockerfile = read(`${SHOP}/Dockerfile`);
    const { url, port } = await start(await shopFolder(), `${/^ENV (.*)/m.exec(dockerfile)?.[1]} PORT=0 ${CHOSEN}`);
    expect(url).toBe(`http://[::]:${port}`);
    const [, ...args] = JSON.parse(/^ +CMD (.*)/m.exec(dockerfile)?.[1] ?? '');
    expect(spawnSync(process.execPath, args, { env: { PORT: String(port) } }).status).toBe(0);
  });

  it.skipIf(lacksPostgres)('instances reach each other over IPv6, with and without brackets, and IPv4', async () => {
    const [folder, postgres] = await Promise.all([shopFolder(), startPostgres()]);
    const shared = `DATABASE_URL=${postgres.url} CLUSTER_KEY=${'k'.repeat(32)}`;
    const urls = [];
    for (const address of ['::1', '[::1]', '127.0.0.1'])
      urls.push((await start(folder, `${shared} INSTANCE_ADDRESS='${address}' INSTANCE_PORT=${await freePort()}`)).url);
    await expectSharedOrders(urls);
  });
});

async function expectSharedOrders([first, ...others]: string[]): Promise<void> {
  for (let id = 0; id < 12; id++) {
    expect((await fetch(`${first}/api/orders/${id}`, { method: 'PUT', headers: ANN })).status).toBe(201);
    for (const url of others) expect((await fetch(`${url}/api/orders/${id}`, { headers: ANN })).status).toBe(200);
  }
}

it.for([
  ['DEMO_SIGN_IN=on', 'set DATABASE_URL'],
  ['DATA_FOLDER=data', 'Replace the sign-in'],
])('in production, the starter refuses to start with only %s', async ([variable, advice = '']) => {
  const app = shell(await shopFolder(), `NODE_ENV=production DATABASE_URL= ${variable} jiti server.ts`);
  expect([await app.status, app.output]).toEqual([1, expect.stringContaining(advice)]);
});

describe("the starter's dashboard", () => {
  it('opens on a computer for development, but not in production', async () => {
    expect((await start(await shopFolder())).app.output).toContain('dashboard');
    expect((await start(await shopFolder(), `NODE_ENV=production ${CHOSEN}`)).app.output).not.toContain('dashboard');
  });

  it.skipIf(lacksPostgres)('stays closed on instances that have only a database', async () => {
    const [folder, { url }] = await Promise.all([shopFolder(), startPostgres()]);
    const both = [await start(folder, `DATABASE_URL=${url}`), await start(folder, `DATABASE_URL=${url}`)];
    await expectSharedOrders(both.map((each) => each.url));
    for (const { app } of both) expect(app.output).not.toContain('dashboard');
  });
});

describe("the starter's shutdown", () => {
  // `/slow` answers on SIGUSR2, and then uses an entity. `/download` has begun its answer by then.
  const SERVER = `import { once } from 'node:events';
    import { Hono } from 'hono';
    import { streamText } from 'hono/streaming';
    import { api, orders } from './instance.ts';
    import { instance, listen } from './setup.ts';

    instance.system.beforeShutdown(() => console.log('hands over'));
    const app = new Hono().all('/api/orders/:id', (c) => api(c.req.raw));
    app.get('/slow', async (c) => {
      console.log('has begun');
      await once(process, 'SIGUSR2');
      return c.json((await orders.get('1').create({ id: '1', customer: 'ann' })).value);
    });
    app.get('/download', (c) => streamText(c, async (stream) => {
      await stream.write('first ');
      await once(process, 'SIGUSR2');
      await stream.write('last');
    }));
    listen(app, orders);`;

  async function serve() {
    const folder = await shopFolder();
    await writeFile(join(folder, 'server.ts'), SERVER);
    const { app, url, port, signal } = await start(folder);
    const agent = new Agent({ keepAlive: true });
    onTestFinished(() => agent.destroy());
    return {
      app,
      ask: (path: string, method = 'GET', body = '') =>
        new Promise<IncomingMessage>((resolve, reject) =>
          request(url + path, { agent, method, headers: ANN }, resolve)
            .on('error', reject)
            .end(body),
        ),
      async stop() {
        signal();
        await expect.poll(() => accepts('127.0.0.1', port), { interval: 5 }).toBe(false);
      },
      release: () => process.kill(Number(/Process (\d+)/.exec(app.output)?.[1]), 'SIGUSR2'),
    };
  }

  it('lets a running request finish with its entities, also after a second signal', async () => {
    const { app, ask, stop, release } = await serve();
    const answer = ask('/slow');
    await expect.poll(() => app.output).toContain('has begun');
    await stop();
    await stop();
    release();
    expect((await answer).headers.connection).toBe('close');
    expect([await text(await answer), await app.status]).toEqual(['"cart"', 0]);
  });

  it('answers a last request on a connection that was idle', async () => {
    const { app, ask, stop } = await serve();
    await text(await ask('/health'));
    await stop();
    const { statusCode, headers } = await ask('/api/orders/1', 'PUT');
    expect([statusCode, headers.connection, await app.status]).toEqual([201, 'close', 0]);
  });

  it('ends a live view in good order, and completes a download', async () => {
    const { app, ask, stop, release } = await serve();
    await text(await ask('/api/orders/1', 'PUT'));
    const view = text(await ask('/api/orders/-', 'POST', '{"ids":["1"]}'));
    const download = text(await ask('/download'));
    await stop();
    expect(await view).toMatch(/SYSTEM_STOPPED/);
    release();
    expect([await download, await app.status]).toEqual(['first last', 0]);
  });

  it('hands over and exits although a request and a stream never end', async () => {
    const { app, ask, stop } = await serve();
    const cut = Promise.allSettled([ask('/slow'), text(await ask('/download'))]);
    await expect.poll(() => app.output).toContain('has begun');
    await stop();
    expect([await app.status, app.output]).toEqual([0, expect.stringContaining('hands over')]);
    expect(await cut).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }]);
  });
});
