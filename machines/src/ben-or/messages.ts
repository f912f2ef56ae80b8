import type { Received } from '@synod/protocol';
import * as v from 'valibot';

export const BITS = [0, 1] as const;
export type Bit = (typeof BITS)[number];

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(1));

/** Report: process → all others (step 1). The paper's (1, r, x). */
export const report = v.strictObject({ type: v.literal('Report'), round: count, value: v.picklist(BITS) });

/** Proposal: process → all others (step 2). The paper's D-message (2, r, v, D), or (2, r, ?). */
export const proposal = v.strictObject({
  type: v.literal('Proposal'),
  round: count,
  value: v.picklist([...BITS, '?']),
});

/**
 * Decision: process → all others, or the sender of a Reminder (not in the paper).
 * It has decided and begins no further round.
 */
export const decision = v.strictObject({ type: v.literal('Decision'), value: v.picklist(BITS) });

/**
 * Reminder: process → all others (not in the paper). It has waited long in this round, which it began with this value.
 */
export const reminder = v.strictObject({ type: v.literal('Reminder'), round: count, value: v.picklist(BITS) });

/** The messages that a process counts. */
export type Vote = v.InferOutput<typeof report | typeof proposal>;
export type BenOrMessage = Vote | v.InferOutput<typeof decision | typeof reminder>;

/** The embedder gives the initial value, or answers `tossing`. A value other than 0 or 1 is ignored. */
export type BenOrRequest =
  | { readonly type: 'consensus.start'; readonly value: Bit; readonly at: number }
  | { readonly type: 'coin.fall'; readonly value: Bit; readonly at: number };

export type BenOrEvent = Received<BenOrMessage> | BenOrRequest;

/**
 * `decided` is emitted once, and again after each restart. With `coin: 'embedder'`, `tossing` asks the app to send
 * `coin.fall`.
 */
export type BenOrEmitted =
  | { readonly type: 'decided'; readonly value: Bit; readonly round: number }
  | { readonly type: 'tossing'; readonly round: number };
