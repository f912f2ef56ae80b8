import type { TraceStore } from './trace-store.ts';

/** A task that runs in time slices. */
export interface IncrementalTask {
  /** Whether the task has caught up. */
  readonly isDone: boolean;
  /** Runs until done or until `isLate` returns true. */
  go(isLate?: () => boolean): void;
}

/** The number of records processed between checks of the time budget. */
const STRIDE = 256;

/** Base class for incremental scans over a growing trace. */
export abstract class TraceScan implements IncrementalTask {
  readonly trace: TraceStore;
  #next: number;

  constructor(trace: TraceStore) {
    this.trace = trace;
    this.#next = trace.first;
  }

  /** The index at which the scan stops. */
  protected get goal(): number {
    return this.trace.length;
  }

  protected abstract visit(index: number): void;

  /** Called before each slice, to drop data about evicted records. */
  protected forget(): void {}

  get isDone(): boolean {
    return this.#next >= this.goal;
  }

  /** The scan's progress, from 0 to 1. */
  get share(): number {
    const { first } = this.trace;
    return this.isDone ? 1 : Math.max(0, this.#next - first) / (this.goal - first);
  }

  go(isLate: () => boolean = () => false): void {
    const { first } = this.trace;
    if (this.#next < first) this.#next = first;
    this.forget();
    for (let seen = 1; this.#next < this.goal; seen++) {
      this.visit(this.#next++);
      if (seen % STRIDE === 0 && isLate()) return;
    }
  }
}
