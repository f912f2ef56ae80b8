// The interface for packages that store actors themselves, such as `synod/entities`. Apps do not need it.

import { assert } from '@synod/protocol';
import { NodeSystem } from './node-system.ts';
import type { System } from './system.ts';

export type { ActorJournal, JournalCause, JournalEntry, JournalFailure, JournalStep } from './cells/journal.ts';
export { JournaledCell } from './cells/journaled-cell.ts';
export type { LeasedCellOptions } from './cells/types.ts';
export { wallTime } from './clock.ts';
export { changePages, readPages, type SortedPages, sortableKey } from './storage/sorted-pages.ts';
export { storageFullError } from './storage/storage-errors.ts';

/** The cell host, the cells and the transport of a system. */
export function internalsOf(system: System): NodeSystem['internals'] {
  assert(system instanceof NodeSystem, 'the option system must be the result of createSystem');
  return system.internals;
}
