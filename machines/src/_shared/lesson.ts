import type { NodeView } from '@synod/protocol';
import type { PlayedCluster } from '@synod/protocol/internal/verify';
import { matchesState } from 'xstate';

// Conditions for the exercises of lessons.

/** The running members that are in a state, such as `leader` or `wait.following`. */
export const inState = ({ nodes }: PlayedCluster, state: string): readonly NodeView[] =>
  nodes.filter(({ up, value }) => up && matchesState(state, value));

/** Whether each of these nodes has a running member in a state. */
export const areIn = (cluster: PlayedCluster, state: string, nodes: readonly string[]): boolean =>
  nodes.every((name) => inState(cluster, state).some(({ node }) => node === name));

/** The number of messages of a type that are on their way. */
export const countInFlight = ({ network }: PlayedCluster, type: string): number =>
  network.inFlight.filter(({ message }) => message.type === type).length;
