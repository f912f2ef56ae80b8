import type { EventObject } from 'xstate';
import type { HostedActor } from '../host/hosted-actor.ts';
import type { StepTransaction } from '../host/transaction.ts';
import type { TreeActor } from '../tree/actor.ts';
import type { ActorIdPath } from '../values/record.ts';
import type { ContextConverter } from '../versions/dropped.ts';
import type { ConvertedField, Migration } from '../versions/migration.ts';
import type { RestoredTimers } from './timers.ts';

/** A value that migrations may convert. */
export interface StoredValue {
  /** Such as `the input of "charge"`. */
  readonly name: string;
  readonly migrations: readonly Migration[];
  /** The field of a snapshot, or a function that copies a delayed event. */
  readonly source: ConvertedField | (() => EventObject);
}

export interface RestoreResult {
  readonly actor: HostedActor;
  /** The timers, invokes and context fields that the restore has added, such as `the context field "discount"`. */
  readonly added: readonly string[];
  /** The stored values of a migrated record, and the migrations of each of its actors. */
  readonly values: readonly StoredValue[];
  readonly migrations: readonly (readonly Migration[])[];
  /** The stored types of the delayed events without a transition, if the record does not say that they had one. */
  readonly unhandled: readonly string[];
  /** For each context to which a migration has added NaN, the path of one such field. */
  readonly notNumbers: readonly string[];
  /** The ids of the running children whose input may be outdated. */
  readonly unjudged: readonly string[];
  /** Describes the timers whose time may not be what the user expects. */
  readonly timerDoubts: readonly string[];
  readonly skippedSchedules: readonly string[];
  /** Describes the timers and invokes of a plain XState snapshot that do not start. */
  readonly unstarted: readonly string[];
  /** Describes the contexts that a schema has not accepted, or has not completed. */
  readonly schemaDoubts: readonly string[];
  readonly timers: RestoredTimers['all'];
  readonly gainedStarts: ReadonlyMap<string, number>;
  /** Set after a migration. Its `kept` fields replace the stored ones, in the write of the migrated record. */
  readonly contexts: ContextConverter | undefined;
  /** Finds an actor by its path in the record, even if a migration has renamed it. */
  actorAt(path: ActorIdPath): TreeActor | undefined;
  readonly migrationsAt: (storedPath: ActorIdPath) => readonly Migration[];
  /** Sets the timers, and takes the first step. */
  start(): StepTransaction;
}
