import type { Clock } from '@synod/runtime';
import type { EntitySummary, RowFilter } from '../contract/store.ts';
import { pauseAfter } from '../shared/pace.ts';
import { LOAD_PAGE, pagesOfRows, type QueriedTable } from './rows.ts';

/** The pause between two pages. A look thus works for a fifth of the time. */
const PACE = { factor: 4, minMs: 1, maxMs: 5_000 };

/** The pause before a look is repeated. */
export const LOOK_PACE = { factor: 100, minMs: 300_000 };

/** One look for stranded entities or outdated fields. It reads rows, and leaves most of the time to requests. */
export class PacedLook {
  readonly isOutdated: () => boolean;
  readonly #clock: Clock;
  readonly #began: number;
  #pausedMs = 0;

  constructor(clock: Clock, isOutdated: () => boolean) {
    this.isOutdated = isOutdated;
    this.#clock = clock;
    this.#began = clock.now();
  }

  /** Its duration so far, without the pauses. */
  get workedMs(): number {
    return this.#clock.now() - this.#began - this.#pausedMs;
  }

  /** The pages end early if the look is outdated. */
  async *pages(
    table: QueriedTable,
    filter: RowFilter,
    size = LOAD_PAGE,
  ): AsyncGenerator<readonly EntitySummary[], void> {
    let began = this.#clock.now();
    for await (const page of pagesOfRows(table, filter, undefined, size)) {
      yield page;
      const pauseMs = pauseAfter(this.#clock.now() - began, PACE);
      await new Promise<void>((resolve) => this.#clock.setTimer(resolve, pauseMs, true));
      if (this.isOutdated()) return;
      this.#pausedMs += pauseMs;
      began = this.#clock.now();
    }
  }
}
