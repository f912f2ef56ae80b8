import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import { assign, createMachine } from 'xstate';
import { createMemoryStorage, createSystem, createWebSocketTransport } from '../src/index.ts';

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

describe('a method without options', () => {
  const GO = { type: 'GO' };

  async function counting() {
    const system = await createSystem({ node: 'a', log: false, storage: createMemoryStorage() });
    onTestFinished(() => system.shutdown());
    const machine = createMachine({
      context: { count: 0 },
      on: { GO: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
    });
    const actor = await system.spawn('actor', machine, { persist: true });
    return { system, actor, count: async () => (await actor.dispatch({ type: 'READ' })).context.count };
  }

  it.each([
    { idempotencyKey: 'k' },
    { key: 'k', signal: new AbortController().signal },
    { timeoutMs: 5 },
    { delay: 5 },
  ])('refuses %j, and sends nothing', async (options) => {
    const { system, actor, count } = await counting();
    const unknown = { code: 'OPTION_UNKNOWN', message: expect.stringContaining(`"${Object.keys(options)[0]}"`) };
    const call = (target: object, method: string, ...args: unknown[]) => Object(target)[method](...args, options);
    await expect(call(actor, 'dispatch', GO)).rejects.toMatchObject(unknown);
    await expect(call(system, 'resume', 'actor')).rejects.toMatchObject(unknown);
    expect(() => call(actor, 'send', GO)).toThrow(expect.objectContaining(unknown));
    expect(() => call(system, 'send', actor.address, GO)).toThrow(expect.objectContaining(unknown));
    expect(() => call(system.at('a').actor('actor'), 'send', GO)).toThrow(expect.objectContaining(unknown));
    expect(await count()).toBe(0);
  });

  it.each(['send', 'dispatch'] as const)('%s serves as a callback that gets further arguments', async (method) => {
    const { actor, count } = await counting();
    const callback: (event: typeof GO, ...rest: unknown[]) => unknown = actor[method];
    [GO, GO].forEach(callback);
    new Set([{ ...GO, key: 'k' }]).forEach(callback);
    new Map([['key', GO]]).forEach(callback);
    await Readable.from([GO]).forEach(callback as never);
    // TanStack Query calls a `mutationFn` like this, and a consumer of Kafka its handler.
    await callback(GO, { client: {}, meta: undefined, mutationKey: ['go'] });
    await callback(GO, { topic: 'orders', key: 'k' });
    await callback(GO, { key: undefined });
    expect(await count()).toBe(8);
  });
});
