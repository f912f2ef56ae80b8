import type { AnyStateMachine, StateValue } from 'xstate';
import type { MachineStateNode, SnapshotRecord } from '../values/record.ts';
import { hasKeys } from '../values/storable.ts';
import { hasEntries, leafPathsOf, type Migration, migratedStatePath, StateIndex } from './migration.ts';
import type { MachineShape } from './shape.ts';

// Migrates the states and the history of a stored snapshot.
// Each function throws an Error that describes any mismatch.

/** A stored snapshot, with the machine and the migrations to restore it. */
export interface SnapshotToRestore {
  readonly machine: AnyStateMachine;
  readonly migrations: readonly Migration[];
  /** The recorded shape of each version, from the stored one to the current one. Undefined if the app has none. */
  readonly shapes?: readonly (MachineShape | undefined)[] | undefined;
  /** Whether the record has the id of the first of those shapes. */
  readonly hasOwnShape?: boolean;
  readonly snapshot: SnapshotRecord;
  /** Set for a child machine. */
  readonly parent?: SnapshotToRestore;
  /** Whether release 0.2.0 wrote the record. Its records do not list finished timers and invokes. */
  readonly isOld: boolean;
  /** Whether plain XState wrote the snapshot. It is `isOld` too, and has no timers. */
  readonly isPlain?: boolean;
  /** Whether an earlier version of the machine stored the snapshot. */
  readonly isMigrated: boolean;
}

const indexes = new WeakMap<AnyStateMachine, StateIndex>();

export function stateIndexOf(machine: AnyStateMachine): StateIndex {
  let index = indexes.get(machine);
  if (!index) {
    index = new StateIndex(machine);
    indexes.set(machine, index);
  }
  return index;
}

/** Finds the state for a stored id, after migrations. */
export function migratedStateOf({ machine, migrations }: SnapshotToRestore, id: string): MachineStateNode | undefined {
  const index = stateIndexOf(machine);
  return index.find(migrations.reduce((moved, migration) => index.movedId(moved, migration), id));
}

/** Formats a state for error messages. */
export const stateLabelOf = ({ path }: MachineStateNode): string =>
  path.length > 0 ? `the state "${path.join('.')}"` : 'the root state';

/** Migrates the state value and returns the active states. New regions and substates start in their initial states. */
export function migrateStateValue(fitting: SnapshotToRestore): readonly MachineStateNode[] {
  const { machine, migrations, snapshot } = fitting;
  const { byPath } = stateIndexOf(machine);
  const stored: MachineStateNode[] = [];
  for (const leaf of leafPathsOf(snapshot.value)) {
    const path = migrations.reduce(migratedStatePath, leaf);
    const state = byPath.get(path);
    if (!state || state.type === 'history')
      throw new Error(`it is in the state "${path}", which the machine does not have; give the new name in "states"`);
    for (let each: MachineStateNode | undefined = state; each && !stored.includes(each); each = each.parent)
      stored.push(each);
  }
  const active: MachineStateNode[] = [];
  const enter = (state: MachineStateNode): StateValue => {
    active.push(state);
    if (state.type === 'parallel') {
      const regions = Object.values(state.states).filter(({ type }) => type !== 'history');
      return Object.fromEntries(regions.map((region) => [region.key, enter(region)]));
    }
    if (state.type !== 'compound') return {};
    const [child = state.initial.target[0] as MachineStateNode, other] = stored.filter(
      ({ parent }) => parent === state,
    );
    if (other)
      throw new Error(`it is in both ${stateLabelOf(child)} and ${stateLabelOf(other)}, which exclude each other`);
    if (
      child.type === 'final' &&
      (state.parent
        ? exitsOnConsumedEvent(fitting, state, `xstate.done.state.${state.id}`)
        : snapshot.status === 'active')
    )
      throw new Error(
        `it is active in ${stateLabelOf(child)}, which is now final; move it to a state that leads there`,
      );
    const inner = enter(child);
    return child.type === 'atomic' || child.type === 'final' ? child.key : { [child.key]: inner };
  };
  snapshot.value = enter(machine.root);
  return active;
}

/** Migrates the stored history. */
export function migrateHistory(fitting: SnapshotToRestore): void {
  const { snapshot } = fitting;
  if (snapshot.historyValue && !hasKeys(snapshot.historyValue)) return;
  const historyValue: SnapshotRecord['historyValue'] = {};
  for (const [historyId, remembered] of Object.entries(snapshot.historyValue ?? {})) {
    const history = migratedStateOf(fitting, historyId);
    // Drop the history of a history state that no longer exists.
    if (history?.type !== 'history') continue;
    historyValue[history.id] = remembered.map(({ id }) => {
      const state = migratedStateOf(fitting, id);
      if (state && isSelfOrSubstateOf(state, history.parent as MachineStateNode)) return state;
      throw new Error(
        `${stateLabelOf(history)} remembers "${id}", which its parent does not have; give the new name in "states"`,
      );
    });
  }
  snapshot.historyValue = historyValue;
}

/**
 * Whether any state, active or not, passes `test`. Always false if migrations apply. After some history transitions,
 * XState runs timers and invokes of states that are missing from the state value. An unmigrated machine must still
 * restore those.
 */
export const unmigratedMachineHasState = (
  { machine, migrations }: SnapshotToRestore,
  test: (state: MachineStateNode) => boolean,
): boolean => !hasEntries(migrations) && [...stateIndexOf(machine).byPath.values()].some(test);

/** Whether the new version would exit a state on an event that the stored actor has already consumed. */
export function exitsOnConsumedEvent(
  { isMigrated, snapshot }: SnapshotToRestore,
  state: MachineStateNode,
  type: string,
): boolean {
  if (!isMigrated || snapshot.status !== 'active') return false;
  const transitions = state.transitions.get(type) ?? [];
  const leaves = ({ target }: (typeof transitions)[number]) => target?.some((to) => !isSelfOrSubstateOf(to, state));
  return transitions.some(({ guard }) => !guard) && transitions.every(leaves);
}

/** Whether a state is `outer` or one of its substates. */
export const isSelfOrSubstateOf = ({ path }: MachineStateNode, outer: MachineStateNode): boolean =>
  outer.path.every((key, at) => path[at] === key);
