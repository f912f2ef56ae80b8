import type { Address, Lesson } from '@synod/protocol';
import { contextAt, GLANCE_MS, press } from '../../_shared/lesson-agreement.ts';
import { storeWithClient, wasAnswered } from '../../_shared/store/lesson.ts';
import { storedValue } from '../../_shared/store/table.ts';
import type { ReplicaContext } from '../replica.ts';
import { quorumMembers } from './model.ts';
import { versionProperties } from './properties.ts';

const coordinators: readonly Address[] = ['coordinator@a', 'coordinator@b'];

/** Three replicas, two coordinators with majorities and write-back, and a client. */
export const lesson: Lesson = {
  about:
    'The coordinators a and b write to two of three replicas, and read from two. So each read meets a replica that has the last write.',
  ...storeWithClient(quorumMembers(3, coordinators, { retryMs: 500, timeoutMs: 1_400 }), coordinators),
  properties: versionProperties,
  exercises: [
    {
      title: 'Read from another majority',
      steps: [
        { text: 'Kill n3.', act: ({ kill }) => kill('n3') },
        { ...press('Write', 'a'), afterMs: GLANCE_MS },
        { text: 'Wait until c has its answer.', when: (cluster) => wasAnswered(cluster, 'a', 'OK', 'red') },
        {
          text: 'Restart n3 and kill n1.',
          afterMs: GLANCE_MS,
          act: ({ restart, kill }) => {
            restart('n3');
            kill('n1');
          },
        },
        { ...press('Read', 'b'), afterMs: GLANCE_MS },
      ],
      outcome: {
        text: 'n3 has missed the write, but n2 is in both majorities, and its version is higher. b copies red to n3 before it answers, so no later read can return an older value.',
        when: (cluster) =>
          wasAnswered(cluster, 'b', 'OK', 'red') &&
          storedValue(contextAt<ReplicaContext>(cluster, 'n3'), 'x') === 'red',
      },
    },
    {
      title: 'Take the majority away',
      steps: [
        {
          text: 'Kill n2 and n3.',
          act: ({ kill }) => {
            kill('n2');
            kill('n3');
          },
        },
        { ...press('Read', 'a'), afterMs: GLANCE_MS },
      ],
      outcome: {
        text: 'Only n1 answers, and it might have missed a write. The coordinator gives up and answers UNAVAILABLE, rather than risk a stale value.',
        when: (cluster) => wasAnswered(cluster, 'a', 'UNAVAILABLE'),
      },
    },
  ],
};
