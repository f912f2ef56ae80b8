import type { Property } from '@synod/protocol';
import { describeFirst } from '../../_shared/evidence.ts';
import type { DetectorContext } from '../context.ts';
import { hasQuorum } from '../rules.ts';

/** The invariants of each detector. Completeness and accuracy concern the whole system: see `model.ts`. */
export const detectorProperties: readonly Property<DetectorContext>[] = [
  {
    name: 'Confirmed',
    about: 'A detector declares a process failed only when a quorum of detectors suspects it.',
    source: 'failed only when several sources suspect',
    kind: 'always',
    holds: (nodes) => nodes.every(({ value, context }) => value !== 'failed' || hasQuorum(context)),
    evidence: (nodes) =>
      describeFirst(
        nodes,
        ({ actor, value, context }) =>
          value === 'failed' &&
          !hasQuorum(context) &&
          `${actor} declares ${context.watched} failed with ${context.sources.length + 1} of the ${context.quorum} suspicions that it needs.`,
      ),
  },
  {
    name: 'Different Sources',
    about: 'A detector counts the suspicion of each other detector at most once.',
    source: 'a source counts once',
    kind: 'always',
    holds: (nodes) =>
      nodes.every(
        ({ context: { sources, others } }) =>
          new Set(sources).size === sources.length && sources.every((source) => others.includes(source)),
      ),
  },
  {
    name: 'Mistakes Teach',
    about: 'A detector that has suspected a live process raises its timeout, up to the maximum.',
    source: 'Chandra and Toueg',
    kind: 'step',
    holds: ({ context: before }, { context: after }) =>
      after.mistakes === before.mistakes ||
      after.timeoutMs > before.timeoutMs ||
      after.timeoutMs === after.maxTimeoutMs,
    evidence: (_, { actor, context }) => ({
      summary: `${actor} has wrongly suspected ${context.watched}, but leaves its timeout at ${context.timeoutMs} ms.`,
      facts: [
        { actor, label: 'mistakes', value: context.mistakes },
        { actor, label: 'timeoutMs', value: context.timeoutMs, isWrong: true },
        { actor, label: 'maxTimeoutMs', value: context.maxTimeoutMs },
      ],
    }),
  },
];
