import type { EventObject } from 'xstate';
import { dueAtOf } from '../time/deadline.ts';
import type { TreeActor } from '../tree/actor.ts';
import { isMachineSnapshot } from '../tree/actors.ts';
import { AFTER_TIMER_PREFIX, implementationOf, isSchedule } from '../tree/delays.ts';
import type { MachineStateNode, TimerRecord } from '../values/record.ts';
import { handlesEvent } from './fit-names.ts';
import {
  isSelfOrSubstateOf,
  migratedStateOf,
  type SnapshotToRestore,
  stateLabelOf,
  unmigratedMachineHasState,
} from './fit-states.ts';
import { hasEntries, migrationEntry } from './migration.ts';

// Compares the stored timers of a machine with the `after` of its active states.

export type DelayedTransition = MachineStateNode['after'][number];

/** A stored timer. `delay` is set if it belongs to an `after`. */
export interface MigratedTimer {
  readonly timer: TimerRecord;
  readonly delay?: DelayedTransition | undefined;
  /** Whether the timer's time must be computed again. */
  readonly isChanged?: boolean;
  /** The timer's stored key, if a migration has renamed it. */
  readonly oldKey?: string | undefined;
  /** Whether `delay` is a deadline or a schedule. */
  readonly isDeadline?: boolean;
}

/**
 * Returns the stored timers to keep, and the delays that have no timer yet. One of these is `doubtful` if its state
 * has lost a timer that has fired, because it may be that timer under a new key.
 * Throws if an `after` timer belongs to no active state.
 */
