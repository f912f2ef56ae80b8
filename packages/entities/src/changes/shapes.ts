import type { Clock } from '@synod/runtime';
import type { EntitySummary } from '../contract/store.ts';
import type { EntityChange } from './log.ts';

/** The version of a row, and the names of its fields. A row without details has neither. */
export interface RowShape {
  readonly version: number | undefined;
  readonly fields: readonly string[];
}

const MAX_SHAPES = 256;

/** Without a round for this many milliseconds, any row may have changed. */
const SILENCE_MS = 5_000;

/** Tells when rows of each shape last changed, so that live lists need not count outdated rows again and again. */
export class ChangedShapes {
  readonly #clock: Clock;
  readonly #shapes = new Map<string, RowShape & { readonly at: number }>();
  #gapAt = -Infinity;
  #roundAt = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  noteRound(changes: readonly EntityChange[], isComplete: boolean): void {
    this.#roundAt = this.#clock.now();
    for (const { before, after } of changes) for (const row of [before, after]) if (row) this.#add(row);
    if (isComplete && this.#shapes.size <= MAX_SHAPES) return;
    this.#gapAt = this.#roundAt;
    this.#shapes.clear();
  }

  /** Whether a row whose shape `matters` may have changed since a time of the system's clock. */
  mayHaveChanged(since: number, matters: (shape: RowShape) => boolean): boolean {
    return this.#clock.now() - this.#roundAt > SILENCE_MS || this.haveChanged(since, matters);
  }

  /** Whether a round since that time has reported such a change, or was incomplete. */
  haveChanged(since: number, matters: (shape: RowShape) => boolean): boolean {
    return this.#gapAt >= since || [...this.#shapes.values()].some((shape) => shape.at >= since && matters(shape));
  }

  #add({ details }: EntitySummary): void {
    const shape = { version: details?.version, fields: Object.keys(details?.fields ?? {}) };
    this.#shapes.set(JSON.stringify(shape), { ...shape, at: this.#roundAt });
  }
}
