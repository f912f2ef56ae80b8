import type { Received } from '@synod/protocol';
import * as v from 'valibot';
import { ballot } from './ballot.ts';

/** A value that can be chosen; *The Part-Time Parliament* calls it a decree. The embedder defines its meaning. */
export const value = v.string();
export type Value = v.InferOutput<typeof value>;

/** A value proposed in a ballot: *Paxos Made Simple* calls the pair a proposal. */
export const proposal = v.strictObject({ ballot, value });
export type Proposal = v.InferOutput<typeof proposal>;

/** Prepare: proposer → acceptors (Paxos Made Simple §2.2 phase 1a; The Part-Time Parliament: NextBallot). */
export const prepare = v.strictObject({ type: v.literal('Prepare'), ballot });

/**
 * Promise: acceptor → proposer (Paxos Made Simple §2.2 phase 1b; The Part-Time Parliament: LastVote).
 * With the highest-numbered proposal that the sender has accepted, if any.
 */
export const promise = v.strictObject({ type: v.literal('Promise'), ballot, accepted: v.nullable(proposal) });

/** Accept: proposer → acceptors (Paxos Made Simple §2.2 phase 2a; The Part-Time Parliament: BeginBallot). */
export const accept = v.strictObject({ type: v.literal('Accept'), ballot, value });

/** Accepted: acceptor → learners (Paxos Made Simple §2.3; The Part-Time Parliament: Voted). */
export const accepted = v.strictObject({ type: v.literal('Accepted'), ballot, value });

/** Nack: acceptor → proposer (Paxos Made Simple §2.2). Carries the higher ballot that was promised. */
export const nack = v.strictObject({ type: v.literal('Nack'), promised: ballot });

/** Chosen: any that knows → proposers, learners (Paxos Made Simple §2.3; The Part-Time Parliament: Success). */
export const chosen = v.strictObject({ type: v.literal('Chosen'), value });

/** Inquire: learner → proposers, learners (Paxos Made Simple §2.3). What was chosen? */
export const inquire = v.strictObject({ type: v.literal('Inquire') });

export type Prepare = v.InferOutput<typeof prepare>;
export type PromiseMessage = v.InferOutput<typeof promise>;
export type Accept = v.InferOutput<typeof accept>;
export type Accepted = v.InferOutput<typeof accepted>;
export type Nack = v.InferOutput<typeof nack>;
export type Chosen = v.InferOutput<typeof chosen>;
export type Inquire = v.InferOutput<typeof inquire>;

/** The messages between proposers, acceptors and learners. */
export type PaxosMessage = Prepare | PromiseMessage | Accept | Accepted | Nack | Chosen | Inquire;

/** A client's request to a proposer to propose a value. A proposer keeps its first value and ignores later requests. */
export interface ProposerRequest {
  readonly type: 'proposer.propose';
  readonly value: Value;
  readonly at: number;
}

/** The events that a proposer receives. */
export type ProposerEvent = Received<PromiseMessage | Nack | Chosen | Inquire> | ProposerRequest;
/** The events that an acceptor receives. */
export type AcceptorEvent = Received<Prepare | Accept>;
/** The events that a learner receives. */
export type LearnerEvent = Received<Accepted | Chosen | Inquire>;

/** Emitted by proposers and learners once they know the chosen value. May be emitted again after a crash. */
export interface ChosenKnown {
  readonly type: 'chosen';
  readonly value: Value;
}
