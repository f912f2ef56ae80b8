/** @module-tag slow */

import { swim } from '@synod/machines/swim';
import { describe, expect, it } from 'vitest';
import type { ClusterSystemOptions } from '../../src/index.ts';
import type { Node } from './support.ts';
import { all, cluster, names } from './swim-network.ts';

const MAJORITY = { strategy: 'keep-majority' } as const;
const through = (...seeds: string[]) => swim({ seeds, gossip: { intervalMs: 600_000 } });

/** Seven members, of which n6 and n7 are cut off, with all nodes whose name begins with x. */
async function split(splitBrain: NonNullable<ClusterSystemOptions['splitBrain']> = MAJORITY) {
  const net = await cluster(7, { splitBrain, membership: through('n1'), isLight: true });
  const running = new Map(net.nodes.map((node) => [node.name, node]));
  const started: Node[] = [];
  const isApart = (node: string) => node >= 'n6';
  net.cut((from, to) => isApart(from) !== isApart(to));

  /** Starts a node, which a supervisor restarts soon after each stop. */
  async function start(name: string, ...seeds: string[]) {
    await running.get(name)?.system.kill();
    const node = await net.start(name, { seed: 2 + started.length, membership: through(...seeds) });
    running.set(name, node);
    started.push(node);
    supervise(name, ...seeds);
    return node;
  }
  function supervise(name: string, ...seeds: string[]) {
    void running.get(name)?.system.closed.then((error) => {
      if (error) net.clock.setTimer(() => void start(name, ...seeds), 100);
    });
  }
  /** The nodes of the losing side that count themselves as members. */
  const secondCluster = () =>
    [...running.values()]
      .filter((node) => isApart(node.name) && node.told().includes(`joined ${node.name}`))
      .filter((node) => !node.told().includes('downed'))
      .map(({ name }) => name);
  async function expectOneCluster() {
    await net.clock.advance(70_000);
    expect(secondCluster()).toEqual([]);
    expect(started.flatMap((node) => node.told()).filter((event) => /^died n[1-5]/.test(event))).toEqual([]);
    net.heal();
    await net.clock.advance(30_000);
    for (const node of net.nodes.slice(0, 5)) expect(node.told()).not.toContain('downed');
    for (const node of running.values()) expect(names(node)).toEqual([...running.keys()].sort());
  }
  return { ...net, start, supervise, secondCluster, expectOneCluster };
}

describe('a losing side does not live on', () => {
  it('in members that restart one after the other before it stops', async () => {
    const { clock, start, expectOneCluster } = await split();
    await clock.advance(17_000);
    const first = await start('n6', 'n1', 'n7');
    await clock.advance(2_500);
    expect(first.told()).toContain('joined n6');
    await start('n7', 'n1');
    await expectOneCluster();
  });

  it('in new members that outnumber the other side', async () => {
    const { clock, start, supervise, secondCluster, expectOneCluster } = await split();
    for (const name of ['n6', 'n7']) supervise(name, 'n1');
    await clock.advance(8_000);
    for (const name of all(8)) await start(`x${name}`, 'n1', 'n7');
    await clock.advance(4_000);
    expect(secondCluster()).toHaveLength(10);
    await expectOneCluster();
  });

  it('in a member whose system keeps running after onDown', async () => {
    const { clock, start, secondCluster } = await split({ ...MAJORITY, onDown: () => {} });
    await clock.advance(40_000);
    await start('x1', 'n7');
    await clock.advance(10_000);
    expect(secondCluster()).toEqual([]);
  });
});

describe('a newcomer keeps running', () => {
  it.each([12_000, 18_000])('if the partition heals %i ms after the cut', async (ms) => {
    const { clock, start, heal, nodes } = await split();
    await clock.advance(10_000);
    const newcomer = await start('x1', 'n7');
    await clock.advance(ms - 10_000);
    heal();
    await clock.advance(60_000);
    for (const node of [...nodes, newcomer]) {
      expect(node.told()).not.toContain('downed');
      expect(names(node)).toEqual([...all(7), 'x1']);
    }
  });

  it('on the winning side', async () => {
    const { clock, start } = await split();
    await clock.advance(10_000);
    const newcomer = await start('m1', 'n1');
    await clock.advance(70_000);
    expect(newcomer.told()).not.toContain('downed');
    expect(names(newcomer)).toEqual(['m1', ...all(5)]);
  });
});
