import { describe, expect, test } from 'vitest';
import { fails, ORDER, PREPARE_MS, PROTOCOLS, World } from './world.ts';

describe.each(PROTOCOLS)('%s: run', (protocol) => {
  test.each(['a', 'c'] as const)('on %s resolves once all resources have applied their operations', async (name) => {
    const world = await World.start(protocol);
    const { a, b } = world;
    b.store.before.commit = () => world.sleep(50);
    const { id, ...result } = await world[name].run();
    expect(result).toEqual({ decision: 'commit', pending: [] });
    expect([a.store.applied.get(id), b.store.applied.get(id)]).toEqual(Object.values(ORDER));
    expect(await world.committed()).toEqual([id]);
    expect(a.store.methods).toEqual(['prepare', 'commit']);
  });

  test.each([
    ['refuses', () => false, /ledger@b/],
    ['throws', fails, /ledger@b.*the database is down/],
    ['throws a long, broken text', () => Promise.reject(new Error('\ud83d'.repeat(100_000))), /ledger@b/],
  ])('aborts, and names a resource that %s', async (_, prepare, reason) => {
    const world = await World.start(protocol);
    world.b.store.before.prepare = prepare;
    const result = await world.c.run({ timeoutMs: 100 });
    expect(result).toMatchObject({ decision: 'abort', reason: expect.stringMatching(reason), pending: [] });
    expect(world.a.store.held.size).toBe(0);
    expect(await world.committed()).toEqual([]);
  });

  test('signals a late prepare, and aborts it once it has finished', async () => {
    const world = await World.start(protocol);
    const { store } = world.b;
    store.before.prepare = () => world.sleep(10 * PREPARE_MS);
    const reason = expect.stringContaining('ledger@b');
    expect(await world.c.run()).toMatchObject({ decision: 'abort', reason, pending: ['ledger@b'] });
    expect(store.calls.map(({ signal }) => signal.aborted)).toEqual([true]);
    expect(await world.committed()).toEqual([]);
    expect(store.methods).toEqual(['prepare', 'abort']);
    expect(store.calls[1]?.signal.aborted).toBe(false);
  });

  test('gives a resource all of prepareTimeoutMs', async () => {
    const world = await World.start(protocol);
    world.b.store.before.prepare = () => world.sleep(0.95 * PREPARE_MS);
    expect(await world.c.run()).toMatchObject({ decision: 'commit' });
  });

  test.each(['commit', 'abort'] as const)('repeats %s with back-off, also after a restart', async (decision) => {
    const world = await World.start(protocol);
    const { a, b, c, clock } = world;
    a.store.before.prepare = () => world.sleep(20).then(() => decision === 'commit');
    b.store.before[decision] = fails;
    const { id, ...result } = await c.run();
    expect(result).toMatchObject({ decision, pending: ['ledger@b'] });
    const since = b.tx.inDoubt()[0]?.since;
    await b.restart();
    await clock.advance(30_000);
    const error = expect.stringContaining('the database is down');
    expect(b.tx.inDoubt()).toMatchObject([{ id, protocol, resource: 'ledger', decision, since, error }]);
    expect(b.store.calls.length).toBeLessThan(60);
    b.store.before = {};
    expect(await world.committed()).toEqual(decision === 'commit' ? [id] : []);
    expect(b.store.calls.at(-1)?.operation).toEqual(ORDER['ledger@b']);
  });

  test('does not repeat a commit that is only slow', async () => {
    const world = await World.start(protocol);
    world.b.store.before.commit = () => world.sleep(20 * PREPARE_MS);
    const { id } = await world.c.run();
    expect(await world.committed()).toEqual([id]);
    expect(world.b.store.methods).toEqual(['prepare', 'commit']);
  });
});

describe.each(PROTOCOLS)('%s: input', (protocol) => {
  test.each(['stok@a', 'stok@b', 'constructor@b'])('the unknown resource %s is a definite error', async (name) => {
    const world = await World.start(protocol);
    const error = {
      code: 'TRANSACTION_RESOURCE_UNKNOWN',
      definite: true,
      message: expect.stringContaining(name.slice(0, -2)),
    };
    await expect(world.a.run({}, { ...ORDER, [name]: 1 })).rejects.toMatchObject(error);
    expect(await world.committed()).toEqual([]);
  });

  test('a timeout is indefinite, and names the transaction, which goes on', async () => {
    const world = await World.start(protocol);
    world.b.store.before.prepare = () => world.sleep(200);
    const error = await world.c.run({ timeoutMs: 50 }).catch((thrown) => thrown);
    expect(error).toMatchObject({ code: 'TRANSACTION_TIMEOUT', definite: false });
    expect(await world.committed()).toEqual([error.details.id]);
  });

  test('bad input is a definite error that reaches no resource', async () => {
    const world = await World.start(protocol);
    const cycle: unknown[] = [];
    cycle.push(cycle);
    const names = ['stock', 'stock@', '@a', 'stock@a@b'].map((name) => ({ [name]: 1 }));
    const values = [fails, Symbol(), cycle, { nested: fails }].map((value) => ({
      ...ORDER,
      'ledger@b': value,
    }));
    const options = [{ key: '' }, { key: 7 }, { key: 'k'.repeat(5_000) }, { key: '\ud83d' }, { timeoutMs: -1 }, 'key'];
    const calls = [
      ...[null, {}, [], 'stock@a', ...names, ...values].map((each) => [{}, each]),
      ...options.map((each) => [each, ORDER]),
    ] as [never, never][];
    for (const [index, call] of calls.entries()) {
      const error = await world.c.run(...call).catch((thrown) => thrown);
      expect.soft(error, `call ${index}`).toMatchObject({ name: 'SynodError', definite: true });
    }
    expect(world.a.store.calls).toEqual([]);
  });

  test('operations stay the same across a restart, and later changes by the caller do not show', async () => {
    const world = await World.start(protocol);
    const { a, b } = world;
    const create = () => ({ note: '\ufeffü😀', at: new Date(5), cents: 2n ** 60n, tags: new Set([new Map([[1, 2]])]) });
    const operation = create();
    b.store.before.commit = fails;
    const result = a.run({}, { 'stock@a': operation, 'ledger@b': operation });
    operation.tags.clear();
    const { id } = await result;
    b.store.before = {};
    await b.restart();
    await world.committed();
    expect([a.store.applied.get(id), b.store.applied.get(id)]).toEqual([create(), create()]);
  });

  test('one node can have all resources', async () => {
    const world = await World.start(protocol);
    const { a, b } = world;
    await a.restart({ resources: { stock: a.store.connect(), ledger: b.store.connect() } });
    const { id } = await a.run({ key: 'k' }, { 'stock@a': undefined, 'ledger@a': null });
    expect(await world.committed()).toEqual([id]);
    expect(a.store.calls[0]?.owner).not.toBe(b.store.calls[0]?.owner);
  });
});

