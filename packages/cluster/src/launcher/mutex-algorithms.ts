import type { Protocol } from '@synod/protocol';

/**
 * The algorithms for mutual exclusion that `synod run mutex` can run.
 * They take the same requests, and differ in their messages.
 */
const ALGORITHMS = {
  lamport: () => import('@synod/machines/lamport-mutex'),
  'ricart-agrawala': () => import('@synod/machines/ricart-agrawala'),
  maekawa: () => import('@synod/machines/maekawa'),
  'token-ring': () => import('@synod/machines/token-ring'),
} as const;

export type MutexAlgorithm = keyof typeof ALGORITHMS;
export const MUTEX_ALGORITHMS = Object.keys(ALGORITHMS) as readonly MutexAlgorithm[];

export const MUTEX_TITLES: Readonly<Record<MutexAlgorithm, string>> = {
  lamport: "Lamport's mutual exclusion",
  'ricart-agrawala': "Ricart and Agrawala's mutual exclusion",
  maekawa: "Maekawa's mutual exclusion",
  'token-ring': 'Token ring',
};

export const loadMutex = async (algorithm: MutexAlgorithm): Promise<Protocol> =>
  (await ALGORITHMS[algorithm]()).mutex as unknown as Protocol;

/** Whether the algorithm tolerates a crashed member, which it does if it accepts `mutex.down`. */
export const survivesCrashes = ({ machine }: Protocol): boolean => machine.events.includes('mutex.down');
