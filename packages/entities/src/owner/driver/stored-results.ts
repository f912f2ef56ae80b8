import type { DrivenPromise } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import {
  copyData,
  type Migration,
  migratedValue,
  rejectPromise,
  resolvePromise,
  type StepTransaction,
} from '@synod/statechart/internal/host';
import { leastBytesOf } from '../../row/dropped.ts';
import { isCommitted } from '../../row/results.ts';
import { fieldsOfResult, resultOf, type StoredResult, storedResultOf } from '../../row/run-result.ts';
import { type RunRecord, versionOf } from '../../row/state.ts';
import { entityTooLargeError } from '../../shared/errors.ts';
import { MAX_VALUE_BYTES, packError, packResult, packTransient, unpackArgument } from '../../values/values.ts';
import type { PromiseCall } from './call.ts';
import type { SqlEntity } from './sql-call.ts';

type PromiseActor = DrivenPromise['actor'];

/** The result of the run `id`. */
export interface ArrivedResult {
  readonly id: string;
  readonly kind: 'output' | 'error';
  readonly value: unknown;
}

export function droppedResultError(run: RunRecord): Error {
  const path = run.path.join('/');
  return new Error(
    isCommitted(run)
      ? `the SQL of "${path}" has committed, but this machine would not take its result; keep that actor.`
      : `the result of "${path}" is kept, but this machine would not take it; keep that actor, or resume with discardResults.`,
  );
}

/** Adds the results that a machine has not taken to its row, and gives them to the restored machine. */
export class StoredResults {
  /** The results of restored actors, after their migrations. */
  readonly migrated = new WeakMap<object, StoredResult>();
  readonly #entity: SqlEntity;
  /** The results for the machine that is being restored. `settle` is set for one that belongs to the first step. */
  #restored: { readonly actor: PromiseActor; readonly run: RunRecord; readonly settle?: () => void }[] = [];

  constructor(entity: SqlEntity) {
    this.#entity = entity;
  }

  /** Returns whether the row has changed. A result that cannot be stored is logged once the entity `isParked`. */
  keep({ id, kind, value }: ArrivedResult, isParked: boolean): boolean {
    const { row, machine } = this.#entity;
    const run = row.state.runs?.find((each) => each.id === id);
    if (!run || storedResultOf(run)) return false;
    // The parking has already tried this result.
    if (row.state.error !== null && resultOf(run).kind === 'unstored') return false;
    let result: StoredResult | undefined;
    try {
      result = { kind, bytes: this.#pack(kind, value) };
    } catch (error) {
      if (!isParked) return false;
      const text = `The ${kind} of the promise "${run.path.join('/')}" of ${row.label} cannot be stored, so resume may call the promise again: ${describeError(machine.loggedError(error))}`;
      row.host.context.warn('ENTITY_RESULT_NOT_STORED', text);
      // This process remembers an output, so an operator must be able to discard it.
      if (resultOf(run).kind === 'unstored' || kind === 'error') return false;
    }
    // The results stay in the order of their arrival.
    const { runs = [] } = row.state;
    const kept = { ...run, ...runs.find((each) => each.id === id), ...fieldsOfResult(result ?? { kind: 'unstored' }) };
    row.note({ runs: [...runs.filter((each) => each.id !== id), kept] });
    return true;
  }

  beginRestore(): void {
    this.#restored = [];
  }

  /** `success` is the same output from this process, which has lost nothing in an encoding. */
  restore(
    actor: PromiseActor,
    run: RunRecord,
    stored: StoredResult,
    migrations: readonly Migration[],
    success: PromiseCall['success'],
  ) {
    const { host, state } = this.#entity.row;
    let settle = () => rejectPromise(actor, unpackArgument(stored.bytes));
    if (stored.kind !== 'error') {
      const bytes = packResult(host.context.name, migratedValue(unpackArgument(stored.bytes), 'output', migrations));
      this.migrated.set(actor, { kind: stored.kind, bytes });
      settle = () => resolvePromise(actor, success ? copyData(success.output) : unpackArgument(bytes));
    }
    const isFirst = run === (state.runs?.find(isCommitted) ?? state.runs?.find(storedResultOf));
    this.#restored.push({ actor, run, ...(isFirst && { settle }) });
    // A further result has a step of its own, which is skipped if an earlier one has stopped its actor.
    if (!isFirst) settle();
  }

  /**
   * Makes the first result the first effect of a restored machine's first step.
   * So it precedes timers, requests, and the events that other actors send as they start.
   */
  started(step: StepTransaction): void {
    for (const { actor, run, settle } of this.#restored) {
      const start = step.effects.find((each) => each.kind === 'start' && each.actor === actor);
      if (!start || step.stopped.includes(actor)) step.failure ??= { error: droppedResultError(run) };
      if (!start || !settle) continue;
      const startAndSettle = () => {
        start.run();
        settle();
      };
      step.effects.splice(step.effects.indexOf(start), 1);
      step.effects.unshift({ actor, kind: 'other', run: startAndSettle });
    }
  }

  #pack(kind: ArrivedResult['kind'], value: unknown): Uint8Array {
    const { row, machine } = this.#entity;
    const { name, version } = row.host.context;
    const result = (kind === 'error' ? packError : packResult)(name, value);
    // The next restore would take the result for one of the row's version, and migrate it.
    if (versionOf(row.state.actor) < version) machine.storeRestored();
    if (versionOf(row.state.actor) !== version) throw new Error('another version has stored the entity.');
    const bytes = leastBytesOf(row.state, packTransient(row.state).length) + result.length;
    if (bytes > MAX_VALUE_BYTES) throw entityTooLargeError('The entity with this result', bytes, MAX_VALUE_BYTES);
    return result;
  }
}
