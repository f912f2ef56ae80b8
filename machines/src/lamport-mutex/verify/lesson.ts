import type { Lesson } from '@synod/protocol';
import { areIn } from '../../_shared/lesson.ts';
import { ask, hasLock, mutexCluster, queueSteps, tieSteps } from '../../_shared/mutual-exclusion/lesson.ts';
import { contextAt, killNode, LOOK_MS } from '../../_shared/steps.ts';
import type { MutexContext } from '../machine.ts';

export const lesson: Lesson = {
  about:
    'Logical clocks put all requests in one order. Each process keeps them in a queue by timestamp, and the first in the queue gets the lock.',
  ...mutexCluster('process'),
  exercises: [
    {
      title: 'Two ask at once',
      steps: tieSteps,
      outcome: {
        text: 'Both requests have timestamp 1, so the lower name wins: every queue puts n1 before n2, although n2 asked first. n2 enters only when the Release of n1 arrives.',
        when: (cluster) => hasLock('n2')(cluster) && contextAt<MutexContext>(cluster, 'n2').queue[0]?.timestamp === 1,
      },
    },
    {
      title: 'The lower timestamp wins',
      steps: queueSteps,
      outcome: {
        text: 'n2 enters, and n1 waits. When n1 received the request of n2, it set its clock above the timestamp of that request. So the later request of n1 got a higher timestamp.',
        when: (cluster) => hasLock('n2')(cluster) && areIn(cluster, 'requesting', ['n1']),
      },
    },
    {
      title: 'Kill a process that wants nothing',
      steps: [killNode('n3'), ask('n1', { afterMs: LOOK_MS })],
      outcome: {
        text: 'n1 is first in its queue, but waits for ever. Without a later message from n3, it cannot rule out an earlier request of n3. One crash stops the algorithm.',
        afterMs: 4 * LOOK_MS,
        when: (cluster) => areIn(cluster, 'requesting', ['n1']),
      },
    },
  ],
};
