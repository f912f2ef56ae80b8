import type { Received } from '@synod/protocol';
import * as v from 'valibot';

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(1));

/**
 * Messenger: general → the other general (the generals paradox).
 * Number 1 says "attack at dawn"; each later one confirms the one before.
 */
export const messenger = v.strictObject({ type: v.literal('Messenger'), number: count });

export type GeneralMessage = v.InferOutput<typeof messenger>;
export type GeneralEvent = Received<GeneralMessage>;
