import { isActorName } from '@synod/protocol/internal/define';
import * as v from 'valibot';
import { oneOf } from './one-of.ts';

const name = v.pipe(v.string(), v.check(isActorName));
const mark = v.pipe(v.string(), v.maxLength(200));
const STATUSES = ['running', 'ended', 'unknown'] as const;

/** The messages with which the `system` actors of two nodes stream an actor's snapshots. */
export const snapshotControlSchema = oneOf('type', [
  /**
   * Asks for the next snapshot after `seen`, the version that the reader has.
   * Repeated, so that it survives lost messages and restarts.
   */
  v.object({ type: v.literal('Observe'), actor: name, seen: mark }),
  v.object({ type: v.literal('Unobserve'), actor: name }),
  /**
   * The reply: one for each `Observe`, and one more when the actor ends. `life` identifies the sender's incarnation.
   */
  v.object({
    type: v.literal('Observed'),
    actor: name,
    life: mark,
    status: v.custom<(typeof STATUSES)[number]>((value) => STATUSES.includes(value as never)),
    version: v.optional(mark),
    snapshot: v.optional(v.looseObject({ status: v.string(), omitted: v.array(v.string()) })),
  }),
]);

export type SnapshotControl = v.InferOutput<typeof snapshotControlSchema>;
export type ObservedMessage = Extract<SnapshotControl, { readonly type: 'Observed' }>;
