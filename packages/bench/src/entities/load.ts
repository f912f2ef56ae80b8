import type { HttpConnection } from '../kv/http.ts';
import type { OrderDeployment } from './deployment.ts';
import { ORDER_EVENTS, ORDER_STATES } from './order.ts';

export const MANY_CLIENTS = 64;

/** Calls `work` this many times, from several clients. Returns the results. */
export async function inParallel<T>(clients: number, times: number, work: (at: number) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  let next = 0;
  const runClient = async () => {
    while (next < times) results.push(await work(next++));
  };
  await Promise.all(Array.from({ length: clients }, runClient));
  return results;
}

const BODIES = ORDER_EVENTS.map((type) => JSON.stringify({ type }));

/** The clients of one deployment. A failed request, or an answer that shows a lost or repeated step, ends the bench. */
export class OrderLoad {
  readonly deployment: OrderDeployment;
  /** The number of orders. Must be at least the number of clients. */
  ids: number;
  readonly #steps = new Map<number, number>();
  readonly #busy = new Set<number>();

  constructor(deployment: OrderDeployment, ids: number) {
    this.deployment = deployment;
    this.ids = ids;
  }

  async createOrders(): Promise<this> {
    let next = 0;
    await this.deployment.withClients(MANY_CLIENTS, async (connection) => {
      while (next < this.ids) await connection.request('PUT', `/${next++}`);
    });
    return this;
  }

  /** The code of a server gets faster for its first 12,000 steps or so, however long they take. */
  async warmUp(clients: number, steps: number): Promise<void> {
    let left = steps;
    await this.deployment.withClients(clients, async (connection) => {
      while (left-- > 0) await this.#step(connection);
    });
  }

  /** Each client sends one event, then more until the time is over. Returns the latencies in milliseconds. */
  async run(clients: number, seconds: number): Promise<number[]> {
    const latencies: number[] = [];
    const end = performance.now() + seconds * 1_000;
    await this.deployment.withClients(clients, async (connection) => {
      do {
        const start = performance.now();
        await this.#step(connection);
        latencies.push(performance.now() - start);
      } while (performance.now() < end);
    });
    return latencies;
  }

  /** Picks a random order that no other client is using, so the answer is known and the baseline has no conflicts. */
  async #step(connection: HttpConnection): Promise<void> {
    let id = Math.floor(Math.random() * this.ids);
    while (this.#busy.has(id)) id = (id + 1) % this.ids;
    this.#busy.add(id);
    const steps = (this.#steps.get(id) ?? 0) + 1;
    const answer = await connection.request('POST', `/${id}`, BODIES[(steps - 1) % BODIES.length]);
    const { value, context } = JSON.parse(answer);
    if (context.steps !== steps || value !== ORDER_STATES[steps % ORDER_STATES.length])
      throw new Error(`${this.deployment.store}: step ${steps} of order ${id} was answered with ${answer}`);
    this.#steps.set(id, steps);
    this.#busy.delete(id);
  }
}
