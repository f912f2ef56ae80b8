import type { Received } from '@synod/protocol';
import * as v from 'valibot';

/** Heartbeat: process → its detectors (sampling). `life` grows with each start of the process. */
export const heartbeat = v.object({
  type: v.literal('Heartbeat'),
  life: v.pipe(v.number(), v.safeInteger(), v.minValue(0)),
});

export type Heartbeat = v.InferOutput<typeof heartbeat>;

/** The events that a detector receives: heartbeats, and the embedder's query for the current φ. */
export type PhiEvent = Received<Heartbeat> | { readonly type: 'detector.query'; readonly at: number };
