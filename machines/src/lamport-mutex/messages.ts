import type { Received } from '@synod/protocol';
import * as v from 'valibot';

// Each message carries the sender's clock as its timestamp.

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(1));

/** Request: process → all others (rule 1). It wants the resource. */
export const request = v.strictObject({ type: v.literal('Request'), timestamp: count });

/** Acknowledge: process → the sender of a Request (rule 2). It has the request in its queue; it grants nothing. */
export const acknowledge = v.strictObject({ type: v.literal('Acknowledge'), timestamp: count });

/** Release: process → all others (rule 3). It has left its critical section. */
export const release = v.strictObject({ type: v.literal('Release'), timestamp: count });

/** A message between two processes. */
export type MutexMessage = v.InferOutput<typeof request | typeof acknowledge | typeof release>;

/** The app's requests: to acquire the resource, and to release it. */
export interface MutexRequest {
  readonly type: 'mutex.request' | 'mutex.release';
  readonly at: number;
}

/** A message of a peer, or a request of the app. */
export type MutexEvent = Received<MutexMessage> | MutexRequest;
