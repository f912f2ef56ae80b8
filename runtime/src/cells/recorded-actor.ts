import type { StoredTimer } from '@synod/protocol';
import type { ActorRecord } from '@synod/statechart/host';
import type { StateValue } from 'xstate';

/** A timer with the time that it had left. */
type RecordedTimer = Omit<StoredTimer, 'dueAt'> & { readonly leftMs: number };

/** An actor in a snapshot of its system, as XState persists it. */
export interface RecordedActor {
  readonly version: number;
  /** The option `version` of `spawn`. */
  readonly machineVersion?: number;
  readonly status: string;
  readonly value: StateValue;
  /** Of a protocol with durable fields, only these: it goes on as after a crash. */
  // biome-ignore lint/suspicious/noExplicitAny: as XState types the context of a machine that is not known
  readonly context: any;
  readonly timers: readonly RecordedTimer[];
  readonly unnamed: number;
}

/** A stored actor for a snapshot of the system. `now`: the present time on the clock of its timers. */
export function recordActor({ snapshot, timers, ...rest }: ActorRecord, now: number): RecordedActor {
  const left = timers.map(({ dueAt, ...timer }) => ({ ...timer, leftMs: Math.max(0, dueAt - now) }));
  return { ...rest, ...snapshot, timers: left } as unknown as RecordedActor;
}

/** The same in the form in which a storage has it. */
export function storedFrom(
  { version, machineVersion, unnamed, timers, ...snapshot }: RecordedActor,
  now: number,
): ActorRecord {
  const due = timers.map(({ leftMs, ...timer }) => ({ ...timer, dueAt: now + leftMs }));
  return { version, machineVersion, unnamed, snapshot, timers: due } as unknown as ActorRecord;
}
