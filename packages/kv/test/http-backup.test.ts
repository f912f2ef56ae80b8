import { EventEmitter, once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createHttpCluster, expectProblem, type HttpCluster, request } from '@synod/test-support/kv/http-cluster';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { readKvBackup } from '../src/backup/read.ts';
import type { ApiAccessControl } from '../src/http/access.ts';
import { createKvApp } from '../src/http/app.ts';
import { RequestLimiter } from '../src/http/load.ts';
import { UNRESTRICTED_USER } from '../src/http/users.ts';
import { createKvClient } from '../src/index.ts';

let http: HttpCluster;
let url: string;

beforeAll(async () => {
  http = await createHttpCluster();
  url = http.servers.n2?.url as string;
  await http.cluster.node('n1').put('a/ä', 'x');
});
afterAll(() => http.stop());

describe('GET /v1/backup', () => {
  it('sends the store as JSON Lines', async () => {
    const answer = await request(url, { path: '/v1/backup' });
    expect(answer).toMatchObject({ status: 200, headers: { 'content-type': 'application/x-ndjson' } });
    const [header, entry] = answer.text.split('\n').map((line) => line && JSON.parse(line));
    expect(header).toEqual({ format: 'synod-kv-backup', version: 2, revision: expect.any(Number), keys: 1 });
    expect(entry).toEqual({ key: 'a/ä', ...(await http.cluster.node('n1').get('a/ä')) });
    expect(await request(url, { method: 'HEAD', path: '/v1/backup' })).toMatchObject({ status: 200, text: '' });
  });

  it('rejects unknown query parameters and methods', async () => {
    expect(expectProblem(await request(url, { path: '/v1/backup?key=a' })).code).toBe('KV_QUERY_INVALID');
    const written = await request(url, { method: 'PUT', path: '/v1/backup', body: '' });
    expect([expectProblem(written).code, written.headers.allow]).toEqual(['KV_METHOD_NOT_ALLOWED', 'GET, HEAD']);
  });

  it('streams at most four backups at once, and frees a slot when one is read or cancelled', async () => {
    const app = createKvApp({
      node: http.cluster.node('n1'),
      load: new RequestLimiter(8),
      access: { checkStream() {}, userOf: () => UNRESTRICTED_USER } as unknown as ApiAccessControl,
      health: { check: () => expect.unreachable() },
      maxWatches: 1,
      heartbeatMs: 1_000,
      signal: new AbortController().signal,
      onError: (error) => expect.unreachable(String(error)),
      serveKey: () => expect.unreachable(),
    });
    const backup = async () => app.request('/v1/backup', {}, { incoming: {}, outgoing: new EventEmitter() });
    const [first, second, ...others] = await Promise.all([backup(), backup(), backup(), backup()]);
    expect(await (await backup()).json()).toMatchObject({ status: 503, code: 'KV_BUSY' });
    await first?.body?.cancel();
    await second?.text();
    const later = await Promise.all([backup(), backup()]);
    expect([...others, ...later].map(({ status }) => status)).toEqual([200, 200, 200, 200]);
    expect((await backup()).status).toBe(503);
  });
});

describe("a client's backup", () => {
  /** A server that responds as `listener` says. */
  async function serving(listener: (response: ServerResponse) => void): Promise<string> {
    const server = createServer((_, response) => listener(response)).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    onTestFinished(() => server.closeAllConnections());
    await once(server, 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  it('fails over to the next endpoint if a node has no leader', async () => {
    const leaderless = JSON.stringify({ code: 'KV_NO_LEADER', detail: 'Found no leader', definite: true });
    const cutOff = await serving((response) => response.writeHead(503).end(leaderless));
    const client = createKvClient({ endpoints: [cutOff, ...http.urls] });
    const { state } = await readKvBackup(client.backup());
    expect(state.get('a/ä')).toEqual(await client.get('a/ä'));
  });

  it.each<[string, (response: ServerResponse) => void]>([
    ['breaks off', (response) => setImmediate(() => response.destroy())],
    ['closes its response', (response) => response.end()],
    ['falls silent', () => {}],
  ])('fails if the node %s before the end', async (_, goOn) => {
    const url = await serving((response) => {
      response.write('{"format":"synod-kv-backup"');
      goOn(response);
    });
    const client = createKvClient({ endpoints: [url], idleTimeoutMs: 50 });
    const reading = (async () => {
      for await (const chunk of client.backup()) expect(chunk.length).toBeGreaterThan(0);
    })();
    await expect(reading).rejects.toMatchObject({ code: 'KV_UNREACHABLE', definite: true });
  });
});
