import { describeError } from '@synod/protocol/internal';
import { expiryDelayOf, planExpiry } from '../../history/expire.ts';
import type { HistoryMark } from '../../history/format.ts';
import {
  cleanUpTimeOf,
  deletionTimeOf,
  historyExpiryOf,
  historyMsOf,
  WAKE_SCAN_MS,
  wakeColumnOf,
} from '../../row/retention.ts';
import type { LoadedEntity } from '../start/loaded-entity.ts';

/** The pause after a history could not be read, in milliseconds. */
const RETRY_MS = 60_000;

async function expireHistory({ row, driver }: LoadedEntity, now: number): Promise<void> {
  const { context } = row.host;
  const [planned, historyMs] = [row.state.history as HistoryMark, historyMsOf(context, row.state)];
  await driver.commit();
  const expiry =
    context.table.keepsHistory &&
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

/** Deletes a finished entity or old records if that is due, without starting the machine. Returns whether more may be due. */
export async function cleanUp(entity: LoadedEntity): Promise<boolean> {
  const { row, machine, isStranded } = entity;
  const { host, state, wakeAt, now } = row;
  if (isStranded || !state.actor) return false;
  // A running machine may still undo its last step.
  if (deletionTimeOf(host.context, state) <= now && !machine.isRunning) machine.delete();
  else if (historyExpiryOf(host.context, state) <= now) return expireHistory(entity, now).then(() => true);
  // The options have changed, and the old deadline would hide the timers after it.
  else if (wakeAt && !row.hasWrites && wakeAt !== wakeColumnOf(host.context, state, row.unsent)) row.note({});
  else if (wakeAt && wakeAt > cleanUpTimeOf(host.context, state)) host.wakeBy(wakeAt);
  return false;
}

/** A row with work in progress has no time in `wakeAt`, so its clean-up needs a timer. Infinity stands for none. */
export function cleanUpDelayOf(entity: LoadedEntity): number {
  const { row, driver } = entity;
  if (!(row.state.isBusy || row.unsent > 0) || driver.isClosed || entity.isStranded) return Infinity;
  return Math.max(WAKE_SCAN_MS, cleanUpTimeOf(row.host.context, row.state) - row.now);
}
