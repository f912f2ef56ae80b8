import { setTimeout } from 'node:timers/promises';
import { type PostgresPool, type PostgresQuery, sqlArray } from '@synod/runtime/internal/postgres';
import { type Pooler, STALL_MS } from './pooler.ts';

/** The milliseconds between two looks at the locks. After a displacement, the next waiters arrive sooner. */
const LOOK_MS = 50;
const NEXT_LOOK_MS = 5;

/** A waiter is displaced once one holder has blocked this many milliseconds. A hot row changes its holder sooner. */
const PATIENCE_MS = 200;

/** The patience with a waiter that has received rows, since its work starts again if they change. */
const READER_PATIENCE_MS = 1_000;

/** Stands for the claim of a transaction that waits for its turn in a slow queue, whose holder keeps changing. */
const TURN = 'turn';

/**
 * Returns the claim that blocks each session, and which of `claims` still exist.
 * A claim names a lock and its transaction.
 * A session that queues for a row waits for the same claim as the first in that queue.
 */
const locksSql = (claims: string[]): string => `SET LOCAL ROLE NONE;
  WITH locks AS (
    SELECT coalesce(pid, 0) AS pid, granted, locktype, id, concat(id, virtualtransaction) AS claim,
      CASE WHEN NOT granted THEN pg_blocking_pids(pid) END AS blockers
    FROM pg_locks, concat((locktype, database, relation, page, tuple, virtualxid, transactionid, classid, objid, objsubid)) id
  ), waits AS (
    SELECT DISTINCT ON (w.pid) w.pid, w.locktype, h.pid AS holder, h.claim
    FROM locks w JOIN locks h ON h.id = w.id AND h.pid = ANY (w.blockers) ORDER BY w.pid, h.granted DESC, h.claim
  )
  SELECT json_build_array(coalesce(json_object_agg(application_name, coalesce(head.claim, w.claim)), '{}'),
    ARRAY(SELECT claim FROM locks WHERE claim = ANY (${sqlArray(claims)})))
  FROM waits w JOIN pg_stat_activity USING (pid) LEFT JOIN waits head ON w.locktype = 'tuple' AND head.pid = w.holder
  WHERE application_name LIKE 'synod:%'`;

/** One call of `work`. */
export interface WorkCall {
  /** When the first call for its transaction began. This gives it its place in a row's queue. */
  readonly beganAt: number;
  readonly isFirst: boolean;
}

/** A statement of `work` that runs on the server. */
export interface RunningStatement extends WorkCall {
  /** The `application_name` of its session. */
  readonly mark: string;
  readonly startedAt: number;
  readonly isRepeatable: boolean;
  readonly followsRows: boolean;
  /** Closes its connection. Missing if it must keep that. */
  readonly disconnect: (() => void) | undefined;
  /** Set while the statement is being cancelled. Resolves with the claim that blocks it. */
  displacement?: Promise<string>;
}

/** Keeps half of a pool free of transactions that wait long for a lock, while others need a connection. */
export class LockWaits {
  readonly #pool: { readonly waitingCount?: number; readonly options?: { max?: number } };
  readonly #query: PostgresQuery;
  readonly #pooler: Pooler;
  readonly #running = new Set<RunningStatement>();
  /** The function that resumes each displaced transaction, and the claim that it waits for. */
  readonly #displaced = new Map<() => void, { readonly claim: string; readonly beganAt: number }>();
  /** When each claim was first seen to block. */
  #seenAt = new Map<string, number>();
  #isWatching = false;

  constructor(pool: PostgresPool, query: PostgresQuery, pooler: Pooler) {
    this.#pool = pool as object;
    this.#query = query;
    this.#pooler = pooler;
  }

  add(statement: RunningStatement): void {
    this.#running.add(statement);
    if (!this.#isWatching) void this.#watch();
  }

  delete(statement: RunningStatement): void {
    this.#running.delete(statement);
  }

  /** Resolves when the claim is gone, or the signal fires. */
  untilFree(claim: string, beganAt: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const resume = () => {
        this.#displaced.delete(resume);
        signal.removeEventListener('abort', resume);
        resolve();
      };
      signal.addEventListener('abort', resume);
      this.#displaced.set(resume, { claim, beganAt });
      if (!this.#isWatching) void this.#watch();
    });
  }

