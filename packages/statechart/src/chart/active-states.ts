import type { AnyStateNode, Snapshot } from 'xstate';

const NONE: readonly AnyStateNode[] = [];

/**
 * Returns a snapshot's active states, including ancestors, or none if it is not a machine's snapshot.
 * Successive snapshots share the array until a state is entered or exited.
 */
export const activeStates = (snapshot: Snapshot<unknown>): readonly AnyStateNode[] =>
  (snapshot as { readonly _nodes?: readonly AnyStateNode[] })._nodes ?? NONE;
