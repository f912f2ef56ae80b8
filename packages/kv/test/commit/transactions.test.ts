/** @module-tag exhaustive */

import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { describe, expect, it } from 'vitest';
import type { KvChange } from '../../src/changes.ts';

const put = (key: string, value: string) => ({ type: 'put', key, value }) as const;
const get = (key: string) => ({ type: 'get', key }) as const;

/** A store with a key on each of two shards, and a transaction that writes both. */
async function prepared(options: Parameters<typeof ShardedTestCluster.create>[0] = {}) {
  const world = await ShardedTestCluster.create({ shards: 2, ...options });
  const [a] = world.keysOf(0);
  const [b] = world.keysOf(1);
  const values = (name: string) =>
    world.settle(
      Promise.all([a, b].map(async (key) => (await world.node(name).get(key, { timeoutMs: 20_000 }))?.value)),
    );
  const undecided = () =>
    world.names.flatMap((name) => world.node(name).status().shards ?? []).some((each) => each.transactions?.undecided);
  return { world, a, b, values, undecided, both: { success: [put(a, '1'), put(b, '2')] } };
}

/** Matches the requests that deliver a two-phase commit message of this type, so that a test can drop them. */
const losing = (type: string) => (envelope: { message: object }) =>
  JSON.stringify(envelope.message).includes(`"message":{"type":"${type}"`) &&
  /^ClientRequest/.test((envelope.message as { type: string }).type);

describe('a transaction over several shards', () => {
  it('answers in the order of its operations, and watches see each of its changes', async () => {
    const { world, a, b } = await prepared();
    const node = world.node('n1');
    const changes: KvChange[] = [];
    node.watch({ prefix: '' }).subscribe((change) => changes.push(change));
    const { succeeded, results } = await world.settle(
      node.transact({ compare: [{ key: b, exists: false }], success: [put(b, '2'), put(a, '1'), get(b)] }),
    );
    expect([succeeded, results]).toMatchObject([
      true,
      [{ key: b, created: true }, { key: a }, { entry: { value: '2' } }],
    ]);
    await world.until(() => changes.length === 2);
    expect(changes.map(({ key, value }) => [key, value]).sort()).toEqual(
      [
        [a, '1'],
        [b, '2'],
      ].sort(),
    );
    expect(node.status().transactions).toEqual({ committed: 1, aborted: 0 });
  });

  it('is replaced by a single log entry if all keys are on one shard', async () => {
    const { world, a } = await prepared();
    const node = world.node('n1');
    const { revision } = await world.settle(node.put(a, '0'));
    const { results } = await world.settle(node.transact({ success: world.keysOf(0, 2).map((key) => put(key, '1')) }));
    await world.clock.advance(500);
    expect(results).toMatchObject([{ revision: revision + 1 }, { revision: revision + 1 }]);
    expect(node.status().shards?.[0]?.replica?.lastLogIndex).toBe(revision + 1);
  });

  it('takes effect once in a session, and its outcome is forgotten after a minute', async () => {
    const { world, both } = await prepared();
    const session = { clientId: await world.settle(world.node('n1').openSession()), sequenceNum: 1, answeredBelow: 1 };
    const ask = (name: string) => world.settle(world.node(name).transact(both, { session }));
    const first = await ask('n1');
    expect(await ask('n2')).toEqual(first);
    await world.clock.advance(62_000);
    await expect(ask('n3')).rejects.toMatchObject({ code: 'KV_SESSION_EXPIRED', definite: false });
  });

  it.each(Array.from({ length: 8 }, (_, at) => 3 * at))(
    'commits or aborts if the leader of the coordinating shard dies after %i ms',
    async (ms) => {
      const { world, a, b, both, values, undecided } = await prepared();
      const { leader } = world.around(0);
      await world.settle(Promise.all([a, b].map((key) => world.node(leader).put(key, '0'))));
      world
        .node(leader)
        .transact(both)
        .catch(() => {});
      await world.clock.advance(ms);
      await world.kill(leader);
      await world.clock.advance(3_000);
      await world.until(() => !undecided());
      expect(['0,0', '1,2']).toContain((await values(world.names[0] as string)).join());
    },
  );

  it('exposes no partial result while Commit messages are lost, and completes after the requesting node dies', async () => {
    const { world, a, b, both, values } = await prepared();
    world.loses = losing('Commit');
    const name = world.names.find((each) => each !== world.around(1).leader) as string;
    const node = world.node(name);
    await expect(world.settle(node.transact(both, { timeoutMs: 300 }))).rejects.toMatchObject({
      code: 'KV_TIMEOUT',
      definite: false,
    });
    expect(await world.settle(node.get(a))).toMatchObject({ value: '1' });
    for (const read of [() => node.get(b, { timeoutMs: 100 }), () => node.list({}, { timeoutMs: 100 })])
      await expect(world.settle<unknown>(read())).rejects.toMatchObject({ code: 'KV_TIMEOUT', definite: true });
    await world.kill(name);
    world.loses = () => false;
    expect(await values(world.names[0] as string)).toEqual(['1', '2']);
  });

  it('aborts, and releases its locks, if a shard cannot be reached', async () => {
    const { world, both, values } = await prepared();
    world.loses = losing('Prepare');
    const asked = world.node(world.around(0).leader).transact(both);
    await expect(world.settle(asked)).rejects.toMatchObject({ code: 'KV_BUSY', details: { aborted: true } });
    expect(world.node(world.around(0).leader).status().shards?.[0]?.transactions).toMatchObject({
      lockedKeys: 0,
      undecided: 0,
    });
    world.loses = () => false;
    expect(await values('n1')).toEqual([undefined, undefined]);
  });

  it('aborts if it puts a key on a shard that has reached its quota, but may delete there', async () => {
    const { world, a, b, both, values } = await prepared({ raft: { maxStateBytes: 20_000 } });
    const node = world.node('n1');
    await world.settle(node.put(b, 'x'.repeat(10_000)));
    await expect(world.settle(node.transact(both))).rejects.toMatchObject({ code: 'KV_QUOTA_REACHED', definite: true });
    expect((await values('n2'))[0]).toBeUndefined();
    await world.settle(node.transact({ success: [put(a, '1'), { type: 'delete', key: b }] }));
    expect(await values('n2')).toEqual(['1', undefined]);
  });

  it('does not deadlock with single writes or with transactions that use the same keys in reverse order', async () => {
    const { world, a, b, values } = await prepared();
    const asked = Array.from({ length: 30 }, (_, at) => {
      const node = world.node(world.pick(world.names));
      const success = (at % 2 === 0 ? [a, b] : [b, a]).map((key) => put(key, `${at}`));
      return at % 5 === 0 ? node.put(a, 'single') : node.transact({ success });
    });
    await world.settle(Promise.all(asked));
    const [first, second] = await values('n1');
    expect([second, 'single']).toContain(first);
  });
});
