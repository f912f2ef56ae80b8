import type { ActorStep, DrivenPromise } from '@synod/runtime/internal/hosting';
import { idPathOf } from '@synod/statechart/internal/host';
import type { HistoryEntry } from '../../history/format.ts';
import type { RunRecord } from '../../row/state.ts';
import { promisesOf } from '../../row/unfinished.ts';
import type { RowView } from '../context.ts';
import { failureTextsOf } from '../step/failures.ts';
import { nameOfPromise } from './waits.ts';

/**
 * The field `calls` of a step's record. Call it before the step changes the row.
 * `remaining` has the runs after the step, and `runOf` has the id of each actor's run.
 */
export function endedCallsOf(
  row: RowView,
  { transaction }: ActorStep,
  remaining: readonly RunRecord[] | undefined,
  runOf: Pick<WeakMap<object, string>, 'get'>,
  mayHaveCalled: Pick<WeakSet<object>, 'has'>,
): HistoryEntry['calls'] {
  const { runs, failures: errors, actor: stored } = row.state;
  const remainingIds = new Set(remaining?.map(({ id }) => id));
  const ended = runs?.filter(({ id }) => !remainingIds.has(id));
  if (!stored || !ended?.length) return undefined;
  const actors = new Map<string | undefined, DrivenPromise['actor']>();
  for (const actor of [...transaction.touched, ...transaction.stopped]) actors.set(runOf.get(actor), actor);
  const calls = ended.flatMap((run) => {
    const path = run.path.join('/');
    // A promise that a migration has removed has no actor.
    const actor = actors.get(run.id);
    const name = actor ? nameOfPromise({ actor }) : promisesOf(stored.snapshot, {}).find(({ id }) => id === path)?.src;
    const { status, error: thrown } = actor?.getSnapshot() ?? {};
    const failures = (run.failures ?? 0) + (status === 'error' ? 1 : 0);
    if (name === undefined || (status === 'done' && failures === 0)) return [];
    const last = status === 'error' ? failureTextsOf(row, thrown) : errors?.find(({ id }) => id === path);
    return {
      id: actor ? idPathOf(actor).join('/') : path,
      actor: name,
      ...(failures > 0 && { failures }),
      ...(failures > 0 && last && { error: last.error, ...(last.cause && { cause: last.cause }) }),
      ...(status !== 'done' && status !== 'error' && { abandoned: true as const }),
      ...(actor && !mayHaveCalled.has(actor) && status !== 'done' && failures === 0 && { neverCalled: true as const }),
    };
  });
  return calls.length > 0 ? calls : undefined;
}
