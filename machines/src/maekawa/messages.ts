import type { Received } from '@synod/protocol';
import * as v from 'valibot';
import type { MutexRequest } from '../_shared/mutual-exclusion/embedder.ts';

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(1));

/** Request: process → its request set (the algorithm). It wants the resource. */
export const request = v.strictObject({ type: v.literal('Request'), timestamp: count });

/**
 * Locked: member of the request set → the sender of a Request (the algorithm). It lets nobody else have the resource.
 */
export const locked = v.pipe(
  v.strictObject({ type: v.literal('Locked'), timestamp: count }),
  v.description('The sender lets nobody else enter'),
);

/** Failed: member of the request set → the sender of a Request (the algorithm). Others go first. */
export const failed = v.pipe(
  v.strictObject({ type: v.literal('Failed'), timestamp: count }),
  v.description('At the sender, an earlier request goes first'),
);

/**
 * Inquire: member of the request set → the process that it is locked for (the algorithm). An earlier request has come.
 */
export const inquire = v.pipe(
  v.strictObject({ type: v.literal('Inquire'), timestamp: count }),
  v.description('The sender asks for its lock back, for an earlier request'),
);

/**
 * Yield: process → the sender of an Inquire (the algorithm). It lets the earlier request go first.
 * The paper calls it RELINQUISH.
 */
export const yielded = v.pipe(
  v.strictObject({ type: v.literal('Yield') }),
  v.description('The sender gives the lock back'),
);

/** Release: process → its request set (the algorithm). It has left its critical section. */
export const release = v.pipe(
  v.strictObject({ type: v.literal('Release') }),
  v.description('The sender has left its critical section'),
);

export type MutexMessage = v.InferOutput<
  typeof request | typeof locked | typeof failed | typeof inquire | typeof yielded | typeof release
>;

export type MutexEvent = Received<MutexMessage> | MutexRequest;
