// No test here opens a port beyond loopback: each one ends before a listener starts.
import { resolveSecurity } from '@synod/cluster/launcher/security';
import { createKvNode, createKvServer } from '@synod/kv';
import { createMemoryStorage, createSystem, createWebSocketTransport, type Transport } from '@synod/runtime';
import { describe, expect, it, onTestFinished } from 'vitest';

const SECRET = 'a-secret-of-the-tests-with-enough-characters';
const UNPROTECTED = expect.objectContaining({ code: 'PORT_UNPROTECTED' });
const OPEN_HOSTS = ['0.0.0.0', '::', '', '10.0.0.1', 'db1.example', '127.0.0.1.example', 'localhost.example'];

const transportAt = (host: string, options: object = {}) =>
  createWebSocketTransport({ cluster: 'shop', listen: { host }, ...options });

async function storeAt(host: string, options: object = {}) {
  const system = await createSystem({ node: 'a', log: false, storage: createMemoryStorage() });
  onTestFinished(() => system.kill());
  return createKvServer({ node: await createKvNode({ system, peers: [] }), host, ...options });
}

describe.each([
  ['a transport', async (host: string, options?: object) => transportAt(host, options)],
  ["the store's server", storeAt],
])('%s without credentials', (_, create) => {
  it.each(OPEN_HOSTS)('is refused at "%s"', (host) => expect(create(host)).rejects.toEqual(UNPROTECTED));

  it.each(['127.0.0.1', '127.0.0.2', 'localhost', '::1'])('is accepted at %s', async (host) => {
    expect(await create(host)).toBeDefined();
  });

  it('is accepted in a trusted network, for which only true stands', async () => {
    expect(await create('0.0.0.0', { trustedNetwork: true })).toBeDefined();
    await expect(create('0.0.0.0', { trustedNetwork: 'false' })).rejects.toEqual(UNPROTECTED);
  });
});

describe('a transport beyond loopback', () => {
  it.each([
    { trust: { clusterKey: SECRET } },
    { tokens: { [SECRET]: 'visitor' } },
    { tls: { server: { requestCert: true, ca: 'authority' } } },
  ])('is accepted with %j', (options) => {
    expect(transportAt('0.0.0.0', options)).toBeDefined();
  });

  it.each([
    { trust: undefined },
    { token: SECRET, peers: {} },
    { tls: { server: { ca: 'authority' } } },
    { tls: { server: { requestCert: true } } },
    { tls: { server: { requestCert: true, rejectUnauthorized: false, ca: 'authority' } } },
  ])('is refused with %j', (options) => {
    expect(() => transportAt('0.0.0.0', options)).toThrow(UNPROTECTED);
  });
});

it('"synod run kv" needs users or a trusted network beyond loopback', () => {
  const host = '0.0.0.0';
  for (const options of [{}, { certificates: 'certs' }, { clusterKey: 'key' }])
    expect(() => resolveSecurity({ host, ...options })).toThrow('--trusted-network');
  expect(resolveSecurity({ host, certificates: 'certs', users: 'users.json' }).trustedNetwork).toBe(false);
  const trusted = resolveSecurity({ host, trustedNetwork: true });
  expect(trusted).toMatchObject({ trustedNetwork: true, secrets: { clusterKey: expect.any(String) } });
});

describe.each([
  ['an object', { [SECRET]: 'visitor' }],
  ['a function', () => undefined],
])('a node with %s as tokens', (_, tokens) => {
  it('does not start without rules, also behind a wrapper of its transport', async () => {
    const inner = transportAt('127.0.0.1', { tokens });
    const wrapper: Transport = {
      start: (node, events) => inner.start(node, events),
      send() {},
      stop: () => inner.stop(),
    };
    for (const transport of [transportAt('127.0.0.1', { tokens }), wrapper])
      await expect(createSystem({ node: 'a', log: false, transport })).rejects.toMatchObject({ code: 'RULES_MISSING' });
  });

  it('starts with rules', async () => {
    const transport = transportAt('127.0.0.1', { tokens });
    const system = await createSystem({ node: 'a', log: false, transport, rules: { visitor: ['cart'] } });
    onTestFinished(() => system.shutdown());
    expect(transport.port).toBeGreaterThan(0);
  });
});