describe.each(PROTOCOLS)('%s: a repeated key', (protocol) => {
  const key = { key: 'order/17 ü' };

  test.each(['commit', 'abort'] as const)(
    'is refused with other work after the decision %s, on each node',
    async (decision) => {
      const world = await World.start(protocol);
      world.b.store.before.prepare = () => decision === 'commit';
      const { id } = await world.c.run(key, { 'stock@a': { n: 1, m: 2 }, 'ledger@b': 3 });
      const refusal = { code: 'KEY_REUSED', definite: false, details: { outcome: { id, decision } } };
      for (const node of world.nodes) {
        await expect(node.run(key, { 'stock@a': { n: 1, m: 2 }, 'ledger@b': 4 })).rejects.toMatchObject(refusal);
        await expect(node.run(key, { 'ledger@b': 3 })).rejects.toMatchObject(refusal);
        expect(await node.run(key, { 'ledger@b': 3, 'stock@a': { m: 2, n: 1 } })).toMatchObject({ id, decision });
      }
      expect(await world.committed()).toEqual(decision === 'commit' ? [id] : []);
    },
  );

  test.each(['commit', 'abort'])('gets the first %s on any node, also after restarts', async (decision) => {
    const world = await World.start(protocol);
    world.b.store.before.prepare = () => decision === 'commit';
    const { id } = await world.c.run(key);
    world.b.store.before = {};
    for (const node of world.nodes) expect(await node.run(key)).toMatchObject({ id, decision, pending: [] });
    for (const node of world.nodes) await node.restart();
    for (const node of world.nodes) expect(await node.run(key)).toMatchObject({ id, decision, pending: [] });
    expect(await world.committed()).toEqual(decision === 'commit' ? [id] : []);
  });

  test.each(['cc', 'ab', 'ac', 'abc'])('gets one decision from concurrent calls on %s', async (names) => {
    const world = await World.start(protocol);
    const runs = [...names].map((name) => world[name as 'a'].tx.run(ORDER, key));
    const results = [...(await world.settle(Promise.all(runs))), await world.c.run(key)];
    const [id, ...others] = await world.committed();
    expect(others).toEqual([]);
    for (const result of results) expect(result).toMatchObject(id ? { id, decision: 'commit' } : { decision: 'abort' });
  });

  test('gets the commit of a coordinator that is gone', async () => {
    const { a, c } = await World.start(protocol);
    const { id } = await c.run(key);
    await c.kill();
    expect(await a.run(key)).toMatchObject({ id, decision: 'commit' });
  });

  test('times out on a node that cannot learn of the first commit', async () => {
    const world = await World.start(protocol);
    const { id } = await world.a.run(key);
    world.isolate(world.c);
    await expect(world.c.run(key)).rejects.toMatchObject({ definite: false });
    world.isolate();
    expect(await world.c.run(key)).toMatchObject({ id, decision: 'commit' });
    expect(await world.committed()).toEqual([id]);
  });

  test('gets the first abort on a node that the first transaction never reached', async () => {
    const world = await World.start(protocol);
    await world.b.kill();
    expect(await world.c.run(key)).toMatchObject({ decision: 'abort', reason: expect.stringContaining('ledger@b') });
    await world.b.start();
    expect(await world.b.run(key)).toMatchObject({ decision: 'abort' });
    expect(await world.committed()).toEqual([]);
  });

  test('reports a resource that has not applied the first commit', async () => {
    const world = await World.start(protocol);
    world.b.store.before.commit = fails;
    const first = await world.c.run(key);
    for (const node of world.nodes) expect(await node.run(key)).toEqual({ ...first, pending: ['ledger@b'] });
  });

  test('gets the first commit although a participant has lost its disk', async () => {
    const world = await World.start(protocol);
    const { b, c } = world;
    const { id } = await c.run(key);
    b.replaceDisk();
    await b.restart();
    expect(await b.run(key)).toMatchObject({ id, decision: 'commit' });
    expect(await world.committed()).toEqual([id]);
  });
});
