import type { Lesson } from '@synod/protocol';
import type { ExerciseStep, PlayedCluster } from '@synod/protocol/internal/verify';
import { areIn } from '../lesson.ts';
import { LOOK_MS, PAUSE_HINT, press } from '../steps.ts';
import { mutexAddresses, mutexMembers } from './turns.ts';

// Shared parts of the lessons of mutual exclusion.

const ASK = 'Ask for the lock';

/** Three members that can ask for the lock and release it. An algorithm that survives no crash ignores `mutex.down`. */
export const mutexCluster = (role: string): Lesson => ({
  members: mutexMembers(3, role, false),
  requests: mutexAddresses(3).flatMap((to) => [
    { to, label: ASK, event: { type: 'mutex.request' }, times: 'always' },
    { to, label: 'Release', event: { type: 'mutex.release' }, times: 'always' },
  ]),
  crashStop: (peer) => ({ type: 'mutex.down', peer }),
});

export const ask = (node: string, step?: Partial<ExerciseStep>): ExerciseStep => press(ASK, node, step);

/** Asks while the request of the step before is on its way. */
export const askAtOnce = (node: string): ExerciseStep =>
  ask(node, { text: `Press it at ${node} too, before a message arrives there. ${PAUSE_HINT}`, afterMs: 5 });

export const hasLock =
  (node: string, state = 'critical') =>
  (cluster: PlayedCluster): boolean =>
    areIn(cluster, state, [node]);

export const release = (node: string, state?: string): ExerciseStep =>
  press('Release', node, {
    text: `When ${node} is in the critical section, press Release there.`,
    afterMs: 2 * LOOK_MS,
    when: hasLock(node, state),
  });

/** n2 and n1 ask with the same timestamp, and n1 has its turn. */
export const tieSteps: readonly ExerciseStep[] = [ask('n2'), askAtOnce('n1'), release('n1')];

/** n3 has the lock, n2 asks, and n1 asks after it has heard of that. */
export const queueSteps: readonly ExerciseStep[] = [
  ask('n3'),
  ask('n2', { text: 'When n3 is in the critical section, press it at n2.', when: hasLock('n3') }),
  ask('n1', { text: 'When the request of n2 has reached n1, press it at n1.', afterMs: LOOK_MS }),
  release('n3'),
];
