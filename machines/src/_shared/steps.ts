import type { ExerciseStep, PlayedCluster } from '@synod/protocol/internal/verify';

// Steps that the exercises of several lessons have in common.

/** Three messages' time, in which a visitor sees the effect of the step before. */
export const LOOK_MS = 60;

/** Ends the text of a step that leaves a visitor only the time of one message. */
export const PAUSE_HINT = 'Space pauses the run, which gives you time.';

type Step = Partial<ExerciseStep>;

export const press = (label: string, node: string, step: Step = {}): ExerciseStep => ({
  text: `Press ${label} at ${node}.`,
  act: ({ request }) => request(label, node),
  ...step,
});

export const killNode = (node: string, step: Step = {}): ExerciseStep => ({
  text: `Kill ${node}.`,
  act: ({ kill }) => kill(node),
  ...step,
});

export const delayLink = (from: string, to: string, ms: number): ExerciseStep => ({
  text: `Click the link from ${from} to ${to}, and delay it by ${ms} ms.`,
  act: ({ disturb }) => disturb({ kind: 'delay', from: [from], to: [to], addMs: [ms, ms] }),
});

/** The context of the first member on a node. */
export const contextAt = <TContext>({ nodes }: PlayedCluster, name: string): TContext =>
  nodes.find(({ node }) => node === name)?.context as TContext;
