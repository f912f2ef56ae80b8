import type { EventEmitter } from 'node:events';
import type { PostgresConnections, Purpose } from './pool.ts';
import { queryWithin } from './query.ts';
import type { PostgresClient } from './types.ts';

/** The pauses in milliseconds before a lost connection is replaced, and between two tests of a working one. */
const RETRY_MS = 2_000;
const TEST_MS = 30_000;

/** Listens on a channel, with a connection beyond the app's pool. It does nothing behind a pooler or a wrapper. */
export class PostgresListener {
  isListening = false;
  readonly #connections: PostgresConnections;
  readonly #channel: string;
  readonly #timeoutMs: number;
  readonly #onNotified: (payload?: string) => void;
  readonly #purpose: Purpose;
  #client: PostgresClient | undefined;
  /** Counts the calls of `close`. */
  #closings = 0;
  #checkAt = 0;

  /** `onNotified` gets no payload if notifications may have been missed. */
  constructor(
    connections: PostgresConnections,
    channel: string,
    timeoutMs: number,
    onNotified: (payload?: string) => void,
    purpose: Purpose = 'listener',
  ) {
    this.#purpose = purpose;
    this.#connections = connections;
    this.#channel = channel;
    this.#timeoutMs = timeoutMs;
    this.#onNotified = onNotified;
  }

  /** Opens or tests the connection if that is due. Call it often. */
  keepOpen(): void {
    if (performance.now() < this.#checkAt) return;
    this.#checkAt = Infinity;
    const closings = this.#closings;
    const isCurrent = () => closings === this.#closings;
    const fail = () => isCurrent() && this.close(RETRY_MS);
    this.#listen(isCurrent, fail).catch(fail);
  }

  /** Closes the connection. `keepOpen` opens no other for `pauseMs`. */
  close(pauseMs = 0): void {
    this.#closings++;
    this.#checkAt = performance.now() + pauseMs;
    this.#client?.release(true);
    this.#client = undefined;
    this.isListening = false;
  }

  async #listen(isCurrent: () => boolean, fail: () => void): Promise<void> {
    const client = this.#client ?? (await this.#connections.fromSpare(this.#purpose, this.#timeoutMs));
    if (!client) return;
    if (client !== this.#client) {
      if (!isCurrent()) return client.release(true);
      this.#client = client;
      (client as unknown as EventEmitter)
        .on('error', fail)
        .on('notification', ({ payload }) => this.#onNotified(payload));
      const [pid] = await queryWithin(client, this.#timeoutMs, 'SELECT pg_backend_pid()', []);
      // A pooler tells its clients a process id of its own. It would pass the notifications to other clients.
      if (Number(pid) !== Reflect.get(client, 'processID')) return this.close(Infinity);
    }
    await queryWithin(client, this.#timeoutMs, `LISTEN ${this.#channel}`, []);
    if (!isCurrent()) return;
    this.#checkAt = performance.now() + TEST_MS;
    if (!this.isListening) this.#onNotified();
    this.isListening = true;
  }
}
