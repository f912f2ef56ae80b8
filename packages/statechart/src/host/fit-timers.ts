import type { EventObject } from 'xstate';
import { handlesEvent } from './fit-names.ts';
import {
  isSelfOrSubstateOf,
  migratedStateOf,
  type SnapshotToRestore,
  unmigratedMachineHasState,
} from './fit-states.ts';
import { type InternalActor, isMachineSnapshot } from './internals.ts';
import { hasEntries, migrationEntry } from './migration.ts';
import { AFTER_TIMER_PREFIX, type MachineStateNode, type TimerRecord } from './record.ts';

// Compares the stored timers of a machine with the `after` of its active states.

export type DelayedTransition = MachineStateNode['after'][number];

/** A stored timer. `delay` is set if its length has changed. */
export interface MigratedTimer {
  readonly timer: TimerRecord;
  readonly delay?: DelayedTransition | undefined;
}

/**
 * Returns the stored timers to keep, and the delays that have no timer yet. Throws if an `after` timer belongs to no
 * active state.
 */
export function migrateTimers(
  fitting: SnapshotToRestore,
  active: readonly MachineStateNode[],
  stored: readonly TimerRecord[],
) {
  const delays: DelayedTransition[] = [];
  for (const { after } of active)
    for (const delay of after) if (delays.at(-1)?.eventType !== delay.eventType) delays.push(delay);
  const present = (fitting.snapshot.ended ?? []).map(
    (id) => id.startsWith(AFTER_TIMER_PREFIX) && match(fitting, delays, id)?.delay,
  );
  const kept: MigratedTimer[] = [];
  for (const timer of stored) {
    if (!timer.id?.startsWith(AFTER_TIMER_PREFIX)) {
      kept.push({ timer });
      continue;
    }
    const found = match(fitting, delays, timer.id);
    if (found) {
      const type = found.delay.eventType;
      present.push(found.delay);
      kept.push({ timer: { ...timer, id: type, event: { type } }, delay: found.isChanged ? found.delay : undefined });
    } else if (
      timer.replaced ||
      unmigratedMachineHasState(fitting, ({ transitions }) => transitions.has(timer.event.type))
    )
      kept.push({ timer });
    else if (found !== null)
      throw new Error(
        `its timer "${timer.id}" belongs to no "after" of an active state; give the new delay, or null, in "delays"`,
      );
  }
  const missing = delays.filter((delay) => !present.includes(delay) && !(fitting.isOld && mayHaveFired(delay)));
  return { kept, missing };
}

/** Finds the delay for a stored timer id. Returns null if a migration cancels it. */
function match(fitting: SnapshotToRestore, delays: readonly DelayedTransition[], id: string) {
  const same = !hasEntries(fitting.migrations) && delays.find(({ eventType }) => eventType === id);
  if (same) return { delay: same, isChanged: false };
  // Both the key of the delay and the id of the state may contain dots.
  for (let dot = id.indexOf('.', AFTER_TIMER_PREFIX.length); dot > 0; dot = id.indexOf('.', dot + 1)) {
    const state = migratedStateOf(fitting, id.slice(dot + 1));
    const keys: (string | null)[] = [id.slice(AFTER_TIMER_PREFIX.length, dot)];
    for (const migration of fitting.migrations) {
      const next = migrationEntry(migration.delays, keys.at(-1) ?? '');
      if (next !== undefined) keys.push(next === null ? null : String(next));
    }
    // After the migration `{ 1000: 2000, 2000: 4000 }`, the key 2000 still exists but names a different timer.
    const isTaken = fitting.migrations.some((each) =>
      Object.values(each.delays ?? {}).some((to) => String(to) === keys[0]),
    );
    for (const key of isTaken ? keys.toReversed() : keys) {
      if (key === null) return null;
      const delay = delays.find((each) => each.source === state && String(each.delay) === key);
      if (delay) return { delay, isChanged: key !== keys[0] };
    }
  }
  return undefined;
}

/** Whether the state can still be active after this delay has ended. */
function mayHaveFired({ source, eventType }: DelayedTransition): boolean {
  const transitions = source.after.filter((each) => each.eventType === eventType);
  const stays = ({ target, reenter }: DelayedTransition) =>
    !target || (!reenter && target.every((to) => isSelfOrSubstateOf(to, source)));
  return transitions.every(({ guard }) => guard) || transitions.some(stays);
}

/** Whether a machine has no transition for the event of a delayed `raise` or `sendTo`. */
export const ignoresDelayedEvent = ({ _snapshot: snapshot }: InternalActor, { type }: EventObject): boolean =>
  !type.startsWith(AFTER_TIMER_PREFIX) && isMachineSnapshot(snapshot) && !handlesEvent(snapshot.machine, type);
