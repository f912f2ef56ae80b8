/** @module-tag slow */

import { type Envelope, nodeOf } from '@synod/protocol';
import { askRequestHandler, startRequestHandler } from '@synod/replicated/internal/request-handler';
import { describe, expect, it } from 'vitest';
import type { BundleAnswer, EntityBundle } from '../src/hosts/questions.ts';
import { entityBatchSchema, packResults, unpackResults } from '../src/requests/requests.ts';
import { JournalInstances, ownersSeenBy, shardCounts } from './journals.ts';

async function pair() {
  const world = new JournalInstances();
  return { world, a: await world.join('a'), b: await world.join('b') };
}

/** Collects the bundles that have batches. */
function recordBundles(world: JournalInstances): EntityBundle[] {
  const bundles: EntityBundle[] = [];
  world.deliveries = ({ message }: Envelope) => {
    const { question } = message as { question?: EntityBundle };
    if (question?.batches?.length) bundles.push(question);
    return [1];
  };
  return bundles;
}

describe('a try', () => {
  it('has no effect after a definite error, although a copy arrives later', async () => {
    const { world, a, b } = await pair();
    world.deliveries = ({ from }) => (nodeOf(from) === 'a' ? [1, 1_000] : [1]);
    const errors = await world.forAll(a, (each) => each.send({ type: 'NOTE', note: 'x' }).catch((error) => error));
    expect(errors.filter(({ code, definite }) => code === 'ENTITY_NOT_FOUND' && definite)).toHaveLength(24);
    await world.forAll(b, (each) => each.create());
    await world.clock.advance(2_000);
    expect((await world.forAll(b, (each) => each.getSnapshot())).flatMap((each) => each?.context.notes)).toEqual([]);
  });

  it('has no effect after its repeat was refused, although an earlier poll is still open', async () => {
    const { world, a, b } = await pair();
    await world.noteAll(a);
    await world.forAll(a, async (each) => each.snapshots$.subscribe({ error() {} }));
    await world.clock.advance(100);
    const missing = Array.from({ length: 12 }, (_, index) => `new ${index}`);
    world.deliveries = ({ from }) => (nodeOf(from) === 'a' ? [3_000] : [1]);
    const sent = Promise.allSettled(missing.map((id) => a.get(id).send({ type: 'NOTE', note: 'x' })));
    await world.clock.advance(10);
    world.deliveries = () => [1];
    expect(await world.settle(sent)).toMatchObject(missing.map(() => ({ reason: { code: 'ENTITY_NOT_FOUND' } })));
    await world.settle(Promise.all(missing.map((id) => b.get(id).create())));
    await world.clock.advance(2_000);
    for (const id of missing) expect((await world.settle(b.get(id).getSnapshot()))?.context.notes).toEqual([]);
  });

  it('is refused under another token, for another instance, and from a node that the table does not list', async () => {
    const { world, a } = await pair();
    const bundles = recordBundles(world);
    await world.noteAll(a);
    await world.start('page');
    const ask = async (node: string, change: Partial<EntityBundle>) => {
      const question = { ...bundles[0], number: 1_000, ...change };
      const answer = await world.settle(
        askRequestHandler(world.nodes.system(node), 'journal.requests@b', question, 100),
      );
      return (answer as BundleAnswer).flatMap(([, results]) => unpackResults(results))[0];
    };
    expect(await ask('page', {})).toEqual({ retry: 'b does not know this instance.', definite: true });
    await expect(ask('page', { origin: 'a' })).rejects.toThrow('does not know');
    await expect(ask('a', { owner: 'earlier.2' })).rejects.toThrow('Another instance');
    expect(await ask('a', { tokens: [99] })).toEqual({ retry: 'b does not serve its shard.', definite: true });
  });
});

it('the batches of a turn share a message, and a slow entity does not delay the others', async () => {
  const { world, a } = await pair();
  const bundles = recordBundles(world);
  await world.forAll(a, (each) => each.create());
  expect(bundles).toHaveLength(1);
  const [slow = '', fast = ''] = bundles.splice(0)[0]?.batches.map(({ id }) => id) ?? [];
  const table = world.tables.get('journal') ?? expect.unreachable();
  const { commit } = table;
  table.commit = (writes) => world.sleep(500).then(() => commit(writes));
  const sent = a.get(slow).send({ type: 'NOTE', note: 'x' });
  await world.settle(Promise.all([sent, a.get(fast).getSnapshot({ timeoutMs: 50 })]));
  expect(bundles).toHaveLength(1);
});

describe('a request of a newer version', () => {
  it('moves only its own shard to that version, which keeps it', async () => {
    const world = new JournalInstances();
    const a = await world.join('a');
    const b = await world.join('b', { version: 2 });
    const [share = 0] = shardCounts(a);
    expect(share).toBeGreaterThan(1);
    for (const id of world.journalIds)
      if (a.status().shards === share) await world.settle(b.get(id).create(undefined, { timeoutMs: 500 }));
    expect(a.status().active).toBe(0);
    await world.clock.advance(10_000);
    expect(shardCounts(a)).toEqual([share - 1]);
  });

  it('fails definitely if that version does not run', async () => {
    const world = new JournalInstances();
    const a = await world.join('a');
    const client = await world.join('script', { version: 2, host: false });
    const before = ownersSeenBy(a);
    await expect(world.settle(client.get('1').create(undefined, { timeoutMs: 1_000 }))).rejects.toMatchObject({
      definite: true,
      message: expect.stringContaining('version 2'),
    });
    expect(ownersSeenBy(a)).toEqual(before);
  });

  it.each([true, false])('takes its shard from an owner of 0.3.0, which checks no version (host: %s)', async (host) => {
    const world = new JournalInstances();
    const client = await world.join('script', { version: 2, host: false });
    await world.start('old');
    const handled: unknown[] = [];
    await startRequestHandler(
      world.nodes.system('old'),
      'journal.requests',
      entityBatchSchema,
      async ({ requests }) => {
        handled.push(...requests);
        return packResults([]);
      },
    );
    await world.tables.get('journal')?.updateOwnership({
      member: { id: 'old', node: 'old', url: null, version: 1, leaseMs: 60_000, heartbeat: 1, isLeaving: false },
      evict: [],
      assign: ownersSeenBy(client).map((_, shard) => ({ shard, owner: 'old', token: 0, version: 1 })),
    });
    const a = await world.join('a', { version: 2 });
    await world.noteAll(host ? a : client);
    expect(handled).toEqual([]);
  });
});
