import type { ActorRecord } from '@synod/statechart/internal/host';
import type { EntityWaiting } from '../api/snapshot-types.ts';
import type { RetryingPromise } from '../api/trouble-types.ts';
import { type ResultFields, storedResultOf } from './run-result.ts';

// Finds the timers and promises in a stored actor.

/** The promises whose last run has failed, with the latest failure last. */
export type PromiseFailures = readonly {
  readonly id: string;
  readonly error: string;
  readonly cause?: string;
  readonly failures: number;
  /** The id of the run that has failed last, and the time of its first failure. An old row may lack both. */
  readonly run?: string;
  readonly since?: number;
  /** The number of failures from `since` on. Both run on across the runs of a `RetryLoop`. */
  readonly streak?: number;
  /** The name of its actor. Only the latest failure has it, and only until a success or an event from outside. */
  readonly markedActor?: string;
}[];

/** A failed promise that the machine calls again after a timer. */
export interface RetryLoop {
  /** The id of its last failure. */
  readonly id: string;
  readonly actor: string;
  /** The ids of the promises that continue the loop. */
  readonly next: readonly string[];
}

type ChildRecord = ActorRecord['snapshot']['children'][string];

const NONE: readonly never[] = [];

export const childPathOf = (parents: readonly string[], id: string): string =>
  parents.length > 0 ? `${parents.join('/')}/${id}` : id;

/** The steps that leave the timers alone share their list. A few timers are listed faster than they are looked up. */
const listedTimers = new WeakMap<ActorRecord['timers'], EntityWaiting['timers']>();
const MANY_TIMERS = 8;

export function timersOf({ snapshot, timers }: ActorRecord): EntityWaiting['timers'] {
  if (timers.length === 0 || snapshot.status !== 'active') return NONE;
  const listed =
    listedTimers.get(timers) ??
    timers
      .map(({ source, id, event, dueAt }) => ({ id: id && childPathOf(source, id), event: event.type, dueAt }))
      .sort((a, b) => a.dueAt - b.dueAt);
  if (timers.length >= MANY_TIMERS) listedTimers.set(timers, listed);
  return listed;
}

export function firstTimerOf({ actor }: { readonly actor: ActorRecord | null }): number {
  let first = actor?.gained?.dueAt ?? Infinity;
  if (actor) for (const { dueAt } of actor.timers) first = Math.min(first, dueAt || 0);
  return first;
}

interface PromiseRecords {
  readonly failures?: PromiseFailures | undefined;
  readonly loops?: readonly RetryLoop[] | undefined;
  readonly runs?: readonly (ResultFields & { readonly id: string; readonly path: readonly string[] })[] | undefined;
}

function isEmpty(fields: object): boolean {
  for (const _ in fields) return false;
  return true;
}

export function promisesOf(
  { status, children }: ActorRecord['snapshot'],
  records: PromiseRecords,
  parents: readonly string[] = NONE,
): EntityWaiting['promises'] {
  if (status !== 'active') return NONE;
  let promises: EntityWaiting['promises'][number][] | undefined;
  for (const key in children) {
    const { id: own = key, src, snapshot } = children[key] as ChildRecord;
    if (snapshot?.status !== 'active') continue;
    if (snapshot.historyValue) {
      const inner = isEmpty(snapshot.children) ? NONE : promisesOf(snapshot, records, [...parents, own]);
      if (inner.length > 0) promises = promises?.concat(inner) ?? [...inner];
      continue;
    }
    // An actor with effects stores its input, so that it can start again.
    if (!('input' in snapshot)) continue;
    const id = childPathOf(parents, own);
    const hasResult = records.runs?.some((run) => storedResultOf(run) && run.path.join('/') === id);
    const failed = records.failures?.find((each) => each.id === id);
    const failure = failed && {
      error: failed.error,
      ...(failed.cause && { cause: failed.cause }),
      failures: failed.failures,
    };
    promises ??= [];
    promises.push({ id, src, ...failure, ...(hasResult && { hasResult }) });
  }
  return promises ?? NONE;
}

/** A promise that is invoked anew has another run, so the failures of its predecessor count only in a loop. */
export function retryingOf({ snapshot }: ActorRecord, records: PromiseRecords): RetryingPromise[] {
  const failureOf = (id: string) => records.failures?.find((each) => each.id === id);
  const promises = promisesOf(snapshot, records);
  const running = promises.flatMap(({ id, src: actor }) => {
    const failed = failureOf(id);
    return failed && (failed.run === undefined || records.runs?.some((run) => run.id === failed.run))
      ? { id, actor }
      : [];
  });
  const pausing = records.loops?.filter((loop) => !running.some(({ id }) => id === loop.id || loop.next.includes(id)));
  return [...running, ...(pausing ?? NONE)].flatMap(({ id, actor }) => {
    const failed = failureOf(id);
    if (!failed) return [];
    const { error, failures, streak = failures, since } = failed;
    const hasResult = promises.find((each) => each.id === id)?.hasResult;
    return {
      id,
      actor,
      failures: streak,
      error,
      ...(since !== undefined && { since }),
      ...(hasResult && { hasResult }),
    };
  });
}
