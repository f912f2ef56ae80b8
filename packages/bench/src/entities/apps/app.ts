// What the compared apps share: their interface, their own SQL, and a mock of another service.

import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import type { Endpoint } from 'comlink';
import type pg from 'pg';

export interface App {
  /** Ships once. Its last step is durable when this call and `drain` have resolved. */
  order(id: string): Promise<unknown>;
  /** Waits for the work that goes on in the background. */
  drain?(): Promise<unknown>;
  /** Stores a timer that calls the service once. */
  setTimer?(id: string, dueAt: number): Promise<unknown>;
  /** The number of orders and timers that are stored as finished. */
  finished(): Promise<number>;
  /** The number of writes to the rows of entities. */
  writes?(): Promise<number>;
}

export const DAY_MS = 86_400_000;

export const endpointOf = (other: ChildProcess | NodeJS.Process): Endpoint => ({
  // Comlink also sends a message when the garbage collector has freed a proxy.
  postMessage: (message) => other.connected && other.send?.(message),
  addEventListener: (_, listener) => other.on('message', (data) => (listener as (event: object) => void)({ data })),
  removeEventListener() {},
});

export const numberOf = async (pool: pg.Pool, selected: string): Promise<number> =>
  Number((await pool.query({ text: `SELECT ${selected}`, rowMode: 'array' })).rows[0]?.[0]);

export async function ship(client: pg.ClientBase, id: string): Promise<void> {
  await client.query('INSERT INTO shipments VALUES ($1)', [id]);
}

/** Emits `call` when a call begins, and its id when it ends. */
export const service = new EventEmitter().setMaxListeners(0);

export async function callService(id: string): Promise<string> {
  service.emit('call', id);
  await setTimeout(1);
  service.emit(id);
  return `receipt-${id}`;
}
