import type { AnyMachineSnapshot, AnyStateMachine, Snapshot } from 'xstate';

// Before 5.19.3, XState neither stores the states of a history as ids, nor restores them from ids.

type History = Readonly<Record<string, readonly { readonly id: string }[]>>;

function withHistory<T extends object>(snapshot: T, stateOf: (id: string) => object): T {
  const remembered = Object.entries((snapshot as { historyValue?: History }).historyValue ?? {});
  const historyValue = remembered.map(([history, states]) => [history, states.map(({ id }) => stateOf(id))]);
  return { ...snapshot, historyValue: Object.fromEntries(historyValue) };
}

/** XState's `getPersistedSnapshot`, with the same result in every version. */
export const persistedSnapshotOf = (machine: AnyStateMachine, snapshot: AnyMachineSnapshot): Snapshot<unknown> =>
  withHistory(machine.getPersistedSnapshot(snapshot), (id) => ({ id }));

/** XState's `restoreSnapshot` for a machine without children, with the same result in every version. */
export const restoredSnapshotOf = (machine: AnyStateMachine, persisted: Snapshot<unknown>): AnyMachineSnapshot =>
  withHistory(machine.restoreSnapshot(persisted, {} as never), (id) => machine.getStateNodeById(id));
