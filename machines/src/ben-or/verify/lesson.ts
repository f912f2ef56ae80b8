import type { Lesson } from '@synod/protocol';
import type { ExerciseStep, PlayedCluster } from '@synod/protocol/internal/verify';
import { GLANCE_MS, LATENCY_MS, press } from '../../_shared/lesson-agreement.ts';
import { BITS, type Bit } from '../messages.ts';
import { consensusCluster } from './cluster.ts';
import { processesOf, safety } from './properties.ts';

const { members } = consensusCluster([0, 0, 0], 'random');

const start = (value: Bit, node: string): ExerciseStep => ({
  ...press(`Start with ${value}`, node),
  afterMs: LATENCY_MS / 2,
});

const running = ({ nodes }: PlayedCluster) => processesOf(nodes).flatMap(({ up, context }) => (up ? [context] : []));

/** One consensus of three processes, of which one may crash. */
export const lesson: Lesson = {
  about:
    'Three processes agree on a bit, without a leader. Each waits for only two of the three, and tosses a coin if it sees no majority.',
  members: members.map((member) => ({ ...member, input: { ...member.input, remindMs: 20 * LATENCY_MS } })),
  properties: safety,
  requests: members.flatMap(({ address: to }) =>
    BITS.map((value) => ({ to, label: `Start with ${value}`, event: { type: 'consensus.start', value } })),
  ),
  latencyMs: LATENCY_MS,
  exercises: [
    {
      title: 'Break a tie with coins',
      steps: [
        { text: 'Kill n3.', act: ({ kill }) => kill('n3') },
        { ...start(0, 'n1'), afterMs: GLANCE_MS },
        start(1, 'n2'),
      ],
      outcome: {
        text: 'Neither value has a majority, so both propose “?” and toss a coin. They repeat this until the coins agree, and then decide that value.',
        when: (cluster) =>
          BITS.some((bit) => running(cluster).every(({ decision, round }) => decision === bit && round > 1)),
      },
    },
    {
      title: 'Start with the same value',
      steps: [start(1, 'n1'), start(1, 'n2')],
      outcome: {
        text: 'Two reports of 1 are a majority, so both propose 1 and decide it in round 1, without a coin. n3 learns the decision.',
        when: (cluster) => running(cluster).every(({ decision, round }) => decision === 1 && round <= 1),
      },
    },
  ],
};
