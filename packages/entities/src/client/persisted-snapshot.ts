import { SynodError } from '@synod/protocol';
import { type PersistedSnapshot, toPersistedSnapshot } from '@synod/statechart/internal/host';
import { droppedOf, loadDropped } from '../row/dropped.ts';
import { storedResultOf } from '../row/run-result.ts';
import { type EntityState, stateOfRow, versionOf } from '../row/state.ts';
import { viewOf } from '../row/view.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityLabel, entityParkedError, entityTooNewError } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { entityActorName, rowIdOf } from '../values/ids.ts';

/** A snapshot cannot hold such a result, so its promise or its committed SQL would run again. */
function checkNoKeptResult({ runs, error }: EntityState, label: string): void {
  if (!runs?.some(storedResultOf)) return;
  if (error !== null) throw entityParkedError(label, error, ' Its persisted snapshot would lack a kept result.');
  throw new SynodError(
    'ENTITY_BUSY',
    `The entity ${label} has not taken the result of a promise yet; try again later.`,
  );
}

/** Reads an entity with its children from the store, as this instance's machine would restore it. */
export async function readPersistedSnapshot(
  settings: EntitySettings,
  table: BatchedTable,
  id: string,
): Promise<PersistedSnapshot | undefined> {
  const label = entityLabel(settings.name, id);
  const state = stateOfRow(await table.load(rowIdOf(id)), label);
  if (!state.actor) return undefined;
  if (versionOf(state.actor) > settings.version) throw entityTooNewError(settings);
  checkNoKeptResult(state, label);
  await loadDropped(state, (row) => table.load(row));
  const view = viewOf(settings, id, state.actor, state.dropped);
  if (view.mismatch !== undefined) throw view.mismatch;
  // The id of a row with dropped fields has no meaning outside this store.
  const dropped = (view.dropped ?? droppedOf(state))?.map(({ owner, version, until, fields }) => ({
    owner,
    version,
    until,
    fields,
  }));
  return toPersistedSnapshot(entityActorName(settings.name, id), { record: view.actor, dropped });
}
