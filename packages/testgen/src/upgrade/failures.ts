import { isSynodError } from '@synod/protocol';
import { type ActorRecord, UnconvertedError } from '@synod/statechart/internal/host';
import { type Release, reasonOfFailure, structuralFailureOf } from './restore.ts';

/** The reasons may quote generated values, so their number is limited. */
const MAX_UNCHECKED = 20;

const isUnconverted = (error: unknown): boolean =>
  error instanceof UnconvertedError || (error instanceof Error && isUnconverted(error.cause));

/**
 * The failed restores of a search, with the first way to each reason.
 * A failure counts only if no generated value can have caused it.
 */
export class Failures {
  readonly #certain = new Map<string, string>();
  readonly #unchecked = new Map<string, string>();
  readonly #next: Release;

  constructor(next: Release) {
    this.#next = next;
  }

  /** `record` is undefined if the snapshot cannot be stored. `way` describes the steps that lead to it. */
  add(error: unknown, record: ActorRecord | undefined, isGenerated: boolean, way: () => string): void {
    const note = (list: Map<string, string>, reason: string, kind = reason) =>
      list.has(kind) || list.set(kind, `${way()}: ${reason}`);
    const reason = reasonOfFailure(error);
    if (isSynodError(error, 'NOT_SERIALISABLE'))
      note(isGenerated && error.details.place ? this.#unchecked : this.#certain, reason, error.code);
    else if (!isGenerated || !record || isUnconverted(error)) note(this.#certain, reason);
    else {
      const structural = structuralFailureOf(this.#next, record);
      note(structural ? this.#certain : this.#unchecked, structural ?? reason);
    }
  }

  get result(): { readonly certain: string[]; readonly unchecked: string[] } {
    return { certain: [...this.#certain.values()], unchecked: [...this.#unchecked.values()].slice(0, MAX_UNCHECKED) };
  }
}
