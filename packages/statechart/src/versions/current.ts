// Most records need no fitting, because the same machine has stored them. The version and the shape in a record do not
// prove that: an app may edit its row, and a machine without shapes may gain a state's `after` at any time. So this
// file also compares the record's timers with its states, which costs far less than a fit.

import type { AnyStateMachine, StateValue } from 'xstate';
import { unlessThrown } from '../base/errors.ts';
import { AFTER_TIMER_PREFIX } from '../tree/delays.ts';
import type { ActorRecord, MachineStateNode, TimerRecord } from '../values/record.ts';
import { isLacking } from './fit-context.ts';
import { migrateStateValue, type SnapshotToRestore } from './fit-states.ts';
import { type DelayedTransition, hasDeadline, type MigratedTimer } from './fit-timers.ts';
import { declarationOf, hasOwnOutline } from './outline.ts';

interface KnownStates {
  readonly value: StateValue;
  readonly active: readonly MachineStateNode[];
  /** The first transition of each `after`, by the id of its timer. */
  readonly delays: ReadonlyMap<string, DelayedTransition>;
}

/** Parallel states can form countless values. */
const MAX_VALUES = 2_000;

const known = new WeakMap<AnyStateMachine, Map<string, KnownStates | undefined>>();

/** Undefined unless the stored value is exactly one that the machine can have. */
function statesOf(fitting: SnapshotToRestore): KnownStates | undefined {
  const { machine, snapshot } = fitting;
  const byValue = known.get(machine) ?? known.set(machine, new Map()).get(machine);
  const key = typeof snapshot.value === 'string' ? `.${snapshot.value}` : JSON.stringify(snapshot.value);
  if (!byValue || byValue.has(key) || byValue.size >= MAX_VALUES) return byValue?.get(key);
  const fitted = { ...snapshot };
  const active = unlessThrown(() => migrateStateValue({ ...fitting, snapshot: fitted }));
  const delays = new Map(active?.flatMap(({ after }) => after.toReversed().map((each) => [each.eventType, each])));
  return byValue.set(key, active && { value: fitted.value, active, delays }).get(key);
}

function hasCurrentContext(fitting: SnapshotToRestore, record: ActorRecord, logicKey: string): boolean {
  const { machine, shapes, snapshot } = fitting;
  const declared = shapes ? shapes[0] : declarationOf(machine);
  if (typeof snapshot.context !== 'object' || !snapshot.context) return false;
  if (declared && !(shapes ? fitting.hasOwnShape : hasOwnOutline(record, logicKey, machine))) return false;
  for (const path in declared?.defaults) if (isLacking(snapshot.context, path)) return false;
  return true;
}

/**
 * Returns the states and timers of an active snapshot whose version, shape, states and timers are those of its
 * machine. Undefined if any of them must be fitted.
 */
export function currentPartsOf(
  fitting: SnapshotToRestore,
  record: ActorRecord,
  logicKey: string,
  stored: readonly TimerRecord[],
) {
  const { isMigrated, isOld, snapshot } = fitting;
  if (isMigrated || isOld || snapshot.status !== 'active' || snapshot.ended) return undefined;
  const states = hasCurrentContext(fitting, record, logicKey) ? statesOf(fitting) : undefined;
  if (!states) return undefined;
  const timers: MigratedTimer[] = [];
  const running: DelayedTransition[] = [];
  for (const timer of stored) {
    const delay = states.delays.get(timer.id ?? '');
    if (delay ? running.includes(delay) : timer.id?.startsWith(AFTER_TIMER_PREFIX)) return undefined;
    if (delay) running.push(delay);
    timers.push({ timer, delay, isDeadline: !!delay && hasDeadline(fitting, delay) });
  }
  return running.length === states.delays.size ? { value: states.value, active: states.active, timers } : undefined;
}
