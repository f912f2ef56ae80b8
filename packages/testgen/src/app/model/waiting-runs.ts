import { entryOf } from '../../values/memoize.ts';
import type { AppState } from './state.ts';
import { type Wait, waitingStatesIn } from './waiting-states.ts';

/** How many states are kept for one `invoke`. */
export const MAX_WAITING = 1_000;
/** An action that creates its child's machine makes a new `invoke` in every step. */
const MAX_INVOKES = 200;

/** Collects the reached states in which a machine may be stuck. */
export class WaitingRuns {
  readonly byWait = new Map<Wait, Map<string, AppState>>();

  add(state: AppState, keys: { keyOf(state: AppState): string }): void {
    if (state.down.length > 0) return;
    for (const { wait } of waitingStatesIn(state)) {
      if (this.byWait.size === MAX_INVOKES && !this.byWait.has(wait)) continue;
      const states = entryOf(this.byWait, wait, () => new Map());
      // An invented output must not hide a rejection that leads to the same state.
      const mark = 'fail' in (state.run.step ?? {}) ? 'rejected ' : '';
      if (states.size < MAX_WAITING) entryOf(states, mark + keys.keyOf(state), () => state);
    }
  }
}
