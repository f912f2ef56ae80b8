import { isBytes } from '@synod/statechart/internal';
import * as v from 'valibot';
import { oneOf } from '../one-of.ts';

const snapshot = v.pipe(v.string(), v.maxLength(200));
const count = v.custom<number>((value) => Number.isSafeInteger(value) && (value as number) >= 0);

/** The messages with which the `system` actors of two nodes collect a system snapshot. */
export const partMessageSchema = oneOf('type', [
  /** A chunk of the sender's recorded state, for the snapshot's initiator. `size` is the total in bytes. */
  v.object({
    type: v.literal('SnapshotPart'),
    snapshot,
    offset: count,
    size: count,
    bytes: v.custom<Uint8Array>((value) => isBytes(value)),
  }),
  /** Requests the next chunk. */
  v.object({ type: v.literal('SnapshotRead'), snapshot, offset: count }),
  /** The sender cannot record its state. */
  v.object({
    type: v.literal('SnapshotRefused'),
    snapshot,
    code: v.pipe(v.string(), v.maxLength(100)),
    text: v.pipe(v.string(), v.maxLength(2_000)),
  }),
  /** The initiator has all parts, or has given up. */
  v.object({ type: v.literal('SnapshotOver'), snapshot }),
]);

export type SnapshotPartMessage = v.InferOutput<typeof partMessageSchema>;
export type SnapshotPart = Extract<SnapshotPartMessage, { readonly type: 'SnapshotPart' }>;
