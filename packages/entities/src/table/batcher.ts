import type { Clock, System, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { isFullError, smallestFirst } from './full-disk.ts';

/** A call that has run this many milliseconds may hang, so the next one does not wait for it. */
const SLOW_MS = 500;

/** A call costs as much CPU time as several rows, so fewer rows than this wait for the running batch. */
const MIN_PARALLEL_ROWS = 24;

/** Rows are tried alone this often without success. After that the store seems down, and one is tried each `TRY_MS`. */
const MAX_TRIES = 16;
const TRY_MS = 500;

/** A row that has failed alone is a suspect: it joins no batch until it has succeeded this often. */
const SUCCESSES_TO_REJOIN = 3;
const MAX_SUSPECTS = 4_096;

/** A failed batch with more rows than this is first tried in groups, because single calls would take too long. */
const MAX_SPLIT_ROWS = 64;
const GROUPS = 12;

/** The loads or the writes of a table. A request becomes a `Row` when its first call begins. */
export interface BatchWork<Request, Row> {
  /** Removes the requests of one call from `waiting`. */
  take(waiting: Set<Request>): Row[];
  /** Makes one call. Answers the rows only if it succeeds. */
  send(rows: readonly Row[], lane: string): Promise<void>;
  /** Whether a row of a failed batch may be sent again. If not, it fails and becomes a suspect. */
  mayRepeat(row: Row): boolean;
  fail(row: Row, error: unknown): void;
}

/** Limits concurrent calls to `max`. A call gets a timer only if another may wait for it. */
class CallSlots {
  readonly #calls: { slowAt: number; timer: Timer | undefined }[] = [];
  readonly #clock: Clock;
  readonly #max: number;
  readonly #onFree: () => void;

  constructor(clock: Clock, max: number, onFree: () => void) {
    this.#clock = clock;
    this.#max = max;
    this.#onFree = onFree;
  }

  /** Whether a call may begin, if at most `parallel` may run beside the slow ones. */
  isFree(parallel: number): boolean {
    let recent = 0;
    for (const call of this.#calls) {
      if (!call.timer && call.slowAt <= this.#clock.now()) continue;
      recent++;
      call.timer ??= this.#clock.setTimer(() => {
        call.slowAt = Number.NEGATIVE_INFINITY;
        call.timer = undefined;
        this.#onFree();
      }, call.slowAt - this.#clock.now());
    }
    return recent < parallel && this.#calls.length < this.#max;
  }

  async hold(running: Promise<void>): Promise<void> {
    const call = { slowAt: this.#clock.now() + SLOW_MS, timer: undefined as Timer | undefined };
    this.#calls.push(call);
    await running;
    call.timer?.cancel();
    this.#calls.splice(this.#calls.indexOf(call), 1);
    this.#onFree();
  }
}

/** The parts of failed batches that wait for calls of their own. */
interface RetryLane<Row> {
  readonly waiting: Set<{ readonly rows: Row[]; readonly error: unknown }>;
  readonly slots: CallSlots;
  /** A token bucket: one try is available for each `TRY_MS` since this time. */
  emptyAt: number;
}

/** Suspects have their own lane, so that they do not delay the rows of a failed batch. */
type LaneName = 'split' | 'suspect';

/**
 * Joins the requests of one turn of the event loop, and those that arrive while earlier batches run. The rows of a
 * batch that fails are tried alone, beside later batches.
 * Halving it would cost a timeout for each level if a row hangs.
 */
export class Batcher<Request, Row extends { readonly id: string; readonly bytes?: number }> {
  readonly #waiting = new Set<Request>();
  readonly #suspects = new Map<string, { readonly error: unknown; successes: number }>();
  readonly #host: ReturnType<typeof internalsOf>['host'];
  readonly #work: BatchWork<Request, Row>;
  readonly #slots: CallSlots;
  readonly #lanes: Record<LaneName, RetryLane<Row>>;
  #isScheduled = false;

  constructor(system: System, work: BatchWork<Request, Row>) {
    this.#host = internalsOf(system).host;
    this.#work = work;
    this.#slots = new CallSlots(this.#host.clock, 6, () => this.#schedule());
    const lane = (name: LaneName): RetryLane<Row> => {
      const slots = new CallSlots(this.#host.clock, 32, () => this.#retry(name));
      return { waiting: new Set(), slots, emptyAt: -Infinity };
    };
    this.#lanes = { split: lane('split'), suspect: lane('suspect') };
  }

  add(request: Request): void {
    this.#waiting.add(request);
    this.#schedule();
  }

  #schedule(): void {
    const { size } = this.#waiting;
    if (this.#isScheduled || size === 0 || !this.#slots.isFree(size < MIN_PARALLEL_ROWS ? 1 : 2)) return;
    this.#isScheduled = true;
    this.#host.later(() => {
      const batch: Row[] = [];
      for (const row of this.#work.take(this.#waiting)) {
        const suspect = this.#suspects.get(row.id);
        if (suspect) this.#sendApart([row], 'suspect', suspect.error);
        else batch.push(row);
      }
      if (batch.length > 0) void this.#slots.hold(this.#send(batch, 'batch'));
      this.#isScheduled = false;
      this.#schedule();
    });
  }

  #sendApart(rows: Row[], lane: LaneName, error: unknown): void {
    this.#lanes[lane].waiting.add({ rows, error });
    this.#retry(lane);
  }

  /** Runs the calls of a lane. Gives them up while nothing succeeds, so that an outage causes few calls. */
  #retry(name: LaneName): void {
    const lane = this.#lanes[name];
    const now = this.#host.clock.now();
    for (const part of lane.waiting) {
      if (!lane.slots.isFree(4)) return;
      const emptyAt = Math.max(lane.emptyAt, now - MAX_TRIES * TRY_MS) + TRY_MS;
      lane.waiting.delete(part);
      if (emptyAt <= now) {
        lane.emptyAt = emptyAt;
        void lane.slots.hold(this.#send(part.rows, name));
      } else for (const row of part.rows) this.#work.fail(row, part.error);
    }
  }

  async #send(rows: Row[], lane: string): Promise<void> {
    const first = rows[0] as Row;
    try {
      await this.#work.send(rows, lane);
      this.#storeAnswered();
      const suspect = this.#suspects.get(first.id);
      if (suspect && ++suspect.successes === SUCCESSES_TO_REJOIN) this.#suspects.delete(first.id);
    } catch (error) {
      if (isFullError(error)) this.#storeAnswered();
      else if (rows.length === 1) this.#suspect(first.id, error);
      if (rows.length === 1) return this.#work.fail(first, error);
      this.#split(rows, error);
    }
  }

  #split(rows: readonly Row[], error: unknown): void {
    for (const row of rows.filter((each) => !this.#work.mayRepeat(each))) {
      this.#suspect(row.id, error);
      this.#work.fail(row, error);
    }
    const repeated = rows.filter((row) => this.#work.mayRepeat(row)).sort(smallestFirst);
    const size = repeated.length > MAX_SPLIT_ROWS ? Math.ceil(repeated.length / GROUPS) : 1;
    while (repeated.length > 0) this.#sendApart(repeated.splice(0, size), 'split', error);
  }

  #storeAnswered(): void {
    this.#lanes.split.emptyAt = -Infinity;
    this.#lanes.suspect.emptyAt = -Infinity;
  }

  #suspect(id: string, error: unknown): void {
    this.#suspects.delete(id);
    this.#suspects.set(id, { error, successes: 0 });
    if (this.#suspects.size > MAX_SUSPECTS) this.#suspects.delete(this.#suspects.keys().next().value as string);
  }
}
