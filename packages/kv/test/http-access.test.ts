/** @module-tag slow */

import { createHash } from 'node:crypto';
import type { LogEntry } from '@synod/runtime';
import { KvTestCluster } from '@synod/test-support/kv/cluster';
import { expectProblem, request, sendRaw, until } from '@synod/test-support/kv/http-cluster';
import { createRunningClock } from '@synod/test-support/kv/running-clock';
import { createAuthority } from '@synod/test-support/transport/authority';
import { firstValueFrom, lastValueFrom } from 'rxjs';
import { Agent, fetch as undiciFetch } from 'undici';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createKvClient, createKvServer, type KvServerOptions, type KvUsers } from '../src/index.ts';

const tokenOf = (name: string) => `token-of-${name}-0123456789`;
const shop = { tokens: [tokenOf('shop')], read: ['config/'], write: ['cart/'] };
const users = {
  shop,
  guest: { tokens: [tokenOf('guest')], read: [''] },
  team: { tokens: [tokenOf('team')], admin: ['cart/'] },
  root: { tokens: [`sha256:${createHash('sha256').update(tokenOf('root')).digest('hex')}`], admin: [''] },
} satisfies KvUsers;

const clock = createRunningClock();
let cluster: KvTestCluster;
beforeAll(async () => {
  cluster = await KvTestCluster.create({ clock });
  await until(() => cluster.leader());
});
afterAll(() => cluster.stop().finally(clock.stop));

async function serve(options: Partial<KvServerOptions> = {}, at = 0) {
  const logged: LogEntry[] = [];
  const node = cluster.nodes[at] as KvServerOptions['node'];
  const server = createKvServer({ node, users, log: (entry) => logged.push(entry), ...options });
  await server.start();
  onTestFinished(() => server.stop());
  const ask = (user: string, line: string, headers = {}) => {
    const [method, path] = line.split(' ') as [string, string];
    return request(server.url, { method, path, headers: { authorization: `Bearer ${tokenOf(user)}`, ...headers } });
  };
  const client = (user: string) => createKvClient({ endpoints: [server.url], token: tokenOf(user) });
  return { server, logged, ask, client };
}

const refusal = (code: string, text = '') => ({ code, message: expect.stringContaining(text) });

