import { randomUUID } from 'node:crypto';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { createSystem, createWebSocketTransport } from '../src/index.ts';

const secret = randomUUID();
const MISPLACED = {
  code: expect.stringMatching(/^OPTION_(UNKNOWN|MISPLACED)$/),
  message: expect.not.stringContaining(secret),
};

describe('a credential or access rule that would leave a node open is refused', () => {
  it.each<[string, object]>([
    ['clusterKey beside trust', { clusterKey: secret }],
    ['rules', { tokens: { [secret]: 'visitor' }, rules: { visitor: ['cart'] } }],
    ['trust inside listen', { listen: { port: 0, trust: { clusterKey: secret } } }],
    ['tokens inside trust', { trust: { clusterKey: secret, tokens: { [secret]: 'visitor' } } }],
    ['a certificate one level too high', { tls: { key: secret, cert: secret } }],
    ['tls without a certificate', { tls: true }],
    ['a misspelt crl', { trust: { key: secret, cert: secret, ca: secret, clr: secret } }],
    ['the entries of tokens', { [secret]: 'visitor' }],
    ['token for tokens', { listen: { port: 0 }, token: secret }],
  ])('by the transport: %s', (_, options) => {
    expect(() => createWebSocketTransport({ cluster: 'shop', ...options })).toThrow(expect.objectContaining(MISPLACED));
  });

  it.each<object>([{ trust: { clusterKey: secret } }, { tokens: {} }, { rule: {} }])('by the system: %j', (options) =>
    expect(createSystem({ node: 'a', log: false, ...options })).rejects.toMatchObject(MISPLACED),
  );
});

it.each<[unknown, string, string]>([
  [{ persits: true }, 'OPTION_UNKNOWN', 'the closest name is "persist"'],
  [{ capacity: 1 }, 'OPTION_UNKNOWN', '"capacity" belongs to mailbox'],
  ['persist', 'OPTION_UNKNOWN', 'a text in place of its options'],
  [{ mailbox: { overflow: 'drop-old' } }, 'OPTION_INVALID', 'drop-oldest'],
  [{ supervision: { onFailure: 'restrat' } }, 'OPTION_INVALID', 'use restart'],
])('spawn refuses %j, and starts no actor', async (options, code, text) => {
  const system = await createSystem({ node: 'a', log: false });
  onTestFinished(() => system.shutdown());
  const spawned = system.spawn('actor', createMachine({}), options as object);
  await expect(spawned).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
  await system.spawn('actor', createMachine({}));
});