  /** Resolves with whether a session runs a statement that waits for no lock. */
  async isWorking(mark: string): Promise<boolean> {
    const sessions = await this.#query(`SET LOCAL ROLE NONE; SELECT to_json(pid) FROM pg_stat_activity
      WHERE application_name = '${mark}' AND state = 'active' AND wait_event_type IS DISTINCT FROM 'Lock'`);
    return sessions.length > 0;
  }

  async #watch(): Promise<void> {
    this.#isWatching = true;
    let hasDisplaced = false;
    while (this.#running.size + this.#displaced.size > 0) {
      await setTimeout(hasDisplaced ? NEXT_LOOK_MS : LOOK_MS);
      const stall = this.#pooler.exists ? setInterval(() => this.#leavePooler(), STALL_MS) : undefined;
      hasDisplaced = await this.#look().catch(() => {
        // Without news of the locks, the displaced transactions must wait on the server.
        for (const resume of this.#displaced.keys()) resume();
        return false;
      });
      clearInterval(stall);
    }
    this.#isWatching = false;
  }

  /**
   * Frees server connections of a pooler that is too full to answer a look, and so also a commit.
   * No query can find or cancel the waiters then, but a pooler replaces the server connection of a client that leaves.
   */
  #leavePooler(): void {
    const now = performance.now();
    const stalled = [...this.#running].filter((each) => each.disconnect && now - each.startedAt >= STALL_MS);
    if (stalled.length > 0) this.#pooler.admission.shrink();
    for (const each of stalled) each.disconnect?.();
  }

  get #places(): number {
    return Math.floor(Math.min(this.#pool.options?.max ?? 0, this.#pooler.admission.limit) / 2);
  }

  get #isFull(): boolean {
    return Boolean(this.#pool.waitingCount || this.#pooler.admission.waitingCount);
  }

  /** Gives the places in slow queues to the oldest transactions. Returns the statements that may make room. */
  #takeTurns(queued: readonly RunningStatement[]): RunningStatement[] {
    const waiting = [...this.#displaced].filter(([, { claim }]) => claim === TURN);
    const starts = [...queued, ...waiting.map(([, each]) => each)].map(({ beganAt }) => beganAt).sort((a, b) => a - b);
    const latest = starts[Math.max(0, this.#places - 1)] ?? Number.POSITIVE_INFINITY;
    for (const [resume, { beganAt }] of waiting) if (beganAt <= latest) resume();
    // Work that has had to start again would probably do so after each displacement.
    return queued.filter(({ beganAt, isRepeatable, isFirst }) => beganAt > latest && isRepeatable && isFirst);
  }

  /** Returns whether it has displaced a waiter. */
  async #look(): Promise<boolean> {
    const now = performance.now();
    const running = [...this.#running];
    const displaced = [...this.#displaced];
    const isSlow = this.#isFull && running.some(({ startedAt }) => now - startedAt >= LOOK_MS);
    if (!isSlow && displaced.length === 0) {
      // Only a query shows whether the pooler is full.
      if (this.#pooler.exists && running.some(({ startedAt }) => now - startedAt >= PATIENCE_MS)) await this.#query('');
      return false;
    }
    const [[claims, held] = [{}, []]] = await this.#query<[Record<string, string>, string[]]>(
      locksSql([...new Set(displaced.map(([, { claim }]) => claim))]),
    );
    const seen = [...Object.values(claims), ...held];
    this.#seenAt = new Map(seen.map((claim) => [claim, this.#seenAt.get(claim) ?? performance.now()]));
    for (const [resume, { claim }] of displaced) if (claim !== TURN && !this.#seenAt.has(claim)) resume();
    const blockedMs = ({ mark }: RunningStatement) => now - (this.#seenAt.get(claims[mark] ?? '') ?? now);
    // The waiters with the most to lose keep their connections.
    const stuck = running
      .filter((each) => this.#running.has(each) && blockedMs(each) >= PATIENCE_MS)
      .sort((a, b) => +a.isRepeatable - +b.isRepeatable || +b.followsRows - +a.followsRows)
      .slice(this.#places)
      .filter((each) => each.isRepeatable && (!each.followsRows || blockedMs(each) >= READER_PATIENCE_MS));
    const moving = running.filter(
      (each) => this.#running.has(each) && claims[each.mark] && blockedMs(each) < PATIENCE_MS,
    );
    const slow = new Set(
      moving.filter(({ startedAt }) => now - startedAt >= PATIENCE_MS).map(({ mark }) => claims[mark]),
    );
    const queued = this.#takeTurns(moving.filter(({ mark }) => slow.has(claims[mark])));
    for (const { mark } of queued) claims[mark] = TURN;
    const surplus = [...stuck, ...queued];
    if (surplus.length === 0 || !this.#isFull) return false;
    const cancelled = this.#query(`SET LOCAL ROLE NONE; SELECT to_json(pg_cancel_backend(pid)) FROM pg_stat_activity
      WHERE wait_event_type = 'Lock' AND application_name = ANY (${sqlArray(surplus.map(({ mark }) => mark))})`);
    for (const each of surplus) each.displacement = cancelled.catch(() => {}).then(() => claims[each.mark] as string);
    await cancelled;
    return true;
  }
}
