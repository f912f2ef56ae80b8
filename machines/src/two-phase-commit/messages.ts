import type { Received } from '@synod/protocol';
import * as v from 'valibot';

/** Prepared: resource manager → transaction manager (Gray and Lamport, Phase 1). `from` identifies the sender. */
export const prepared = v.object({ type: v.literal('Prepared') });

/** Prepare: coordinator → participants (Mohan 1986; BHG §7.4: VOTE-REQ). */
export const prepare = v.object({ type: v.literal('Prepare') });

/** Vote: participant → coordinator (Mohan 1986; BHG §7.4). One that votes no has aborted. */
export const vote = v.object({ type: v.literal('Vote'), vote: v.picklist(['yes', 'no']) });

/** Commit: coordinator → participants; any that knows of it → one that asks (Mohan 1986; Gray and Lamport, Phase 2). */
export const commit = v.object({ type: v.literal('Commit') });

/**
 * Abort: coordinator → participants; any that knows of it, or that has no record → one that asks (Mohan 1986;
 * Gray and Lamport, Phase 2).
 */
export const abort = v.object({ type: v.literal('Abort') });

/** Ack: participant → coordinator (Mohan 1986). Only commits are acknowledged, because aborts are presumed. */
export const ack = v.object({ type: v.literal('Ack') });

/**
 * DecisionRequest: participant in doubt → coordinator and the other participants (BHG §7.4, cooperative termination).
 */
export const decisionRequest = v.object({ type: v.literal('DecisionRequest') });

/** Uncertain: participant in doubt → participant in doubt (BHG §7.4, cooperative termination). */
export const uncertain = v.object({ type: v.literal('Uncertain') });

/**
 * FinishedRequest: one that has finished → all others (not in the papers). The sender wants to forget the transaction.
 */
export const finishedRequest = v.object({ type: v.literal('FinishedRequest') });

/**
 * Finished: one that has finished → one that asks (not in the papers).
 * The sender will never ask for the decision again.
 */
export const finished = v.object({ type: v.literal('Finished') });

/** Forget: one that has all answers → all others (not in the papers). */
export const forget = v.object({ type: v.literal('Forget') });

/**
 * The operations of a transaction on the accounts of one node: the amount to add to each, negative for a withdrawal.
 */
const operations = v.record(v.string(), v.pipe(v.number(), v.safeInteger()));
const transaction = v.string();

/** Lock: participant → resource of its node (Gray 1978: locks are held to the end of the transaction). */
export const lock = v.object({ type: v.literal('Lock'), transaction, operations });

/**
 * Locked: resource → participant of its node (Gray 1978).
 * The operations can be done, and are kept on its disk until the transaction ends.
 */
export const locked = v.object({ type: v.literal('Locked') });

/**
 * Refused: resource → participant of its node (Gray 1978).
 * Another transaction holds a lock, or an account would go below 0.
 */
export const refused = v.object({ type: v.literal('Refused') });

/**
 * Apply: participant → resource of its node (Gray 1978).
 * The transaction has committed: do its operations, release its locks.
 */
export const apply = v.object({ type: v.literal('Apply'), transaction });

/** Release: participant → resource of its node (Gray 1978). The transaction has aborted: release its locks. */
export const release = v.object({ type: v.literal('Release'), transaction });

/** Done: resource → participant of its node (Gray 1978). Applied or released, now or before. */
export const done = v.object({ type: v.literal('Done') });

export type Vote = v.InferOutput<typeof vote>;
export type Ack = v.InferOutput<typeof ack>;
export type Prepared = v.InferOutput<typeof prepared>;
export type Decision = v.InferOutput<typeof commit> | v.InferOutput<typeof abort>;
export type DecisionRequest = v.InferOutput<typeof decisionRequest>;
export type Operations = v.InferOutput<typeof operations>;
export type Lock = v.InferOutput<typeof lock>;
export type ApplyOrRelease = v.InferOutput<typeof apply> | v.InferOutput<typeof release>;
export type CommitMessage =
  | ForgetMessage
  | v.InferOutput<typeof prepare>
  | Vote
  | Decision
  | Ack
  | DecisionRequest
  | v.InferOutput<typeof uncertain>;
export type ResourceAnswer = v.InferOutput<typeof locked> | v.InferOutput<typeof refused> | v.InferOutput<typeof done>;
export type ResourceRequest = Lock | ApplyOrRelease;

export type ForgetMessage = v.InferOutput<typeof finishedRequest | typeof finished | typeof forget>;

/**
 * The embedder's request to find out whether the records may be erased.
 * Only a finished process handles it, and it does not retry.
 */
interface ForgetRequest {
  readonly type: 'transaction.forget';
  readonly at: number;
}

export type ForgetEvent = Received<ForgetMessage> | ForgetRequest;

/** The embedder's request to a coordinator to start the transaction. It may be repeated, also after a crash. */
export interface CoordinatorRequest {
  readonly type: 'coordinator.commit';
  readonly at: number;
}

export type CommitEvent = Received<CommitMessage | ResourceAnswer> | CoordinatorRequest | ForgetEvent;
