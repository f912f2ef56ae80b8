import {
  type Clock,
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  type MemoryNetwork,
  type System,
  type SystemOptions,
  systemClock,
} from '@synod/runtime';
import type { MemoryNetworkOptions, MemoryStorage } from '@synod/runtime/internal';
import { expect } from 'vitest';

interface MemoryNodesOptions extends MemoryNetworkOptions {
  readonly clock?: Clock | undefined;
  /** How long a commit takes, in milliseconds. Default: no time. */
  readonly commitMs?: number;
}

/**
 * Systems on one network in memory.
 * Each node has a storage that outlasts its system, so it can be killed and started again.
 */
export class MemoryNodes {
  readonly storages = new Map<string, MemoryStorage>();
  /** The latest system of each node, even if it was killed. */
  readonly systems = new Map<string, System>();
  readonly #network: MemoryNetwork;
  readonly #clock: Clock;
  readonly #commitMs: number | undefined;

  constructor({ clock = systemClock, commitMs, ...network }: MemoryNodesOptions) {
    this.#network = createMemoryNetwork(network);
    this.#clock = clock;
    this.#commitMs = commitMs;
  }

  async start(node: string, options: Partial<SystemOptions>): Promise<System> {
    const clock = this.#clock;
    const ms = this.#commitMs;
    const storage =
      this.storages.get(node) ?? createMemoryStorage(ms ? { commit: (done) => void clock.setTimer(done, ms) } : {});
    this.storages.set(node, storage);
    const system = await createSystem({
      node,
      transport: this.#network.transport(),
      storage,
      clock,
      log: false,
      ...options,
    });
    this.systems.set(node, system);
    return system;
  }

  /** Cuts the node's power: its storage loses what is not durable yet. */
  async kill(node: string): Promise<void> {
    await this.system(node).kill();
    this.storages.get(node)?.crash();
  }

  system(node: string): System {
    return this.systems.get(node) ?? expect.fail(`${node} was never started`);
  }

  async shutdown(): Promise<void> {
    await Promise.all([...this.systems.values()].map((system) => system.shutdown()));
  }
}

interface Status {
  readonly role: string;
  readonly term: number;
  readonly leader: string | null;
}

/** The leader that all of these nodes know in one term, if it is among them. */
export function agreedLeader(all: readonly Status[]): string | undefined {
  const leading = all.find(({ role }) => role === 'leader');
  const agree = all.every(({ leader, term }) => leader === leading?.leader && term === leading.term);
  return agree ? (leading?.leader ?? undefined) : undefined;
}
