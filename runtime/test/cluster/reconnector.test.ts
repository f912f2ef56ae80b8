/** @module-tag exhaustive */

import { swim } from '@synod/machines/swim';
import { describe, expect, it } from 'vitest';
import { createMemoryStorage } from '../../src/index.ts';
import type { Node } from './support.ts';
import { all, cluster, names, network } from './swim-network.ts';

const membership = swim({ seeds: ['n1'], retentionMs: 60_000, gossip: { intervalMs: 60_000 } });
const light = { membership, isLight: true };

function expectOneCluster(nodes: readonly Node[]): void {
  for (const node of nodes) {
    expect(names(node), node.name).toEqual(nodes.map(({ name }) => name).sort());
    expect(node.told()).not.toContain('downed');
  }
}

/** Starts members with fresh names, each for about ten seconds. Most crash, and the others leave. */
async function churn({ clock, start }: ReturnType<typeof network>, count: number, seed = 'n1'): Promise<void> {
  for (let index = 0; index < count; index++) {
    const { system } = await start(`pod${index}`, { membership: swim({ seeds: [seed] }) });
    clock.setTimer(() => void (index % 3 === 0 ? system.shutdown() : system.kill()), 10_000);
    await clock.advance(4_000);
  }
  await clock.advance(60_000);
}

describe.each([undefined, 'keep-majority', 'keep-oldest'] as const)(
  'the only seed, under the strategy %s,',
  (strategy) => {
    const cases = (['shutdown', 'kill'] as const).flatMap((end) =>
      [0, 15_000, 120_000].flatMap((awayMs) => [true, false].map((hasDisk) => ({ end, awayMs, hasDisk }))),
    );

    it.each(cases)('rejoins $awayMs ms after a $end; disk: $hasDisk', async ({ end, awayMs, hasDisk }) => {
      const { clock, start } = network({ ...light, ...(strategy && { splitBrain: { strategy } }) });
      const storage = createMemoryStorage();
      const seed = await start('n1', { storage });
      const others = [await start('n2'), await start('n3')];
      await clock.advance(10_000);
      await Promise.all([seed.system[end](), clock.advance(awayMs + (end === 'kill' ? 0 : 3_000))]);
      if (end === 'kill') storage.crash();
      const again = await start('n1', { seed: 2, ...(hasDisk && { storage }) });
      for (const ms of [10_000, 45_000]) {
        await clock.advance(ms);
        expectOneCluster([again, ...others]);
      }
      if (strategy !== 'keep-oldest') return;
      const [own = 0, ...ages] = again.system.cluster.members.map(({ metadata }) => Number(metadata.age));
      expect(own).toBeGreaterThan(Math.min(...ages));
    });
  },
);

it.each([true, false])('a partition heals after many deaths and the retention; the seed runs: %s', async (hasSeed) => {
  const net = await cluster(5, light);
  await net.clock.advance(60_000);
  if (!hasSeed) await net.n1.system.kill();
  net.part(['n4', 'n5']);
  await churn(net, 40, 'n2');
  await net.clock.advance(600_000);
  net.heal();
  await net.clock.advance(25_000);
  expectOneCluster(net.nodes.slice(hasSeed ? 0 : 1));
});

it('members that are gone disappear from messages, vector clocks and the transport', async () => {
  const net = network({ membership: swim({ seeds: ['n1'] }), isLight: true });
  const forgotten = new Set<string>();
  const transport = Object.assign(net.memory.transport(), { forget: (node: string) => forgotten.add(node) });
  const nodes = [await net.start('n1', { transport }), await net.start('n2'), await net.start('n3')];
  let widest = 0;
  net.sent$.subscribe(({ clock }) => {
    widest = Math.max(widest, Object.keys(clock).length);
  });
  await churn(net, 90);
  expect(widest).toBeLessThan(55);
  expect(forgotten.size).toBeGreaterThanOrEqual(90 - 32);
  await net.clock.advance(660_000);
  const named = new Set<string>();
  net.sent$.subscribe((envelope) => {
    if (envelope.from.startsWith('swim@'))
      for (const [name] of JSON.stringify(envelope).matchAll(/\b(n|pod)\d+/g)) named.add(name);
  });
  await net.clock.advance(60_000);
  expect([...named].sort()).toEqual(all(3));
  expectOneCluster(nodes);
});
