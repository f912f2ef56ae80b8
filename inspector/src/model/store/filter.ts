import { IndexList } from './indexes.ts';
import { TraceScan } from './scan.ts';
import type { TraceStore } from './trace-store.ts';

export type RecordPredicate = (trace: TraceStore, index: number) => boolean;

/** The indexes of the records that match a predicate, updated incrementally as the trace grows. */
export class FilteredRecords extends TraceScan {
  readonly #wanted: RecordPredicate;
  readonly #indexes = new IndexList();

  constructor(trace: TraceStore, wanted: RecordPredicate) {
    super(trace);
    this.#wanted = wanted;
  }

  get length(): number {
    return this.#indexes.length;
  }

  /** The record index of the nth match. */
  at(place: number): number {
    return this.#indexes.at(place);
  }

  /** The position of the first match at or after record `index`; `length` if there is none. */
  placeOf(index: number): number {
    return this.#indexes.placeOf(index);
  }

  protected visit(index: number): void {
    if (this.#wanted(this.trace, index)) this.#indexes.push(index);
  }

  protected override forget(): void {
    this.#indexes.forget(this.trace.first);
  }
}
