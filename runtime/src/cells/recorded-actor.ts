import type { StoredTimer } from '@synod/statechart/internal';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { StateValue } from 'xstate';

/** A timer with the time that it had left. A deadline also keeps its `dueAt`. */
type RecordedTimer = Omit<StoredTimer, 'dueAt'> & { readonly leftMs: number };

/** An actor in a snapshot of its system, as XState persists it. */
export interface RecordedActor {
  readonly version: number;
  /** The option `version` of `spawn`. */
  readonly machineVersion?: number;
  /** The id of its recorded shape, or else the outlines of its initial contexts. */
  readonly shape?: ActorRecord['shape'];
  readonly outlines?: ActorRecord['outlines'];
  readonly status: string;
  readonly value: StateValue;
  /** The machine's context. A protocol with durable fields keeps only those, and resumes as after a crash. */
  // biome-ignore lint/suspicious/noExplicitAny: as XState types the context of a machine that is not known
  readonly context: any;
  readonly timers: readonly RecordedTimer[];
  /** How far its cron schedules have come. */
  readonly schedules?: ActorRecord['schedules'];
  readonly unnamed: number;
  /** Which values are shared. Remove this field if you edit the context. */
  readonly traits?: ActorRecord['traits'];
}

/** Converts a stored actor for a system snapshot. `now` is the current time on its timers' clock. */
export function recordActor({ snapshot, timers, ...rest }: ActorRecord, now: number): RecordedActor {
  const left = timers.map(({ dueAt, ...timer }) => ({
    ...timer,
    leftMs: Math.max(0, dueAt - now),
    ...(timer.isDeadline && { dueAt }),
  }));
  return { ...rest, ...snapshot, timers: left } as unknown as RecordedActor;
}

/** The inverse of `recordActor`. */
export function toStoredActor(
  { version, machineVersion, shape, outlines, unnamed, timers, traits, schedules, ...snapshot }: RecordedActor,
  now: number,
): ActorRecord {
  const due = timers.map(({ leftMs, ...timer }) => ({ dueAt: now + leftMs, ...timer }));
  return {
    version,
    machineVersion,
    shape,
    outlines,
    unnamed,
    snapshot,
    timers: due,
    traits,
    schedules,
  } as unknown as ActorRecord;
}
