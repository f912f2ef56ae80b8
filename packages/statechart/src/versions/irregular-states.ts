import type { AnyMachineSnapshot } from 'xstate';
import { SynodError } from '../base/errors.ts';
import type { EncoderOptions } from '../values/encoder.ts';
import type { MachineStateNode, SnapshotRecord } from '../values/record.ts';
import { migrateStateValue } from './fit-states.ts';

// XState can enter sets of states that no statechart allows: with several targets that exclude each other, and after
// some transitions to a history state from inside its parent. A state value cannot describe such a set.

const ADVICE = 'Check the targets of its transitions, also to history states.';

const isRegion = ({ type }: MachineStateNode): boolean => type !== 'history';

function isRegular(active: readonly MachineStateNode[]): boolean {
  for (const state of active) {
    if (state.parent && !active.includes(state.parent)) return false;
    if (state.type !== 'compound' && state.type !== 'parallel') continue;
    let missing = state.type === 'compound' ? 1 : Object.values(state.states).filter(isRegion).length;
    for (const { parent } of active) if (parent === state) missing--;
    if (missing !== 0) return false;
  }
  return true;
}

/**
 * Reports active states that a restore would change. `place` is the path of the state value in messages.
 * @throws SynodError `NOT_SERIALISABLE` if they could not be restored at all.
 */
export function checkActiveStates(
  actor: string,
  { machine, status, value, _nodes: active }: AnyMachineSnapshot,
  place: string,
  options: EncoderOptions | undefined,
): void {
  if (status !== 'active' || isRegular(active)) return;
  try {
    const snapshot = { status, value } as SnapshotRecord;
    migrateStateValue({ machine, migrations: [], snapshot, isOld: false, isMigrated: false });
  } catch (error) {
    const message = `Cannot store the actor "${actor}": ${(error as Error).message}. ${ADVICE}`;
    throw new SynodError('NOT_SERIALISABLE', message, { details: { actor, place } });
  }
  options?.onLoss?.(place, 'an irregular set of active states', ADVICE);
}
