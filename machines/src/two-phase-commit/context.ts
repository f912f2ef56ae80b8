import { type Address, assert, type HostInput } from '@synod/protocol';
import type { Operations } from './messages.ts';

// The contexts of the processes of one transaction. The durable fields are the records in each process's write-ahead
// log. They are forced to disk before the messages that depend on them are sent.

export interface CoordinatorDurable {
  /** The commit record. Without a record, abort is presumed (R*). */
  readonly committed: boolean;
  /** The abort record. It keeps a repeated `coordinator.commit` from starting the transaction again after a crash. */
  readonly aborted?: true;
  /** The end record: all participants have acknowledged, so nobody will ask again. */
  readonly ended: boolean;
}

export interface ParticipantDurable {
  /** The last record: `prepared` before a yes vote, then the outcome. Null: the participant can still abort alone. */
  readonly record: 'prepared' | 'commit' | 'abort' | null;
}

export interface TwoPhaseSettings {
  /** How long a coordinator waits for votes, in milliseconds. Default 500. */
  readonly voteTimeoutMs: number;
  /** How long a participant waits for Prepare before it aborts, in milliseconds. Default 5,000. */
  readonly prepareTimeoutMs: number;
  /** How long a participant in doubt waits before it asks for the decision, in milliseconds. Default 1,000. */
  readonly decisionTimeoutMs: number;
  /** Delay before an unanswered message is sent again, in milliseconds. Default 300. */
  readonly retryMs: number;
}

export interface Forgetting {
  /** The processes that answered FinishedRequest, sorted. Absent before the first answer, and empty after the last. */
  readonly finished?: readonly Address[];
}

interface Shared extends Forgetting {
  readonly self: Address;
  readonly participants: readonly Address[];
  readonly settings: TwoPhaseSettings;
}

export interface CoordinatorContext extends CoordinatorDurable, Shared {
  /** Participants that voted yes, sorted. Empty once all have. */
  readonly votes: readonly Address[];
  readonly ordered?: true;
  /** Participants that acknowledged the commit, sorted. Empty once all have. */
  readonly acks: readonly Address[];
}

export interface ParticipantContext extends ParticipantDurable, Shared {
  readonly coordinator: Address;
  /** The resource on the same node. */
  readonly resource: Address;
  readonly operations: Operations;
  /**
   * Participants that reported, since the last request, that they are in doubt too.
   * Sorted; empty when no request is open.
   */
  readonly uncertain: readonly Address[];
}

export interface CoordinatorInput extends HostInput<CoordinatorDurable>, Partial<TwoPhaseSettings> {
  readonly participants: readonly Address[];
  /** Asks for one vote at a time, in the order of `participants`. Each vote has its own timeout. Default false. */
  readonly ordered?: boolean;
}

export interface ParticipantInput extends HostInput<ParticipantDurable>, Partial<TwoPhaseSettings> {
  /** All participants, including this one. */
  readonly participants: readonly Address[];
  readonly coordinator: Address;
  readonly resource: Address;
  readonly operations: Operations;
}

function settingsOf(input: Partial<TwoPhaseSettings>): TwoPhaseSettings {
  const { voteTimeoutMs = 500, prepareTimeoutMs = 5_000, decisionTimeoutMs = 1_000, retryMs = 300 } = input;
  const settings = { voteTimeoutMs, prepareTimeoutMs, decisionTimeoutMs, retryMs };
  assert(
    Object.values(settings).every((each) => each > 0),
    'timeouts are above 0',
  );
  return settings;
}

export function coordinatorContext(input: CoordinatorInput): CoordinatorContext {
  const { self, participants, recovered } = input;
  assert(participants.length > 0 && !participants.includes(self), 'the coordinator is none of the participants');
  return {
    committed: recovered?.committed ?? false,
    ...(recovered?.aborted && { aborted: true }),
    ended: recovered?.ended ?? false,
    ...(input.ordered && { ordered: true }),
    votes: [],
    acks: [],
    self,
    participants,
    settings: settingsOf(input),
  };
}

export function participantContext(input: ParticipantInput): ParticipantContext {
  const { self, participants, coordinator, resource, operations, recovered } = input;
  assert(
    participants.includes(self) && !participants.includes(coordinator),
    'a participant is one of the participants',
  );
  return {
    record: recovered?.record ?? null,
    uncertain: [],
    self,
    participants,
    coordinator,
    resource,
    operations,
    settings: settingsOf(input),
  };
}
