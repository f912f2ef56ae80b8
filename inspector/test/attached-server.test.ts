import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { httpGet } from '@synod/test-support/inspector';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { attachInspector } from '../src/index.ts';
import { publishTrace } from '../src/publisher/publisher.ts';

const PASSWORD = 'correct:horse-battery-staple-äöü-123';
const basic = (password: string) => ({ authorization: `Basic ${Buffer.from(`ann:${password}`).toString('base64')}` });

async function start(password = PASSWORD) {
  const server = createServer(async (incoming, response) => response.end(`app ${await text(incoming)}`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const inspector = await attachInspector({ server, path: '/ops/', password });
  onTestFinished(async () => {
    await inspector.stop();
    server.close().closeAllConnections();
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  /** The status of a handshake behind a proxy for `https://shop.test`. */
  const watch = (headers: object, path = '/ops/watch') =>
    new Promise((resolve) =>
      new WebSocket(url + path, { headers: { host: 'shop.test', origin: 'https://shop.test', ...headers } })
        .on('open', () => resolve(101))
        .on('unexpected-response', (_, response) => resolve(response.resume().statusCode)),
    );
  const signIn = async () => {
    const proxied = { host: 'shop.test', 'x-forwarded-proto': 'https', ...basic(password) };
    return String((await httpGet(`${url}/ops/`, proxied)).headers['set-cookie']);
  };
  return { server, inspector, url, watch, signIn };
}

describe('attachInspector', () => {
  it('serves the page only with the password', async () => {
    const { url, watch } = await start();
    for (const headers of [{}, basic(''), basic(`${PASSWORD}x`), { authorization: 'Basic ?' }]) {
      for (const path of ['', 'index.html', 'value', '?token=']) {
        const refused = await httpGet(`${url}/ops/${path}`, headers);
        expect([refused.status, refused.headers['set-cookie']]).toEqual([401, undefined]);
      }
      expect(await watch(headers)).toBe(401);
    }
    expect((await httpGet(`${url}/ops/`, basic(PASSWORD))).body).toContain('<title>Synod inspector');
    expect((await httpGet(`${url}/ops`)).headers.location).toBe('/ops/');
  });

  it('gives a cookie that opens the WebSocket of each server with the same password, for 12 hours', async () => {
    const [first, second, other] = await Promise.all([start(), start(), start('x'.repeat(32))]);
    const [cookie = '', ...attributes] = (await first.signIn()).split('; ');
    expect(attributes).toEqual(['HttpOnly', 'SameSite=Strict', 'Path=/ops/', 'Secure']);
    expect([await second.watch({ cookie }), await other.watch({ cookie })]).toEqual([101, 401]);
    expect(await second.watch({ cookie: cookie.replace('=', '=9') })).toBe(401);
    const now = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 12 * 3_600_000 + 1);
    onTestFinished(() => now.mockRestore());
    expect(await second.watch({ cookie })).toBe(401);
  });

  it('refuses the WebSocket of another origin, and takes no publishers', async () => {
    const { watch, inspector } = await start();
    for (const origin of ['https://other.test', 'https://shop.test:8443', 'null'])
      expect(await watch({ ...basic(PASSWORD), origin })).toBe(403);
    expect(await watch({ authorization: `Bearer ${inspector.publisherToken}` }, '/ops/publish')).toBe(401);
  });

  it('has a publisher subscribe only for an open page', async () => {
    const { watch, inspector } = await start();
    const subscribe = vi.fn(() => ({ unsubscribe() {} }));
    const { publishUrl: url, publisherToken: token } = inspector;
    onTestFinished(publishTrace({ url, token, node: 'a', trace$: { subscribe } }).stop);
    await watch({});
    expect(subscribe).not.toHaveBeenCalled();
    await watch(basic(PASSWORD));
    await expect.poll(() => subscribe).toHaveBeenCalledOnce();
  });

  it('leaves the app its requests, also with an offer of HTTP/2, and its WebSockets', async () => {
    const { url, server, watch } = await start();
    const headers = { connection: 'Upgrade', upgrade: 'h2c' };
    const body = 'tea'.repeat(100_000);
    const answer = new Promise<IncomingMessage>((resolve) =>
      request(url, { method: 'POST', headers }, resolve).end(body),
    );
    expect(await text(await answer)).toBe(`app ${body}`);
    server.on('upgrade', (_, socket) => socket.end('HTTP/1.1 418 Teapot\r\n\r\n'));
    expect(await watch({}, '/chat')).toBe(418);
  });

  it.for([undefined, '/chat'])(
    'keeps its WebSocket from a WebSocketServer of the app with the path %s',
    async (path) => {
      const { server, watch } = await start();
      const chat = new WebSocketServer({ server, path });
      const paths: unknown[] = [];
      chat.on('connection', (socket, { url }) => {
        paths.push(url);
        socket.terminate();
      });
      expect([await watch(basic(PASSWORD)), await watch({}), await watch({}, '/chat')]).toEqual([101, 401, 101]);
      expect(paths).toEqual(['/chat']);
    },
  );

  it('gives the path back when it stops', async () => {
    const { url, server, inspector } = await start();
    await Promise.all([inspector.stop(), inspector.stop()]);
    expect((await httpGet(`${url}/ops/`)).body).toBe('app ');
    expect([server.listenerCount('request'), server.listenerCount('upgrade')]).toEqual([1, 0]);
  });

  it.for([{ password: 'short' }, { password: undefined }, { path: '/ops' }, { path: '/' }, { server: () => {} }])(
    'refuses invalid options (%#)',
    async (wrong) => {
      const options = { server: createServer(() => {}), path: '/ops/', password: PASSWORD, ...wrong };
      await expect(attachInspector(options as never)).rejects.toMatchObject({ code: 'OPTION_INVALID' });
    },
  );
});
