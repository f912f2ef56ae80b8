import { type Address, type HostInput, nextRandom, type RandomState, Sequence } from '@synod/protocol';
import { type Map as ImmutableMap, Map as immutableMap } from 'immutable';
import { type ReplicatedState, restoreReplicatedState, type StateMachine } from '../_shared/replicated/index.ts';
import { timeoutsAfter } from './campaigns.ts';
import { latestConfiguration, otherServersIn } from './configuration.ts';
import { type RaftEvent, timeOf } from './events.ts';
import type { Safeguards } from './extensions/safeguard-state.ts';
import { type DurableExtensionState, type ExtensionState, initialExtensionState } from './extensions/state.ts';
import { type Flow, noticeMsOf } from './flow.ts';
import type { Log } from './log.ts';
import type { FollowerProgress } from './progress.ts';
import { type RaftSettings, resolveRaftSettings } from './settings.ts';
import { orderFields } from './trace-order.ts';

/** Figure 2, "State": persistent state, written to stable storage before the server responds. */
interface PersistentState {
  /** Latest term that the server has seen. Invariant: never decreases. */
  readonly currentTerm: number;
  /** Candidate that received this server's vote in the current term. Invariant: set at most once per term. */
  readonly votedFor: Address | null;
  /** The log entries. Invariant: terms never decrease along the log. */
  readonly log: Log;
}

/** Figure 2, "State": volatile state, lost in a crash. */
interface VolatileState {
  /** Index of the highest log entry known to be committed. Invariant: never decreases. */
  readonly commitIndex: number;
  /** Index of the highest log entry applied. Invariant: lastApplied ≤ commitIndex. */
  readonly lastApplied: number;
  /** Leader only: for each other server, the index of the next entry to send. Reset after each election. */
  readonly nextIndex: Readonly<Record<Address, number>>;
  /**
   * Leader only: for each other server, the highest index up to which its log is known to match.
   * Invariant: matchIndex < nextIndex.
   */
  readonly matchIndex: Readonly<Record<Address, number>>;
}

/** The volatile state that the rules of figure 2 need, but that the figure does not list. */
interface ImpliedState {
  /** This server. */
  readonly self: Address;
  /** The other servers of the current configuration, sorted. */
  readonly peers: readonly Address[];
  /** The leader of the current term; null while unknown. */
  readonly leader: Address | null;
  /** Candidate only: servers that voted for it in this term. */
  readonly votesGranted: readonly Address[];
  /** The state machine's state and the client sessions, after `lastApplied` entries. */
  readonly replicated: ReplicatedState;
  /**
   * Whether applying the remaining committed entries was deferred to a later step, to avoid starving messages and
   * timers.
   */
  readonly appliesLater: boolean;
  /** Leader only: by log index, the client that waits for the entry to be applied. */
  readonly waiting: ImmutableMap<number, Address>;
  /** Leader only: how it brings each other server up to date (`progress.ts`). */
  readonly progress: FollowerProgress;
  /** Leader only: the data in flight to each other server (`flow.ts`). */
  readonly flows: Readonly<Record<Address, Flow>>;
  /** The current election timeout in milliseconds; drawn again for each wait (§5.2). */
  readonly electionTimeoutMs: number;
  readonly random: RandomState;
  readonly settings: RaftSettings;
}

/** The fields that survive a crash. */
export interface RaftDurableState extends PersistentState, DurableExtensionState {}

/** The state of a server. */
export interface RaftContext extends PersistentState, VolatileState, ImpliedState, ExtensionState {}

/** The input of a Raft server: its peers, and the settings that differ from the defaults. */
export interface RaftInput extends HostInput<RaftDurableState>, Partial<RaftSettings> {
  /** The names of the other initial members. Ignored once the log has a configuration. */
  readonly peers: readonly string[];
  /**
   * With an empty disk, this server does not bootstrap a cluster: it waits until a leader has made it a member.
   * Default false.
   */
  readonly join?: boolean;
  /**
   * If given, the server refuses other groups, and stops at entries that its code cannot apply.
   * `replicate` always gives it. Default: neither.
   */
  readonly safeguards?: Safeguards;
}

/** The initial context of a server, with the durable fields restored after a crash. */
export function initialContext(machine: StateMachine, input: RaftInput): RaftContext {
  const { self, peers, seed, recovered, safeguards } = input;
  const settings = resolveRaftSettings(input);
  const joins = input.join === true && !recovered;
  const extensions = initialExtensionState({ self, peers, seed, settings, recovered, joins, safeguards, machine });
  return orderFields<RaftContext>({
    currentTerm: recovered?.currentTerm ?? 0,
    votedFor: recovered?.votedFor ?? null,
    log: recovered?.log ?? Sequence.empty(),
    commitIndex: extensions.lastIncludedIndex,
    lastApplied: extensions.lastIncludedIndex,
    nextIndex: {},
    matchIndex: {},
    self,
    peers: otherServersIn(latestConfiguration(extensions), self),
    leader: null,
    votesGranted: [],
    replicated: restoreReplicatedState(machine, extensions.snapshot),
    appliesLater: false,
    waiting: immutableMap(),
    progress: {},
    flows: {},
    electionTimeoutMs: settings.electionTimeoutMs[0],
    settings,
    ...extensions,
  });
}

/** Draws an election timeout (§5.2: randomised, so that split votes are rare and quickly resolved). */
export function drawElectionTimeout(server: RaftContext, event: RaftEvent): Partial<RaftContext> {
  const { random, settings, leader, campaigns } = server;
  const [shortest, longest] = leader ? settings.electionTimeoutMs : timeoutsAfter(campaigns, settings, timeOf(event));
  const announcedMs = noticeMsOf(event);
  const [value, next] = nextRandom(random);
  const drawn = shortest + Math.round(value * (longest - shortest));
  return { random: next, electionTimeoutMs: drawn + announcedMs, hasty: false, announcedMs };
}
