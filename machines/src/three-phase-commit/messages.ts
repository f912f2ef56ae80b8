import type { Received } from '@synod/protocol';
import * as v from 'valibot';
import type { ForgetEvent, ForgetMessage } from '../two-phase-commit/messages.ts';

/** VoteRequest: coordinator → participants (BHG §7.5; Skeen 1981: `xact`). Also known as CanCommit. */
export const voteRequest = v.object({ type: v.literal('VoteRequest') });

/** Vote: participant → coordinator (BHG §7.5). A participant that votes no has aborted. */
export const vote = v.object({ type: v.literal('Vote'), vote: v.picklist(['yes', 'no']) });

/** PreCommit: coordinator, also an elected one → participants (BHG §7.5; Skeen 1981: `prepare`). All have voted yes. */
export const preCommit = v.object({ type: v.literal('PreCommit') });

/**
 * PreAbort: elected coordinator → participants (Skeen 1982, termination protocol). Only in the variant with quorums.
 */
export const preAbort = v.object({ type: v.literal('PreAbort') });

/**
 * Ack: participant → coordinator, also an elected one (BHG §7.5; Skeen 1982).
 * It says to which state the sender has come.
 */
export const ack = v.object({ type: v.literal('Ack'), state: v.picklist(['preCommit', 'preAbort']) });

/** Commit: any that has decided → any (BHG §7.5). */
export const commit = v.object({ type: v.literal('Commit') });

/** Abort: any that has decided → any (BHG §7.5). */
export const abort = v.object({ type: v.literal('Abort') });

/** UrElected: participant → the next in line (BHG §7.5, election protocol). */
export const urElected = v.object({ type: v.literal('UrElected') });

/** StateRequest: elected coordinator → participants (BHG §7.5, termination protocol). */
export const stateRequest = v.object({ type: v.literal('StateRequest') });

/** StateReport: participant → elected coordinator (BHG §7.5, termination protocol). */
export const stateReport = v.object({
  type: v.literal('StateReport'),
  state: v.picklist(['wait', 'preCommit', 'preAbort', 'commit', 'abort']),
});

/** DecisionRequest: one that recovers → all others (BHG §7.5, recovery). */
export const decisionRequest = v.object({ type: v.literal('DecisionRequest') });

/**
 * DecisionUnknown: one that recovers → another that recovers (BHG §7.5, recovery).
 * The sender has crashed before it decided.
 */
export const decisionUnknown = v.object({
  type: v.literal('DecisionUnknown'),
  state: v.picklist(['wait', 'preCommit']),
});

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

export type Ack = v.InferOutput<typeof ack>;
export type StateReport = v.InferOutput<typeof stateReport>;
export type DecisionUnknown = v.InferOutput<typeof decisionUnknown>;
export type CommitMessage =
  | ForgetMessage
  | v.InferOutput<typeof voteRequest>
  | v.InferOutput<typeof vote>
  | v.InferOutput<typeof preCommit>
  | v.InferOutput<typeof preAbort>
  | Ack
  | v.InferOutput<typeof commit>
  | v.InferOutput<typeof abort>
  | v.InferOutput<typeof urElected>
  | v.InferOutput<typeof stateRequest>
  | StateReport
  | v.InferOutput<typeof decisionRequest>
  | DecisionUnknown;

/** The embedder's request to a coordinator to commit the transaction, if all participants agree. */
export interface CoordinatorRequest {
  readonly type: 'coordinator.commit';
  readonly at: number;
}

/**
 * The embedder tells a participant that its part of the transaction has failed, so it will vote no.
 * Ignored after a yes vote.
 */
export interface ParticipantRequest {
  readonly type: 'participant.abort';
  readonly at: number;
}

export type CommitEvent = Received<CommitMessage> | CoordinatorRequest | ParticipantRequest | ForgetEvent;
