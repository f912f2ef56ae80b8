import { NO_FAIRNESS } from '../space/action.ts';
import { StateExpansion } from '../space/expansion.ts';
import type { StateSpace, StateVector } from '../space/state-space.ts';
import type { ModelPath } from './path.ts';

/** How often a cycle is replayed. The first round may differ from the others because of messages left by the stem. */
export const CYCLE_ROUNDS = 3;

/**
 * Whether a run that repeats a cycle of normal forms is weakly fair on its concrete states, which differ between
 * rounds. In each round after the first, every action that is enabled at the start must be taken or become disabled.
 */
export function isRepeatedCycleFair(
  space: StateSpace,
  { rows, actions }: ModelPath,
  stem: number,
  cycle: number,
): boolean {
  const expansion = new StateExpansion(space);
  const possible = rows.slice(stem).map((row) => fairActions(expansion, row));
  for (let round = 1; round < CYCLE_ROUNDS; round++) {
    const first = round * cycle;
    const last = (round + 1) * cycle;
    const taken = new Set(actions.slice(stem + first, stem + last).map(({ fair }) => fair));
    for (const action of possible[first] ?? []) {
      const isAlways = possible.slice(first, last + 1).every((here) => here.has(action));
      if (isAlways && !taken.has(action)) return false;
    }
  }
  return true;
}

function fairActions(expansion: StateExpansion, row: StateVector): ReadonlySet<number> {
  const found = new Set<number>();
  expansion.each(row, () => {
    if (expansion.fair !== NO_FAIRNESS && expansion.changesState) found.add(expansion.fair);
  });
  return found;
}
