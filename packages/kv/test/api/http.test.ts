/** @module-tag slow */

import { Validator } from '@seriousme/openapi-schema-validator';
import {
  createHttpCluster,
  expectProblem,
  type HttpCluster,
  request,
  until,
} from '@synod/test-support/kv/http-cluster';
import { firstValueFrom } from 'rxjs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { KvTransaction } from '../../src/api.ts';
import { createKvClient, createKvServer, type KvUsers } from '../../src/index.ts';
import { EXPECTED_CLIENT_RESULTS, exerciseClient } from './daily.ts';
import { judged, type OpenApi } from './openapi.ts';
import { numbered, puts } from './stores.ts';

const patient = { timeoutMs: 60_000, tryTimeoutMs: 30_000 };

/** Makes all nodes apply more changes than they keep. */
async function outdate({ urls, cluster }: HttpCluster, prefix: string): Promise<void> {
  const client = createKvClient({ endpoints: urls, ...patient });
  for (const half of ['a', 'b']) await client.transact({ success: puts(numbered(prefix + half, 128)) });
  const { count } = await client.list({ limit: 0 });
  await until(() => cluster.nodes.every((node) => node.status().keys === count));
}

function testApi(shards: number): void {
  let http: HttpCluster;
  let url: string;
  beforeAll(async () => {
    http = await createHttpCluster({ shards, node: { maxChanges: 32 } });
    url = http.urls[0] as string;
  });
  afterAll(() => http.stop());

  it("serves a valid OpenAPI document that matches a client's requests and their responses", async () => {
    const document = (await (await fetch(`${url}/v1/openapi.json`)).json()) as OpenApi;
    const validator = new Validator();
    expect([await validator.validate({ ...structuredClone(document) }), validator.version]).toEqual([
      { valid: true },
      '3.1',
    ]);
    const judge = judged(document);
    const client = createKvClient({ endpoints: http.urls, fetch: judge.fetch, ...patient });
    expect(await exerciseClient(client, 'daily/')).toEqual(EXPECTED_CLIENT_RESULTS);
    await client.status();
    for await (const _ of client.backup());
    const others = ['/v1/openapi.json', '/v1/health/live', '/v1/diagnostics', '/metrics', '/v1/members'];
    for (const path of others) await (await judge.fetch(url + path)).text();
    await (await judge.fetch(`${url}/v1/comparisons`, { method: 'POST' })).text();
    await until(async () => (await judge.fetch(`${url}/v1/health`)).ok);
    expect(judge.faults).toEqual([]);
    const changeNodes = ([path, method]: string[]) =>
      /^\/v1\/(members|shards)/.test(path as string) && (method === 'post' || path !== '/v1/members');
    const untried = Object.entries(document.paths)
      .flatMap(([path, methods]) =>
        Object.entries(methods).map(([method, { operationId }]) => [path, method, operationId]),
      )
      .filter((operation) => !judge.succeeded.has(operation[2] as string) && !changeNodes(operation));
    expect(untried).toEqual([]);
  });

  it('receives requests at the leader of their key, also after a leader change', {
    tags: 'exhaustive',
  }, async () => {
    const own = await createHttpCluster({ shards });
    onTestFinished(() => own.stop());
    let last = '';
    const noting: typeof fetch = (target, init) => {
      if (init?.method === 'PUT') last = new URL(target as string).origin;
      return fetch(target, init);
    };
    const client = createKvClient({ endpoints: own.urls, fetch: noting, ...patient });
    const reaches = async (key: string, asked: string) => {
      await client.put(key, 'x');
      const { leader } = own.cluster.node(asked).locate(key);
      return leader !== null && last === own.servers[leader]?.url && leader;
    };
    for (const key of numbered('k', 8)) await until(() => reaches(key, 'n1'));
    const leader = await until(() => reaches('k', 'n1'));
    await own.servers[leader]?.stop();
    await own.cluster.kill(leader);
    expect(await until(() => reaches('k', leader === 'n1' ? 'n2' : 'n1'))).not.toBe(leader);
  });

  it('loses and repeats no change of a transaction when the connection breaks after each event', async () => {
    const breaking: typeof fetch = async (target, init) => {
      const response = await fetch(target, init);
      let text = '';
      for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
        text += chunk;
        if (text.split('\n\n').length > 2) break;
      }
      return new Response(`${text.split('\n\n', 2).join('\n\n')}\n\n`);
    };
    const client = createKvClient({ endpoints: http.urls, ...patient });
    const { position } = await client.list({ prefix: 'cut/' });
    const keys = numbered('cut/', 5);
    await client.transact({ success: puts(keys) });
    const seen: string[] = [];
    const broken = createKvClient({ endpoints: http.urls, fetch: breaking, ...patient });
    const watch = broken.watch({ prefix: 'cut/' }, position).subscribe(({ key }) => seen.push(key));
    onTestFinished(() => watch.unsubscribe());
    await until(() => seen.length >= keys.length);
    expect(seen.sort()).toEqual(keys);
  });

  it('advances the position of a watch while other keys change, so that it can resume on another node', async () => {
    const node = http.cluster.node('n1');
    const server = createKvServer({ node });
    await server.start();
    onTestFinished(() => server.stop());
    let isConnected = false;
    const noting: typeof fetch = async (...request) => {
      const response = await fetch(...request);
      isConnected = true;
      return response;
    };
    const quiet = createKvClient({ endpoints: [server.url, url], fetch: noting, ...patient });
    const change = firstValueFrom(quiet.watch({ prefix: 'quiet/' }));
    await until(() => isConnected);
    await outdate(http, 'busy/');
    await server.stop();
    await createKvClient({ endpoints: http.urls, ...patient }).put('quiet/a', 'x');
    expect(await change).toMatchObject({ key: 'quiet/a' });
  });

  it('tells a watch that its changes are no longer known', async () => {
    const client = createKvClient({ endpoints: http.urls, ...patient });
    const { position } = await client.list({ prefix: 'old/' });
    await outdate(http, 'old/');
    const watch = client.watch({ prefix: 'old/' }, position);
    await expect(firstValueFrom(watch)).rejects.toMatchObject({ code: 'KV_COMPACTED' });
    // This watch has missed nothing.
    await client.put('none/a', 'x');
    expect(await firstValueFrom(client.watch({ prefix: 'none/' }, position))).toMatchObject({ key: 'none/a' });
  });

  it('returns a position to watch from with each read, however old the key is', async () => {
    const client = createKvClient({ endpoints: http.urls, ...patient });
    await client.put('aged', '1');
    await client.put('deleted', '1');
    await client.delete('deleted');
    await outdate(http, 'later/');
    const positions: [string, string | undefined][] = [
      ['aged', (await client.get('aged'))?.position],
      ['aged', (await client.transact({ success: [{ type: 'get', key: 'aged' }] })).position],
    ];
    await client.get('deleted', { onPosition: (position) => positions.push(['deleted', position]) });
    for (const key of ['aged', 'deleted']) await client.put(key, '2');
    const changes = positions.map(([key, position]) => firstValueFrom(client.watch({ key }, position ?? 'missing')));
    expect((await Promise.all(changes)).map(({ value }) => value)).toEqual(['2', '2', '2']);
  });

  it.each([
    [400, 'KV_QUERY_INVALID', 'GET /v1/keys?limit=many'],
    [400, 'KV_QUERY_INVALID', 'GET /v1/keys?prefx=a'],
    [400, 'KV_QUERY_INVALID', 'DELETE /v1/keys'],
    [400, 'KV_QUERY_INVALID', 'PUT /v1/kv/a?ttlMs=5'],
    [400, 'KV_QUERY_INVALID', 'GET /v1/leases/x'],
    [400, 'KV_POSITION_INVALID', 'GET /v1/watch?prefix=&after=1.2'],
    [400, 'KV_REQUEST_INVALID', 'POST /v1/transactions {"success":'],
    [400, 'KV_REQUEST_INVALID', 'POST /v1/transactions {"compare":[{"key":"a"}]}'],
    [400, 'KV_REQUEST_INVALID', 'POST /v1/leases {"ttl":10}'],
    [404, 'KV_LEASE_NOT_FOUND', 'POST /v1/leases/999999/renew'],
    [404, 'KV_LEASE_NOT_FOUND', 'PUT /v1/kv/a?lease=999999'],
    [405, 'KV_METHOD_NOT_ALLOWED', 'PUT /v1/leases/1'],
  ])('answers %i %s to %s', async (status, code, line) => {
    const [method, path, body] = line.split(' ') as [string, string, string];
    const answer = await request(url, { method, path, body });
    expect([answer.status, expectProblem(answer).code]).toEqual([status, code]);
  });

  it('enforces rights by prefix for lists, transactions and leases', async () => {
    const token = (name: string) => `token-of-${name}-0123456789`;
    const user = (name: string, rights: object) => ({ [name]: { tokens: [token(name)], ...rights } });
    const others = {
      ...user('guest', { read: ['cart/'] }),
      ...user('rival', { write: [''] }),
      ...user('root', { admin: [''] }),
    };
    const users: KvUsers = { ...others, ...user('shop', { read: ['config/'], write: ['cart/', 'own/'] }) };
    const server = createKvServer({ node: http.cluster.node('n1'), users, log: false });
    await server.start();
    onTestFinished(() => server.stop());
    const as = (name: string) => createKvClient({ endpoints: [server.url], token: token(name), ...patient });
    const shop = as('shop');
    const guest = as('guest');
    const rival = as('rival');
    const root = as('root');
    const { id } = await shop.grantLease(600_000);
    await shop.transact({
      compare: [{ key: 'config/a', exists: false }],
      success: puts(['cart/a', 'own/a'], { lease: id }),
    });
    const reading: KvTransaction = { success: [{ type: 'get', key: 'cart/a' }] };
    expect((await guest.transact(reading)).results).toMatchObject([{ entry: { lease: id } }]);
    expect([await rival.listLeases(), await shop.listLeases()]).toEqual([[], [{ id, ttlMs: 600_000 }]]);
    server.rotate({ users: { ...others, ...user('shop', { read: ['config/'], write: ['cart/'] }) } });
    for (const forbidden of [
      () => shop.list(),
      () => shop.list({ prefix: 'cart' }),
      () => shop.deletePrefix('config/'),
      () => shop.transact({ compare: [{ key: 'secret', value: 'guess' }] }),
      () => shop.transact({ failure: [{ type: 'get', key: 'secret' }] }),
      () => shop.transact({ failure: [{ type: 'delete', key: 'config/a' }] }),
      () => shop.revokeLease(id),
      () => guest.grantLease(1_000),
      () => rival.put('cart/b', 'x', { lease: id }),
      () => rival.transact({ success: puts(['cart/b'], { lease: id }) }),
      () => rival.getLease(id),
      () => rival.renewLease(id),
      () => rival.revokeLease(id),
    ])
      await expect(forbidden(), String(forbidden)).rejects.toMatchObject({ code: 'KV_FORBIDDEN', definite: true });
    expect(await shop.getLease(id)).toMatchObject({ keys: ['cart/a'], owner: 'shop' });
    await root.revokeLease(id);
    expect(await shop.list({ prefix: 'cart/' })).toMatchObject({ count: 0 });
  });
}

describe('the API of a store with one shard', () => testApi(1));
describe('the API of a store with four shards', { tags: 'exhaustive' }, () => testApi(4));
