import assert from 'node:assert/strict';
import { createActor } from 'xstate';
import { benchOrderMachine, ORDER_EVENTS } from '../entities/order.ts';
import type { Send } from './apps.ts';
import type { Table } from './tables.ts';

/** Clients that each send to an order of their own, one event after another. */
export class Orders {
  readonly #table: Table;
  readonly #send: Send;
  readonly #clients: { readonly id: string; steps: number }[];

  constructor(table: Table, send: Send, clients: number) {
    this.#table = table;
    this.#send = send;
    this.#clients = Array.from({ length: clients }, (_, index) => ({ id: String(index), steps: 0 }));
  }

  get steps(): number {
    return this.#clients.reduce((sum, { steps }) => sum + steps, 0);
  }

  async create(itemCount: number): Promise<void> {
    const items = Array.from({ length: itemCount }, (_, at) => ({ sku: `article-${at}`, count: 2, cents: 450 + at }));
    const snapshot = { ...createActor(benchOrderMachine).getPersistedSnapshot(), context: { items, steps: 0 } };
    for (const { id } of this.#clients) await this.#table.insert(id, snapshot);
  }

  /** `cpuUs` is the CPU time of this process for one step. */
  async measure(seconds: number) {
    const cpuBefore = process.cpuUsage();
    const start = performance.now();
    const stepsBefore = this.steps;
    await Promise.all(
      this.#clients.map(async (client) => {
        do {
          await this.#send(client.id, { type: ORDER_EVENTS[client.steps % ORDER_EVENTS.length] as never });
          client.steps++;
        } while (performance.now() - start < seconds * 1_000);
      }),
    );
    const { user, system } = process.cpuUsage(cpuBefore);
    const steps = this.steps - stepsBefore;
    return { perSecond: (steps / (performance.now() - start)) * 1_000, cpuUs: (user + system) / steps };
  }

  /** Throws unless each counted step is in its row. */
  async audit(): Promise<void> {
    for (const { id, steps } of this.#clients) {
      const { snapshot } = await this.#table.load(id);
      assert.equal((snapshot as { context: { steps: number } }).context.steps, steps, `the steps of order ${id}`);
    }
  }
}
