import { describeError, redactValue } from '@synod/protocol/internal';
import type { JournalCause } from '@synod/runtime/internal/hosting';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { EntityWaiting } from '../snapshot-types.ts';

// Finds the timers and promises in a stored actor, and counts the failures of promises.

/** A row keeps the errors of this many promises, each up to this length. */
const [MAX_FAILURES, MAX_ERROR_LENGTH] = [8, 300];

/** The promises whose last run has failed, with the latest failure last. */
export type PromiseFailures = readonly { readonly id: string; readonly error: string; readonly failures: number }[];

const NONE: readonly never[] = [];

const pathOf = (parents: readonly string[], id: string): string =>
  parents.length > 0 ? `${parents.join('/')}/${id}` : id;

export function timersOf({ snapshot, timers }: ActorRecord): EntityWaiting['timers'] {
  if (timers.length === 0 || snapshot.status !== 'active') return NONE;
  return timers
    .map(({ source, id, event, dueAt }) => ({ id: id && pathOf(source, id), event: event.type, dueAt }))
    .sort((a, b) => a.dueAt - b.dueAt);
}

export function promisesOf(
  { status, children }: ActorRecord['snapshot'],
  failures: PromiseFailures = NONE,
  parents: readonly string[] = NONE,
): EntityWaiting['promises'] {
  if (status !== 'active') return NONE;
  return Object.entries(children).flatMap(([key, { id: own = key, src, snapshot }]) => {
    if (snapshot?.children) return promisesOf(snapshot, failures, [...parents, own]);
    // An actor with effects stores its input, so that it can start again.
    if (snapshot?.status !== 'active' || !('input' in snapshot)) return NONE;
    const id = pathOf(parents, own);
    return [{ id, src, ...failures.find((each) => each.id === id) }];
  });
}

/** Counts the result of a promise. With `thrown`, the step of that result has failed. Other causes change nothing. */
export function failuresAfter(
  before: PromiseFailures | undefined,
  { child, target, event }: JournalCause,
  secrets: readonly string[] | undefined,
  thrown?: { readonly error: unknown },
): PromiseFailures | undefined {
  if (child === undefined) return before;
  const id = pathOf(target, child);
  const others = before?.filter((each) => each.id !== id) ?? NONE;
  if (!thrown && !event.type.startsWith('xstate.error.')) return others.length > 0 ? others : undefined;
  const error = redactValue(describeError((thrown ?? event).error), secrets)
    .slice(0, MAX_ERROR_LENGTH)
    .toWellFormed();
  const failures = 1 + (before?.find((each) => each.id === id)?.failures ?? 0);
  return [...others.slice(1 - MAX_FAILURES), { id, error, failures }];
}
