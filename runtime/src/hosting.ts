// The interface for packages that store actors themselves, such as `synod/entities`. Apps do not need it.

import { assert } from '@synod/protocol';
import { type Clock, systemClock } from './clock.ts';
import type { NodeSystem } from './node-system.ts';
import type { System } from './system.ts';
import { storageMissingError } from './system-errors.ts';

export { isAskName } from './asks.ts';
export type { ActorStep } from './cells/actor-step.ts';
export type { CellDriver, MigrationsAt, RestoredPromises } from './cells/cell-driver.ts';
export type { CellHold } from './cells/cell-hold.ts';
export { DrivenCell } from './cells/driven-cell.ts';
export type { JournalCause, JournalFailure, JournalReceipt } from './cells/journal.ts';
export type { DrivenPromise } from './cells/sent-events.ts';
export type { LeasedCellOptions } from './cells/types.ts';
export { wallTime } from './clock.ts';
export { storeHalt } from './halt.ts';
export type { HandOverStage } from './hand-over.ts';
export { logOf } from './log-of.ts';
export { allWithin, RunningActions } from './running-actions.ts';
export type { SingletonAccess } from './singleton-post.ts';
export { setTimerOrStandstill } from './standstill.ts';
export { isFromBackup, setFromBackup } from './storage/backup-record.ts';
export type { LagCheck } from './storage/replica-lags.ts';
export { changePages, keysBefore, readerOfPages, type SortedPages, sortableKey } from './storage/sorted-pages.ts';
export { storageFullError } from './storage/storage-errors.ts';
export { checkSpawnOptions } from './system-options.ts';

/** The cell host, the cells and the transport of a system. */
export function internalsOf(system: System): NodeSystem['internals'] {
  // The system may come from another bundled copy of Synod.
  const internals = (system as Partial<NodeSystem> | undefined)?.internals;
  assert(internals?.isStopping, 'the option system must be the result of createSystem');
  return internals;
}

/** The clock of a system: the default for all that runs on it. */
export const clockOf = (system: System): Clock =>
  (system as Partial<NodeSystem> | undefined)?.internals?.host.clock ?? systemClock;

/**
 * Refuses to keep `what` in a storage that the app has not chosen. `alternative` is the option that needs no storage.
 * @throws SynodError `STORAGE_MISSING`.
 */
export function requireStorage(system: System, what: string, alternative?: string): void {
  if (internalsOf(system).lacksStorage)
    throw storageMissingError(what, alternative && ` To use PostgreSQL instead, pass the option ${alternative}.`);
}
export type { ActorLoader, StrayMessage } from './router.ts';
