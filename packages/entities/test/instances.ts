// Load the module that `peers` imports on demand. Virtual time would run on while it loads.
import '../src/stores/replicated/index.ts';
import { type Envelope, nodeOf } from '@synod/protocol';
import { createSystem, createVirtualClock, type LogEntry, type SystemOptions } from '@synod/runtime';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { VirtualTime } from '@synod/test-support/virtual-time';
import { onTestFinished } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { type EntitiesApi, type EntitiesOptions, type EntityStore, type EntityTable, entities } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';

const METHODS = ['updateOwnership', 'load', 'commit', 'due', 'list', 'history', 'failed', 'troubleSigns'] as const;

export const range = (count: number): number[] => [...Array(count).keys()];

/**
 * `lost`: the call takes effect, and then fails. `late`: it fails, and takes effect later.
 * `hangs`: it has no effect and no answer.
 */
export type StoreFault = 'refused' | 'lost' | 'late' | 'hangs' | 'slow' | undefined;

/**
 * Instances on virtual time that share one store, as they would a database.
 * A message or a call to the store takes a millisecond.
 */
export class TestInstances extends VirtualTime {
  readonly clock = createVirtualClock();
  readonly logs: LogEntry[] = [];
  /** The delays with which copies of an envelope arrive. */
  deliveries = (_: Envelope): number[] => [1];
  storeFault = (_node: string, _method: string): StoreFault => undefined;
  commits = 0;
  readonly tables = new Map<string, EntityTable>();
  readonly nodes = new MemoryNodes({
    clock: this.clock,
    serialise: true,
    route: (envelope, deliver) => {
      if (!this.#running.has(nodeOf(envelope.to))) return;
      for (const ms of this.deliveries(envelope)) this.clock.setTimer(deliver, ms);
    },
  });
  readonly #running = new Set<string>();
  #starts = 0;

  constructor() {
    super();
    onTestFinished(async () => {
      for (const node of this.#running) await this.kill(node);
    });
  }

  async start(node: string, options: Partial<SystemOptions> = {}): Promise<void> {
    await this.nodes.start(node, { seed: ++this.#starts, log: (entry) => this.logs.push(entry), ...options });
    this.#running.add(node);
  }

  /** Opens entities on a node, and starts the node if necessary. */
  async open<M extends AnyStateMachine>(
    node: string,
    machine: M,
    options: Partial<EntitiesOptions<M>> = {},
  ): Promise<EntitiesApi<M>> {
    if (!this.#running.has(node)) await this.start(node);
    const system = this.nodes.system(node);
    const common = { system, shards: 16, store: this.#store, uncheckedShape: true };
    return this.settle(entities({ ...common, name: machine.id, machine, ...options }));
  }

  async kill(node: string): Promise<void> {
    this.#running.delete(node);
    await this.nodes.kill(node);
  }

  async shutdown(node: string): Promise<void> {
    await this.settle(this.nodes.system(node).shutdown());
    this.#running.delete(node);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.setTimer(resolve, ms));
  }

  async ids(list: AsyncIterable<{ id: string }>): Promise<string[]> {
    const ids: string[] = [];
    const read = async () => {
      for await (const { id } of list) ids.push(id);
    };
    await this.settle(read());
    return ids.sort();
  }

  readonly #store: EntityStore = {
    open: async ({ system: { node }, name, shards }) => {
      const table =
        this.tables.get(name) ??
        (await localStore().open({ system: await createSystem({ node: 'db', clock: this.clock }), name, shards }));
      this.tables.set(name, table);
      const methods = METHODS.map((method) => [
        method,
        async (...values: [never]) => {
          const fault = this.storeFault(node, method);
          const call = () => table[method]?.(...values);
          if (method === 'commit') this.commits++;
          await (fault === 'hangs' ? new Promise(() => {}) : this.sleep(1));
          if (fault === 'slow') return this.sleep(300).then(async () => call());
          if (fault === 'late') void this.sleep(300).then(async () => call());
          const result = fault === 'refused' || fault === 'late' || (await call());
          if (fault) throw new Error('connection lost');
          return result;
        },
      ]);
      return { ...Object.fromEntries(methods), shards: table.shards, close: async () => {} };
    },
  };
}
