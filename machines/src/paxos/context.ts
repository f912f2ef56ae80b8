import { type Address, assert, type HostInput, nextRandom, type RandomState } from '@synod/protocol';
import { intersects, majority, type ReadWrite } from '@synod/quorum';
import type { Ballot } from './ballot.ts';
import type { Proposal, Value } from './messages.ts';

/**
 * The quorums of acceptors: `read` for promises, `write` for accepted proposals.
 * Every read quorum intersects every write quorum. The paper uses majorities for both.
 */
export type Quorums = ReadWrite;

// --- Proposer ----------------------------------------------------------------------------------------------------

/** §2.5: a proposer remembers the highest number that it has tried, and starts phase 1 with a higher one. */
export interface ProposerDurable {
  /** The round of the proposer's last ballot, or a higher round from a Nack. Starts at 0 and never decreases. */
  readonly round: number;
  /** The value a client requested; null before. Durable, so the proposer continues after a crash. Set only once. */
  readonly value: Value | null;
}

export interface ProposerContext extends ProposerDurable {
  /** The acceptors that promised the current ballot, sorted. Empty outside phases 1 and 2. */
  readonly promisedBy: readonly Address[];
  /** The highest-numbered proposal that the acceptors reported; null when there is none, and outside phase 1. */
  readonly found: Proposal | null;
  /** The value proposed in the current ballot; null outside phase 2. */
  readonly proposed: Value | null;
  /** The chosen value, once known. */
  readonly chosen: Value | null;

  readonly self: Address;
  readonly acceptors: readonly Address[];
  readonly quorums: Quorums;
  /** Number of abandoned ballots, at most 16. Each doubles the range of the next back-off. */
  readonly failures: number;
  /** The current back-off, in milliseconds. */
  readonly backoffMs: number;
  readonly random: RandomState;
  readonly settings: ProposerSettings;
}

export interface ProposerSettings {
  /**
   * Timeout of a ballot in milliseconds. When it expires, the proposer assumes a lost message and abandons the ballot.
   * Default 300.
   */
  readonly roundTimeoutMs: number;
  /**
   * Longest back-off after the first failure, in milliseconds.
   * It is drawn from 0 to this; the range doubles with each failure. Default 50.
   */
  readonly firstBackoffMs: number;
  /** Maximum back-off, in milliseconds. Default 5,000. */
  readonly maxBackoffMs: number;
}

/** `quorums` are majorities by default, and must be the same for all. */
export interface ProposerInput extends HostInput<ProposerDurable>, Partial<ProposerSettings> {
  readonly acceptors: readonly Address[];
  readonly quorums?: Quorums;
}

/** The ballot fields of a proposer without an active ballot. */
export const emptyBallotFields = { promisedBy: [], found: null, proposed: null } as const;

export function proposerContext(input: ProposerInput): ProposerContext {
  const { self, seed, acceptors, recovered = {} } = input;
  const { roundTimeoutMs = 300, firstBackoffMs = 50, maxBackoffMs = 5_000 } = input;
  assert(
    roundTimeoutMs > 0 && 0 < firstBackoffMs && firstBackoffMs <= maxBackoffMs,
    '0 < roundTimeoutMs, 0 < firstBackoffMs ≤ maxBackoffMs',
  );
  const { round = 0, value = null } = recovered;
  return {
    round,
    value,
    ...emptyBallotFields,
    chosen: null,
    self,
    acceptors,
    quorums: quorumsOf(acceptors, input.quorums),
    failures: 0,
    backoffMs: firstBackoffMs,
    random: seed,
    settings: { roundTimeoutMs, firstBackoffMs, maxBackoffMs },
  };
}

function quorumsOf(acceptors: readonly Address[], given?: Quorums): Quorums {
  const { read, write } = given ?? { read: majority(acceptors), write: majority(acceptors) };
  assert(intersects(read, write), 'each read quorum meets each write quorum');
  return { read, write };
}

/**
 * Draws the back-off before the next ballot.
 * It is random and grows with each failure, so that one of two rival proposers succeeds.
 */
export function drawBackoff({ random, failures, settings }: ProposerContext): Partial<ProposerContext> {
  const [value, next] = nextRandom(random);
  const longest = Math.min(settings.maxBackoffMs, settings.firstBackoffMs * 2 ** failures);
  return { random: next, failures: Math.min(failures + 1, 16), backoffMs: Math.round(value * longest) };
}

// --- Acceptor ----------------------------------------------------------------------------------------------------

/** §2.2, §2.5: the state that an acceptor must keep across restarts. */
export interface AcceptorDurable {
  /** The highest ballot promised; null before the first. Never decreases. */
  readonly promised: Ballot | null;
  /** The highest-numbered proposal accepted; null before the first. Its ballot is at most `promised`. */
  readonly accepted: Proposal | null;
}

export interface AcceptorContext extends AcceptorDurable {
  readonly learners: readonly Address[];
}

export interface AcceptorInput extends HostInput<AcceptorDurable> {
  readonly learners: readonly Address[];
}

export const acceptorContext = ({ learners, recovered = {} }: AcceptorInput): AcceptorContext => ({
  promised: recovered.promised ?? null,
  accepted: recovered.accepted ?? null,
  learners,
});

// --- Learner -----------------------------------------------------------------------------------------------------

/** *The Part-Time Parliament*: a decree in the ledger is written in indelible ink. */
export interface LearnerDurable {
  /** The chosen value, once known. Set only once. */
  readonly chosen: Value | null;
}

export interface LearnerContext extends LearnerDurable {
  /** By acceptor, the highest-numbered proposal that it reported as accepted. Empty once `chosen` is known. */
  readonly accepted: Readonly<Record<Address, Proposal>>;

  /** The proposers, and the other learners. */
  readonly others: readonly Address[];
  readonly quorums: Quorums;
  /** Interval between Inquire messages, in milliseconds. */
  readonly inquireIntervalMs: number;
}

/** `quorums` are majorities by default, and must be the same for all. */
export interface LearnerInput extends HostInput<LearnerDurable> {
  readonly acceptors: readonly Address[];
  readonly proposers: readonly Address[];
  /** All learners. */
  readonly learners: readonly Address[];
  readonly quorums?: Quorums;
  /** Default 1,000. */
  readonly inquireIntervalMs?: number;
}

export function learnerContext(input: LearnerInput): LearnerContext {
  const { self, acceptors, proposers, learners, inquireIntervalMs = 1_000, recovered = {} } = input;
  assert(inquireIntervalMs > 0, 'inquireIntervalMs is above 0');
  return {
    chosen: recovered.chosen ?? null,
    accepted: {},
    others: [...proposers, ...learners.filter((learner) => learner !== self)],
    quorums: quorumsOf(acceptors, input.quorums),
    inquireIntervalMs,
  };
}
