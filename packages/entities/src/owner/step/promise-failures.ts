import { describeError } from '@synod/protocol/internal';
import type { JournalCause, JournalFailure } from '@synod/runtime/internal/hosting';
import { redactedError } from '../../row/details.ts';
import { childPathOf, type PromiseFailures } from '../../row/unfinished.ts';
import type { CachedRow } from '../commit/row.ts';

/** A row keeps the errors of this many promises, each up to this length. */
const [MAX_FAILURES, MAX_ERROR_LENGTH] = [8, 300];

/** Counts the results among the causes of a row's next step. With `thrown`, that step has failed. */
export function failuresAfter(
  { state, host }: CachedRow,
  causes: readonly JournalCause[],
  thrown?: JournalFailure,
): PromiseFailures | undefined {
  let all = state.failures;
  for (const { child, target, event } of causes) {
    if (child === undefined || !state.actor) continue;
    const id = childPathOf(target, child);
    const failures = 1 + (all?.find((each) => each.id === id)?.failures ?? 0);
    all = all?.filter((each) => each.id !== id);
    if (!thrown && !event.type.startsWith('xstate.error.')) continue;
    const text = redactedError(state.actor, describeError((thrown ?? event).error), host.context.redact);
    all = [...(all ?? []), { id, error: text.slice(0, MAX_ERROR_LENGTH).toWellFormed(), failures }].slice(
      -MAX_FAILURES,
    );
  }
  return all;
}

/** Stores the error of a promise whose result has failed its machine. The revision stays, because no step was taken. */
export function storePromiseFailure(row: CachedRow, failure: JournalFailure): void {
  if (failure.cause?.kind !== 'result' || row.isClosed || !row.state.actor || row.host.isFullFor(row.id)) return;
  void row.update({ failures: failuresAfter(row, [failure.cause], failure) });
}
