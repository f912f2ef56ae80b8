import type { Lesson } from '@synod/protocol';
import { areIn, inState } from '../../_shared/lesson.ts';
import { detectorCluster, detectorViews, properties } from './cluster.ts';

const DETECTORS = ['q1', 'q2', 'q3'];
const INTERVAL_MS = 300;
const TIMEOUT_MS = 700;

/** One process and three detectors, of which two make a quorum. */
export const lesson: Lesson = {
  about:
    'p sends heartbeats. A detector suspects p when the silence reaches its timeout, and takes p for failed when a second detector agrees. The state of q1, q2 or q3 is its opinion of p, not its own health.',
  members: detectorCluster(DETECTORS.length, { timeoutMs: TIMEOUT_MS, incrementMs: 300 }, INTERVAL_MS),
  properties,
  latencyMs: 100,
  exercises: [
    {
      title: 'Kill the process',
      steps: [
        { text: 'Kill p, and watch the silence grow.', afterMs: 2.5 * INTERVAL_MS, act: ({ kill }) => kill('p') },
      ],
      outcome: {
        text: 'The silence reaches the timeout, so each detector suspects p and tells the others. With a second opinion, each takes p for failed.',
        when: (cluster) => areIn(cluster, 'failed', DETECTORS),
      },
    },
    {
      title: 'Cut one detector off',
      steps: [
        { text: 'Press Isolate at q1.', afterMs: 2.5 * INTERVAL_MS, act: ({ partition }) => partition([['q1']]) },
      ],
      outcome: {
        text: 'q1 suspects p, since a broken network looks just like a crash. Nobody confirms it, so q1 does not take p for failed.',
        afterMs: 2 * TIMEOUT_MS,
        when: (cluster) => areIn(cluster, 'suspected', ['q1']) && areIn(cluster, 'alive', ['q2', 'q3']),
      },
    },
    {
      title: 'Make the detectors err',
      steps: [
        { text: 'Pause p.', afterMs: 2.5 * INTERVAL_MS, act: ({ pause }) => pause('p') },
        {
          text: 'Resume p when all three take it for failed.',
          afterMs: 2 * TIMEOUT_MS,
          when: (cluster) => inState(cluster, 'failed').length === DETECTORS.length,
          act: ({ resume }) => resume('p'),
        },
      ],
      outcome: {
        text: 'p was only slow, and its next heartbeat proves all three wrong. Each trusts p again and raises its timeout, so that mistakes become rarer.',
        when: ({ nodes }) =>
          detectorViews(nodes).every(({ value, context }) => value === 'alive' && context.timeoutMs > TIMEOUT_MS),
      },
    },
  ],
};