describe('users with tokens', () => {
  it('an unauthenticated client is refused on every route, changes nothing, and is logged and counted', async () => {
    const { server, logged, ask } = await serve();
    const paths = ['/v1/kv/x', 'http://localhost/v1/kv/x', '/v1/watch/x', '/v1/backup', '/v1/status', '/v1/sessions'];
    for (const path of paths) {
      const answers = [await request(server.url, { method: 'PUT', path }), await ask('nobody', `GET ${path}`)];
      for (const answer of answers) {
        expect([answer.status, expectProblem(answer).code]).toEqual([401, 'KV_UNAUTHENTICATED']);
        expect(answer.headers['www-authenticate']).toMatch(/^Bearer/);
      }
    }
    expect((await ask('root', 'GET /v1/kv/x')).status).toBe(404);
    expect(server.stats().refusals).toEqual({ KV_UNAUTHENTICATED: 12 });
    expect(logged.map(({ count }) => count)).toEqual([1, 10]);
    expect(JSON.stringify(logged)).not.toContain('0123456789');
  });

  it('the hash of a token is not accepted as a token', async () => {
    const { ask } = await serve();
    expect((await ask('', 'GET /v1/status', { authorization: `Bearer ${users.root.tokens[0]}` })).status).toBe(401);
  });

  it.each([
    ['shop', 'PUT /v1/kv/cart/1', true],
    ['shop', 'GET /v1/kv/cart%2F1', true],
    ['shop', 'GET /v1/kv/config/a', true],
    ['shop', 'HEAD /v1/watch?prefix=cart/a', true],
    ['shop', 'GET /v1/status', true],
    ['shop', 'PUT /v1/kv/config/a', false],
    ['shop', 'DELETE /v1/kv/config/a', false],
    ['shop', 'PUT /v1/kv/cart', false],
    ['shop', 'HEAD /v1/kv/other', false],
    ['shop', 'PUT http://localhost/v1/kv/other', false],
    ['shop', 'GET /v1/watch/other', false],
    ['shop', 'GET /v1/watch?prefix=c', false],
    ['shop', 'GET /v1/backup?prefix=cart/', false],
    ['guest', 'POST /v1/sessions', false],
    ['team', 'DELETE /v1/kv/cart/1', true],
    ['team', 'GET /v1/backup', false],
    ['root', 'GET /v1/backup', true],
  ])('authorises user %s for %s: %s', async (user, line, isAllowed) => {
    const { ask } = await serve();
    expect(isAllowed ? [200, 201, 404] : [403]).toContain((await ask(user, line)).status);
  });

  it('the admin of a prefix can back up only that prefix', async () => {
    const { client } = await serve();
    for (const key of ['cart/saved', 'secret']) await client('root').put(key, '1');
    let text = '';
    for await (const chunk of client('team').backup({ prefix: 'cart/s' })) text += Buffer.from(chunk);
    const lines = text.trim().split('\n');
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([{ keys: 1 }, { key: 'cart/saved' }, { end: true }]);
  });

  it("nobody can use up the sequence numbers of another user's session, through whichever node", async () => {
    const one = await serve();
    const other = await serve({}, 1);
    const { clientId } = JSON.parse((await one.ask('root', 'POST /v1/sessions')).text);
    const first = { 'synod-client': `${clientId}`, 'synod-sequence': '1', 'synod-answered-below': '1' };
    expect(expectProblem(await other.ask('shop', 'PUT /v1/kv/cart/x', first)).code).toBe('KV_SESSION_EXPIRED');
    expect((await other.ask('root', 'PUT /v1/kv/mine', first)).status).toBe(201);
    expect((await one.ask('root', 'GET /v1/kv/mine')).status).toBe(200);
    expect(expectProblem(await one.ask('shop', 'PUT /v1/kv/cart/x', first)).code).toBe('KV_SESSION_EXPIRED');
  });

  it('a client whose token becomes that of another user continues in a new session', async () => {
    const { server } = await serve();
    let user = 'shop';
    const client = createKvClient({ endpoints: [server.url], token: () => `${tokenOf(user)}\n` });
    await client.put('cart/y', '1');
    user = 'team';
    await expect(client.put('cart/y', '2')).resolves.toMatchObject({ created: false });
  });

  it('a rotation ends the watches that it no longer allows, and no others', async () => {
    const { server, client } = await serve();
    const { revision } = await client('root').put('config/w', '1');
    const seen = vi.fn();
    const watch = (user: string) => client(user).watch({ key: 'config/w' }, revision - 1);
    const failed = vi.fn();
    const subscriptions = ['shop', 'guest'].map((user) =>
      watch(user).subscribe({ next: ({ value }) => seen(user, value), error: failed }),
    );
    await until(() => seen.mock.calls.length === 2);
    server.rotate({ users: { ...users, shop: { ...shop, read: [] } } });
    await client('root').put('config/w', '2');
    await until(() => failed.mock.calls.length > 0 && seen.mock.calls.length > 2);
    expect([failed.mock.calls, seen.mock.calls.slice(2)]).toMatchObject([
      [[refusal('KV_FORBIDDEN')]],
      [['guest', '2']],
    ]);
    for (const each of subscriptions) each.unsubscribe();
  });

  it.each<[unknown, string]>([
    [null, 'no object'],
    [{ [tokenOf('a')]: 'a' }, 'user number 1'],
    [{ a: { tokens: ['hunter2'] } }, 'a.tokens.0 must have 16'],
    [{ a: { tokens: tokenOf('a') } }, 'a.tokens is no list'],
    [{ a: { token: tokenOf('a') } }, 'no other fields'],
    [{ a: { admin: true } }, 'a.admin is no list'],
    [{ a: shop, b: shop }, 'a and b have the same token'],
  ])('%j is rejected without quoting its tokens, and changes nothing', async (invalid, text) => {
    const { server, ask } = await serve();
    const rotate = () => server.rotate({ users: invalid as KvUsers });
    expect(rotate).toThrow(expect.objectContaining(refusal('KV_USERS_INVALID', text)));
    expect(rotate).not.toThrow(/hunter2|0123456789/);
    expect((await ask('shop', 'GET /v1/status')).status).toBe(200);
  });

  it('tokens do not travel in the clear beyond loopback', async () => {
    await expect(serve({ host: '0.0.0.0' })).rejects.toMatchObject(refusal('TLS_INVALID', 'in the clear'));
  });
});

