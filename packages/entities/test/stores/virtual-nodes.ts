import { nodeOf } from '@synod/protocol';
import type { FaultyStorage } from '@synod/runtime';
import {
  createFaultyStorage,
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type System,
} from '@synod/runtime';
import type { MemoryStorage } from '@synod/runtime/internal';
import { VirtualTime } from '@synod/test-support/virtual-time';
import { onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { type Entities, entities } from '../../src/index.ts';
import {
  type ReplicatedEntityStore,
  type ReplicatedStoreOptions,
  replicatedStore,
} from '../../src/stores/replicated/index.ts';

interface RunningNode {
  readonly system: System;
  readonly storage: FaultyStorage;
  readonly store: ReplicatedEntityStore | undefined;
  readonly open: Map<string, Entities>;
}

const machine = createMachine({});

/** Nodes with entities in virtual time. Each node's name is one letter, so a string is a list of nodes. */
export class VirtualNodes extends VirtualTime {
  readonly clock = createVirtualClock(1_700_000_000_000);
  readonly disks = new Map<string, MemoryStorage>();
  /** Lines of the form `NODE CODE TEXT`. */
  log = '';
  isCut = (_from: string, _to: string) => false;
  readonly #running = new Map<string, RunningNode>();
  readonly #network = createMemoryNetwork({
    route: ({ from, to }, deliver) => void (this.isCut(nodeOf(from), nodeOf(to)) || this.clock.setTimer(deliver, 1)),
  });
  #starts = 0;

  constructor() {
    super();
    onTestFinished(() => this.kill([...this.#running.keys()].join('')));
  }

  node = (node: string) => this.#running.get(node) as RunningNode;
  store = (node: string) => this.node(node).store as ReplicatedEntityStore;
  entities = (node: string, name = 'order') => this.node(node).open.get(name) as Entities;
  voters = (node: string, name = 'order') => this.store(node).status()[name]?.members.voters.join('');
  create = (node: string, id: string, name?: string) => this.settle(this.entities(node, name).get(id).create());

  /** The status of an entity, `absent`, or the message of the error. */
  read = (node: string, id: string): Promise<string> =>
    this.settle(this.entities(node).get(id).getSnapshot()).then(
      (snapshot) => snapshot?.status ?? 'absent',
      (error) => error.message,
    );

  /** Starts systems. Without `founders`, they use the local store. */
  async boot(nodes: string, founders?: string, options?: Partial<ReplicatedStoreOptions>): Promise<void> {
    const { clock } = this;
    for (const node of nodes) {
      const disk = this.disks.get(node) ?? createMemoryStorage();
      this.disks.set(node, disk);
      const storage = createFaultyStorage(disk, { clock, seed: 1 });
      const log = ({ code, text }: { code: string; text: string }) => {
        this.log += `${node} ${code} ${text}\n`;
      };
      const system = await createSystem({
        node,
        clock,
        storage,
        log,
        seed: ++this.#starts,
        transport: this.#network.transport(),
      });
      const raft = { heartbeatIntervalMs: 200, electionTimeoutMs: [400, 800], snapshotBytes: 16_384 } as const;
      const store = founders
        ? replicatedStore({ peers: [...founders.replace(node, '')], raft, ...options })
        : undefined;
      this.#running.set(node, { system, storage, store, open: new Map() });
    }
  }

  async open(nodes: string, name = 'order'): Promise<void> {
    const opened = [...nodes].map(this.node).map(async ({ system, store, open }) => {
      open.set(
        name,
        (await entities({ system, name, machine, shards: 16, ...(store && { store }) })) as unknown as Entities,
      );
    });
    await this.settle(Promise.all(opened));
  }

  async start(nodes: string, founders?: string, options?: Partial<ReplicatedStoreOptions>): Promise<void> {
    await this.boot(nodes, founders, options);
    await this.open(nodes);
  }

  async kill(nodes: string): Promise<void> {
    for (const node of nodes) {
      await this.#running.get(node)?.system.kill();
      this.disks.get(node)?.crash();
      this.#running.delete(node);
    }
  }

  async wipe(nodes: string): Promise<void> {
    await this.kill(nodes);
    for (const node of nodes) this.disks.delete(node);
  }
}
