import { createKvNode, createShardedKvNode, type KvNode, type KvNodeOptions } from '@synod/kv';
import type { RaftSettings } from '@synod/machines/raft';
import type { Envelope } from '@synod/protocol';
import {
  type Clock,
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type MemoryStorage,
  type System,
  type VirtualClock,
} from '@synod/runtime';
import { expect } from 'vitest';
import { VirtualTime } from '../virtual-time.ts';

/** What becomes of an envelope. */
export type Route = (envelope: Envelope) => 'deliver' | 'drop';

interface Member {
  readonly storage: MemoryStorage;
  system: System;
  node: KvNode;
}

interface ClusterOptions {
  readonly raft?: Partial<RaftSettings>;
  readonly node?: Partial<KvNodeOptions>;
  readonly clock?: Clock;
  /** Default: the nodes of `createKvNode`. */
  readonly shards?: number;
  /** What the nodes start from. */
  readonly storages?: Readonly<Record<string, MemoryStorage>>;
}

/** Three nodes on a network in memory, any of which may be killed and started again. */
export class Cluster {
  /** May be changed at any time. */
  route: Route = () => 'deliver';
  readonly #options: ClusterOptions;
  readonly #members = new Map<string, Member>();
  readonly #network = createMemoryNetwork({
    route: (envelope, deliver) => {
      if (this.route(envelope) === 'deliver') queueMicrotask(deliver);
    },
  });

  private constructor(options: ClusterOptions) {
    this.#options = options;
  }

  static async create(options: ClusterOptions = {}): Promise<Cluster> {
    const cluster = new Cluster(options);
    for (const name of ['n1', 'n2', 'n3']) await cluster.start(name);
    return cluster;
  }

  /** Starts a node with what it has stored. With `join`, its disk is empty, and it waits to be added. */
  async start(name: string, { join = false } = {}): Promise<KvNode> {
    const { raft = {}, clock, storages, shards = 1 } = this.#options;
    const stored = join ? undefined : (this.#members.get(name)?.storage ?? storages?.[name]);
    const storage = stored ?? createMemoryStorage();
    const time = clock ? { clock } : {};
    const seed = Number(name.slice(1)) + (join ? 100 : 0);
    const system = await createSystem({
      node: name,
      transport: this.#network.transport(),
      storage,
      seed,
      log: false,
      ...time,
    });
    const peers = ['n1', 'n2', 'n3'].filter((peer) => peer !== name);
    const options = { system, peers, join, raft, ...time, ...this.#options.node };
    const node = await (shards > 1 ? createShardedKvNode({ ...options, shards }) : createKvNode(options));
    this.#members.set(name, { storage, system, node });
    return node;
  }

  async kill(name: string): Promise<void> {
    const { system, storage } = this.#member(name);
    await system.kill();
    storage.crash();
  }

  /** A node by name, as `n1`. */
  node(name: string): KvNode {
    return this.#member(name).node;
  }

  system(name: string): System {
    return this.#member(name).system;
  }

  get nodes(): KvNode[] {
    return [...this.#members.values()].map(({ node }) => node);
  }

  /** The name of the leader of the highest term, if all of `names` know it. */
  leader(names: readonly string[] = ['n1', 'n2', 'n3']): string | undefined {
    const [first, ...others] = names.map((name) => this.node(name).status());
    const leads = names.some((name) => name === first?.leader && this.node(name).status().role === 'leader');
    const agree = others.every(({ leader, term }) => leader === first?.leader && term === first?.term);
    return leads && agree ? (first?.leader ?? undefined) : undefined;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#members.values()].map(({ system }) => system.shutdown()));
  }

  #member(name: string): Member {
    const member = this.#members.get(name);
    expect(member, name).toBeDefined();
    return member as Member;
  }
}

/** A cluster whose time runs only while somebody waits. */
export class VirtualCluster extends VirtualTime {
  readonly clock: VirtualClock;
  readonly cluster: Cluster;

  private constructor(clock: VirtualClock, cluster: Cluster) {
    super();
    this.clock = clock;
    this.cluster = cluster;
  }

  static async create(options: Omit<ClusterOptions, 'clock'> = {}): Promise<VirtualCluster> {
    const clock = createVirtualClock();
    const virtual = new VirtualCluster(clock, await Cluster.create({ ...options, clock }));
    await virtual.until(() => virtual.cluster.leader());
    return virtual;
  }
}
