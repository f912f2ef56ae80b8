import { describeError } from '@synod/statechart/internal';
import { unexpired } from '@synod/statechart/internal/host';
import { expiryDelayOf, MAX_RECORDS, planExpiry } from '../../history/expire.ts';
import type { HistoryMark } from '../../history/format.ts';
import { awaits, droppedExpiryOf, droppedOf, withDropped } from '../../row/dropped.ts';
import {
  cleanUpTimeOf,
  deletionTimeOf,
  historyExpiryOf,
  historyMsOf,
  WAKE_SCAN_MS,
  wakeColumnOf,
} from '../../row/retention.ts';
import { isImported } from '../../row/state.ts';
import type { LoadedEntity } from '../start/loaded-entity.ts';
import { storeMigrated } from '../start/versions.ts';
import { reservationOf } from '../step/used-keys.ts';

/** The pause after a history could not be read, in milliseconds. */
const RETRY_MS = 60_000;

/** A search from this sequence number finds all records of an id, whatever its row says. */
const LOWEST_SEQUENCE = -(2 ** 31);

/**
 * The number of the oldest stored record, or Infinity without one.
 * After a failure it is undefined, and the row wakes again.
 */
async function oldestRecord({ row: { host, id, wakeAt } }: LoadedEntity): Promise<number | undefined> {
  try {
    const rows = await host.context.table.call(async (store) =>
      store.history?.({ id, from: LOWEST_SEQUENCE, limit: 1 }),
    );
    return rows?.[0]?.sequence ?? Infinity;
  } catch (error) {
    host.context.warn('ENTITY_STORE_UNAVAILABLE', describeError(error));
    return void host.wakeBy(wakeAt);
  }
}

/** Deletes one part of the records that a deleted entity has left. */
async function deleteRemains(entity: LoadedEntity): Promise<boolean> {
  const { row, driver } = entity;
  await driver.commit();
  const oldest = await oldestRecord(entity);
  if (oldest === undefined) return false;
  const mark = row.state.history as HistoryMark;
  const end = Math.min(mark.first, oldest + MAX_RECORDS);
  row.deleteRecords(end, MAX_RECORDS);
  row.note({ history: { ...mark, hasRemains: end < mark.first || undefined } });
  return row.host.context.table.hasHistory;
}

async function deleteFinished(entity: LoadedEntity): Promise<boolean> {
  const { row } = entity;
  const { history } = row.state;
  const oldest = history ? await oldestRecord(entity) : Infinity;
  if (oldest === undefined) return false;
  // A row that 0.4.0 has stored may have lost `hasRemains`, and only the store can tell.
  if (history && oldest < history.first) row.note({ history: { ...history, hasRemains: true } });
  const reservation = reservationOf(row.host.context, row.state);
  if (reservation) row.note({ reservation });
  // The mark of an import outlasts this deletion, which gets the next revision.
  if (isImported(row.state)) row.note({ importedAfter: row.state.revision + 1 });
  entity.delete();
  return row.state.history?.hasRemains === true;
}

async function expireHistory({ row, driver }: LoadedEntity, now: number): Promise<void> {
  const { context } = row.host;
  const planned = row.state.history as HistoryMark;
  const historyMs = historyMsOf(context, row.state);
  await driver.commit();
  const expiry =
    context.table.hasHistory &&
    (await planExpiry(context.table, row.id, planned, now - Math.max(historyMs, WAKE_SCAN_MS)).catch((error: unknown) =>
      context.warn('ENTITY_STORE_UNAVAILABLE', describeError(error)),
    ));
  const mark = row.state.history as HistoryMark;
  if (!expiry) return row.note({ history: { ...mark, oldestAt: now + RETRY_MS - expiryDelayOf(historyMs) } });
  const { first, oldestAt, start } = expiry;
  // A timer or a promise has added a record meanwhile, or an undo has replaced the last one.
  if (mark !== planned && first >= planned.next - 1) return;
  const digest = start || first <= mark.base ? mark.digest : null;
  if (start) row.putRecord(start);
  row.note({ history: { ...mark, first, oldestAt, digest, base: Math.max(first, mark.base) } });
}

/** A sleeping entity first gets the migrations that would recover the fields. */
async function expireDropped(entity: LoadedEntity): Promise<void> {
  const { row, driver } = entity;
  if (awaits(row.state, row.host.context, 'recover')) await storeMigrated(entity);
  await driver.commit();
  row.note(withDropped(row.state, unexpired(droppedOf(row.state) ?? [], row.now)));
}

/** Deletes a finished entity, old records or dropped fields if due. Returns whether more may be due. */
export async function cleanUp(entity: LoadedEntity): Promise<boolean> {
  const { row, machine, isStranded } = entity;
  const { host, state, wakeAt, now } = row;
  if (isStranded) return false;
  if (state.history?.hasRemains) return deleteRemains(entity);
  if (!state.actor) return false;
  // A running machine may still undo its last step.
  if (deletionTimeOf(host.context, state) <= now && !machine.isRunning) return deleteFinished(entity);
  if (droppedExpiryOf(state) <= now) return expireDropped(entity).then(() => true);
  if (historyExpiryOf(host.context, state) <= now) return expireHistory(entity, now).then(() => true);
  // The options have changed, and the old deadline would hide the timers after it.
  if (wakeAt && !row.hasWrites && wakeAt !== wakeColumnOf(host.context, state, row.unsent)) row.note({});
  else if (wakeAt && wakeAt > cleanUpTimeOf(host.context, state)) host.wakeBy(wakeAt);
  return false;
}

/** A row with work in progress has no time in `wakeAt`, so its clean-up needs a timer. Infinity stands for none. */
export function cleanUpDelayOf(entity: LoadedEntity): number {
  const { row, driver } = entity;
  if (!(row.state.isBusy || row.unsent > 0) || driver.isClosed || entity.isStranded) return Infinity;
  return Math.max(WAKE_SCAN_MS, cleanUpTimeOf(row.host.context, row.state) - row.now);
}
