import { type Address, assert, type HostInput } from '@synod/protocol';
import type { Forgetting } from '../two-phase-commit/context.ts';
import type { StateReport } from './messages.ts';

/** A state as reported in a StateReport. */
export type ReportedState = StateReport['state'];

/** The log records of both roles. Each is forced to disk before the messages that depend on it are sent. */
interface Log {
  /** Logged on entry to one of these states. Set only once. */
  readonly prepared: 'preCommit' | 'preAbort' | null;
  /** The outcome. Set only once. */
  readonly decision: 'commit' | 'abort' | null;
}

export interface CoordinatorDurable extends Log {
  /** The start record. If true, VoteRequests may have been sent. */
  readonly started: boolean;
}

export interface ParticipantDurable extends Log {
  /** Whether the participant will vote yes. False once the embedder has refused. */
  readonly willing: boolean;
  /** The yes record. If true, this participant can no longer abort alone. */
  readonly voted: boolean;
}

/** Fields of all processes of a transaction. */
interface Shared extends Forgetting {
  readonly self: Address;
  /** The participants in election order: the first one that seems operational is elected. */
  readonly participants: readonly Address[];
  /** By sender, the states reported since the last StateRequest or DecisionRequest. Empty when no request is open. */
  readonly reports: Readonly<Record<Address, ReportedState>>;
  /** The participants from which a coordinator has received an Ack, sorted. Empty when it does not wait for any. */
  readonly acks: readonly Address[];
  readonly settings: ThreePhaseSettings;
  readonly votesByNode?: true;
}

export interface CoordinatorContext extends CoordinatorDurable, Shared {
  /** Participants that voted yes, sorted. Empty once all have. */
  readonly votes: readonly Address[];
  readonly ordered?: true;
}

export interface ParticipantContext extends ParticipantDurable, Shared {
  readonly coordinator: Address;
  /**
   * The process that this participant considers the coordinator: 0 for the original one, k for the k-th participant.
   * All earlier ones are considered failed, so this number encodes the set UP of BHG §7.5. It only decreases after a
   * false suspicion.
   */
  readonly turn: number;
}

export interface ThreePhaseSettings {
  /**
   * Upper bound for the delay of a message, including the time to write to disk and to process it, in milliseconds.
   * All timeouts are multiples of it. Without quorums, agreement depends on this bound. Default 50.
   */
  readonly maxDelayMs: number;
  /** How long a participant waits for a VoteRequest before it aborts, in milliseconds. Default 5,000. */
  readonly voteRequestTimeoutMs: number;
  /**
   * Vc: number of participants that must be prepared to commit before any process commits. Only with quorums.
   * Default: a majority.
   */
  readonly commitQuorum: number;
  /**
   * Va: number of participants that must be prepared to abort, if one may be prepared to commit.
   * Default: the smallest safe number.
   */
  readonly abortQuorum: number;
}

interface SharedInput extends Partial<ThreePhaseSettings> {
  /**
   * Gives each node one vote in the quorums, also the coordinator's node. Replaces `commitQuorum` and `abortQuorum`.
   * Must be the same at all processes of a transaction, also after a restart. Only with quorums. Default false.
   */
  readonly votesByNode?: boolean;
}

export interface CoordinatorInput extends HostInput<CoordinatorDurable>, SharedInput {
  readonly participants: readonly Address[];
  /**
   * Asks for one vote at a time, in the order of `participants`. Each vote has its own timeout. Only with quorums.
   * Default false.
   */
  readonly ordered?: boolean;
}

export interface ParticipantInput extends HostInput<ParticipantDurable>, SharedInput {
  /** All participants, including this one, in election order. Must be the same at all processes. */
  readonly participants: readonly Address[];
  readonly coordinator: Address;
}

const logOf = ({ prepared = null, decision = null }: Partial<Log> = {}): Log => ({ prepared, decision });

function settingsOf({ participants: { length }, ...input }: CoordinatorInput | ParticipantInput): ThreePhaseSettings {
  const { maxDelayMs = 50, voteRequestTimeoutMs = 5_000 } = input;
  const { commitQuorum = Math.floor(length / 2) + 1, abortQuorum = length + 1 - commitQuorum } = input;
  assert(length >= 1, 'a transaction has a participant');
  assert(
    !input.votesByNode || (input.commitQuorum ?? input.abortQuorum) === undefined,
    'votesByNode excludes commitQuorum and abortQuorum',
  );
  assert(maxDelayMs > 0 && voteRequestTimeoutMs > 0, 'timeouts are above 0');
  assert(
    1 <= Math.min(commitQuorum, abortQuorum) && Math.max(commitQuorum, abortQuorum) <= length,
    'a quorum has a participant at least, and all at most',
  );
  assert(commitQuorum + abortQuorum > length, 'a commit quorum and an abort quorum have a participant in common');
  return { maxDelayMs, voteRequestTimeoutMs, commitQuorum, abortQuorum };
}

export function coordinatorContext(input: CoordinatorInput): CoordinatorContext {
  const { self, participants, recovered } = input;
  assert(!participants.includes(self), 'the coordinator is none of the participants');
  return {
    started: recovered?.started ?? false,
    ...logOf(recovered),
    ...(input.ordered && { ordered: true }),
    votes: [],
    reports: {},
    acks: [],
    self,
    participants,
    settings: settingsOf(input),
    ...(input.votesByNode && { votesByNode: true }),
  };
}

export function participantContext(input: ParticipantInput): ParticipantContext {
  const { self, participants, coordinator, recovered } = input;
  assert(participants.includes(self), 'a participant is one of the participants');
  assert(!participants.includes(coordinator), 'the coordinator is none of the participants');
  return {
    voted: recovered?.voted ?? false,
    ...logOf(recovered),
    willing: recovered?.willing ?? true,
    turn: 0,
    reports: {},
    acks: [],
    self,
    coordinator,
    participants,
    settings: settingsOf(input),
    ...(input.votesByNode && { votesByNode: true }),
  };
}
