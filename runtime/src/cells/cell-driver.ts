import type { DroppedFields, PromiseStart, RestoreResult } from '@synod/statechart/internal/host';
import type { ActorCell } from './actor-cell.ts';
import type { ActorStep } from './actor-step.ts';
import type { ActorJournal } from './journal.ts';
import type { DrivenPromise } from './sent-events.ts';

/** Finds a promise of a restored machine. If it is resolved at once, its step comes before any timer. */
export type RestoredPromises = (storedPath: readonly string[]) => PromiseStart['actor'] | undefined;

export type MigrationsAt = RestoreResult['migrationsAt'];

/** Stores the steps of a `DrivenCell`. */
export interface CellDriver extends Pick<ActorJournal, 'ownAddress' | 'isLeaving' | 'read' | 'matches'> {
  /**
   * Must pass the step to `prepare`, store it, call `runEffects` if it has any, and then `finish`.
   * A failed step goes to `undo`.
   */
  take?(step: ActorStep): void;
  /** Whether the record of `read` is not stored yet. The first step must then store it. */
  readonly isNew?: boolean;
  /** Returns what earlier migrations have dropped from the record of `read`. */
  readDropped?(): readonly DroppedFields[] | undefined;
  /** `dropped` is set after a migration. It must be stored with the migrated record. */
  restored?(
    promises: RestoredPromises,
    dropped: readonly DroppedFields[] | undefined,
    migrationsAt: MigrationsAt,
  ): void;
  runPromise?(start: DrivenPromise, dueTimers: ActorCell['dueTimers'], isRestored: boolean): Promise<unknown>;
  whenStored?(callback: () => void): void;
  /** Returns an error of the machine without the secrets that only the driver knows. */
  loggedError?(error: unknown): unknown;
}
