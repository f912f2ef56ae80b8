import type { Received } from '@synod/protocol';
import * as v from 'valibot';

/** Tells the redo records of one participant apart: a late copy of Prepare makes a second one. */
const record = v.pipe(v.number(), v.safeInteger(), v.minValue(1));

/** The predicted result of a branch on a shard: how much it reads, or why it cannot be done. */
const outlook = v.object({ reads: v.number(), refusal: v.exactOptional(v.unknown()) });

/** Prepare: coordinator → the next participant (Mohan 1986). `part` is what the transaction asks of this shard. */
export const prepare = v.object({ type: v.literal('Prepare'), part: v.unknown() });

/** Prepared: participant → coordinator (Gray and Lamport). The vote yes. `holds`: the comparisons of its part hold. */
export const prepared = v.object({
  type: v.literal('Prepared'),
  record,
  holds: v.boolean(),
  success: outlook,
  failure: outlook,
});

/** Refused: participant → coordinator (Mohan 1986). The vote no, of a shard that has no space for the redo record. */
export const refused = v.object({ type: v.literal('Refused'), reason: v.unknown() });

/** Commit: coordinator → participants (Mohan 1986). It names the redo record, and the branch to do. */
export const commit = v.object({
  type: v.literal('Commit'),
  record,
  branch: v.picklist(['success', 'failure']),
});

/** Abort: coordinator → participants (Mohan 1986). Also the answer to a vote for a transaction that is over. */
export const abort = v.object({ type: v.literal('Abort') });

/** Ack: participant → coordinator (Mohan 1986). Its part is done, with this result. */
export const ack = v.object({ type: v.literal('Ack'), result: v.unknown() });

/**
 * Forget: coordinator → participants (Mohan 1986). The coordinator has all results, so nobody will ask for one again.
 */
export const forget = v.object({ type: v.literal('Forget') });

export const toCoordinator = { Prepared: prepared, Refused: refused, Ack: ack };
export const toParticipant = { Prepare: prepare, Commit: commit, Abort: abort, Forget: forget };

export type ToCoordinator = v.InferOutput<(typeof toCoordinator)[keyof typeof toCoordinator]>;
export type ToParticipant = v.InferOutput<(typeof toParticipant)[keyof typeof toParticipant]>;
export type Branch = v.InferOutput<typeof commit>['branch'];
export type Vote = Omit<v.InferOutput<typeof prepared>, 'type'>;

export type CoordinatorEvent = Received<ToCoordinator> | { readonly type: 'transaction.begin' };

export type ParticipantEvent =
  | Received<ToParticipant>
  /** The shard has locked the transaction's keys and evaluated its comparisons. */
  | ({ readonly type: 'locks.granted' } & Omit<Vote, 'record'>)
  /** The shard has no space for one more transaction that waits. */
  | { readonly type: 'locks.refused'; readonly reason: unknown }
  /** The shard has applied its part of the transaction. */
  | { readonly type: 'redo.done'; readonly result: unknown };
