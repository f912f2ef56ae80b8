import type { Timer } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { DueRow } from '../../contract/store.ts';
import { PAUSING, WAKE_AHEAD_MS, WAKE_SCAN_MS } from '../../row/retention.ts';
import { Slots } from '../../shared/slots.ts';
import { isSideRowId } from '../../values/ids.ts';
import type { OwnerContext, RowLocation } from '../context.ts';

/** How often a shared store is scanned from the beginning, for rows that were changed behind their owner's back. */
const FULL_SCAN_MS = 300_000;

/** The row of an entity that a migration has parked may stay due, so only a full scan runs its clean-ups. */
const EXPIRY_SCAN_MS = 3_600_000;

const PAGE = 512;

/** The most entities with overdue timers that are loading or running their promises. */
const MAX_BACKLOG = 100;

/** The most entities that are loaded for a timer that is on time, and have yet to store its step. */
const MAX_FIRING = 256;

/** What the slot of an entity waits for, besides its due steps: the end of its promises, or a time of day. */
export type WakeHold = 'promises' | number;

interface WakeTarget {
  readonly shards: readonly number[];
  /** Returns undefined if there is no space for the entity. */
  wake(row: DueRow, revision: number, hold: WakeHold): Promise<unknown> | undefined;
}

const byTime = (a: DueRow, b: DueRow): number => a.wakeAt - b.wakeAt;

/** One range of wake-up times. Each has its own scan, so that a backlog does not delay timers that are on time. */
class Lane {
  /** The earliest time at which a row may still need waking. */
  from = Infinity;
  isScanning = false;
  readonly slots: Slots;

  constructor(limit: number) {
    this.slots = new Slots(limit);
  }

  include(time: number): void {
    if (time < this.from) this.from = time;
  }
}

/**
 * Loads the entities that have due timers or unfinished work. An owner makes all writes to its shards, so it knows
 * when the next one is due, and does not poll the store.
 */
export class EntityWaker {
  readonly #context: OwnerContext;
  readonly #target: WakeTarget;
  readonly #unfinished = new Lane(PAGE);
  readonly #backlog = new Lane(MAX_BACKLOG);
  readonly #timely = new Lane(MAX_FIRING);
  /** Expires the rows of keys and pages, which the lanes of timers skip. */
  readonly #sideRows: Lane;
  /** The latest `wakeAt` of a skipped row. */
  #skippedUntil = 0;
  /** The rows whose `wakeAt` is `PAUSING`, with their true times. Scans read them beside the index of the store. */
  readonly #hidden = new Map<string, DueRow>();
  #timer: Timer | undefined;
  /** The clock times of the next check and of the next full scan. */
  #checkAt = Infinity;
  #fullScanAt = Infinity;
  /** The time of day of the last full scan. All timers that were due then are backlog. */
  #backlogUntil = 0;
  #isClosed = true;

  constructor(context: OwnerContext, target: WakeTarget) {
    this.#context = context;
    this.#target = target;
    this.#sideRows = new Lane(Math.min(PAGE, Math.ceil(context.maxActive / 4)));
  }

  /** Call it once the instance has started, because steps need its ownership table. */
  open(): void {
    this.#isClosed = false;
    this.rescan();
  }

  /** Scans all rows that are due. */
  rescan(): void {
    this.#fullScanAt = -Infinity;
    this.#schedule(0);
  }

  /** Call it when a row with this `wakeAt` has been stored, or has left memory. */
  wakeBy(time: number): void {
    const lane = time === 0 ? this.#unfinished : this.#timely;
    if (time >= lane.from) return;
    lane.from = time;
    this.#scheduleNext();
  }

