import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { createHttpCluster, request, until } from '@synod/test-support/kv/http-cluster';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ConnectionLimits, limitConnections } from '../src/http/connections.ts';

interface Limits extends Partial<ConnectionLimits> {
  readonly requestTimeout?: number;
}

async function serve(listener: RequestListener, limits: Limits): Promise<Server> {
  const { requestTimeout = 60_000, maxConnections = 100, stalledMs = 60_000 } = limits;
  const server = createServer({ headersTimeout: requestTimeout, requestTimeout, connectionsCheckingInterval: 10 });
  limitConnections(server, { maxConnections, stalledMs });
  server.on('request', listener);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return server;
}

/** Sends `bytes`, and then neither sends nor reads anything. */
async function silent(server: Server, bytes = ''): Promise<void> {
  const accepted = once(server, 'connection');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  socket.on('error', () => {});
  socket.pause();
  socket.write(bytes);
  await accepted;
}

const count = (server: Server): Promise<number> =>
  new Promise((resolve) => server.getConnections((_, connections) => resolve(connections)));

const GET = 'GET / HTTP/1.1\r\nHost: localhost\r\n';

describe('a connection ends', () => {
  it.each([
    ['that never says a word', ''],
    ['that stops in its headers', GET],
    ['that stops in its body', `${GET}Content-Length: 5\r\n\r\nab`],
    ['that sends no HTTP', 'nonsense\r\n\r\n'],
  ])('with a client %s, even if that client never closes it', async (_, bytes) => {
    const server = await serve((incoming) => incoming.resume(), { requestTimeout: 50 });
    await silent(server, bytes);
    await until(async () => (await count(server)) === 0);
  });

  it('if its client does not read the response', async () => {
    const server = await serve((_, outgoing) => outgoing.end(Buffer.alloc(50_000_000)), { stalledMs: 50 });
    await silent(server, `${GET}\r\n`);
    await until(async () => (await count(server)) === 0);
  });

  it('only after the response, even if the handler takes longer than stalledMs', async () => {
    const late: RequestListener = (_, outgoing) => outgoing.once('timeout', () => outgoing.end('late'));
    const server = await serve(late, { stalledMs: 50 });
    const { port } = server.address() as AddressInfo;
    expect((await request(`http://127.0.0.1:${port}`, { path: '/' })).text).toBe('late');
  });

  it('at the connection limit, if it has been idle longest and has no request in progress', async () => {
    const waiting: (() => void)[] = [];
    const server = await serve((_, outgoing) => waiting.push(() => outgoing.end('served')), { maxConnections: 3 });
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const first = request(url, { path: '/' });
    await until(() => waiting.length === 1);
    for (let more = 0; more < 10; more++) await silent(server);
    const last = request(url, { path: '/' });
    await until(() => waiting.length === 2);
    for (const finish of waiting) finish();
    expect([(await first).text, (await last).text]).toEqual(['served', 'served']);
  });
});

it('a request whose body arrives slowly keeps no other from being served', async () => {
  const http = await createHttpCluster({}, { maxRequests: 1 });
  onTestFinished(() => http.stop());
  const url = http.urls[0] as string;
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  socket.write('PUT /v1/kv/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\na');
  expect(`${(await once(socket, 'data'))[0]}`).toMatch(/^HTTP\/1.1 100 /);
  expect((await request(url, { method: 'PUT', path: '/v1/kv/quick', body: 'x' })).status).toBe(201);
  socket.write('b');
  expect(`${(await once(socket, 'data'))[0]}`).toMatch(/^HTTP\/1.1 201 /);
  expect((await http.cluster.node('n1').get('slow'))?.value).toBe('ab');
});
