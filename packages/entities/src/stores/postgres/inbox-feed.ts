import { type PostgresConnections, PostgresListener, sqlText } from '@synod/runtime/internal/postgres';
import { describeError } from '@synod/statechart/internal';
import type { PostgresDatabase } from './database.ts';
import { CHANNEL, NOTIFY_MS } from './inbox-schema.ts';
import { epochOf } from './routine-parts.ts';

/** A serializable read of the inbox could make the app's transactions fail. */
export const READ_COMMITTED = 'SET TRANSACTION ISOLATION LEVEL READ COMMITTED;';

/** The pauses between two polls in milliseconds: after a message, and at most with and without notifications. */
const PAUSE_MS = { busy: 25, listening: 1_000, polling: 500 };

/** A poll that finds this many messages names no receivers. */
const MAX_SENT = 10_000;

/** Polls that have failed for this many milliseconds are logged. */
const OUTAGE_MS = 10_000;

interface Watcher {
  readonly name: string;
  onSent(ids?: readonly string[]): void;
  warn(code: string, text: string): void;
}

interface Poll {
  readonly snapshot: string;
  readonly epoch: string;
  /** Whether the app has ever sent a message. Until then, no connection listens. */
  readonly isUsed: boolean;
  readonly sent: readonly (readonly [name: string, id: string])[];
}

/** Finds the newly committed messages of all kinds in a schema. It polls; a notification only starts a poll early. */
export class InboxFeed {
  readonly #database: PostgresDatabase;
  readonly #listener: PostgresListener;
  readonly #watchers = new Set<Watcher>();
  #last: Poll | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isPolling = false;
  /** The times of the last message or notification, and of the first failed poll in a row. */
  #activeAt = -Infinity;
  #failedAt: number | undefined;

  constructor(database: PostgresDatabase, connections: PostgresConnections, timeoutMs: number) {
    this.#database = database;
    this.#listener = new PostgresListener(connections, CHANNEL, timeoutMs, (schema = database.schemaName) => {
      if (schema !== database.schemaName) return;
      this.#activeAt = performance.now();
      void this.#run();
    });
  }

  watch(watcher: Watcher): () => void {
    this.#watchers.add(watcher);
    void this.#run();
    return () => {
      this.#watchers.delete(watcher);
      if (this.#watchers.size > 0) return;
      clearTimeout(this.#timer);
      this.#listener.close();
    };
  }

  async #run(): Promise<void> {
    if (this.#isPolling || this.#watchers.size === 0) return;
    clearTimeout(this.#timer);
    this.#isPolling = true;
    const begunAt = performance.now();
    try {
      await this.#poll();
      this.#failedAt = undefined;
    } catch (error) {
      this.#failed(error);
    }
    this.#isPolling = false;
    if (this.#watchers.size === 0) return;
    if (this.#last?.isUsed) this.#listener.keepOpen();
    this.#timer = setTimeout(() => this.#run(), this.#pauseMs(begunAt - this.#activeAt)).unref();
  }

  /** The commits soon after a notification send none, so the polls slow down gradually. */
  #pauseMs(quietMs: number): number {
    if (this.#listener.isListening && quietMs > 4 * NOTIFY_MS) return PAUSE_MS.listening;
    return Math.min(PAUSE_MS.polling, Math.max(PAUSE_MS.busy, quietMs / 2));
  }

  async #poll(): Promise<void> {
    const { query, schema } = this.#database;
    const last = this.#last;
    const since = last ? sqlText(last.snapshot) : 'NULL';
    const [poll] = (await query<Poll>(`${READ_COMMITTED}
      SELECT json_build_object('snapshot', pg_current_snapshot(), 'epoch', ${epochOf(schema)},
        'isUsed', pg_relation_size('${schema}.entity_inbox') > 0,
        'sent', ${schema}.entity_sent(${since}, pg_current_snapshot(), ${MAX_SENT}))`)) as [Poll];
    this.#last = poll;
    if (poll.sent.length > 0) this.#activeAt = performance.now();
    // Another server may use the same ids for other transactions.
    const isComplete = poll.epoch === last?.epoch && poll.sent.length < MAX_SENT;
    for (const { name, onSent } of this.#watchers) {
      const ids = new Set(poll.sent.flatMap(([kind, id]) => (kind === name ? id : [])));
      if (!isComplete) onSent();
      else if (ids.size > 0) onSent([...ids]);
    }
  }

  #failed(error: unknown): void {
    // The database may have been replaced, or the poll may have too much to read.
    this.#last = undefined;
    this.#failedAt ??= performance.now();
    const [watcher] = this.#watchers;
    if (performance.now() - this.#failedAt > OUTAGE_MS)
      watcher?.warn('ENTITY_STORE_UNAVAILABLE', `Cannot look for messages from SQL: ${describeError(error)}`);
  }
}
