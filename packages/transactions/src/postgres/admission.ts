import { type PostgresClient, type PostgresQuery, queryDurably } from '@synod/runtime/internal/postgres';
import { batching } from './batches.ts';

/** A candidate waits this many milliseconds for the probe before each look at the other sessions. */
const PROBE_MS = 10;

/** The mean milliseconds before the limit grows: usually, and at most after a failure. */
const GROWTH_MS = 400;
const MAX_PAUSE_MS = 1_500;

/** A limit that has grown to this number is lifted. */
const MAX_LIMIT = 100;

/**
 * Judges a candidate by the other transactions of Synod that come from the pooler's host.
 * A younger candidate, which runs this query too, proves that the pooler has another server connection.
 * A lone candidate must enter, because the pooler may have only one.
 */
const VERDICT = `SET LOCAL ROLE NONE; SELECT FROM pg_stat_clear_snapshot() OFFSET 1;
  SELECT CASE WHEN count(*) = 0 OR bool_or(s.query = me.query AND s.xact_start > me.xact_start) THEN 'enter'
    WHEN bool_or(s.wait_event_type = 'Lock') THEN 'leave' ELSE 'wait' END
  FROM pg_stat_get_activity(NULL) s JOIN pg_stat_get_activity(pg_backend_pid()) me USING (datid, usesysid)
  WHERE s.pid <> me.pid AND s.client_addr IS NOT DISTINCT FROM me.client_addr
    AND s.application_name LIKE 'synod:%' AND s.xact_start IS NOT NULL`;

/** After `restart`, the candidate is admitted, but must begin again, because its transaction has run a query. */
type Verdict = 'enter' | 'restart' | 'leave';

/**
 * Keeps `work` from taking the last server connection of a pooler, which the holder of a lock needs to finish.
 *
 * A candidate is a transaction that has begun, and so has a server connection. It is admitted once a probe, sent after
 * that, gets an answer on another connection. So the admitted transactions of all instances never have all server
 * connections, and no instance needs to know their number.
 */
export class Admission {
  readonly #probe: (request: undefined) => Promise<unknown>;
  /** The transactions that may have a connection. */
  readonly #active = new Set<object>();
  readonly #admitted = new Set<object>();
  /** The other transactions, oldest first. */
  readonly #queue: { readonly beganAt: number; readonly resume: () => void }[] = [];
  #growth: NodeJS.Timeout | undefined;
  /**
   * The most active transactions. A candidate that fails delays all commits, so failures must be rare.
   * Like the window of TCP, the limit halves at a failure, and then grows with time.
   */
  limit = Number.POSITIVE_INFINITY;

  constructor(query: PostgresQuery) {
    this.#probe = batching(() => query('SELECT 1').then(() => () => {}));
  }

  get waitingCount(): number {
    return this.#queue.length;
  }

  /** Makes a transaction active. If that must wait, it returns a promise, which also resolves when the signal fires. */
  join(transaction: object, beganAt: number, signal: AbortSignal): Promise<void> | undefined {
    if (this.#active.size < this.limit) return void this.#active.add(transaction);
    return new Promise((resolve) => {
      const resume = () => {
        this.#queue.splice(this.#queue.indexOf(waiter), 1);
        signal.removeEventListener('abort', resume);
        if (!signal.aborted) this.#active.add(transaction);
        resolve();
      };
      const waiter = { beganAt, resume };
      signal.addEventListener('abort', resume);
      this.#queue.splice(this.#queue.findLastIndex((each) => each.beganAt <= beganAt) + 1, 0, waiter);
      this.#growth?.ref();
    });
  }

  /** `client` throws once the candidate has ended. `waitedMs` is the time that its BEGIN took. */
  async judge(candidate: object, client: () => PostgresClient, waitedMs: number): Promise<Verdict> {
    if (this.#admitted.size >= this.limit) return 'leave';
    const verdict = await this.#verdictOn(client);
    if (verdict === 'leave') this.shrink(waitedMs);
    else if (this.#active.has(candidate)) this.#admitted.add(candidate);
    return verdict;
  }

  /** Lowers the limit, because the pooler is full. */
  shrink(waitedMs = 0): void {
    this.limit = Math.floor(this.#admitted.size / 2);
    // The more instances compete, the longer BEGIN takes, and the less often each may try.
    this.#growAfter(Math.min(GROWTH_MS + 4 * waitedMs, MAX_PAUSE_MS));
  }

  /** Passes the place of a transaction that has returned its connection to the next one. */
  release(transaction: object): void {
    this.#active.delete(transaction);
    this.#admitted.delete(transaction);
    this.#fill();
  }

  #fill(): void {
    while (this.#queue[0] && this.#active.size < this.limit) this.#queue[0].resume();
    if (this.#queue.length === 0) this.#growth?.unref();
  }

  #growAfter(meanMs: number): void {
    const grow = () => {
      this.limit = this.limit < MAX_LIMIT ? Math.floor(1.25 * this.limit) + 1 : Number.POSITIVE_INFINITY;
      if (Number.isFinite(this.limit)) this.#growAfter(GROWTH_MS);
      this.#fill();
    };
    clearTimeout(this.#growth);
    this.#growth = setTimeout(grow, (0.5 + Math.random()) * meanMs);
  }

  async #verdictOn(client: () => PostgresClient): Promise<Verdict> {
    const probe = this.#probe(undefined);
    const isAnswered = () =>
      new Promise<boolean>((resolve) => {
        const timer = setTimeout(resolve, PROBE_MS, false);
        const onAnswer = () => {
          clearTimeout(timer);
          resolve(true);
        };
        // A failed probe proves nothing, so the looks decide.
        probe.then(onAnswer, () => {});
      });
    if (await isAnswered()) return 'enter';
    for (let looks = 1; ; looks++) {
      const verdict = String(await queryDurably(client(), VERDICT, []));
      if (verdict === 'enter' || (await isAnswered())) return 'restart';
      // A probe that follows another one takes two round trips.
      if (verdict === 'leave' && looks >= 2) return 'leave';
    }
  }
}
