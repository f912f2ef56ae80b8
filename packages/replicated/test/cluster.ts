import {
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type System,
} from '@synod/runtime';
import { VirtualTime } from '@synod/test-support/virtual-time';
import { onTestFinished } from 'vitest';
import { type Replicated, type ReplicateOptions, replicate } from '../src/index.ts';

type Options<S, C, A> = Omit<ReplicateOptions<S, C, A>, 'system' | 'peers'>;

const NODES = ['a', 'b', 'c'] as const;
export type Name = (typeof NODES)[number] | 'd';

/** Three nodes in virtual time, which runs only while somebody waits. Any may be killed and started again. */
export class Cluster<S, C, A> extends VirtualTime {
  readonly clock = createVirtualClock();
  readonly systems = new Map<Name, System>();
  readonly nodes = new Map<Name, Replicated<S, C, A>>();
  readonly #storages = new Map<Name, ReturnType<typeof createMemoryStorage>>();
  readonly #network = createMemoryNetwork();
  readonly #options: Options<S, C, A>;

  private constructor(options: Options<S, C, A>) {
    super();
    this.#options = options;
  }

  static async start<S, C, A>(options: Options<S, C, A>): Promise<Cluster<S, C, A>> {
    const cluster = new Cluster(options);
    onTestFinished(() => cluster.#stop());
    for (const name of NODES) await cluster.start(name);
    await cluster.until(() => cluster.leader);
    return cluster;
  }

  async start(name: Name, options: Partial<Options<S, C, A>> = {}): Promise<Replicated<S, C, A>> {
    const storage = this.#storages.get(name) ?? createMemoryStorage();
    this.#storages.set(name, storage);
    const { clock } = this;
    const seed = name.charCodeAt(0);
    const system = await createSystem({
      node: name,
      transport: this.#network.transport(),
      storage,
      clock,
      seed,
      log: false,
    });
    this.systems.set(name, system);
    const peers = options.join ? [] : NODES.filter((peer) => peer !== name);
    const node = await replicate({ system, peers, clock, ...this.#options, ...options });
    this.nodes.set(name, node);
    return node;
  }

  async kill(name: Name): Promise<void> {
    await this.system(name).kill();
    this.#storages.get(name)?.crash();
    this.nodes.delete(name);
  }

  node(name: Name): Replicated<S, C, A> {
    return this.nodes.get(name) as Replicated<S, C, A>;
  }

  system(name: Name): System {
    return this.systems.get(name) as System;
  }

  /** The leader that all running nodes agree on. */
  get leader(): Name | undefined {
    const all = [...this.nodes.values()].map((node) => node.status());
    const [first] = all;
    const agree = all.every(({ leader, term }) => leader === first?.leader && term === first?.term);
    return agree && all.some(({ role }) => role === 'leader') ? (first?.leader as Name) : undefined;
  }

  get follower(): Name {
    return [...this.nodes.keys()].find((name) => name !== this.leader) as Name;
  }

  async #stop(): Promise<void> {
    await this.settle(Promise.all([...this.systems.values()].map((system) => system.shutdown())));
  }
}
