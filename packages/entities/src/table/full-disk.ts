import { isSynodError, SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { storageFullError } from '@synod/runtime/internal/hosting';
import type { EntityRow, EntityWrite, HistoryWrite } from '../contract/store.ts';
import type { EntityOperation } from '../requests/requests.ts';

// The rules for a store that has no space. Reads and deletions keep working, so that an operator can make room.

/** Whether the store has refused a call for lack of space. The call has had no effect, and the store is not down. */
export function isFullError(error: unknown): boolean {
  const cause = (error as Error | undefined)?.cause;
  return isSynodError(cause) && cause.code.endsWith('_FULL') && cause.definite;
}

/** Makes the quota of a replicated store count as a full disk. */
export function throwAsFull(error: unknown): never {
  if (!isSynodError(error, 'REPLICATED_QUOTA_REACHED')) throw error;
  throw new SynodError('ENTITY_QUOTA_FULL', error.message, { cause: error, definite: error.definite });
}

/** The space left on a full disk is needed for deletions and for the next start. @throws SynodError `STORAGE_FULL`. */
export function checkDiskSpace(system: System): void {
  let full: string | undefined;
  system.disk$
    .subscribe((disk) => {
      if (disk.state === 'full') full = disk.where;
    })
    .unsubscribe();
  if (full !== undefined) throw storageFullError(full);
}

/** Orders the rows of a failed batch. On a full disk, small rows are the most likely to succeed. */
export const smallestFirst = (a: { readonly bytes?: number }, b: { readonly bytes?: number }): number =>
  (a.bytes ?? 0) - (b.bytes ?? 0);

/** The owner's rules for an entity whose last write has failed with `error`. */
export const spaceRulesAfter = (error: unknown) => ({
  /**
   * Whether the owner repeats undos, stores the errors of promises, and fires timers before a read.
   * Reads would fail with those writes.
   */
  makesOptionalWrites: !isFullError(error),
  /** Whether a request skips the pause after the failure. */
  skipsPause: ({ type }: EntityOperation) => isFullError(error) && ['read', 'watch', 'poll', 'delete'].includes(type),
  /** Whether the write of a request takes the place of a fence. */
  replacesFence: (operation?: EntityOperation) => isFullError(error) && operation?.type === 'delete',
});

export type SpaceRules = ReturnType<typeof spaceRulesAfter>;

/** Whether a write only lets records expire. It may replace the oldest remaining one. */
const isExpiry = ({ from = 0, put }: HistoryWrite): boolean =>
  from > 1 && put.every(({ sequence }) => sequence <= from);

/** Whether a full replicated store accepts a write. Its leader decides without reading the row. */
export const isRemoval = ({ data, status, history }: EntityWrite): boolean =>
  !data || !status || (!!history && isExpiry(history));

/** Whether a write to the local store needs more space. The tombstone of an entity does not count. */
export function needsSpace(before: EntityRow | undefined, { data, status, history }: EntityWrite): boolean {
  if (history && isExpiry(history)) return false;
  if (history?.put.length) return true;
  return !!data && (!before || (data.length > before.data.length && (status !== null || before.status === null)));
}
