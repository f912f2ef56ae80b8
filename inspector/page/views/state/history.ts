import type { TraceRecord } from '@synod/protocol';
import type { IncrementalTask } from '../../../src/model/store/scan.ts';
import type { TraceStore } from '../../../src/model/store/trace-store.ts';
import { RECORD_KIND_CODES, type RecordKind } from '../../../src/model/system/read.ts';
import { isJsonEqual } from '../../../src/model/values/tree.ts';

/** Maximum number of records searched for an actor's recent activity. */
const MAX_LOOKED = 200_000;

/** Yields the indexes of an actor's records of the given types before `end`, newest first. */
export function* recentRecords(
  trace: TraceStore,
  actor: string,
  end: number,
  kinds: readonly RecordKind[],
): Generator<number> {
  const number = trace.names.known(actor);
  if (number === undefined) return;
  const wanted = new Set(kinds.map((kind) => RECORD_KIND_CODES[kind]));
  const last = Math.max(trace.first, end - MAX_LOOKED);
  for (let index = Math.min(end, trace.length) - 1; index >= last; index--) {
    if (trace.number('actor', index) === number && wanted.has(trace.number('kind', index))) yield index;
  }
}

export function takeFirst<T>(from: Iterable<T>, count: number): T[] {
  const taken: T[] = [];
  if (count <= 0) return taken;
  for (const item of from) {
    taken.push(item);
    if (taken.length === count) break;
  }
  return taken;
}

/** The index of an actor's last transition or spawn before `end`. */
export const lastStepOf = (trace: TraceStore, actor: string, end: number): number | undefined =>
  takeFirst(recentRecords(trace, actor, end, ['transition', 'spawn']), 1)[0];

export interface PendingTimer {
  readonly id: string;
  /** When the timer will fire, in milliseconds on the shared axis. */
  readonly due: number;
  readonly delayMs: number;
  /** The index of the record that set the timer. */
  readonly index: number;
}

/** The timers of an actor that were set before `end` and neither fired nor were cancelled. */
export function pendingTimers(trace: TraceStore, actor: string, end: number): PendingTimer[] {
  const ended = new Set<string>();
  const running: PendingTimer[] = [];
  for (const index of recentRecords(trace, actor, end, [...TIMERS, 'spawn', 'crash', 'stop'])) {
    const kind = trace.kind(index);
    if (!isTimer(kind)) break;
    const id = trace.label(index);
    if (ended.has(id)) continue;
    ended.add(id);
    const record = trace.peekRecord(index);
    if (record.type === 'timer.set')
      running.push({ id, due: trace.at(index) + record.delayMs, delayMs: record.delayMs, index });
  }
  return running.sort((a, b) => a.due - b.due);
}

const TIMERS = ['timer.set', 'timer.fired', 'timer.cancelled'] as const satisfies readonly RecordKind[];
const isTimer = (kind: RecordKind): boolean => kind.startsWith('timer.');

/** A past value of a context field, and the record that set it. */
export interface PastValue {
  readonly index: number;
  readonly value: unknown;
}

/** Maximum number of values in a field's history. */
const KEPT = 20;

/** Incrementally finds the values of a context field before `end`, newest first. */
export class FieldHistory implements IncrementalTask {
  readonly values: PastValue[] = [];
  readonly #trace: TraceStore;
  readonly #field: string;
  readonly #indexes: Generator<number>;
  #done = false;

  constructor(trace: TraceStore, actor: string, field: string, end: number) {
    this.#trace = trace;
    this.#field = field;
    this.#indexes = recentRecords(trace, actor, end, ['transition', 'spawn']);
  }

  get isDone(): boolean {
    return this.#done;
  }

  go(isLate: () => boolean = () => false): void {
    while (!this.#done) {
      const next = this.#indexes.next();
      if (next.done || next.value < this.#trace.first) this.#done = true;
      else this.#visit(next.value);
      if (isLate()) return;
    }
  }

  #visit(index: number): void {
    const record = this.#trace.peekRecord(index);
    const fields = fieldsOf(record);
    if (!Object.hasOwn(fields, this.#field)) {
      // A spawn record has the whole context, so the search ends here.
      if (record.type === 'spawn') this.#done = true;
      return;
    }
    const value = fields[this.#field];
    const later = this.values.at(-1);
    // Keep the earliest of consecutive equal values.
    if (later && isJsonEqual(later.value, value)) this.values.pop();
    else if (this.values.length === KEPT) {
      this.#done = true;
      return;
    }
    this.values.push({ index, value });
    if (record.type === 'spawn') this.#done = true;
  }
}

function fieldsOf(record: TraceRecord): Readonly<Record<string, unknown>> {
  if (record.type === 'transition') return record.changed;
  const context: unknown = record.type === 'spawn' ? record.context : undefined;
  return typeof context === 'object' && context !== null ? (context as Record<string, unknown>) : {};
}
