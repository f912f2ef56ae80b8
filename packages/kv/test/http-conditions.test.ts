/** @module-tag slow */

import { createHttpCluster, expectProblem, type HttpCluster, request } from '@synod/test-support/kv/http-cluster';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { createKvServer, type KvNode } from '../src/index.ts';

let http: HttpCluster;
let url: string;

beforeAll(async () => {
  http = await createHttpCluster();
  url = http.servers.n1?.url as string;
});
afterAll(() => http.stop());

/** Headers for a key whose revision is `now`, after it was `before`. */
type Condition = (now: number, before: number) => Record<string, string>;

/** Writes the key twice. Returns the headers of `condition`. */
async function prepare(key: string, condition: Condition): Promise<Record<string, string>> {
  const { revision: before } = await http.cluster.node('n1').put(key, '1');
  const { revision: now } = await http.cluster.node('n1').put(key, '2');
  return condition(now, before);
}

describe('conditions (RFC 9110, 13.1)', () => {
  it.each<[status: number, read: number, title: string, Condition]>([
    [200, 200, 'If-Match: *', () => ({ 'if-match': '*' })],
    [200, 200, 'If-Match lists the revision', (now, before) => ({ 'if-match': `"${before}", "a,b",, "${now}"` })],
    [412, 412, 'If-Match lists others', (_, before) => ({ 'if-match': `"${before}", "a"` })],
    [412, 412, 'If-Match compares strongly', (now) => ({ 'if-match': `W/"${now}"` })],
    [412, 412, 'If-Match names no revision', () => ({ 'if-match': `"${'9'.repeat(16)}"` })],
    [412, 304, 'If-None-Match: *', () => ({ 'if-none-match': '*' })],
    [412, 304, 'If-None-Match lists the revision', (now) => ({ 'if-none-match': `"a", "${now}"` })],
    [412, 304, 'If-None-Match compares weakly', (now) => ({ 'if-none-match': `W/"${now}"` })],
    [200, 200, 'If-None-Match lists others', (_, before) => ({ 'if-none-match': `"${before}", "a"` })],
    [200, 200, 'both hold', (now, before) => ({ 'if-match': `"${now}"`, 'if-none-match': `"${before}"` })],
    [412, 304, 'one of two does not hold', (now) => ({ 'if-match': `"${now}"`, 'if-none-match': `"${now}"` })],
  ])('give status %i for a write and %i for a read: %s', async (write, read, title, condition) => {
    const path = `/v1/kv/${encodeURIComponent(title)}`;
    const headers = await prepare(title, condition);
    expect((await request(url, { path, headers })).status).toBe(read);
    expect((await request(url, { method: 'HEAD', path, headers })).status).toBe(read);
    expect((await request(url, { method: 'PUT', path, headers, body: '3' })).status).toBe(write);
    expect((await http.cluster.node('n1').get(title))?.value).toBe(write === 200 ? '3' : '2');
    const again = await prepare(title, condition);
    expect((await request(url, { method: 'DELETE', path, headers: again })).status).toBe(write);
    expect(await http.cluster.node('n1').get(title)).toEqual(write === 200 ? null : expect.anything());
  });

  it('are evaluated for a key that does not exist', async () => {
    const put = (headers: Record<string, string>) =>
      request(url, { method: 'PUT', path: '/v1/kv/new', headers, body: 'x' });
    expect(expectProblem(await put({ 'if-match': '*' })).details).toEqual({ revision: 0 });
    expect((await put({ 'if-match': '"1", "2"' })).status).toBe(412);
    expect((await request(url, { path: '/v1/kv/new', headers: { 'if-match': '*' } })).status).toBe(404);
    expect((await put({ 'if-none-match': '"1", "2"' })).status).toBe(201);
  });

  it('are checked against the revision that the write replaces, despite concurrent writes', async () => {
    const node = http.cluster.node('n1');
    const { revision } = await node.put('raced', 'first');
    // Another client always writes between the reading of the revision and the write.
    const get: KvNode['get'] = async (key) => {
      const entry = await node.get(key);
      await node.put(key, 'other');
      return entry;
    };
    const server = createKvServer({ node: Object.assign(Object.create(node), { get, put: node.put.bind(node) }) });
    await server.start();
    onTestFinished(() => server.stop());
    const put = (match: string) =>
      request(server.url, { method: 'PUT', path: '/v1/kv/raced', headers: { 'if-match': match }, body: 'mine' });
    expect((await put(`"${revision}", "1"`)).status).toBe(412);
    expect((await node.get('raced'))?.value).toBe('other');
    expect((await put('*')).status).toBe(200);
    expect((await node.get('raced'))?.value).toBe('mine');
  });

  it("work through an app's node wrapper that has only the methods of the first release", async () => {
    const node = http.cluster.node('n2');
    const methods = ['get', 'put', 'delete', 'cas', 'openSession', 'watch', 'status', 'close'] as const;
    const bound = Object.fromEntries(methods.map((name) => [name, node[name].bind(node)]));
    const server = createKvServer({ node: { ...bound, node: 'n2', revision: 0, leader$: node.leader$ } as never });
    await server.start();
    onTestFinished(() => server.stop());
    const path = '/v1/kv/wrapped';
    const headers = { 'if-none-match': '*' };
    const put = () => request(server.url, { method: 'PUT', path, headers, body: 'mine' });
    expect([(await put()).status, (await put()).status]).toEqual([201, 412]);
    expect((await request(server.url, { path })).text).toBe('mine');
    expect((await request(server.url, { path: '/v1/status' })).status).toBe(200);
  });

  it('are rejected if they list several revisions for a write with a sequence number', async () => {
    const { clientId } = JSON.parse((await request(url, { method: 'POST', path: '/v1/sessions' })).text);
    const session = { 'synod-client': `${clientId}`, 'synod-sequence': '1', 'synod-answered-below': '1' };
    const headers = await prepare('numbered', (now, before) => ({ ...session, 'if-match': `"${before}", "${now}"` }));
    const refused = await request(url, { method: 'PUT', path: '/v1/kv/numbered', headers, body: 'x' });
    expect(expectProblem(refused)).toMatchObject({ code: 'KV_HEADER_INVALID', details: { header: 'If-Match' } });
  });
});