  setHiddenTime({ id, shard }: RowLocation, revision: number, wakeAt: number | undefined): void {
    if (wakeAt === undefined) return void this.#hidden.delete(id);
    if (wakeAt !== this.#hidden.get(id)?.wakeAt) this.wakeBy(wakeAt);
    this.#hidden.set(id, { id, shard, revision, wakeAt });
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #scheduleNext(): void {
    const { clock, wallTime } = this.#context;
    const first = Math.min(this.#unfinished.from, this.#backlog.from, this.#timely.from, this.#sideRows.from);
    // The time of day can jump, unless the clock is virtual.
    const longestMs = 'advance' in clock ? FULL_SCAN_MS : WAKE_SCAN_MS;
    this.#schedule(Math.max(WAKE_SCAN_MS, Math.min(longestMs, first - WAKE_AHEAD_MS - wallTime())));
  }

  #schedule(ms: number): void {
    const { clock } = this.#context;
    if (this.#isClosed || clock.now() + ms >= this.#checkAt) return;
    this.#timer?.cancel();
    this.#checkAt = clock.now() + ms;
    this.#timer = clock.setTimer(() => this.#check(), ms);
  }

  #check(): void {
    const { clock, wallTime, leaseMs, historyMs, version } = this.#context;
    const now = Math.ceil(wallTime());
    this.#checkAt = Infinity;
    if (clock.now() >= this.#fullScanAt) {
      this.#backlogUntil = now;
      // An exclusive store has an endless lease, and no other writer.
      this.#fullScanAt =
        clock.now() +
        Math.max(FULL_SCAN_MS, historyMs > 0 || version > 1 ? Math.min(leaseMs, EXPIRY_SCAN_MS) : leaseMs);
      this.#unfinished.include(0);
      this.#timely.include(1);
      // A full scan trusts only the store, so it loads each pausing row again.
      this.#hidden.clear();
    }
    // Timers that only wait behind a burst are no backlog.
    const overdue = Math.max(this.#timely.isScanning ? 0 : now - WAKE_AHEAD_MS, Math.min(now, this.#backlogUntil));
    if (this.#timely.from <= overdue) {
      this.#backlog.include(this.#timely.from);
      this.#timely.from = overdue + 1;
    }
    this.#begin(this.#unfinished, 0);
    this.#begin(this.#backlog, overdue);
    this.#begin(this.#timely, now + WAKE_AHEAD_MS);
    this.#begin(this.#sideRows, now);
    this.#scheduleNext();
  }

  #begin(lane: Lane, until: number): void {
    const { from } = lane;
    if (lane.isScanning || from > until) return;
    // The scan may miss a row that is stored while it runs. So the lane is reset before the scan, not after it: the
    // `wakeBy` of such a row lowers `from` again, and causes another scan. A scan that fails restores its own `from`.
    lane.from = Infinity;
    lane.isScanning = true;
    const ended = (next: number) => {
      lane.isScanning = false;
      lane.include(next);
      this.#scheduleNext();
    };
    const scanned = (next: number) => {
      ended(next);
      // A scan that has waited for its slots has used up its lead.
      const horizon = Math.ceil(this.#context.wallTime()) + WAKE_AHEAD_MS;
      if (lane === this.#timely && horizon >= until + WAKE_SCAN_MS) this.#begin(lane, horizon);
    };
    this.#scan(lane, from, until).then(scanned, (error: unknown) => {
      if (!this.#isClosed) this.#context.warn('ENTITY_STORE_UNAVAILABLE', describeError(error));
      ended(from);
    });
  }

  /** Whether another lane wakes a row. */
  #skips(lane: Lane, { id, wakeAt }: DueRow): boolean {
    if (lane === this.#sideRows) return !isSideRowId(id);
    if (lane === this.#unfinished || !isSideRowId(id)) return false;
    this.#sideRows.include(wakeAt);
    this.#skippedUntil = Math.max(this.#skippedUntil, wakeAt);
    return true;
  }

  /** Returns the time of the first row for which there is no space. */
  async #wakeAll(lane: Lane, rows: readonly DueRow[]): Promise<number | undefined> {
    for (const row of rows) {
      if (this.#skips(lane, row)) continue;
      await lane.slots.acquire();
      const woken = this.#target.wake(row, row.revision, lane === this.#backlog ? 'promises' : row.wakeAt);
      void Promise.resolve(woken).then(() => lane.slots.release());
      if (!woken) return row.wakeAt;
    }
    return undefined;
  }

  /** The rows with a hidden time from `from` on, earliest first. */
  #hiddenRows(lane: Lane, from: number): DueRow[] {
    if (this.#hidden.size === 0 || (lane !== this.#timely && lane !== this.#backlog)) return [];
    const shards = new Set(this.#target.shards);
    for (const { id, shard } of this.#hidden.values()) if (!shards.has(shard)) this.#hidden.delete(id);
    return [...this.#hidden.values()].filter(({ wakeAt }) => wakeAt >= from).sort(byTime);
  }

  /** Wakes the stored and the hidden times in one order. Returns the time from which the lane must be scanned next. */
  async #scan(lane: Lane, from: number, until: number): Promise<number> {
    const { table, internals } = this.#context;
    const { shards } = this.#target;
    if (shards.length === 0) return Infinity;
    let hidden = this.#hiddenRows(lane, from);
    for (let after: DueRow | undefined; !this.#isClosed; ) {
      const rows = await table.call((store) => store.due({ shards, from, until, after, limit: PAGE }));
      const reached = rows[PAGE - 1]?.wakeAt ?? until;
      // A known pausing row must not take the space of the others again and again.
      const stored = rows.filter(
        (row) => row.wakeAt !== PAUSING || this.#hidden.get(row.id)?.revision !== row.revision,
      );
      const due = [...stored, ...hidden.filter(({ wakeAt }) => wakeAt <= reached)];
      hidden = hidden.filter(({ wakeAt }) => wakeAt > reached);
      const refusedAt = await this.#wakeAll(lane, due.sort(byTime));
      if (refusedAt !== undefined) return refusedAt;
      if (rows.length < PAGE) break;
      after = rows.at(-1);
      // A store in this process may answer without a turn of the event loop.
      await new Promise<void>(internals.host.later);
    }
    if (lane === this.#sideRows && this.#skippedUntil > until) return until + 1;
    if (lane !== this.#timely || this.#isClosed) return Infinity;
    const later = { shards, from: until + 1, until: Number.MAX_SAFE_INTEGER, limit: 1 };
    const [next] = await table.call((store) => store.due(later));
    return Math.min(next?.wakeAt ?? Infinity, hidden[0]?.wakeAt ?? Infinity);
  }
}