export function migrateTimers(
  fitting: SnapshotToRestore,
  active: readonly MachineStateNode[],
  stored: readonly TimerRecord[],
): { kept: MigratedTimer[]; missing: DelayedTransition[]; doubtful: DelayedTransition | undefined } {
  const delays: DelayedTransition[] = [];
  for (const { after } of active)
    for (const delay of after) if (delays.at(-1)?.eventType !== delay.eventType) delays.push(delay);
  const matchOf = (id: string | undefined) =>
    id?.startsWith(AFTER_TIMER_PREFIX) ? match(fitting, delays, id) : undefined;
  // A schedule never ends, also if it replaces a timer that has fired.
  const present = (fitting.snapshot.ended ?? [])
    .map((id) => matchOf(id)?.delay)
    .filter((ended) => ended && !isSchedule(fitting.machine, ended.delay));
  const matches = stored.map(({ id }) => matchOf(id));
  // A timer cannot move to a state that has its own timer for it.
  const own = matches.flatMap((found) => (found && !found.isMoved ? found.delay : []));
  const kept: MigratedTimer[] = [];
  for (const [at, timer] of stored.entries()) {
    if (!timer.id?.startsWith(AFTER_TIMER_PREFIX)) {
      kept.push({ timer });
      continue;
    }
    const found = matches[at];
    const isTaken = found?.isMoved && [...own, ...present].includes(found.delay);
    if (isTaken && hasDeadline(fitting, found.delay)) continue;
    if (found && !isTaken) {
      const type = found.delay.eventType;
      present.push(found.delay);
      // A new name does not move a deadline. Only an entry such as `{ end: 'end' }` does.
      const isDeadline = hasDeadline(fitting, found.delay);
      const isRenamed = found.oldKey !== undefined;
      const isChanged = found.isRenewed || (isRenamed && !(isDeadline && timer.isDeadline));
      kept.push({
        timer: { ...timer, id: type, event: { type } },
        delay: found.delay,
        isChanged,
        isDeadline,
        oldKey: found.oldKey,
      });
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
  const isOver = (delay: DelayedTransition) => fitting.isOld && !fitting.isPlain && mayHaveFired(delay);
  const gained = delays.filter((delay) => !present.includes(delay) && !isOver(delay));
  const lost = (fitting.snapshot.ended ?? [])
    .filter((id) => id.startsWith(AFTER_TIMER_PREFIX) && matchOf(id) === undefined)
    .flatMap((id) => readingsOf(fitting, id));
  const doubtful = gained.find(({ source }) => lost.some(({ state }) => state === source));
  return { kept, missing: gained, doubtful };
}

/** The ways to split the id of an `after` timer. Both the key of the delay and the id of the state may contain dots. */
function readingsOf(fitting: SnapshotToRestore, id: string) {
  const readings: { storedKey: string; state: MachineStateNode | undefined }[] = [];
  for (let dot = id.indexOf('.', AFTER_TIMER_PREFIX.length); dot > 0; dot = id.indexOf('.', dot + 1))
    readings.push({
      storedKey: id.slice(AFTER_TIMER_PREFIX.length, dot),
      state: migratedStateOf(fitting, id.slice(dot + 1)),
    });
  return readings;
}

/**
 * Finds the delay for a stored timer id. Returns null if a migration cancels it.
 * A deadline that its state has lost goes on in another active state that has it. Another delay goes on in a state
 * above or below its own, if it has a name or an entry in `delays`.
 */
function match(fitting: SnapshotToRestore, delays: readonly DelayedTransition[], id: string) {
  const same = !hasEntries(fitting.migrations) && delays.find(({ eventType }) => eventType === id);
  if (same) return { delay: same, oldKey: undefined, isRenewed: false, isMoved: false, isDropped: false };
  const own = matchKey(fitting, id, (state) => delays.filter(({ source }) => source === state));
  // A deadline that is mapped to null starts again, even if its state still has it.
  if (own) return own.isDropped && hasDeadline(fitting, own.delay) ? null : own;
  const deadline = matchKey(fitting, id, () => delays.filter((delay) => hasDeadline(fitting, delay)));
  if (deadline || own === null) return deadline ?? null;
  const moved = matchKey(fitting, id, (state) =>
    delays.filter(({ source }) => state && (isSelfOrSubstateOf(state, source) || isSelfOrSubstateOf(source, state))),
  );
  return moved && (typeof moved.delay.delay === 'string' || moved.oldKey || moved.isRenewed) ? moved : undefined;
}

export const hasDeadline = ({ machine }: SnapshotToRestore, { delay }: DelayedTransition): boolean =>
  !!dueAtOf(implementationOf(machine, delay));

/** `delaysFor` returns the delays that may continue a timer of a state. */
function matchKey(
  fitting: SnapshotToRestore,
  id: string,
  delaysFor: (state: MachineStateNode | undefined) => readonly DelayedTransition[],
) {
  for (const { storedKey, state } of readingsOf(fitting, id)) {
    const keys: (string | null)[] = [storedKey];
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
      const delay = delaysFor(state).find((each) => String(each.delay) === key);
      const isRenewed = keys.some((each, at) => each === keys[at + 1]);
      const oldKey = key === keys[0] ? undefined : String(keys[0]);
      if (delay) return { delay, oldKey, isRenewed, isMoved: delay.source !== state, isDropped: keys.includes(null) };
    }
  }
  return undefined;
}

/** Whether the state can still be active after this delay has ended. */
export function mayHaveFired({ source, eventType }: DelayedTransition): boolean {
  const transitions = source.after.filter((each) => each.eventType === eventType);
  const stays = ({ target, reenter }: DelayedTransition) =>
    !target || (!reenter && target.every((to) => isSelfOrSubstateOf(to, source)));
  return transitions.every(({ guard }) => guard) || transitions.some(stays);
}

/** Whether a machine has no transition for the event of a delayed `raise` or `sendTo`. */
export const ignoresDelayedEvent = ({ _snapshot: snapshot }: TreeActor, { type }: EventObject): boolean =>
  !type.startsWith(AFTER_TIMER_PREFIX) && isMachineSnapshot(snapshot) && !handlesEvent(snapshot.machine, type);

export const describeUnhandled = (type: string): string =>
  `no transition takes its delayed event ${type}; convert it in "events" of a migration, or return it unchanged there to drop it`;

export const describeDoubtful = ({ delay, source }: DelayedTransition): string =>
  `${stateLabelOf(source)} has lost a timer that has fired, and gained the timer "${delay}"; in "delays", map the old key to the new one, or to null if they are two timers`;
