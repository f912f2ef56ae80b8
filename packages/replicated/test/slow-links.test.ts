/** @module-tag slow */

import { sizeOf } from '@synod/machines/internal/raft';
import type { RaftSettings } from '@synod/machines/raft';
import { nodeOf } from '@synod/protocol';
import {
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type System,
} from '@synod/runtime';
import { few } from '@synod/test-support/few';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Replicated, replicate } from '../src/index.ts';

type Texts = Readonly<Record<number, string>>;
type Put = { readonly key: number; readonly text: string };

const stateMachine = {
  initial: {} as Texts,
  apply: (state: Texts, { key, text }: Put) => [{ ...state, [key]: text }, key] as const,
};

/** 1 Mbit/s in bytes per millisecond. */
const SLOW = 125;

/** Replicas in virtual time. Each link has a bandwidth, and delivers its messages in order. */
async function clusterOf(size: number, roundTripMs: number, raft: Partial<RaftSettings> = {}, firstSeed = 1) {
  const clock = createVirtualClock();
  const nodes = [...'abcde'].slice(0, size);
  const disks = new Map(nodes.map((node) => [node, createMemoryStorage()]));
  const running = new Map<string, { system: System; replica: Replicated<Texts, Put, number> }>();
  const freeAt = new Map<string, number>();
  /** By receiver. */
  const bytesPerMs = new Map<string, number>();
  const received = new Map<string, number>();
  const network = createMemoryNetwork({
    route: (envelope, deliver) => {
      const to = nodeOf(envelope.to);
      const bytes = sizeOf(envelope.message);
      const link = `${nodeOf(envelope.from)} ${to}`;
      const sentAt = Math.max(clock.now(), freeAt.get(link) ?? 0) + bytes / (bytesPerMs.get(to) ?? 100_000);
      freeAt.set(link, sentAt);
      received.set(to, (received.get(to) ?? 0) + bytes);
      clock.setTimer(deliver, sentAt - clock.now() + roundTripMs / 2);
    },
  });
  async function settle<T>(promise: Promise<T>): Promise<T> {
    let isDone = false;
    void Promise.allSettled([promise]).then(() => {
      isDone = true;
    });
    while (!isDone) await clock.advance(10);
    return promise;
  }
  let seed = 100 * firstSeed;
  async function start(node: string) {
    const storage = disks.get(node) ?? expect.fail();
    const system = await createSystem({
      node,
      clock,
      storage,
      transport: network.transport(),
      seed: seed++,
      log: false,
    });
    const peers = nodes.filter((each) => each !== node);
    running.set(node, { system, replica: await replicate({ system, clock, stateMachine, peers, raft }) });
  }
  const at = (node: string) => running.get(node) ?? expect.fail();
  const cluster = {
    ...{ clock, nodes, bytesPerMs, received, settle },
    start: (...some: string[]) => settle(Promise.all(some.map(start))),
    stop: (...some: string[]) => settle(Promise.all(some.map((node) => at(node).system.shutdown()))),
    status: (node: string) => at(node).replica.status(),
    put: (node: string, key: number, bytes: number, timeoutMs = 20_000) =>
      at(node).replica.execute({ key, text: 'x'.repeat(bytes) }, { timeoutMs }),
    /** Waits for a leader. Returns the nodes, the leader first. */
    async elect() {
      await settle(cluster.put('a', 0, 1));
      await clock.advance(3_000);
      const leader = cluster.status('a').leader ?? expect.fail();
      return [leader, ...nodes.filter((node) => node !== leader)] as [string, string, string];
    },
  };
  await cluster.start(...nodes);
  onTestFinished(async () => void (await cluster.stop(...nodes)));
  return cluster;
}

describe('a cluster with the default timeouts', () => {
  const cases = [300, 160].flatMap((ms) =>
    [3, 2, 5].flatMap((size) => [true, false].map((preVote) => ({ ms, size, preVote }))),
  );
  it.each(few(cases, 2))(
    'of $size nodes starts and restarts with round trips of $ms ms (preVote: $preVote)',
    async ({ ms, size, preVote }) => {
      const { nodes, settle, put, stop, start, elect } = await clusterOf(size, ms, { preVote });
      await elect();
      await stop(...nodes);
      await start(...nodes);
      expect(await settle(put('a', 1, 1))).toBe(1);
    },
  );
});

describe('on links of 1 Mbit/s with round trips of 300 ms', () => {
  it.each([
    { through: 0, count: 1, bytes: 1_000_000 },
    { through: 1, count: 1, bytes: 1_000_000 },
    { through: 1, count: 200, bytes: 10_000 },
  ])(
    '$count commands of $bytes bytes through node $through cross each link once, without an election',
    async ({ through, count, bytes }) => {
      const { nodes, bytesPerMs, received, settle, put, status, elect } = await clusterOf(3, 300);
      for (const node of nodes) bytesPerMs.set(node, SLOW);
      const node = (await elect())[through] as string;
      const { term } = status(node);
      await settle(Promise.all(Array.from({ length: count }, (_, key) => put(node, key, bytes, 40_000))));
      expect(status(node).term).toBe(term);
      expect(Math.max(...received.values())).toBeLessThan(1.3 * count * bytes);
    },
  );

  /** A cluster whose last follower has missed `count` commands of 100 KB, and is now behind a slow link. */
  async function lagging(count: number, raft?: Partial<RaftSettings>) {
    const cluster = await clusterOf(3, 300, raft);
    const [leader, other, behind] = await cluster.elect();
    await cluster.stop(behind);
    for (let key = 0; key < count; key++) await cluster.settle(cluster.put(leader, key % 20, 100_000));
    cluster.bytesPerMs.set(behind, SLOW);
    cluster.received.clear();
    await cluster.start(behind);
    return { ...cluster, leader, other, behind };
  }

  it.each([
    { by: 'entries', count: 20 },
    { by: 'a snapshot', count: 42 },
  ])('a follower that the majority needs catches up by $by, without an election', async ({ count }) => {
    const { leader, other, behind, received, clock, settle, put, stop, status } = await lagging(count);
    const { term } = status(leader);
    await clock.advance(1_000);
    await stop(other);
    await settle(put(leader, 0, 1, 30_000));
    expect(status(leader).term).toBe(term);
    expect(received.get(behind)).toBeLessThan(2_500_000);
  });

  it('a follower needs one snapshot, although the leader compacts its log meanwhile', async () => {
    const { leader, behind, received, clock, put, status } = await lagging(30, { snapshotBytes: 600_000 });
    for (let second = 0; second < 60; second++) await Promise.all([put(leader, 20, 50_000), clock.advance(1_000)]);
    expect(status(leader).lastApplied - status(behind).lastApplied).toBeLessThan(2);
    expect(received.get(behind)).toBeLessThan(6_000_000);
  });
});
