import type { Address } from '@synod/statechart/internal';
import * as v from 'valibot';
import { isAddress } from '../define/address.ts';

// A session numbers its messages from 1. The charts handle only these numbers, and their host keeps the contents.

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

const address = v.custom<Address>(isAddress);

/**
 * The credit of a receiving actor (rule 6): how many `bytes` may follow the messages that are confirmed. It is negative
 * if the actor has got too many. `awaits` names the actors for which it waits itself, directly or through others.
 */
const credit = v.object({ bytes: v.pipe(v.number(), v.safeInteger()), awaits: v.array(address) });

export type Credit = v.InferOutput<typeof credit>;

/** The actors that lag behind, by address. All others have the full credit. */
export type Credits = { readonly [actor: Address]: Credit };

/** Open: sender → receiver (rule 1). It asks for a session. `attempt` pairs the answer with this question. */
export const open = v.object({ type: v.literal('session.Open'), attempt: count });

/** Accept: receiver → sender (rule 1). It names the session by a `ticket` that is higher than all before it. */
export const accept = v.object({ type: v.literal('session.Accept'), attempt: count, ticket: count, limit: count });

/**
 * Data: sender → receiver (rule 2). It stands for the messages `first` to `last`. `round` counts how often the sender
 * has gone back.
 */
export const data = v.object({
  type: v.literal('session.Data'),
  ticket: count,
  round: count,
  first: count,
  last: count,
});

/** Probe: sender → receiver (rule 4). It asks whether the messages up to `sent` have arrived. */
export const probe = v.object({ type: v.literal('session.Probe'), ticket: count, round: count, sent: count });

/**
 * Ack: receiver → sender (rule 3). It has delivered the messages up to `received`, and has room up to `limit`. With
 * `gapIn`, the next message of that round is lost. `edition` counts the changes of the `credits` (rule 6).
 */
export const ack = v.object({
  type: v.literal('session.Ack'),
  ticket: count,
  received: count,
  limit: count,
  gapIn: v.optional(count),
  edition: v.optional(count),
  credits: v.optional(v.record(address, credit) as v.GenericSchema<Credits>),
});

/** Close: sender → receiver (rule 5). It has ended the session. */
export const close = v.object({ type: v.literal('session.Close'), ticket: count });

/**
 * Reset: receiver → sender (rule 5). It has ended the session, or does not know it. It has delivered at least the
 * messages up to `received`. It has turned the message `refused` away, if there is one.
 */
export const reset = v.object({
  type: v.literal('session.Reset'),
  ticket: count,
  received: count,
  refused: v.optional(count),
});

export type ToReceiver = v.InferOutput<typeof open | typeof data | typeof probe | typeof close>;
export type ToSender = v.InferOutput<typeof accept | typeof ack | typeof reset>;
