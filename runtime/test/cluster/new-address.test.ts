/** @module-tag slow */

import { swim } from '@synod/machines/swim';
import { SimulatedDisk } from '@synod/test-support/simulation/disk';
import { SimulatedNetwork } from '@synod/test-support/simulation/network';
import { VirtualProcess } from '@synod/test-support/simulation/process';
import { SimulatedTransport } from '@synod/test-support/simulation/transport';
import { describe, expect, it } from 'vitest';
import {
  type ClusterSystem,
  createSystem,
  createVirtualClock,
  type WebSocketTransportOptions,
} from '../../src/index.ts';

/** Too short for SWIM to find a member dead, or for a split to be resolved. */
const SOON_MS = 8_000;

interface Pod {
  readonly name: string;
  readonly system: ClusterSystem;
  /** Returns the types of the cluster's events so far. */
  told(): readonly string[];
  readonly machine: string;
  readonly process: VirtualProcess;
  readonly transport: SimulatedTransport;
}

interface Setup {
  readonly seeds?: readonly string[];
  readonly wire?: Partial<WebSocketTransportOptions>;
  readonly roundTripMs?: number;
}

/**
 * The members n1, n2 and n3 on the machines a, b and c, on simulated sockets.
 * A seed's configured address follows it, like a host name.
 */
async function deploy({ seeds = ['n1', 'n2'], wire, roundTripMs = 1 }: Setup = {}) {
  const time = createVirtualClock();
  const network = new SimulatedNetwork(time, { megabits: 100, roundTripMs });
  const pods = new Map<string, Pod>();
  const disks = new Map<string, SimulatedDisk>();
  const hostNames = new Map<string, string>();
  const pod = (name: string) => pods.get(name) as Pod;
  const peers = (name: string) => hostNames.get(name);
  let starts = 0;

  async function run(node: string, machine: string, disk: SimulatedDisk): Promise<Pod> {
    const process = new VirtualProcess(time);
    const { clock } = process;
    const settings = { cluster: 'synod', clock, random: () => 0.5, peers, ...wire };
    const transport = new SimulatedTransport(network.attach(machine, process), settings);
    const options = { node, clock, transport, seed: ++starts, rules: { '*': ['*'] }, storage: disk.mount(process) };
    const membership = swim({ seeds, suspicionMinMs: 15_000, gossip: { intervalMs: 60_000 } });
    const starting = createSystem({ ...options, membership, splitBrain: { strategy: 'keep-majority' }, log: false });
    await time.advance(50);
    const system = await starting;
    const events: string[] = [];
    system.cluster.events$.subscribe(({ type }) => events.push(type));
    return { name: node, system, told: () => events, machine, process, transport };
  }

  async function start(node: string, machine: string): Promise<void> {
    disks.set(node, disks.get(node) ?? new SimulatedDisk());
    pods.set(node, await run(node, machine, disks.get(node) as SimulatedDisk));
    if (seeds.includes(node) || wire?.tokens) hostNames.set(node, pod(node).transport.url);
  }

  /** Without power, the old address stays silent. With it, connections to it are refused. */
  function crash({ name, machine, process, system }: Pod, hasPower = true): void {
    process.isDead = true;
    network.detach(machine, hasPower);
    void system.kill();
    if (pod(name).process === process) disks.get(name)?.crash();
  }

  /** Starts a second process on a disk that has seen more starts than the member's own. */
  async function copy(node: string, machine: string): Promise<Pod> {
    const disk = new SimulatedDisk();
    const repair = network.cut((from, to) => from === machine || to === machine);
    for (let count = 0; count < 3; count++) {
      crash(await run(node, machine, disk));
      disk.crash();
    }
    repair();
    return run(node, machine, disk);
  }

  function expectOneCluster(): void {
    const expected = [...pods.values()].map(({ name, transport }) => `${name} alive ${transport.url}`);
    for (const each of pods.values()) {
      const seen = each.system.cluster.members.map(({ node, status, metadata }) => `${node} ${status} ${metadata.url}`);
      expect(seen, each.name).toEqual(expected);
      expect(each.told().filter((event) => /^(downed|died|unreachable)/.test(event))).toEqual([]);
    }
  }

  for (const [index, machine] of ['a', 'b', 'c'].entries()) await start(`n${index + 1}`, machine);
  await time.advance(10_000 + 20 * roundTripMs);
  expectOneCluster();
  return { time, hostNames, pod, run, start, crash, copy, expectOneCluster };
}

describe('a member that returns with its disk at a new address replaces its earlier incarnation', () => {
  it.each([
    { old: 'refuses connections', hasPower: true },
    { old: 'is silent', hasPower: false },
    { old: 'is silent, and nodes call each other back', hasPower: false, wire: { tokens: () => undefined } },
    { old: 'is silent, and it is the only seed', hasPower: false, seeds: ['n1'] },
    { old: 'refuses connections, and it is the only seed', hasPower: true, seeds: ['n1'] },
  ])('in a rolling restart, where the old address $old', async ({ hasPower, old: _, ...setup }) => {
    const { time, pod, start, crash, expectOneCluster } = await deploy(setup);
    for (const name of ['n1', 'n2', 'n3']) {
      crash(pod(name), hasPower);
      await start(name, `new-${name}`);
      await time.advance(setup.seeds ? SOON_MS + 4_000 : SOON_MS);
      expectOneCluster();
    }
  });

  it.each([
    { what: 'two members swap their addresses', moves: { n2: 'c', n3: 'b' } },
    { what: 'both seeds swap their addresses', moves: { n1: 'b', n2: 'a' } },
    { what: 'one member gets the old address of another', moves: { n3: 'd', n1: 'c' } },
    { what: 'all members take the next address', moves: { n1: 'b', n2: 'c', n3: 'a' } },
    { what: 'all members move', moves: { n3: 'd', n2: 'e', n1: 'f' } },
  ])('when $what, and no member stops', async ({ moves }) => {
    const { time, pod, start, crash, expectOneCluster } = await deploy();
    for (const name of Object.keys(moves)) crash(pod(name));
    for (const [name, machine] of Object.entries(moves)) {
      await start(name, machine);
      await time.advance(1_000);
    }
    await time.advance(SOON_MS);
    expectOneCluster();
    await time.advance(25_000);
    expectOneCluster();
  });
});

describe('a member keeps its name', () => {
  it.each([
    { what: 'connected', setup: {} },
    { what: 'disconnected', setup: { wire: { idleMs: 10 } } },
    { what: 'disconnected and far away', setup: { wire: { idleMs: 200 }, roundTripMs: 120 } },
  ])('against a copy of its disk while it is $what, even if it stalls later', async ({ setup }) => {
    const { time, pod, copy, expectOneCluster } = await deploy(setup);
    const second = await copy('n3', 'd');
    await time.advance(SOON_MS);
    pod('n3').process.pause(6_000);
    await time.advance(6_000 + SOON_MS);
    expectOneCluster();
    expect(second.transport.stats().received).toBe(0);
  });

  it('against a process with an empty disk, even while it is stalled and its host name leads to that process', async () => {
    const { time, pod, run, hostNames, expectOneCluster } = await deploy();
    pod('n3').process.pause(6_000);
    const second = await run('n3', 'd', new SimulatedDisk());
    hostNames.set('n3', second.transport.url);
    await time.advance(6_000 + SOON_MS);
    expectOneCluster();
    expect(second.transport.stats().received).toBe(0);
  });
});
