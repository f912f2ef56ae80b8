import { isSynodError } from '@synod/protocol';
import type { JournalCause, JournalFailure } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { EntityOperation, NumberedRequest } from '../../requests/requests.ts';
import { redactedError } from '../../row/details.ts';
import { type EntityState, type FailedRequest, MAX_REQUEST_AGE_MS, type RunRecord } from '../../row/state.ts';
import { childPathOf, type PromiseFailures, promisesOf } from '../../row/unfinished.ts';
import { describeCauses } from '../../shared/error-texts.ts';
import type { RowView } from '../context.ts';
import { failureEntry } from './entries.ts';

const MAX_FAILED_REQUESTS = 16;

/** A row keeps the errors of this many promises, each up to this length. */
const MAX_FAILURES = 8;
const MAX_ERROR_LENGTH = 300;

/** The texts of a promise's error, without the entity's secrets. */
export function failureTextsOf({ state, host }: RowView, error: unknown): { error: string; cause?: string } {
  const shown = (text: string) =>
    redactedError(state.actor as ActorRecord, text, host.context.redact)
      .slice(0, MAX_ERROR_LENGTH)
      .toWellFormed();
  const cause = describeCauses(error);
  return { error: shown(describeError(error)), ...(cause && { cause: shown(cause) }) };
}

/** The name of the actor of a promise that was running before the row's next step. */
const actorOf = ({ state: { actor } }: RowView, id: string): string | undefined =>
  actor ? promisesOf(actor.snapshot, {}).find((each) => each.id === id)?.src : undefined;

const isMarked = (all: PromiseFailures | undefined): all is PromiseFailures => all?.at(-1)?.markedActor !== undefined;

const unmarked = (all: PromiseFailures): PromiseFailures => all.map(({ markedActor: _, ...failure }) => failure);

function withFailure(row: RowView, all: PromiseFailures | undefined, id: string, cause: unknown) {
  const last = all?.find((each) => each.id === id);
  const failures = 1 + (last?.failures ?? 0);
  const run = row.state.runs?.find(({ path }) => path.join('/') === id)?.id ?? '';
  const loops = row.state.loops?.filter(({ next }) => next.includes(id));
  const loop = loops?.find((each) => each.id === id) ?? loops?.[0];
  const previous = last?.run === run ? last : all?.find((each) => each.id === loop?.id);
  const streak = 1 + (previous?.streak ?? 0);
  const since = previous?.since ?? Math.floor(row.host.context.wallTime());
  const others = unmarked(all?.filter((each) => each.id !== id) ?? []);
  const failure = {
    id,
    ...failureTextsOf(row, cause),
    failures,
    run,
    since,
    streak,
    markedActor: actorOf(row, id) ?? id,
  };
  return [...others, failure].slice(-MAX_FAILURES);
}

/**
 * Counts the results among the causes of a row's next step. With `thrown`, that step has failed.
 * A promise's success ends the mark of the last failure, and so does an event from outside that the machine takes.
 */
export function failuresAfter(
  row: RowView,
  causes: readonly JournalCause[],
  thrown?: JournalFailure,
): PromiseFailures | undefined {
  let all = row.state.failures;
  for (const { kind, child, target, event, outcome } of causes) {
    if (kind === 'dispatched' && outcome?.taken && isMarked(all)) all = unmarked(all);
    if (child === undefined || !row.state.actor) continue;
    const id = childPathOf(target, child);
    if (thrown || event.type.startsWith('xstate.error.')) all = withFailure(row, all, id, (thrown ?? event).error);
    else
      all = (isMarked(all) && actorOf(row, id) !== undefined ? unmarked(all) : all)?.filter((each) => each.id !== id);
  }
  return all;
}

/** The row's change after a promise has failed in an attempt that was not its last. */
export const noteOfRetry = (row: RowView, run: RunRecord, error: unknown): Partial<EntityState> => ({
  runs: row.state.runs?.map((each) => (each.id === run.id ? { ...run, path: each.path } : each)),
  failures: withFailure(row, row.state.failures, run.path.join('/'), error),
});

/** A failed request leaves no receipt, so it fails again if its answer is lost. Undefined for such a repetition. */
function withFailedRequest(
  { failedRequests = [] }: EntityState,
  request: NumberedRequest,
  now: number,
): readonly FailedRequest[] | undefined {
  const { sender, key = '' } = request.operation;
  const [caller, sequence] = sender ? [key, 0] : [request.caller, request.sequence];
  if (failedRequests.some((each) => each[0] === caller && each[1] >= sequence)) return undefined;
  const others = failedRequests.filter((each) => each[0] !== caller && each[2] > now - MAX_REQUEST_AGE_MS);
  return [...others.slice(1 - MAX_FAILED_REQUESTS), [caller, sequence, now]];
}

/** The row's change after a failed step: its record, and the error of a promise whose result has caused it. */
export function noteOfFailure(
  row: RowView,
  failure: JournalFailure,
  request: NumberedRequest | undefined,
  now: number,
) {
  const { error, cause } = failure;
  const operation = request?.operation ?? (failure.receipt as { operation?: EntityOperation } | undefined)?.operation;
  const failedRequests = request && withFailedRequest(row.state, request, now);
  // A step that has to wait for space is tried again.
  const isRecorded = row.isRecording && !isSynodError(error, 'ENTITY_BUSY') && (!request || !!failedRequests);
  const isCounted = cause?.kind === 'result' && row.host.spaceRulesOf(row.id).makesOptionalWrites;
  if (!row.state.actor || !(isRecorded || isCounted)) return undefined;
  const change: Partial<EntityState> = {
    ...(isRecorded && failedRequests && { failedRequests }),
    ...(isCounted && { failures: failuresAfter(row, [cause], failure) }),
  };
  return { change, reason: isRecorded ? { entry: failureEntry(error, cause, operation) } : undefined };
}
