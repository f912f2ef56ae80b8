import type { Lesson } from '@synod/protocol';
import { areIn } from '../../_shared/lesson.ts';
import { ask, hasLock, mutexCluster, queueSteps, tieSteps } from '../../_shared/mutual-exclusion/lesson.ts';
import { contextAt, killNode, LOOK_MS } from '../../_shared/steps.ts';
import type { MutexContext } from '../machine.ts';

export const lesson: Lesson = {
  about:
    'A process enters when all others have replied to its request. A process with an earlier request defers its reply until it has had its turn.',
  ...mutexCluster('process'),
  exercises: [
    {
      title: 'Two ask at once',
      steps: tieSteps,
      outcome: {
        text: 'Both requests have timestamp 1, so the lower name wins: n2 replies to n1, but n1 defers its reply to n2. It sends that reply when it releases the lock, and n2 enters.',
        when: (cluster) => hasLock('n2')(cluster) && contextAt<MutexContext>(cluster, 'n1').sequenceNumber === 1,
      },
    },
    {
      title: 'The lower timestamp wins',
      steps: queueSteps,
      outcome: {
        text: 'n2 enters, and n1 waits. n1 had seen timestamp 2 in the request of n2, so its own request got 3. n2 defers its reply to that later request.',
        when: (cluster) =>
          hasLock('n2')(cluster) &&
          areIn(cluster, 'requesting', ['n1']) &&
          contextAt<MutexContext>(cluster, 'n1').sequenceNumber === 3,
      },
    },
    {
      title: 'Kill the holder of the lock',
      steps: [
        ask('n1'),
        ask('n2', { text: 'When n1 is in the critical section, press it at n2.', when: hasLock('n1') }),
        killNode('n1', { afterMs: 2 * LOOK_MS }),
      ],
      outcome: {
        text: 'The deferred reply of n1 never comes. A failure detector tells n2 that n1 is down, so n2 no longer needs that reply, and enters. This is safe only if the detector is never wrong.',
        when: hasLock('n2'),
      },
    },
  ],
};
