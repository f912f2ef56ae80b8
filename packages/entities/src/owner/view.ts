import { isSynodError } from '@synod/protocol';
import type { BatchedTable } from '../batched-table.ts';
import { entityLabel } from '../errors.ts';
import { rowIdOf } from '../ids.ts';
import type { EntityResult } from '../requests.ts';
import type { EntitySettings } from '../settings.ts';
import { stateOfRow, storedSnapshotOf } from './state.ts';

/** Reads an entity from the store, without its owner. */
export async function readStoredEntity(
  settings: EntitySettings,
  table: BatchedTable,
  id: string,
): Promise<EntityResult> {
  try {
    return { snapshots: [storedSnapshotOf(stateOfRow(await table.load(rowIdOf(id)), entityLabel(settings.name, id)))] };
  } catch (error) {
    if (isSynodError(error)) return { error };
    throw error;
  }
}
