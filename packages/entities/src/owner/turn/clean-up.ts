import { describeError } from '@synod/protocol/internal';
import type { Timer } from '@synod/runtime';
import { wallTime } from '@synod/runtime/internal/hosting';
import { expiryDelayOf, planExpiry } from '../../history/expire.ts';
import type { HistoryMark } from '../../history/format.ts';
import { cleanUpTimeOf, deletionTimeOf, historyExpiryOf, historyMsOf, wakeColumnOf } from '../../row/retention.ts';
import { versionOf } from '../../row/state.ts';
import type { CachedRow } from '../commit/row.ts';
import { WAKE_SCAN_MS } from '../shards/waker.ts';
import type { LoadedEntity } from './loaded-entity.ts';

/** The pause after a history could not be read, in milliseconds. */
const RETRY_MS = 60_000;

async function expireHistory(row: CachedRow, now: number): Promise<void> {
  const { context } = row.host;
  const [planned, historyMs] = [row.state.history as HistoryMark, historyMsOf(context, row.state)];
  await row.stored;
  const expiry =
    context.table.keepsHistory &&
    (await planExpiry(context.table, row.id, planned, now - Math.max(historyMs, WAKE_SCAN_MS)).catch((error: unknown) =>
      context.warn('ENTITY_STORE_UNAVAILABLE', describeError(error)),
    ));
  const mark = row.state.history as HistoryMark;
  if (!expiry) return row.update({ history: { ...mark, oldestAt: now + RETRY_MS - expiryDelayOf(historyMs) } });
  const { first, oldestAt, start } = expiry;
  // A timer or a promise has added a record meanwhile, or an undo has replaced the last one.
  if (mark !== planned && first >= planned.next - 1) return;
  const digest = start || first <= mark.base ? mark.digest : null;
  await row.expire({ ...mark, first, oldestAt, digest, base: Math.max(first, mark.base) }, start);
}

/** Deletes a finished entity or old records if that is due, without starting the machine. Returns whether more may be due. */
export async function cleanUp({ row, machine, isStranded }: LoadedEntity): Promise<boolean> {
  const { context } = row.host;
  const now = wallTime(context.clock);
  if (isStranded || !row.state.actor) return false;
  // A running machine may still undo its last step.
  if (deletionTimeOf(context, row.state) <= now && !machine.isRunning) await machine.delete();
  else if (historyExpiryOf(context, row.state) <= now) return expireHistory(row, now).then(() => true);
  else if (row.wakeAt && row.isStored && row.wakeAt !== wakeColumnOf(context, row.state, row.unsent)) {
    // The options have changed, and the old deadline would hide the timers after it.
    await row.update({});
  } else if (row.wakeAt && row.wakeAt > cleanUpTimeOf(context, row.state)) row.host.wakeBy(row.wakeAt);
  return false;
}

/** A row with work in progress has no time in `wakeAt`, so its clean-up needs a timer. */
export function cleanUpTimerOf(activation: {
  readonly row: CachedRow;
  wake(revision: number): unknown;
}): Timer | undefined {
  const { host, state, unsent, isClosed } = activation.row;
  const { context } = host;
  const time = state.isBusy || unsent > 0 ? cleanUpTimeOf(context, state) : Infinity;
  if (time === Infinity || isClosed || versionOf(state.actor) > context.version) return undefined;
  return context.clock.setTimer(() => activation.wake(0), Math.max(WAKE_SCAN_MS, time - wallTime(context.clock)));
}
