/** @module-tag slow */

import { type Envelope, nodeOf } from '@synod/protocol';
import { askRequestHandler } from '@synod/replicated/internal/request-handler';
import { describe, expect, it } from 'vitest';
import type { BundleAnswer, EntityBundle } from '../src/hosts/questions.ts';
import { unpackResults } from '../src/requests/requests.ts';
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

describe('a request of a later release', () => {
  /** Repeats the first note that `a` has sent to `b`, with a changed operation. `c` is a possible relay. */
  async function repeatNote(change: object, through: string) {
    const { world, a, b } = await pair();
    await world.join('c');
    await world.clock.advance(10_000);
    await world.forAll(a, (each) => each.create());
    const bundles = recordBundles(world);
    await world.forAll(a, (each) => each.send({ type: 'NOTE', note: 'x' }));
    const { members } = a.status().ownership;
    const bundle = bundles.find(({ owner }) => members.find(({ id }) => id === owner)?.node === 'b');
    const batch = bundle?.batches[0] ?? expect.fail('no batch');
    const request = batch.requests[0] ?? expect.fail('no request');
    const requests = [{ ...request, hint: 1, sequence: 1_000, operation: { ...request.operation, ...change } }];
    const question = { ...bundle, hint: 2, number: 1_000, batches: [{ ...batch, hint: 3, requests }] };
    const asked = askRequestHandler(world.nodes.system('a'), `journal.requests@${through}`, question, 100);
    const [result] = ((await world.settle(asked)) as BundleAnswer).flatMap(([, results]) => unpackResults(results));
    const arrived = bundles.at(-1);
    return { result, question, arrived, notes: (await world.settle(b.get(batch.id).getSnapshot()))?.context.notes };
  }

  it.each(['b', 'c'])('takes effect in spite of unknown fields, which arrive unchanged through %s', async (node) => {
    const { question, arrived, notes } = await repeatNote({ priority: { level: 1 } }, node);
    expect(notes).toEqual(['x', 'x']);
    expect(arrived).toEqual({ ...question, ...(node === 'c' && { origin: 'a' }) });
  });

  it.each(['b', 'c'])('has no effect if its operation is unknown, when it is sent to %s', async (node) => {
    const { result, notes } = await repeatNote({ type: 'sendIfState', state: 'open' }, node);
    expect(result).toEqual({ retry: expect.stringContaining('b does not understand the operation'), definite: true });
    expect(notes).toEqual(['x']);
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
});
