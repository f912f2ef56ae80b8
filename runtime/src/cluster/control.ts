import type { Message } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import * as v from 'valibot';
import { oneOf } from '../one-of.ts';

const isMessage = (value: unknown): value is Message =>
  typeof value === 'object' &&
  value !== null &&
  !Array.isArray(value) &&
  typeof (value as Partial<Message>).type === 'string';

const life = v.pipe(v.string(), v.maxLength(256));

const control = oneOf('type', [
  /** Forwards a published message to the topic's subscribers on the receiving node. */
  v.object({
    type: v.literal('Publish'),
    topic: v.pipe(v.string(), v.check(isName)),
    message: v.custom<Message>(isMessage),
  }),
  /** The surviving side of a partition has declared this incarnation of the receiver down. */
  v.object({ type: v.literal('Down'), life }),
  /** This incarnation of the receiver has joined a side of a partition that is about to stop. */
  v.object({
    type: v.literal('Defeat'),
    life,
    without: v.pipe(v.array(v.pipe(v.string(), v.check(isName))), v.nonEmpty(), v.readonly()),
    inMs: v.pipe(v.number(), v.finite(), v.minValue(0)),
  }),
]);

/** A cluster control message between the `system` actors of two nodes. */
export type ControlMessage = v.InferOutput<typeof control>;

/** Parses a control message. Returns undefined for any other message. */
export function parseControlMessage(message: Message): ControlMessage | undefined {
  const parsed = v.safeParse(control, message);
  return parsed.success ? parsed.output : undefined;
}
