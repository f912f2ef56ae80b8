import {
  type Address,
  assert,
  type HostInput,
  nextRandom,
  peerAddresses,
  type RandomState,
  Sequence,
} from '@synod/protocol';
import { type Map as ImmutableMap, Map as immutableMap } from 'immutable';
import type { StateMachine } from '../_shared/replicated/index.ts';
import { emptySessions, type ReplicatedState } from '../_shared/replicated/index.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Log } from './log.ts';
import type { Entry, SlotProposal } from './messages.ts';

/** Durable state, kept across crashes. */
export interface MultiPaxosDurableState {
  /**
   * The highest ballot promised. The replica promises and accepts nothing in a lower one.
   * A proposer first promises its own ballot to itself, so it never uses a round twice. Invariant: never decreases.
   */
  readonly promised: Ballot | null;
  /**
   * By slot, the last accepted proposal.
   * Invariant: ballots are at most `promised`, except for entries learnt through CatchUp.
   */
  readonly log: Log;
  /**
   * All slots up to this one are known to be chosen, and the log holds the chosen values. Invariant: never decreases.
   * The papers do not make it durable; without it, a restarted replica would have to fetch the whole log again.
   */
  readonly chosenThrough: number;
}

/** The context. Fields that are not in `MultiPaxosDurableState` are lost in a crash. */
export interface ReplicaContext extends MultiPaxosDurableState {
  /** The last applied slot. Invariant: lastApplied ≤ chosenThrough, and equal between steps. */
  readonly lastApplied: number;
  /** The state machine's state and the client sessions, after the slots up to `lastApplied`. */
  readonly replicated: ReplicatedState;
  /** The leader of the ballot `promised`; null while unknown. */
  readonly leader: Address | null;

  /** Number of heartbeats to wait before requesting missing entries again. */
  readonly patience: number;

  /**
   * With `checkQuorum`: whether the replica has started a ballot since it last heard from a leader, or received Pongs
   * from a majority while disconnected.
   */
  readonly hasStood: boolean;

  // Fields that are used only while preparing.
  /** The acceptors that promised this replica's ballot, sorted. */
  readonly promisedBy: readonly Address[];
  /** For each slot, the proposal with the highest ballot that these acceptors have accepted; sorted by slot. */
  readonly found: readonly SlotProposal[];
  /**
   * The last slot that any promising acceptor knows to be chosen. This replica must learn up to there before it
   * proposes.
   */
  readonly mustLearnThrough: number;

  // Fields that are used only while leading.
  /** By slot above `chosenThrough`, the acceptors that accepted this replica's proposal, sorted. */
  readonly acceptedBy: ImmutableMap<number, readonly Address[]>;
  /** How long the leader has put off repeating the large Accept of a slot; absent until it first does. */
  readonly putOff?: { readonly slot: number; readonly ms: number };
  /** By slot, the client that waits for the command to be applied. */
  readonly waiting: ImmutableMap<number, Address>;
  /** Requests that wait for a free slot in the window, oldest first. */
  readonly queue: readonly { readonly from: Address; readonly entry: Entry }[];

  // Only while leading or disconnected.
  /** The replicas that answered since a majority last did, or since the last question, sorted. */
  readonly heardFrom: readonly Address[];
  /** While leading: the number of heartbeats since a majority last answered. */
  readonly silence: number;

  /** This replica. */
  readonly self: Address;
  /** The other replicas. */
  readonly peers: readonly Address[];
  /** The current leader timeout in milliseconds; drawn again for each wait. */
  readonly leaderTimeoutMs: number;
  readonly random: RandomState;
  readonly settings: ReplicaSettings;
}

