import { actorOf, defineProtocol, nodeOf, type Received, rulesFor } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { setup } from 'xstate';
import { type Batch, batch, type Item } from './messages.ts';

const NAME = 'transactions';

/** A batch leaves once it has about this size. */
const BATCH_BYTES = 128_000;

const MAX_PEERS = 256;

const sizeOf = (item: Item): number =>
  400 + (item.kind === 'chart' ? (item.operation?.length ?? 0) + 100 * (item.header?.participants.length ?? 0) : 0);

const { types, act } = rulesFor<{
  context: Record<string, never>;
  event: Received<Batch>;
  input: unknown;
  message: Batch;
  emitted: { readonly type: 'received'; readonly batch: Received<Batch> };
}>();

const actions = { passIn: act('Batch', (_, received) => ({ emit: { type: 'received', batch: received } })) };

const endpointProtocol = () =>
  defineProtocol({
    name: 'transactions-endpoint',
    channels: 'lossy',
    machine: setup({ types, actions }).createMachine({ id: NAME, context: {}, on: { Batch: { actions: 'passIn' } } }),
    messages: { Batch: batch },
    secrets: ['items'],
    view: { story: { steps: { Batch: '' }, emits: { received: '' } } },
  });

/** The actor through which a host sends and receives. It batches the items for each node. */
export class Endpoint {
  receive: (item: Item, node: string) => void = () => {};
  /** The nodes that have sent something, the latest last. */
  readonly peers = new Set<string>();
  readonly #system: System;
  readonly #queues = new Map<string, { readonly items: Item[]; bytes: number }>();
  #cell: { readonly hasEnded: boolean } | undefined;

  constructor(system: System) {
    this.#system = system;
  }

  get hasEnded(): boolean {
    return this.#cell?.hasEnded === true;
  }

  async listen(): Promise<void> {
    const actor = await this.#system.spawn(NAME, endpointProtocol());
    const { cells } = internalsOf(this.#system);
    cells.services.add(NAME);
    this.#cell = cells.get(NAME) ?? { hasEnded: true };
    actor.on('received', ({ batch: { from, items } }) => {
      if (actorOf(from) !== NAME) return;
      const node = nodeOf(from);
      this.peers.delete(node);
      const [oldest = node] = this.peers.add(node);
      if (this.peers.size > MAX_PEERS) this.peers.delete(oldest);
      for (const item of items) this.receive(item, node);
    });
  }

  send(node: string, item: Item): void {
    const { host } = internalsOf(this.#system);
    if (node === this.#system.node) return host.soon(() => this.receive(item, node));
    if (this.#queues.size === 0) host.later(() => this.flush());
    const queue = this.#queues.get(node) ?? { items: [], bytes: 0 };
    this.#queues.set(node, queue);
    queue.items.push(item);
    queue.bytes += sizeOf(item);
    if (queue.bytes >= BATCH_BYTES) this.flush();
  }

  flush(): void {
    const queues = [...this.#queues];
    this.#queues.clear();
    if (this.hasEnded) return;
    for (const [node, { items }] of queues) {
      const message: Batch = { type: 'Batch', items };
      internalsOf(this.#system).host.send(`${NAME}@${this.#system.node}`, `${NAME}@${node}`, message);
    }
  }
}
