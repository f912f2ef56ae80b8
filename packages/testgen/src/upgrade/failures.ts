import { isSynodError } from '@synod/protocol';
import { type ActorRecord, convertsContext, UnconvertedError } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import type { PayloadOptions } from '../payloads/options.ts';
import { initialFieldsOf } from './generated.ts';
import { LackingFieldError } from './left-fields.ts';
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
  /** Whether any snapshot has restored. */
  hasRestored = false;
  readonly #certain = new Map<string, string>();
  readonly #unchecked = new Map<string, string>();
  /** The fields that a context with generated values lacks. */
  readonly #lacking = new Map<string, string>();
  readonly #before: AnyStateMachine;
  readonly #next: Release & PayloadOptions;

  constructor(before: AnyStateMachine, next: Release & PayloadOptions) {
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
    else if (error instanceof LackingFieldError) note(this.#lacking, reason);
    else {
      const structural = structuralFailureOf(this.#next, record);
      note(structural ? this.#certain : this.#unchecked, structural ?? reason);
    }
  }

  get result(): { readonly certain: string[]; readonly unchecked: string[] } {
    const certain = new Map(this.#certain);
    const unchecked = new Map(this.#unchecked);
    // Other values might have given the field, through the input or through a branch of the migration.
    const mayBranch = this.hasRestored && Object.values(this.#next.migrate ?? {}).some(convertsContext);
    const isExcused = this.#lacking.size > 0 && (mayBranch || initialFieldsOf(this.#before, this.#next).isOpen);
    for (const [reason, text] of this.#lacking)
      if (!certain.has(reason)) (isExcused ? unchecked : certain).set(reason, text);
    return { certain: [...certain.values()], unchecked: [...unchecked.values()].slice(0, MAX_UNCHECKED) };
  }
}
