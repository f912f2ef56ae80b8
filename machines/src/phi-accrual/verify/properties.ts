import type { Property } from '@synod/protocol';
import { describeFirst } from '../../_shared/evidence.ts';
import type { PhiContext } from '../context.ts';
import { phi, silenceUntil } from '../context.ts';

/** The invariants of each detector. */
export const phiProperties: readonly Property<PhiContext>[] = [
  {
    name: 'Bounded Window',
    about: 'A detector keeps no more heartbeat intervals than its window holds.',
    source: 'Hayashibara et al.: the last intervals only',
    kind: 'always',
    holds: (nodes) => nodes.every(({ context }) => context.intervals.length <= context.settings.windowSize),
    evidence: (nodes) =>
      describeFirst(
        nodes,
        ({
          actor,
          context: {
            intervals,
            settings: { windowSize },
          },
        }) =>
          intervals.length > windowSize && {
            summary: `${actor} keeps ${intervals.length} intervals in a window of ${windowSize}.`,
            facts: [
              { actor, label: 'intervals (ms)', value: intervals, isWrong: true },
              { actor, label: 'windowSize', value: windowSize },
            ],
          },
      ),
  },
  {
    name: 'No Outage in the Window',
    about: 'A detector does not count a long outage as a heartbeat interval.',
    source: "as in Cassandra's and Akka's detectors",
    kind: 'always',
    holds: (nodes) =>
      nodes.every(({ context }) => context.intervals.every((interval) => interval <= context.settings.maxIntervalMs)),
    evidence: (nodes) =>
      describeFirst(nodes, ({ actor, context: { intervals, settings } }) =>
        describeFirst(
          intervals,
          (ms) =>
            ms > settings.maxIntervalMs &&
            `${actor} counts ${Math.round(ms)} ms as an interval; the limit is ${settings.maxIntervalMs} ms.`,
        ),
      ),
  },
  {
    name: 'Sound Estimate',
    about: 'The estimated interval is finite and not negative, and its deviation is at least the minimum.',
    source: 'Hayashibara et al.',
    kind: 'always',
    holds: (nodes) =>
      nodes.every(
        ({ context: { estimate, settings } }) =>
          Number.isFinite(estimate.meanMs) && estimate.meanMs >= 0 && estimate.deviationMs >= settings.minDeviationMs,
      ),
    evidence: (nodes) =>
      describeFirst(
        nodes,
        ({ actor, context: { estimate, settings } }) =>
          estimate.deviationMs < settings.minDeviationMs &&
          `${actor} estimates a deviation of ${estimate.deviationMs} ms; the minimum is ${settings.minDeviationMs} ms.`,
      ),
  },
  {
    name: 'Accruement',
    about: 'The longer a process is silent, the higher its suspicion level φ.',
    source: 'Hayashibara et al.: a silence grows more suspicious without end',
    kind: 'always',
    holds: (nodes) =>
      nodes.every(({ context: { passed: _, ...silent } }) => {
        const context = { ...silent, passed: null };
        const from = context.lastAt ?? 0;
        const suspicious = silenceUntil(context, 'threshold');
        const more = silenceUntil(context, 'failThreshold');
        return (
          context.lastAt === null || (suspicious < more && phi(context, from + suspicious) < phi(context, from + more))
        );
      }),
  },
  {
    name: 'Answers Agree',
    about: 'A detector suspects a process, or declares it failed, only if φ has reached that threshold.',
    source: 'Hayashibara et al.: what is suspected is what φ says',
    kind: 'always',
    holds: (nodes) =>
      nodes.every(({ value, context }) => {
        const { threshold, failThreshold } = context.settings;
        const least = { alive: 0, suspected: threshold, failed: failThreshold }[value as 'alive'];
        return phi(context, context.lastAt ?? 0) >= least;
      }),
  },
  {
    name: 'No Backlog in the Window',
    about: 'Heartbeats that queued up while the detector was paused do not count as intervals.',
    source: 'Hayashibara et al.: messages that waited while the detector was paused arrive at once',
    kind: 'step',
    holds: ({ context: before }, { context: after }) =>
      before.lastAt === null ||
      before.lastAt >= before.settledAt ||
      after.life !== before.life ||
      after.intervals === before.intervals,
  },
  {
    name: 'Lives Only Grow',
    about: 'A detector ignores an earlier incarnation of a process while it trusts a later one.',
    source: 'a heartbeat of an earlier incarnation is ignored while the later one is alive',
    kind: 'step',
    holds: ({ context: before }, { context: after }) => after.life >= before.life || before.passed !== null,
  },
];
