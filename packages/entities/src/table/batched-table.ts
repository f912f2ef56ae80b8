import { isSynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import type { Standing } from '../contract/inbox.ts';
import type { SqlRuns } from '../contract/sql-runs.ts';
import {
  type EntityRow,
  type EntityStore,
  type EntityTable,
  type EntityWrite,
  type LoadCheck,
  MAX_ROW_BYTES,
} from '../contract/store.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { usableSqlRuns } from '../settings/sql-actors.ts';
import { storeUnavailableError, withWait } from '../shared/errors.ts';
import { Batcher } from './batcher.ts';
import { isFullError } from './full-disk.ts';

/** The shortest time limit of a call to a shared store that names none, in milliseconds. */
const MIN_CALL_MS = 5_000;

/**
 * After this many timeouts without any answer, a lane makes one call at a time.
 * Its other calls fail at once instead of queueing.
 */
const MAX_HANGING = 32;

/** Maximum number of rows in a load or commit. */
const MAX_ROWS = 512;

/** The number of rows in a load while their sizes are unknown. */
const FIRST_LOAD_ROWS = 16;

/** Space in a commit for the id and the details of its last row. */
const COLUMNS_BYTES = 12_000;

/** The owner of a row. Before its load resolves, it learns the token of its shard, if the store tells that. */
export interface LoadingOwner {
  readonly shard: number;
  found(token: number | undefined, standing: Standing): void;
}

interface PendingLoad {
  readonly id: string;
  readonly owner: LoadingOwner | undefined;
  resolve(row: EntityRow | undefined): void;
  reject(error: unknown): void;
}

/** A row that waits for a commit. */
export interface PendingWrite {
  readonly id: string;
  /** An upper bound of the size of its history records. */
  readonly historyBytes?: number;
  /** Builds the write when the commit begins, so that it includes the latest steps. Undefined cancels the write. */
  take(): EntityWrite | undefined;
  /** Called with whether the write's conditions held. If not, it has never taken effect. */
  committed(isStored: boolean): void;
  /** Called if the outcome is unknown, or if the store is full (see `isFullError`). */
  failed(error: unknown): void;
}

interface TakenWrite {
  readonly id: string;
  readonly bytes: number;
  readonly write: EntityWrite;
  readonly pending: PendingWrite;
  /** The error of a call that may have stored the write. */
  doubt: unknown;
}

function bytesOfDetails({ details }: EntityWrite): number {
  let characters = (details?.error?.length ?? 0) + (details?.failure?.error.length ?? 0);
  for (const name in details?.fields) characters += name.length + String(details.fields[name]).length + 2;
  return 3 * characters;
}

function takeWrites(waiting: Set<PendingWrite>): TakenWrite[] {
  const taken = new Map<string, TakenWrite>();
  let total = 0;
  for (const pending of waiting) {
    const { historyBytes = 0 } = pending;
    // The next row may have the largest size.
    if (taken.size === MAX_ROWS || (taken.size > 0 && total + historyBytes >= MAX_ROW_BYTES - COLUMNS_BYTES)) break;
    const write = !taken.has(pending.id) && waiting.delete(pending) && pending.take();
    if (!write) continue;
    const bytes = (write.data?.length ?? 0) + historyBytes + bytesOfDetails(write);
    taken.set(write.id, { id: write.id, bytes, write, pending, doubt: undefined });
    total += write.id.length + bytes;
  }
  return [...taken.values()];
}

/** Joins the loads and writes of all entities into few calls to the store, and limits the time of each call. */
export class BatchedTable {
  /** The number of calls that have failed or timed out. */
  failures = 0;
  readonly #table: EntityTable;
  readonly #clock: Clock;
  readonly #callMs: number;
  readonly #loads: Batcher<PendingLoad, PendingLoad>;
  readonly #writes: Batcher<PendingWrite, TakenWrite>;
  /**
   * For each lane, the calls that have timed out since its last answer,
   * and the earliest time of its next call at the limit.
   */
  readonly #hanging = new Map<string, { count: number; nextAt: number }>();
  /** A longer limit while commits succeed late. A commit that times out is followed by a fence, which would too. */
  #slowCommitMs = 0;
  #loadRows = FIRST_LOAD_ROWS;

  constructor(
    table: EntityTable,
    settings: Pick<EntitySettings, 'system' | 'timeoutMs' | 'leaseMs'>,
    { isExclusive }: Pick<EntityStore, 'isExclusive'> = {},
  ) {
    this.#table = table;
    this.#clock = internalsOf(settings.system).host.clock;
    // A request keeps some of its time for another try.
    const sharedMs = Math.max(MIN_CALL_MS, Math.min(settings.leaseMs, settings.timeoutMs - 2 * MIN_CALL_MS));
    // No other host can take over an exclusive store, and another try would only queue behind the slow one.
    this.#callMs = table.timeoutMs ?? (isExclusive ? Number.POSITIVE_INFINITY : sharedMs);
    this.#loads = new Batcher(settings.system, {
      take: (waiting) => this.#takeLoads(waiting),
      send: (loads, lane) => this.#load(loads, `load ${lane}`),
      mayRepeat: () => true,
      fail: ({ reject }, error) => reject(error),
    });
    this.#writes = new Batcher(settings.system, {
      take: takeWrites,
      send: (writes, lane) => this.#commit(writes, `commit ${lane}`),
      // Revisions start again after a deletion, so its late first copy could delete a new entity.
      mayRepeat: ({ write, doubt }) => write.data !== null || !doubt,
      fail: ({ pending, doubt }, error) => pending.failed(doubt ?? error),
    });
  }

  get hasHistory(): boolean {
    return this.#table.history !== undefined;
  }

  get keepsDetails(): boolean {
    return (this.#table.history ?? this.#table.search) !== undefined;
  }

  get keepsCreationTimes(): boolean {
    return this.#table.keepsCreationTimes?.() ?? false;
  }

  /** @throws SynodError `ENTITY_UNSUPPORTED`. */
  sqlRuns(): SqlRuns {
    return usableSqlRuns(this.#table);
  }

  load(id: string, owner?: LoadingOwner): Promise<EntityRow | undefined> {
    return new Promise((resolve, reject) => this.#loads.add({ id, owner, resolve, reject }));
  }

  write(write: PendingWrite): void {
    this.#writes.add(write);
  }

  /**
   * Calls that hang affect only their own `lane`.
   * @throws SynodError `ENTITY_STORE_UNAVAILABLE`.
   */
  call<T>(work: (table: EntityTable) => Promise<T>, lane = 'query'): Promise<T> {
    return new Promise((resolve, reject) => {
      const fail = (cause: unknown) => {
        this.failures++;
        reject(isSynodError(cause, 'ENTITY_SHARDS_MISMATCH') ? cause : storeUnavailableError(cause));
      };
      const isCommit = lane.startsWith('commit');
      const hanging = this.#hanging.get(lane);
      if (hanging && hanging.count >= MAX_HANGING) {
        if (this.#clock.now() < hanging.nextAt)
          return fail(withWait(`${MAX_HANGING} calls have no answer.`, this.#table));
        hanging.nextAt = this.#clock.now() + this.#callMs;
      }
      const begunAt = this.#clock.now();
      const timeOut = () => {
        const leftMs = isCommit ? begunAt + this.#slowCommitMs - this.#clock.now() : 0;
        if (leftMs >= 1) timer = this.#clock.setTimer(timeOut, leftMs);
        if (leftMs >= 1) return;
        const { count = 0, nextAt = 0 } = this.#hanging.get(lane) ?? {};
        this.#hanging.set(lane, { count: count + 1, nextAt });
        fail(withWait(`no answer within ${this.#callMs} ms.`, this.#table));
      };
      let timer = Number.isFinite(this.#callMs) ? this.#clock.setTimer(timeOut, this.#callMs) : undefined;
      const run = async () => {
        try {
          resolve(await work(this.#table));
          if (isCommit) this.#slowCommitMs = Math.min(2 * this.#callMs, 1.5 * (this.#clock.now() - begunAt));
        } catch (error) {
          fail(error);
        }
        timer?.cancel();
        this.#hanging.delete(lane);
      };
      void run();
    });
  }

  #takeLoads(waiting: Set<PendingLoad>): PendingLoad[] {
    const loads: PendingLoad[] = [];
    for (const load of waiting) if (waiting.delete(load) && loads.push(load) >= this.#loadRows) break;
    return loads;
  }

  async #load(loads: readonly PendingLoad[], lane: string): Promise<void> {
    const ids = [...new Set(loads.map(({ id }) => id))];
    const postponed = new Set<string>();
    const shards = [...new Set(loads.flatMap(({ owner }) => owner?.shard ?? []))];
    let standing: Standing | undefined;
    const check: LoadCheck = { shards, found: (found) => (standing = found) };
    const read = (table: EntityTable) => table.load(ids, (id) => postponed.add(id), check);
    const rows = await this.call(read, lane).catch((error) => {
      // Larger batches keep the calls of an outage few. If the size was the cause, the split loads correct it.
      if (ids.length > 1) this.#loadRows = Math.min(MAX_ROWS, 2 * this.#loadRows);
      throw error;
    });
    // Only the store knows the sizes, so the next rows are assumed to be like these.
    const bytes = rows.reduce((sum, { data }) => sum + (data?.length ?? 0), 1);
    const fitting = ((ids.length - postponed.size) * MAX_ROW_BYTES) / bytes;
    this.#loadRows = Math.min(MAX_ROWS, fitting, Math.max(this.#loadRows, 4 * loads.length));
    const byId = new Map(rows.map((row) => [row.id, row]));
    if (standing) for (const { owner } of loads) owner?.found(standing.tokens[shards.indexOf(owner.shard)], standing);
    for (const load of loads)
      if (postponed.has(load.id)) this.#loads.add(load);
      else load.resolve(byId.get(load.id));
  }

  async #commit(taken: readonly TakenWrite[], lane: string): Promise<void> {
    let refused: Set<string>;
    try {
      refused = new Set(await this.call((table) => table.commit(taken.map(({ write }) => write)), lane));
    } catch (error) {
      if (!isFullError(error)) for (const each of taken) each.doubt = error;
      throw error;
    }
    for (const { id, pending, doubt } of taken)
      if (doubt && refused.has(id)) pending.failed(doubt);
      else pending.committed(!refused.has(id));
  }
}
