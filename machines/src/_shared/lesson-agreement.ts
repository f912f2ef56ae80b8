import type { ExerciseStep, PlayedCluster } from '@synod/protocol/internal/verify';

// Parts of the lessons on consensus, atomic commitment and replication.

/** The time that a message takes. These lessons choose their timeouts in proportion to it. */
export const LATENCY_MS = 100;

/** Time enough to see the effect of a step. */
export const GLANCE_MS = 2 * LATENCY_MS;

/** A timeout that outlasts a visitor's hesitation. */
export const DAY_MS = 86_400_000;

/** The step that presses a request's button. */
export const press = (label: string, node: string): ExerciseStep => ({
  text: `Press ${label} at ${node}.`,
  act: ({ request }) => request(label, node),
});

/** The context of the first member on a node. */
export const contextAt = <Context>({ nodes }: PlayedCluster, name: string): Context =>
  nodes.find(({ node }) => node === name)?.context as Context;
