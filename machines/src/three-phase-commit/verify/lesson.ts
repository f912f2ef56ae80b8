import type { Address, Lesson } from '@synod/protocol';
import type { ExerciseStep } from '@synod/protocol/internal/verify';
import { areIn, countInFlight } from '../../_shared/lesson.ts';
import { atomicCommitment } from './properties.ts';

const PARTICIPANTS = ['p1', 'p2', 'p3'];
const coordinator: Address = 'coordinator@c';
const participants = PARTICIPANTS.map((node): Address => `participant@${node}`);
/** The participants wait a day for the visitor's request. */
const timing = { maxDelayMs: 30, voteRequestTimeoutMs: 86_400_000 };

const commit = { text: 'Press Commit at c.', act: ({ request }) => request('Commit', 'c') } satisfies ExerciseStep;

/** One transaction of Skeen's protocol, without quorums. */
export const lesson: Lesson = {
  about: 'A round between the votes and the commit lets the participants decide without their coordinator.',
  members: [
    { address: coordinator, role: 'coordinator', input: { participants, ...timing } },
    ...participants.map((address) => ({
      address,
      role: 'participant',
      input: { participants, coordinator, ...timing },
    })),
  ],
  properties: atomicCommitment,
  requests: [
    { to: coordinator, label: 'Commit', event: { type: 'coordinator.commit' } },
    ...participants.map((to) => ({ to, label: 'Vote no', event: { type: 'participant.abort' } })),
  ],
  exercises: [
    {
      title: 'Kill the coordinator after the votes',
      steps: [
        commit,
        {
          text: 'Kill c while the votes are on their way.',
          when: (cluster) => areIn(cluster, 'wait', PARTICIPANTS) && countInFlight(cluster, 'Vote') > 0,
          act: ({ kill }) => kill('c'),
        },
      ],
      outcome: {
        text: 'p1 takes over. Nobody has PreCommit, so nobody can have committed, and all abort. Two-phase commit blocks here.',
        when: (cluster) => areIn(cluster, 'abort', PARTICIPANTS),
      },
    },
  ],
};
