import { isSynodError } from '@synod/protocol';
import { type ActorRecord, convertsContext, UnconvertedError } from '@synod/statechart/internal/host';
import { entryOf } from '../values/memoize.ts';
import { ownerOf } from './field-paths.ts';
import { LackingFieldError } from './lacking-fields.ts';
import type { NewContexts } from './new-contexts.ts';
import { type Release, reasonOfFailure, structuralFailureOf } from './restore.ts';

/** The reasons may quote generated values, so their number is limited. */
const MAX_UNCHECKED = 20;

const isUnconverted = (error: unknown): boolean =>
  (isSynodError(error) ? error.cause : error) instanceof UnconvertedError;

/**
 * The failed restores of a search, with the first way to each reason.
 * A failure counts only if no generated value can have caused it.
 */
export class Failures {
  /** The paths of the fields in the snapshots that have restored. */
  readonly restoredPaths = new Set<string>();
  readonly #certain = new Map<string, string>();
  readonly #unchecked = new Map<string, string>();
  /** The fields that a context with generated values lacks. */
  readonly #lacking = new Map<string, { readonly text: string; readonly paths: readonly string[] }>();
  readonly #before: NewContexts;
  readonly #next: Release;

  constructor(before: NewContexts, next: Release) {
    this.#before = before;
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
    else if (error instanceof LackingFieldError)
      entryOf(this.#lacking, reason, () => ({ text: `${way()}: ${reason}`, paths: error.paths }));
    else {
      const structural = structuralFailureOf(this.#next, record);
      note(structural ? this.#certain : this.#unchecked, structural ?? reason);
    }
  }

  get result(): { readonly certain: string[]; readonly unchecked: string[] } {
    const certain = new Map(this.#certain);
    const unchecked = new Map(this.#unchecked);
    // Other values might have given the field, through the input or through a branch of the migration.
    const mayBranch = Object.values(this.#next.migrate ?? {}).some(convertsContext);
    const isExcused = (path: string) =>
      (mayBranch && this.restoredPaths.has(path)) ||
      (!this.#before.hasSchema && ['', ownerOf(path)].some((owner) => this.#before.isOpenAt(owner)));
    for (const [reason, { text, paths }] of this.#lacking)
      if (!certain.has(reason)) (paths.every(isExcused) ? unchecked : certain).set(reason, text);
    return { certain: [...certain.values()], unchecked: [...unchecked.values()].slice(0, MAX_UNCHECKED) };
  }
}
