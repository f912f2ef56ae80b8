import type { Connection } from './connection.ts';
import type { TransportSettings } from './settings.ts';

/** Runs at most `maxPendingHandshakes` token lookups at once. */
export class TokenLookups {
  readonly #settings: TransportSettings;
  /** The start time of each lookup. It counts even if its connection closes, because it cannot be cancelled. */
  readonly #running = new Map<Connection, number>();
  readonly #queued = new Map<Connection, () => Promise<void>>();

  constructor(settings: TransportSettings) {
    this.#settings = settings;
  }

  add(connection: Connection, lookUp: () => Promise<void>): void {
    this.#queued.set(connection, lookUp);
    this.#start();
  }

  closed(connection: Connection): void {
    this.#queued.delete(connection);
  }

  #start(): void {
    const { clock, handshakeMs, maxPendingHandshakes } = this.#settings;
    const now = clock.now();
    // Lookups that never end must not block all later ones.
    for (const [connection, since] of this.#running) if (now - since >= handshakeMs) this.#running.delete(connection);
    while (this.#running.size < maxPendingHandshakes) {
      // The newest connection has the most time left for its handshake.
      const newest = [...this.#queued].at(-1);
      if (!newest) return;
      const [connection, lookUp] = newest;
      this.#queued.delete(connection);
      this.#running.set(connection, now);
      void lookUp().finally(() => {
        this.#running.delete(connection);
        this.#start();
      });
    }
  }
}
