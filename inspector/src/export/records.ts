import { assert, SynodError, type TraceRecord } from '@synod/protocol';
import { isChart } from '../model/system/read.ts';
import { applyRecord, emptySystem, type SystemState } from '../model/system/state.ts';
import { actorOfRecord } from './text.ts';

/** Records that can be iterated more than once, such as an array but not a generator. */
export type Records = Iterable<TraceRecord>;

export function assertReiterable(records: Records): void {
  assert(!('next' in records), 'an export reads its records twice; pass an iterable that is not a generator');
}

/** A position in a trace: a record number starting at 1, or a trace time in milliseconds. */
export type TracePosition = { readonly record: number } | { readonly ms: number };

const isPassed = (to: TracePosition | undefined, { at }: TraceRecord, count: number): boolean =>
  to !== undefined && ('record' in to ? count > to.record : at > to.ms);

/** Whether reading can stop after `to`. Record numbers always increase, but times of different nodes may not. */
const isLast = (to: TracePosition | undefined): boolean => to !== undefined && 'record' in to;

/**
 * Passes records through, validating their charts, which the trace reader does not do.
 * @throws SynodError `TRACE_INVALID`
 */
function* checked(records: Records): Generator<TraceRecord> {
  let count = 0;
  for (const record of records) {
    count++;
    if (record.type === 'spawn' && !isChart(record.chart))
      throw new SynodError('TRACE_INVALID', `Record ${count} has an invalid chart of ${record.actor}. Was it edited?`);
    yield record;
  }
}

/** Yields the records up to a position. */
export function* recordsUntil(records: Records, to: TracePosition | undefined): Generator<TraceRecord> {
  let count = 0;
  for (const record of checked(records)) {
    if (!isPassed(to, record, ++count)) yield record;
    else if (isLast(to)) return;
  }
}

/** A filter for trace records. Omitted fields match everything. */
export interface TraceSelection {
  /** Actor addresses. A message matches by sender or receiver. A node-level record matches every actor on that node. */
  readonly actors?: readonly string[];
  readonly nodes?: readonly string[];
  /** The first record. */
  readonly from?: TracePosition;
  /** The last record. */
  readonly to?: TracePosition;
  /** Starts with a `spawn` record for each actor running at `from`, for formats that draw states. Default: false. */
  readonly present?: boolean;
}

/**
 * Returns the matching records in order, as a repeatable iterable.
 * @throws SynodError at the end of an empty iteration: `EXPORT_UNKNOWN` for an unknown actor or node, otherwise
 * `EXPORT_EMPTY`.
 */
export const select = (records: Records, selection: TraceSelection): Records => ({
  [Symbol.iterator]: () => new Selected(selection).of(records),
});

class Selected {
  readonly #selection: TraceSelection;
  readonly #actors = new Set<string>();
  readonly #nodes = new Set<string>();
  #system: SystemState = emptySystem;
  readonly #clocks = new Map<string, TraceRecord>();

  constructor(selection: TraceSelection) {
    this.#selection = selection;
  }

  *of(records: Records): Generator<TraceRecord> {
    const { present } = this.#selection;
    let count = 0;
    let found = 0;
    let begun = false;
    for (const record of checked(records)) {
      count++;
      this.#see(record);
      if (!this.#isReached(record, count)) {
        if (present) this.#remember(record);
        continue;
      }
      const { to } = this.#selection;
      if (isPassed(to, record, count)) {
        if (isLast(to)) break;
        continue;
      }
      if (!this.#isOf(record)) {
        if (present && !begun) this.#remember(record);
        continue;
      }
      if (present && !begun) yield* this.#living(record);
      begun = true;
      // Do not count node-level records as matches: they do not prove that the requested actor exists.
      if (!this.#selection.actors || actorOfRecord(record) !== undefined) found++;
      yield record;
    }
    if (found === 0) throw this.#nothing(count);
  }

  #see(record: TraceRecord): void {
    this.#nodes.add(record.node);
    const actor = actorOfRecord(record);
    if (actor !== undefined) this.#actors.add(actor);
  }

  #remember(record: TraceRecord): void {
    this.#system = applyRecord(this.#system, record);
    this.#clocks.set(record.node, record);
  }

  #isReached({ at }: TraceRecord, count: number): boolean {
    const { from } = this.#selection;
    return from === undefined || ('record' in from ? count >= from.record : at >= from.ms);
  }

  #isOf(record: TraceRecord): boolean {
    const { actors, nodes } = this.#selection;
    if (nodes && !nodes.includes(record.node)) return false;
    if (!actors) return true;
    const { from, to } = record as { readonly from?: string; readonly to?: string };
    const own = actorOfRecord(record);
    if (own === undefined) return actors.some((actor) => actor.endsWith(`@${record.node}`));
    return [own, from, to].some((each) => each !== undefined && actors.includes(each));
  }

  *#living({ at }: TraceRecord): Generator<TraceRecord> {
    const { actors, nodes } = this.#selection;
    for (const { node, actors: all } of Object.values(this.#system)) {
      const last = this.#clocks.get(node);
      if (!last || (nodes && !nodes.includes(node))) continue;
      for (const { address, protocol, chart, state, context, phase } of Object.values(all)) {
        if (phase !== 'running' || (actors && !actors.includes(address))) continue;
        const { seq, clock } = last;
        const actor = address as `${string}@${string}`;
        const spawn = { type: 'spawn', actor, protocol, chart, state, context, recovered: false } as TraceRecord;
        yield { ...spawn, seq, at, node, clock };
      }
    }
  }

  #nothing(count: number): SynodError {
    const { actors = [], nodes = [] } = this.#selection;
    if (count === 0)
      return new SynodError('EXPORT_EMPTY', 'The trace has no records. Record a run in which something happens.');
    const unknown = [
      ...actors.filter((actor) => !this.#actors.has(actor)),
      ...nodes.filter((node) => !this.#nodes.has(node)),
    ];
    if (unknown.length === 0)
      return new SynodError(
        'EXPORT_EMPTY',
        `None of the ${count} records matches the selection. Choose a wider range.`,
      );
    const known = [...(actors.length > 0 ? this.#actors : this.#nodes)];
    return unknownNameError(unknown, known);
  }
}

export const unknownNameError = (unknown: readonly string[], known: readonly string[]): SynodError =>
  new SynodError(
    'EXPORT_UNKNOWN',
    `The trace has no ${unknown.join(', ')}; it has ${known.slice(0, 20).join(', ')}${known.length > 20 ? ' and more' : ''}.`,
  );