describe('users with certificates', async () => {
  const nodes = await createAuthority();
  const clients = await createAuthority();
  const strangers = await createAuthority();
  const tls = { ...(await nodes.issue('n1')), ca: clients.ca };

  function clientOf(url: string, shown: object = {}, more: object = {}) {
    const dispatcher = new Agent({ connect: { ...shown, ca: nodes.ca } });
    onTestFinished(() => dispatcher.destroy());
    const fetch = ((target: string, init: object) => undiciFetch(target, { ...init, dispatcher })) as never;
    return createKvClient({ endpoints: [url], fetch, ...more });
  }

  it('the common name is the user, and a token works too', async () => {
    const { server } = await serve({ tls });
    const client = clientOf(server.url, await clients.issue('shop'));
    await client.put('cart/tls', '1');
    await expect(client.put('other', '1')).rejects.toMatchObject(refusal('KV_FORBIDDEN', 'shop'));
    expect(await clientOf(server.url, {}, { token: tokenOf('guest') }).get('cart/tls')).toMatchObject({ value: '1' });
  });

  it.each([
    ['none', 'neither', {}],
    ['one of another authority', 'not accepted', await strangers.issue('root')],
    ['one that has expired', 'CERT_HAS_EXPIRED', await clients.issue('root', -5_000)],
    ['that of no user', 'no user', await clients.issue('constructor')],
  ])('a client that presents %s is rejected', async (_, text, shown) => {
    const { server } = await serve({ tls });
    await expect(clientOf(server.url, shown).get('x')).rejects.toMatchObject(refusal('KV_UNAUTHENTICATED', text));
  });

  it('a certificate that is revoked loses its connections and its watch', async () => {
    const { server } = await serve({ tls });
    const shown = await clients.issue('shop');
    const client = clientOf(server.url, shown);
    const { revision } = await client.put('cart/revoked', '1');
    const ended = lastValueFrom(client.watch({ prefix: 'cart/' })).catch((error: unknown) => error);
    await firstValueFrom(client.watch({ prefix: 'cart/' }, revision - 1));
    server.rotate({ tls: { ...tls, crl: await clients.revoke(shown.cert) } });
    await expect(client.get('cart/revoked')).rejects.toMatchObject(refusal('KV_UNAUTHENTICATED', 'CERT_REVOKED'));
    expect(await ended).toMatchObject(refusal('KV_UNAUTHENTICATED', 'CERT_REVOKED'));
  });

  it("a client that does not trust the server's CA reports the rejected certificate", async () => {
    const { server } = await serve({ tls });
    const client = createKvClient({ endpoints: [server.url], token: tokenOf('root') });
    await expect(client.get('x')).rejects.toMatchObject(refusal('KV_UNREACHABLE', 'was not accepted'));
  });

  it('plain HTTP gets no response, and idle connections do not lock users out', async () => {
    const { server } = await serve({ tls, maxConnections: 2 });
    expect((await sendRaw(server.url, 'GET /v1/status HTTP/1.1\r\n\r\n').catch(() => ({ text: '' }))).text).toBe('');
    for (const _ of [1, 2, 3]) void sendRaw(server.url, '').catch(() => {});
    for (const _ of [1, 2, 3]) await clientOf(server.url, await clients.issue('shop')).status();
  });

  it('a client CA without the option users fails with KV_USERS_INVALID', async () => {
    await expect(serve({ tls, users: undefined })).rejects.toMatchObject(refusal('KV_USERS_INVALID'));
  });
});
