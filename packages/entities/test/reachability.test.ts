/** @module-tag slow */

import { type Envelope, nodeOf } from '@synod/protocol';
import { createMemoryNetwork } from '@synod/runtime';
import { describe, expect, it } from 'vitest';
import { JournalInstances, NO_TRANSPORT, ownersSeenBy, shardCounts } from './journals.ts';

/** Drops the messages whose sender and receiver match, as in `a>b`. */
const dropping =
  (link: RegExp) =>
  ({ from, to }: Envelope) =>
    link.test(`${nodeOf(from)}>${nodeOf(to)}`) ? [] : [1];

describe('an instance that others cannot reach', () => {
  it.each([
    ['no transport', NO_TRANSPORT, /has no transport/],
    ['another network', { transport: createMemoryNetwork().transport() }, /no contact with a/],
    ['rules that admit nobody', { rules: {} }, /do not reach the actor journal.requests/],
  ])('never gets a shard, and logs why: %s', async (_, options, reason) => {
    const world = new JournalInstances();
    const a = await world.join('a');
    const before = ownersSeenBy(a);
    await world.start('b', options);
    await world.join('b');
    await world.clock.advance(20_000);
    expect(ownersSeenBy(a)).toEqual(before);
    expect(world.logOf('b')).toMatch(reason);
  });

  it.each([
    ['no transport', NO_TRANSPORT],
    ['rules that admit nobody', { rules: {} }],
  ])('works alone, and gives way to a healthy one: %s', async (_, options) => {
    const world = new JournalInstances();
    await world.start('a', options);
    const a = await world.join('a');
    await world.noteAll(a);
    const b = await world.join('b');
    await world.noteAll(b);
    expect(shardCounts(a, b)).toEqual([0, 16]);
  });

  it.each([
    ['ab', /b/, 'b'],
    ['ab', />b/, 'b'],
    ['ab', />a/, 'a'],
    ['abc', /a/, 'a'],
    ['abc', /a>/, 'a'],
    ['abc', /./, 'bc'],
    ['abcd', /[ad]>[bc]|[bc]>[ad]/, 'bc'],
  ])('gives up its shards until it has recovered: nodes %s without the links %s', async (nodes, link, aside) => {
    const world = new JournalInstances();
    const all = [];
    for (const node of nodes) all.push(await world.join(node, { shards: 32 }));
    const shares = shardCounts(...all);
    const healthy = all[[...nodes].findIndex((node) => !aside.includes(node))] ?? expect.unreachable();
    world.deliveries = dropping(link);
    await world.noteAll(healthy);
    await world.clock.advance(3_000);
    const settled = ownersSeenBy(healthy);
    await world.clock.advance(20_000);
    expect(ownersSeenBy(healthy)).toEqual(settled);
    expect(shardCounts(...all).map((count) => count === 0)).toEqual([...nodes].map((node) => aside.includes(node)));
    expect(world.logOf(aside.charAt(0))).toContain('takes no shards');
    world.deliveries = () => [1];
    await world.clock.advance(5_000);
    expect(shardCounts(...all)).toEqual(shares);
  });
});

it('requests go around a cut link, and no shard moves', async () => {
  const world = new JournalInstances();
  const a = await world.join('a');
  const b = await world.join('b');
  const c = await world.join('c');
  const before = ownersSeenBy(a);
  world.deliveries = dropping(/b>c|c>b/);
  for (const journals of [b, c]) await world.noteAll(journals);
  await world.clock.advance(20_000);
  await world.forAll(b, (each) => each.getSnapshot({ timeoutMs: 100 }));
  expect(ownersSeenBy(a)).toEqual(before);
  expect(world.logOf('b')).toContain('go through another instance');
});

it('nobody gives way to an instance that has crashed', async () => {
  const world = new JournalInstances();
  await world.join('a', { leaseMs: 30_000 });
  const b = await world.join('b');
  const before = ownersSeenBy(b);
  await world.kill('a');
  await world.clock.advance(29_000);
  expect([ownersSeenBy(b), world.logs]).toEqual([before, []]);
});

it('two processes with one node name are reported, and the first serves', async () => {
  const world = new JournalInstances();
  const a = await world.join('a');
  await world.start('twin', { node: 'a', transport: createMemoryNetwork().transport() });
  const twin = await world.join('twin');
  await world.clock.advance(10_000);
  expect(shardCounts(a, twin)).toEqual([16, 0]);
  expect(world.logOf('a')).toContain('Another running process has the node name a');
});

it.each(['refused', 'hangs'] as const)('an instance gives up its shards while its loads fail: %s', async (fault) => {
  const world = new JournalInstances();
  const a = await world.join('a');
  const b = await world.join('b');
  const shares = shardCounts(a, b);
  world.storeFault = (node, method) => (node === 'a' && method === 'load' ? fault : undefined);
  await world.noteAll(b);
  expect(shardCounts(a, b)).toEqual([0, 16]);
  expect(world.logOf('a')).toContain('cannot read their store');
  world.storeFault = () => undefined;
  await world.clock.advance(10_000);
  expect(shardCounts(a, b)).toEqual(shares);
});

it('an idle host that cannot renew its lease logs why', async () => {
  const world = new JournalInstances();
  await world.join('a');
  await world.clock.advance(5_000);
  world.storeFault = () => 'refused';
  await world.clock.advance(30_000);
  expect(world.logs.map(({ text }) => text)).toEqual([
    expect.stringMatching(/cannot renew its lease.*connection lost/),
  ]);
});
