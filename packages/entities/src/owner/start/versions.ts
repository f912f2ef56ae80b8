import { MISSING_MIGRATION } from '@synod/statechart/internal/host';
import type { EntityOperation } from '../../requests/requests.ts';
import { hasOutdatedFields, isStale } from '../../row/details.ts';
import { withDropped } from '../../row/dropped.ts';
import { withGainedTimers } from '../../row/gained.ts';
import { newSecretNames } from '../../row/recording.ts';
import { withoutResults } from '../../row/results.ts';
import { isParkedAsUnfit } from '../../row/state.ts';
import { type EntityView, restoreView, silentView, viewOf } from '../../row/view.ts';
import { entityParkedError } from '../../shared/errors.ts';
import { idOfRow } from '../../values/ids.ts';
import { requestEntry } from '../step/entries.ts';
import type { LoadedEntity } from './loaded-entity.ts';

// Migrates, parks and resumes an entity that another version of its machine has stored.

const currentView = ({ row }: LoadedEntity): EntityView | null =>
  row.state.actor && viewOf(row.host.context, idOfRow(row.id), row.state.actor, row.state.dropped);

function unpark({ row, machine, driver }: LoadedEntity, operation?: EntityOperation): Promise<void> {
  const discarded = operation?.discardResults && withoutResults(row.state);
  machine.change({ error: null, parkedBy: undefined, ...discarded }, requestEntry('resumed', operation));
  return driver.commit();
}

/** Resumes an entity that a newer version parked without migrating it, or whose missing migration has been added. */
export async function resumeAfterRollback(entity: LoadedEntity): Promise<void> {
  const { error, parkedBy = 0 } = entity.row.state;
  if (error !== null && parkedBy > entity.row.host.context.version) await unpark(entity);
  else if (error?.includes(MISSING_MIGRATION)) await resumeIfRepaired(entity);
}

/** Resumes an entity that did not fit its machine and now does. The machine cannot change while it is loaded. */
export async function resumeIfRepaired(entity: LoadedEntity): Promise<void> {
  const { host, id, state } = entity.row;
  if (entity.isFitChecked || !state.actor || !isParkedAsUnfit(state)) return;
  entity.isFitChecked = true;
  if (silentView(host.context, idOfRow(id), state.actor, state.dropped).mismatch === undefined) await unpark(entity);
}

export async function resumeEntity(entity: LoadedEntity, operation: EntityOperation): Promise<undefined> {
  const { row, machine } = entity;
  if (row.state.error === null) return;
  await unpark(entity, operation);
  const isRestored = await entity.restore();
  machine.storeRestored(operation);
  // If the resumed work fails, the answer must not depend on how soon it does.
  if (!isRestored && row.state.error !== null) throw entityParkedError(row.label, row.state.error);
}

/** Parks an entity that does not fit the machine, so lists show it. A watcher needs new timers and invokes to run. */
export async function prepareRead(entity: LoadedEntity, isWatch: boolean): Promise<void> {
  const view = entity.canRun && !entity.machine.isRunning && currentView(entity);
  if (!view) return;
  if (view.mismatch !== undefined) return entity.machine.park(view.mismatch);
  if (!isWatch) return;
  const { host, id, state } = entity.row;
  if (view.actor !== state.actor || restoreView(host.context, idOfRow(id), view.actor).hasChanged) await entity.start();
}

/** Notes the timers that a sleeping entity has gained, so that its row wakes for them. */
export function storeWakeTime({ row, canRun }: LoadedEntity): void {
  const { actor: stored, dropped, isBusy } = row.state;
  if (!stored || !canRun || isBusy) return;
  const view = silentView(row.host.context, idOfRow(row.id), stored, dropped);
  const actor = view.mismatch === undefined && !view.startsWork && withGainedTimers(stored, view);
  if (actor) row.note({ actor });
}

/** Stores the row again if its fields are outdated. Each write computes them. */
export function renewFields({ row }: LoadedEntity): void {
  if (hasOutdatedFields(row.host.context, row.id, row.state, row.details)) row.note({});
}

/** The view of an entity for `migrateAll`. One of the current version may have gained work too. */
function viewToStore(entity: LoadedEntity): EntityView | undefined {
  const { host, id, state } = entity.row;
  const view = currentView(entity);
  if (view?.actor !== state.actor) return view ?? undefined;
  if (!view || !entity.canRun || state.isBusy) return undefined;
  const restored = silentView(host.context, idOfRow(id), view.actor, state.dropped);
  return restored.hasChanged ? restored : undefined;
}

/** Stores the migrated record, and renews the columns and deadlines that depend on the options. */
export async function migrateEntity(entity: LoadedEntity, operation: EntityOperation): Promise<undefined> {
  const { row, driver } = entity;
  const { context } = row.host;
  await storeMigrated(entity, operation);
  await driver.commit();
  if (isStale(context, context.table, row))
    row.note(newSecretNames(row.state, context.redact) ?? {}, { entry: { kind: 'start' } });
}

/** The timers of a migrated entity start later, as for any sleeping one. */
export async function storeMigrated(entity: LoadedEntity, operation?: EntityOperation): Promise<void> {
  const { row, machine } = entity;
  const view = viewToStore(entity);
  if (!view) return;
  // The migration that parked it has been repaired.
  if (isParkedAsUnfit(row.state)) await unpark(entity, operation);
  if (row.state.error !== null) return;
  if (!machine.isRunning && !view.hasEffects && !row.state.isBusy)
    return machine.change(
      { actor: view.actor, ...withDropped(row.state, view.dropped) },
      requestEntry('migrated', operation),
    );
  await entity.start(false, operation);
  machine.storeRestored(operation);
}
