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

/** The delay that the page offers at the default latency. */
const OFFERED_DELAY_MS = 200;

export const dropLink = (from: string, to: string): ExerciseStep => ({
  text: `Click the line between ${from} and ${to}, and press Drop ${from} → ${to}.`,
  act: ({ disturb }) => disturb({ kind: 'drop', from: [from], to: [to], chance: 1 }),
});

export const delayLink = (from: string, to: string, ms = OFFERED_DELAY_MS): ExerciseStep => ({
  text: `Click the line between ${from} and ${to}, ${ms === OFFERED_DELAY_MS ? '' : `enter ${ms} ms, `}and press Delay ${from} → ${to}.`,
  act: ({ disturb }) => disturb({ kind: 'delay', from: [from], to: [to], addMs: [ms, ms] }),
});

/** The context of the first member on a node. */
export const contextAt = <TContext>({ nodes }: PlayedCluster, name: string): TContext =>
  nodes.find(({ node }) => node === name)?.context as TContext;