/** The timeouts and limits of a Multi-Paxos replica. */
export interface ReplicaSettings {
  /** Range of the leader timeout, drawn uniformly, in milliseconds. Default 150 to 300. */
  readonly leaderTimeoutMs: readonly [min: number, max: number];
  /**
   * Interval between a leader's heartbeats in milliseconds. Must be well below the leader timeouts of all replicas.
   * Default 50.
   */
  readonly heartbeatIntervalMs: number;
  /**
   * Whether a replica that cannot reach a majority stops leading and starting ballots, so that the others find a
   * leader that can get values chosen. Default true.
   */
  readonly checkQuorum: boolean;
  /**
   * Maximum number of slots open at a time: α of *Paxos Made Simple* §3. Should be the same on all replicas. Default
   * 256.
   */
  readonly window: number;
  /**
   * Number of heartbeats that a replica waits before it requests missing entries again.
   * On a slow link, a request for every heartbeat would add more load. Default 8.
   */
  readonly catchUpPatience: number;
  /** Maximum number of entries in one CatchUp. Default 256. */
  readonly maxEntries: number;
  /** Maximum size of the commands in one CatchUp, in bytes; one entry is always sent. Default 1 MiB. */
  readonly maxBytes: number;
  /**
   * Maximum number of client sessions. A new one replaces the one idle for longest.
   * Must be the same on all replicas, forever. Default 1,000.
   */
  readonly maxSessions: number;
}

export interface ReplicaInput extends HostInput<MultiPaxosDurableState>, Partial<ReplicaSettings> {
  /** The names of the other nodes. */
  readonly peers: readonly string[];
}

/** The values of the phase 1 fields outside the state `preparing`. */
export const emptyPreparingFields = { promisedBy: [], found: [], mustLearnThrough: 0 } as const;

/** The values of the leader's fields outside the state `leading`. */
export const emptyLeaderFields = {
  acceptedBy: immutableMap<number, readonly Address[]>(),
  waiting: immutableMap<number, Address>(),
  queue: [],
} as const;

/** No replica has answered yet. */
export const initialQuorumCheck = { heardFrom: [], silence: 0 } as const;

/** The initial context of a replica, with the durable fields restored after a crash. */
export function initialContext(machine: StateMachine, input: ReplicaInput): ReplicaContext {
  const { self, seed, recovered = {} } = input;
  const peers = peerAddresses(input.peers, self);
  const settings: ReplicaSettings = {
    leaderTimeoutMs: input.leaderTimeoutMs ?? [150, 300],
    heartbeatIntervalMs: input.heartbeatIntervalMs ?? 50,
    checkQuorum: input.checkQuorum ?? true,
    window: input.window ?? 256,
    catchUpPatience: input.catchUpPatience ?? 8,
    maxEntries: input.maxEntries ?? 256,
    maxBytes: input.maxBytes ?? 1_048_576,
    maxSessions: input.maxSessions ?? 1_000,
  };
  const [shortest, longest] = settings.leaderTimeoutMs;
  assert(
    0 < settings.heartbeatIntervalMs && settings.heartbeatIntervalMs < shortest && shortest <= longest,
    'heartbeatIntervalMs < leaderTimeoutMs[0] ≤ leaderTimeoutMs[1]',
  );
  const { window, maxEntries, maxSessions } = settings;
  assert(window >= 1 && maxEntries >= 1 && maxSessions >= 1, 'window, maxEntries and maxSessions are 1 at least');
  const { promised = null, log = Sequence.empty(), chosenThrough = 0 } = recovered;
  assert(chosenThrough <= log.length, 'what is known to be chosen is in the log');
  return {
    promised,
    log,
    chosenThrough,
    lastApplied: 0,
    replicated: { state: machine.initial, sessions: emptySessions() },
    leader: null,
    patience: 0,
    hasStood: false,
    ...emptyPreparingFields,
    ...emptyLeaderFields,
    ...initialQuorumCheck,
    self,
    peers,
    leaderTimeoutMs: shortest,
    random: seed,
    settings,
  };
}

/**
 * Draws a leader timeout. It is random, so that two proposers rarely preempt each other for long (*Paxos Made Simple*
 * §2.4).
 */
export function drawLeaderTimeout({ random, settings }: ReplicaContext): Partial<ReplicaContext> {
  const [shortest, longest] = settings.leaderTimeoutMs;
  const [value, next] = nextRandom(random);
  return { random: next, leaderTimeoutMs: shortest + Math.round(value * (longest - shortest)) };
}
