/** @module-tag slow */

import { swim } from '@synod/machines/swim';
import type { Address } from '@synod/protocol';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import {
  createMemoryNetwork,
  createSystem,
  createTestCluster,
  createVirtualClock,
  type System,
} from '../../src/index.ts';

const membership = swim({ seeds: ['a'] });

function watch(system: System, actor: Address): string[] {
  const reasons: string[] = [];
  system.watch(actor).subscribe(({ reason }) => reasons.push(reason));
  return reasons;
}

it('a parked actor leaves the registry, tells its watchers and readers, and returns when it is resumed', async () => {
  const { nodes, clock, stop } = await createTestCluster({ nodes: ['a', 'b'], membership, log: false });
  onTestFinished(stop);
  const { a, b } = nodes;
  let isBroken = false;
  const connect = fromPromise(async () => {
    if (isBroken) throw new Error('The database is gone.');
  });
  const machine = createMachine({
    invoke: { src: connect },
    initial: 'idle',
    states: { idle: { on: { Job: 'busy' } }, busy: { invoke: { src: connect } } },
  });
  await b.spawn('worker', machine);
  await b.spawn('other', createMachine({}));
  for (const actor of ['worker@b', 'other@b'] as const) b.cluster.registry.register('workers', actor);
  const watches = [watch(a, 'worker@b'), watch(b, 'worker@b')];
  const states: string[] = [];
  const worker = a.at('b').actor('worker');
  worker.snapshots$.subscribe(({ status, error }) => states.push(error ?? status));
  await clock.advance(5_000);
  expect(a.cluster.registry.lookup('workers')).toEqual(['other@b', 'worker@b']);

  isBroken = true;
  worker.send({ type: 'Job' });
  await clock.advance(120_000);
  expect(b.parked).toHaveLength(1);
  expect(a.cluster.registry.lookup('workers')).toEqual(['other@b']);
  watches.push(watch(a, 'worker@b'), watch(b, 'worker@b'));
  worker.snapshots$.subscribe(({ status }) => states.push(status)).unsubscribe();
  await clock.advance(0);
  expect(watches).toEqual([['parked'], ['parked'], ['parked'], ['parked']]);
  expect(states.slice(-2)).toEqual([expect.stringContaining('The database is gone.'), 'error']);

  isBroken = false;
  await b.resume('worker');
  await clock.advance(5_000);
  expect(a.cluster.registry.lookup('workers')).toEqual(['other@b', 'worker@b']);
  expect(states.at(-1)).toBe('active');
});

describe('a watch on a node that is no member', () => {
  async function start(hasMembership: boolean, tellsConnections = true) {
    const clock = createVirtualClock();
    const network = createMemoryNetwork();
    const transport = Object.assign(network.transport(), tellsConnections ? {} : { releaseOf: undefined });
    const options = { clock, log: false } as const;
    const a = await createSystem({ ...options, node: 'a', transport, ...(hasMembership && { membership }) });
    const page = await createSystem({ ...options, node: 'page', transport: network.transport() });
    for (const system of [a, page]) onTestFinished(() => system.kill());
    await page.spawn('cart', createMachine({}));
    return { clock, a, page };
  }

  it('fires after a minute if the node was never seen', async () => {
    const { clock, a } = await start(true);
    const reasons = watch(a, 'worker@gone');
    await clock.advance(59_999);
    expect(reasons).toEqual([]);
    await clock.advance(1);
    expect(reasons).toEqual(['node-unreachable']);
  });

  it.each([true, false])('waits while the node is there (the transport tells that: %s)', async (tells) => {
    const { clock, a, page } = await start(true, tells);
    const reasons = watch(a, 'cart@page');
    await clock.advance(201_000);
    await page.kill();
    await clock.advance(59_999);
    expect(reasons).toEqual([]);
    await clock.advance(5_001);
    expect(reasons).toEqual(['node-unreachable']);
  });

  it('lets no earlier message reach a later actor of that name', async () => {
    const test = await createTestCluster({ nodes: ['a', 'b'], membership, log: false });
    onTestFinished(test.stop);
    await test.kill('b');
    await test.restart('a');
    test.partition(['b']);
    const { a } = test.nodes;
    const taken: string[] = [];
    const reasons = watch(a, 'worker@b');
    await test.clock.advance(59_000);
    a.send('worker@b', { type: 'Old' });
    await test.clock.advance(1_000);
    expect(reasons).toEqual(['node-unreachable']);
    const b = await test.restart('b');
    await b.spawn('worker', createMachine({ on: { '*': { actions: ({ event }) => taken.push(event.type) } } }));
    test.heal();
    await test.clock.advance(20_000);
    a.send('worker@b', { type: 'New' });
    await test.clock.advance(5_000);
    expect(taken).toEqual(['New']);
  });

  it('does not fire without membership', async () => {
    const { clock, a } = await start(false);
    const reasons = watch(a, 'worker@gone');
    await clock.advance(600_000);
    expect(reasons).toEqual([]);
  });
});
