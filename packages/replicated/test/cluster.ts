import { nodeOf } from '@synod/protocol';
import { durableChanges } from '@synod/protocol/internal/host';
import { createMemoryStorage, createVirtualClock, type System } from '@synod/runtime';
import { agreedLeader, MemoryNodes } from '@synod/test-support/memory-nodes';
import { VirtualTime } from '@synod/test-support/virtual-time';
import { onTestFinished } from 'vitest';
import { type Replicated, type ReplicateOptions, recoverGroups, replicate } from '../src/index.ts';

type Options<S, C, A> = Omit<ReplicateOptions<S, C, A>, 'system' | 'peers'>;

const NODES = ['a', 'b', 'c'] as const;
export type Name = (typeof NODES)[number] | 'd' | 'e';

/** Three nodes in virtual time, which advances only while the test waits. Any node may be killed and started again. */
export class ReplicatedTestCluster<S, C, A> extends VirtualTime {
  readonly clock = createVirtualClock();
  readonly nodes = new Map<Name, Replicated<S, C, A>>();
  /** The log lines of all nodes, as `node CODE: text`. */
  readonly log: string[] = [];
  /** Messages between two nodes are lost while this returns true. */
  isCut = (_from: string, _to: string): boolean => false;
  delayMs = 0;
  readonly #memory = new MemoryNodes({
    clock: this.clock,
    route: ({ from, to }, deliver) => {
      if (this.isCut(nodeOf(from), nodeOf(to))) return;
      if (this.delayMs > 0) this.clock.setTimer(deliver, this.delayMs);
      else deliver();
    },
  });
  readonly #options: Options<S, C, A>;
  #wipes = 0;

  private constructor(options: Options<S, C, A>) {
    super();
    this.#options = options;
  }

  static async start<S, C, A>(
    options: Options<S, C, A>,
    founders: readonly Name[] = NODES,
  ): Promise<ReplicatedTestCluster<S, C, A>> {
    const cluster = new ReplicatedTestCluster(options);
    onTestFinished(() => cluster.settle(cluster.#memory.shutdown()));
    for (const name of founders) await cluster.start(name, { peers: founders.filter((peer) => peer !== name) });
    await cluster.until(() => cluster.leader);
    return cluster;
  }

  async start(name: Name, options: Partial<ReplicateOptions<S, C, A>> = {}): Promise<Replicated<S, C, A>> {
    const system = await this.#memory.start(name, {
      seed: name.charCodeAt(0) + 1_000 * this.#wipes,
      log: ({ code, text }) => void this.log.push(`${name} ${code}: ${text}`),
    });
    const peers = options.join ? [] : NODES.filter((peer) => peer !== name);
    const node = await replicate({ system, peers, clock: this.clock, ...this.#options, ...options });
    this.nodes.set(name, node);
    return node;
  }

  async kill(name: Name): Promise<void> {
    await this.#memory.kill(name);
    this.nodes.delete(name);
  }

  async shutDown(name: Name): Promise<void> {
    await this.settle(this.system(name).shutdown());
    await this.kill(name);
  }

  /** Kills a node, and gives it an empty disk. */
  async wipe(name: Name): Promise<void> {
    await this.kill(name);
    this.#memory.storages.delete(name);
    this.#wipes++;
  }

  /** Copies a node's durable fields. The result puts them on a new disk. */
  async backUp(name: Name): Promise<() => Promise<void>> {
    const fields = (await this.#memory.storages.get(name)?.recover('replicated')) ?? {};
    return async () => {
      await this.wipe(name);
      const disk = createMemoryStorage();
      await disk.open(name);
      await disk.write('replicated', durableChanges(Object.keys(fields), {}, fields) ?? []);
      await disk.close();
      this.#memory.storages.set(name, disk);
    };
  }

  /** Recovers a stopped node as the only member of a new group. */
  async recover(name: Name): Promise<void> {
    const system = await this.#memory.start(name, {});
    await recoverGroups({ system, peers: [], tokensAbove: 0, confirm: () => true });
    await this.kill(name);
  }

  node(name: Name): Replicated<S, C, A> {
    return this.nodes.get(name) as Replicated<S, C, A>;
  }

  system(name: Name): System {
    return this.#memory.system(name);
  }

  /** The leader that all running nodes agree on. */
  get leader(): Name | undefined {
    return agreedLeader([...this.nodes.values()].map((node) => node.status())) as Name | undefined;
  }

  get follower(): Name {
    return [...this.nodes.keys()].find((name) => name !== this.leader) as Name;
  }
}
