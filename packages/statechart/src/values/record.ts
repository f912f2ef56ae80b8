import type { AnyStateMachine, EventObject, StateValue } from 'xstate';
import { SynodError } from '../base/errors.ts';
import type { ValueTraits } from './traits.ts';

// The storage format of an actor: XState's persisted snapshot, plus timers and the data that migrations need.

/** The version of the storage format. It changes only when older records would need conversion. */
export const RECORD_VERSION = 1;

/** The ids from the root actor to a child. */
export type ActorIdPath = readonly string[];

export interface ActorRecord {
  readonly version: number;
  /**
   * The `version` option of `spawn`. Records written by Synod 0.2.0 lack this field, as well as `invoked` and
   * `ended`.
   */
  readonly machineVersion?: number;
  readonly snapshot: SnapshotRecord;
  readonly timers: readonly TimerRecord[];
  readonly fired?: FiredTimes;
  readonly schedules?: readonly ScheduleRecord[];
  /** The id of the recorded shape that its contexts fit. */
  readonly shape?: string | undefined;
  /**
   * Without a shape, the outline of each object as `context`, such as `['total:number']`. The root's is under '', and a
   * child's under its `logicKeyOf`.
   */
  readonly outlines?: Readonly<Record<string, readonly string[]>> | undefined;
  /** Under the same keys, the paths of the initial fields. Only 0.9.0 has written them. */
  readonly initialFields?: Readonly<Record<string, readonly string[]>> | undefined;
  /** Added by the owner of a sleeping entity. The next record has those timers itself. */
  readonly gained?: GainedTimers | undefined;
  /** How many children without an id were spawned so far. */
  readonly unnamed: number;
  /** The traits of this record, such as its shared references. */
  readonly traits?: ValueTraits | undefined;
  /**
   * Set for a snapshot of plain XState, which lists neither its timers nor those that have fired. Such a record is
   * only restored, and never stored.
   */
  readonly plain?: { readonly enteredAt: number | undefined };
}

/** The timers that a later machine has gained or brought forward. They are not among a record's own. */
export interface GainedTimers {
  /** When that machine's first timer is due. */
  readonly dueAt: number;
  /** The time from which each gained `after` counts, by its id. */
  readonly starts: readonly (readonly [id: string, at: number])[];
}

/** The times at which the deadlines and schedules of an actor and its children have fired. */
export interface FiredTimes {
  /** The latest time of a schedule. It does not come again if the clock is set back. */
  readonly schedule?: number;
  /** The event types and times of the latest deadlines. A new version does not fire them again. */
  readonly deadlines?: readonly (readonly [type: string, time: number])[];
}

/** The time up to which the times of an actor's schedule are dealt with. */
export interface ScheduleRecord {
  readonly source: ActorIdPath;
  readonly name: string;
  readonly position: number;
}

/** The snapshot of a machine. Other actors have no `children`. */
export interface SnapshotRecord {
  status: 'active' | 'done' | 'error' | 'stopped';
  value: StateValue;
  context: Record<string, unknown>;
  /** The input of a running promise, callback or observable. */
  input?: unknown;
  output?: unknown;
  error?: unknown;
  historyValue: Record<string, readonly { readonly id: string }[]>;
  children: Record<string, ChildRecord>;
  /**
   * The ids of the active states' timers and invokes that have already fired or stopped. A restore does not restart
   * them.
   */
  ended?: readonly string[];
}

export interface ChildRecord {
  readonly snapshot: SnapshotRecord;
  src: string;
  systemId: string | undefined;
  syncSnapshot: boolean | undefined;
  /** Set if the child was invoked, not spawned. */
  invoked?: true;
  /** The actor's id, if that is not its key among the children. */
  id?: string;
  /** Set if the child is running, but a later child has replaced it in the parent's snapshot. */
  unlisted?: true;
  /** Set once a migration has dropped fields from its context. A later child with the same id is another owner. */
  owner?: string;
}

/** The fields that one migration has dropped from one context without saying so. They are stored beside the record. */
export interface DroppedFields {
  /** The `owner` of a child, or empty for the root actor. */
  readonly owner: string;
  /** The key of the migration in `migrate`. */
  readonly version: number;
  /** When they are erased, in milliseconds since 1970. */
  readonly until: number;
  /** The dropped parts, in the shape and the stored form of the context. */
  readonly fields: unknown;
}

export interface TimerRecord {
  readonly source: ActorIdPath;
  readonly target: ActorIdPath;
  id: string | undefined;
  event: EventObject;
  delayMs: number;
  /** The due time in milliseconds since 1970. */
  dueAt: number;
  readonly replaced?: true;
  /** Set for the event of a delayed `raise` or `sendTo` if its receiver has a transition for it in any state. */
  readonly isHandled?: true;
  /** Set if the timer follows the time of day. */
  readonly isDeadline?: true;
  /** The time that a `deadline` has returned. A schedule has none. */
  readonly time?: number;
  /** The name of the delay, if it is a schedule. */
  readonly schedule?: string;
  /** The name of the `deadline` of a `raise` or `sendTo`. The id of an `after` timer has it already. */
  readonly deadline?: string;
  /** When a `deadline` started, if it is never due. */
  readonly startedAt?: number;
}

export type MachineStateNode = AnyStateMachine['root'];

/** A restore would lose or misread a value, whatever that value is. */
export class UnconvertedError extends Error {}

/** The error for a stored actor that does not match its machine. */
export const snapshotMismatchError = (actor: string, why: string, cause?: unknown): SynodError =>
  new SynodError(
    'SNAPSHOT_MISMATCH',
    `The stored state of the actor "${actor}" does not fit its machine: ${why.replace(/\.$/, '')}. Nothing was changed; pass the options version and migrate, or the machine that stored it.`,
    { cause, details: { actor, reason: why } },
  );
