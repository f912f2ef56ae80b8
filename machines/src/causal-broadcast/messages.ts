import type { Address, Received } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import * as v from 'valibot';

const member = v.custom<Address>((value) => typeof value === 'string' && isAddress(value));
/** How many messages of each member are known. */
const clock = v.record(v.string(), v.pipe(v.number(), v.safeInteger(), v.minValue(0)));

/**
 * Broadcast: member → all others (causal order).
 * `clock` counts the messages that its sender had delivered, this one included.
 */
export const broadcast = v.strictObject({
  type: v.literal('Broadcast'),
  sender: member,
  clock: clock,
  value: v.unknown(),
});

/**
 * Probe: member → members that may lack messages (stability).
 * Carries the sender's vector clock, and asks for the receiver's.
 */
export const probe = v.strictObject({ type: v.literal('Probe'), clock: clock });

/** Known: member → the sender of a Probe (stability). Carries the sender's vector clock. */
export const known = v.strictObject({ type: v.literal('Known'), clock: clock });

export type CausalMessage = v.InferOutput<typeof broadcast | typeof probe | typeof known>;

/** The embedder's request: all members are to deliver this value. */
export interface BroadcastRequest {
  readonly type: 'causal.broadcast';
  readonly value: unknown;
  readonly at: number;
}

export type CausalEvent = Received<CausalMessage> | BroadcastRequest;
