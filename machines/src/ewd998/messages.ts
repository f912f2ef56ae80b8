import type { Received } from '@synod/protocol';
import * as v from 'valibot';

/** Work: node → any other node (rule 0). A message of the computation, which makes its receiver active. */
export const work = v.strictObject({ type: v.literal('Work'), payload: v.optional(v.unknown()) });

/** Token: node → the previous node (rule 2). It sums the counters of the nodes that it has passed. */
export const token = v.strictObject({
  type: v.literal('Token'),
  q: v.pipe(v.number(), v.safeInteger()),
  color: v.picklist(['white', 'black']),
});

export type SafraToken = v.InferOutput<typeof token>;
export type SafraMessage = v.InferOutput<typeof work> | SafraToken;
export type SafraEvent =
  | Received<SafraMessage>
  | { readonly type: 'work.send'; readonly node: string; readonly payload?: unknown }
  | { readonly type: 'work.done' };
