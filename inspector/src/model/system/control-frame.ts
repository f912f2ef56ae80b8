import type { Address } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import { linkFaultSchema } from '@synod/protocol/internal/host';
import * as v from 'valibot';
import { LINK_CONTROLS, MAX_KEY_LENGTH, MAX_VALUE_LENGTH, NODE_CONTROLS } from './controls.ts';

// Schemas of the frames that a page sends to the server.

const MAX_NODES = 1_000;
const node = v.pipe(v.string(), v.maxLength(128));
const id = v.pipe(v.number(), v.safeInteger());
const asked = { type: v.literal('control'), id };

/** Validates a clock skew from untrusted input. */
export const skewSchema = v.strictObject({
  rate: v.pipe(v.number(), v.minValue(0.1), v.maxValue(10)),
  jumpMs: v.optional(v.pipe(v.number(), v.minValue(0), v.maxValue(60_000)), 0),
});

/** An acknowledgement: the number of characters that a page has processed since its last one. */
export const ackFrame = v.strictObject({
  type: v.literal('took'),
  length: v.pipe(v.number(), v.safeInteger(), v.minValue(0)),
});

/** An event that the user sends to an actor. The result echoes `id`. */
export const sendEventFrame = v.strictObject({
  type: v.literal('event'),
  id,
  actor: v.custom<Address>((actor) => typeof actor === 'string' && isAddress(actor)),
  event: v.looseObject({ type: v.pipe(v.string(), v.minLength(1)) }),
});
export type SendEventFrame = v.InferOutput<typeof sendEventFrame>;

const key = v.pipe(v.string(), v.maxLength(MAX_KEY_LENGTH));
const value = v.pipe(v.string(), v.maxLength(MAX_VALUE_LENGTH));

/** A read or write from a page. The result echoes `id`. */
export const keyFrame = v.variant('control', [
  v.strictObject({ ...asked, control: v.literal('read'), key }),
  v.strictObject({ ...asked, control: v.literal('write'), key, value }),
]);
export type KeyFrame = v.InferOutput<typeof keyFrame>;

/** A control request from a page. The result echoes `id`. */
export const controlFrame = v.variant('control', [
  v.strictObject({ ...asked, control: v.picklist(NODE_CONTROLS), node }),
  v.strictObject({
    ...asked,
    control: v.literal('partition'),
    groups: v.pipe(v.array(v.pipe(v.array(node), v.maxLength(MAX_NODES))), v.maxLength(MAX_NODES)),
  }),
  v.strictObject({
    ...asked,
    control: v.literal('disturb'),
    fault: v.pipe(
      linkFaultSchema,
      v.check(({ kind }) => LINK_CONTROLS.some((control) => control === kind), 'this is not a link fault'),
    ),
  }),
  v.strictObject({ ...asked, control: v.literal('skew'), node, ...skewSchema.entries }),
  v.strictObject({ ...asked, control: v.picklist(['heal', 'clear']) }),
]);
export type ControlFrame = v.InferOutput<typeof controlFrame>;
