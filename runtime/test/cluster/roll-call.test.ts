/** @module-tag exhaustive */

import { swim } from '@synod/machines/swim';
import { address } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import type { SplitBrainStrategy } from '../../src/cluster/split-brain.ts';
import { standIn } from './stand-in.ts';
import { all, cluster, names, network } from './swim-network.ts';

const MAJORITY = { strategy: 'keep-majority' } as const;
const OLDEST = { strategy: 'keep-oldest' } as const;
const DOWN_ALL = { strategy: 'down-all' } as const;
const membership = swim({ seeds: ['n1'], gossip: { intervalMs: 60_000 } });

/** A cluster that records when each member stops, and when its death is first announced. */
async function watched(count: number, splitBrain: SplitBrainStrategy) {
  const net = await cluster(count, { splitBrain, membership, isLight: true });
  const begin = net.clock.now();
  const stopped = new Map<string, number>();
  const died = new Map<string, number>();
  for (const { name, system } of net.nodes) {
    void system.closed.then(() => stopped.set(name, net.clock.now() - begin));
    system.cluster.events$.subscribe((event) => {
      if (event.type === 'died' && !died.has(event.member.node)) died.set(event.member.node, net.clock.now() - begin);
    });
  }
  const expectLosers = (losers: readonly string[]) => {
    expect([...stopped.keys()].sort()).toEqual(losers.toSorted());
    for (const [name, at] of died) expect(stopped.get(name), name).toBeLessThan(at);
    const winners = net.nodes.filter(({ name }) => !losers.includes(name));
    for (const node of winners) expect(names(node)).toEqual(winners.map(({ name }) => name).sort());
  };
  return { ...net, stopped, died, expectLosers };
}

describe('a losing side stops before its death is announced', () => {
  it.each<[count: number, losers: number, SplitBrainStrategy]>([
    [2, 1, MAJORITY],
    [3, 1, MAJORITY],
    [20, 1, MAJORITY],
    [40, 20, MAJORITY],
    [9, 4, { strategy: 'static-quorum', quorumSize: 5 }],
    [30, 28, OLDEST],
    [10, 9, { ...OLDEST, downIfAlone: false }],
  ])('of %i members, %i lose under %j', async (count, losers, strategy) => {
    const { clock, part, stopped, died, expectLosers } = await watched(count, strategy);
    const side = all(count).slice(-losers);
    part(side);
    await clock.advance(110_000);
    expectLosers(side);
    expect(Math.max(...stopped.values())).toBeLessThan(35_000);
    expect(Math.min(...died.values())).toBeGreaterThan(39_000);
  });

  it.each([
    { strategy: OLDEST, losers: ['n1'] },
    { strategy: DOWN_ALL, losers: all(8) },
  ])('when the oldest member is cut off under $strategy.strategy', async ({ strategy, losers }) => {
    const { clock, part, expectLosers } = await watched(8, strategy);
    part(['n1']);
    await clock.advance(60_000);
    expectLosers(losers);
  });

  it.each(['sends', 'receives'])('when a member only %s', async (does) => {
    const { clock, cut, expectLosers } = await watched(5, MAJORITY);
    cut((from, to) => (does === 'sends' ? to : from) === 'n5');
    await clock.advance(90_000);
    expectLosers(['n5']);
  });

  it.each([17_000, 18_000, 19_000, 20_000])('when the partition heals for a second after %i ms', async (ms) => {
    const { clock, part, heal, expectLosers } = await watched(5, MAJORITY);
    part(['n5']);
    await clock.advance(ms);
    heal();
    await clock.advance(1_000);
    part(['n5']);
    await clock.advance(60_000);
    expectLosers(['n5']);
  });

  it('while members keep joining both sides', async () => {
    const { clock, cut, start, stopped, died } = await watched(5, MAJORITY);
    const isApart = (node: string) => node === 'n5' || node.startsWith('x');
    cut((from, to) => isApart(from) !== isApart(to));
    for (let count = 0; count < 10; count++) {
      await clock.advance(5_000);
      await start(`p${count}`);
      for (const name of count < 3 ? ['xa', 'xb'] : [])
        await start(name + count, { membership: swim({ seeds: ['n5'] }) });
    }
    expect([...stopped.keys()]).toEqual(['n5']);
    expect(stopped.get('n5')).toBeLessThan(died.get('n5') ?? 0);
  });
});

describe('nobody stops', () => {
  it.each([MAJORITY, OLDEST, DOWN_ALL])('when only the link between two members is cut, under %j', async (strategy) => {
    const { clock, cut, expectLosers } = await watched(3, strategy);
    cut((from, to) => from !== 'n3' && to !== 'n3');
    await clock.advance(180_000);
    expectLosers([]);
  });

  it('when a partition heals after 15 seconds', async () => {
    const { clock, part, heal, expectLosers } = await watched(12, MAJORITY);
    part(all(5));
    await clock.advance(15_000);
    heal();
    await clock.advance(90_000);
    expectLosers([]);
  });

  it('on the larger side when a member that it has declared down demands it', async () => {
    const { clock, start, n1, n3 } = await watched(3, MAJORITY);
    await n3.system.kill();
    await clock.advance(60_000);
    const rival = await start('n3', { membership: standIn() });
    const life = n1.system.cluster.members[0]?.metadata.life;
    rival.system.send(address('system', 'n1'), { type: 'Down', life } as { type: string });
    await clock.advance(1_000);
    expect(n1.told().at(-1)).toBe('died n3');
  });
});

it.each([
  { pauseMs: 25_000, last: 'joined' },
  { pauseMs: 60_000, last: 'downed' },
  { pauseMs: 900_000, last: 'downed' },
])('a member that resumes after a pause of $pauseMs ms is $last within 5 seconds', async ({ pauseMs, last }) => {
  const { clock, start, part, heal, stopped } = await watched(3, MAJORITY);
  let resumeAt = 0;
  const setTimer = (callback: () => void, ms: number) => {
    let timer = clock.setTimer(() => {
      timer = clock.setTimer(callback, Math.max(0, resumeAt - clock.now()));
    }, ms);
    return { cancel: () => timer.cancel() };
  };
  const paused = await start('n4', { clock: { ...clock, setTimer } });
  await clock.advance(10_000);
  resumeAt = clock.now() + pauseMs;
  part(['n4']);
  await clock.advance(pauseMs);
  heal();
  await clock.advance(5_000);
  expect(paused.events.findLast(({ type }) => type === 'joined' || type === 'downed')?.type).toBe(last);
  await clock.advance(60_000);
  expect(paused.told().includes('downed')).toBe(last === 'downed');
  expect([...stopped]).toEqual([]);
});

it.each([
  { what: 'the defaults', membership: swim(), limits: {}, warns: false },
  { what: 'scaled timings', membership: swim({ periodMs: 100 }), limits: { stableAfterMs: 2_000 }, warns: false },
  { what: 'a short stableAfterMs', membership: swim(), limits: { stableAfterMs: 5_000 }, warns: true },
  { what: 'a long period', membership: swim({ periodMs: 5_000 }), limits: {}, warns: true },
  { what: 'a protocol without calls', membership: standIn(), limits: {}, warns: true },
])('SPLIT_BRAIN_UNSAFE is logged with $what: $warns', async ({ membership, limits, warns }) => {
  const codes: string[] = [];
  await network().start('n1', {
    membership,
    splitBrain: { ...MAJORITY, ...limits },
    log: ({ code }) => codes.push(code),
  });
  expect(codes).toEqual(warns ? ['SPLIT_BRAIN_UNSAFE'] : []);
});
