import { createKvNode, createShardedKvNode, type KvNode, type KvNodeOptions } from '@synod/kv';
import type { RaftSettings } from '@synod/machines/raft';
import type { Envelope } from '@synod/protocol';
import { type Clock, createVirtualClock, type System, type VirtualClock } from '@synod/runtime';
import type { MemoryStorage } from '@synod/runtime/internal';
import { expect } from 'vitest';
import { agreedLeader, MemoryNodes } from '../memory-nodes.ts';
import { VirtualTime } from '../virtual-time.ts';

/** Decides how an envelope is delivered. */
export type DeliveryRule = (envelope: Envelope) => 'deliver' | 'drop';

interface ClusterOptions {
  readonly raft?: Partial<RaftSettings>;
  readonly node?: Partial<KvNodeOptions>;
  readonly clock?: Clock;
  /** Default: the nodes of `createKvNode`. */
  readonly shards?: number;
  /** The initial storage of each node. */
  readonly storages?: Readonly<Record<string, MemoryStorage>>;
}

/** Three nodes on a network in memory, any of which may be killed and started again. */
export class KvTestCluster {
  /** May be changed at any time. */
  route: DeliveryRule = () => 'deliver';
  readonly #options: ClusterOptions;
  readonly #nodes = new Map<string, KvNode>();
  readonly #memory: MemoryNodes;

  private constructor(options: ClusterOptions) {
    this.#options = options;
    this.#memory = new MemoryNodes({
      clock: options.clock,
      route: (envelope, deliver) => {
        if (this.route(envelope) === 'deliver') queueMicrotask(deliver);
      },
    });
    for (const [name, storage] of Object.entries(options.storages ?? {})) this.#memory.storages.set(name, storage);
  }

  static async create(options: ClusterOptions = {}): Promise<KvTestCluster> {
    const cluster = new KvTestCluster(options);
    for (const name of ['n1', 'n2', 'n3']) await cluster.start(name);
    return cluster;
  }

  /** Starts a node with what it has stored. With `join`, its disk is empty, and it waits to be added. */
  async start(name: string, { join = false } = {}): Promise<KvNode> {
    const { raft = {}, clock, shards = 1 } = this.#options;
    if (join) this.#memory.storages.delete(name);
    const system = await this.#memory.start(name, { seed: Number(name.slice(1)) + (join ? 100 : 0) });
    const peers = ['n1', 'n2', 'n3'].filter((peer) => peer !== name);
    const options = { system, peers, join, raft, ...(clock && { clock }), ...this.#options.node };
    const node = await (shards > 1 ? createShardedKvNode({ ...options, shards }) : createKvNode(options));
    this.#nodes.set(name, node);
    return node;
  }

  kill(name: string): Promise<void> {
    return this.#memory.kill(name);
  }

  /** A node by name, as `n1`. */
  node(name: string): KvNode {
    return this.#nodes.get(name) ?? expect.fail(`${name} was never started`);
  }

  system(name: string): System {
    return this.#memory.system(name);
  }

  get nodes(): KvNode[] {
    return [...this.#nodes.values()];
  }

  /** The name of the leader of the highest term, if all of `names` know it. */
  leader(names: readonly string[] = ['n1', 'n2', 'n3']): string | undefined {
    return agreedLeader(names.map((name) => this.node(name).status()));
  }

  stop(): Promise<void> {
    return this.#memory.shutdown();
  }
}

/** A cluster whose time advances only while the test waits. */
export class VirtualCluster extends VirtualTime {
  readonly clock: VirtualClock;
  readonly cluster: KvTestCluster;

  private constructor(clock: VirtualClock, cluster: KvTestCluster) {
    super();
    this.clock = clock;
    this.cluster = cluster;
  }

  static async create(options: Omit<ClusterOptions, 'clock'> = {}): Promise<VirtualCluster> {
    const clock = createVirtualClock();
    const virtual = new VirtualCluster(clock, await KvTestCluster.create({ ...options, clock }));
    await virtual.until(() => virtual.cluster.leader());
    return virtual;
  }
}
