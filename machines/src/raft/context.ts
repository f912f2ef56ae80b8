import { type Address, type HostInput, nextRandom, peerAddresses, type RandomState, Sequence } from '@synod/protocol';
import { type Map as ImmutableMap, Map as immutableMap } from 'immutable';
import {
  type ClientRequest,
  type Replicated,
  restore,
  type SnapshotPart,
  type StateMachine,
} from '../_shared/replicated/index.ts';
import { type Configured, foundedBy, othersIn } from './configuration.ts';
import { drawIdentity, type Identity } from './identity.ts';
import type { Log } from './log.ts';
import type { ReadIndex, ReadRequest } from './messages.ts';
import type { Progress } from './progress.ts';
import { type RaftSettings, settingsOf } from './settings.ts';

/** Figure 2, "State": persistent state, written to stable storage before the server responds. */
export interface Durable {
  /** Latest term that the server has seen. Invariant: never decreases. */
  readonly currentTerm: number;
  /** Candidate that received this server's vote in the current term. Invariant: set at most once per term. */
  readonly votedFor: Address | null;
  /** The log entries. Invariant: terms never decrease along the log. */
  readonly log: Log;
  /** The snapshot replaces all entries up through this index (§7); 0 without a snapshot. */
  readonly lastIncludedIndex: number;
  /** The replicated state after `lastIncludedIndex` entries, in parts. */
  readonly snapshot: Sequence<SnapshotPart>;
  /**
   * The latest cluster configuration in the log (§6), and earlier ones as long as a snapshot or a cut of the log may need them. Invariant: never
   * empty.
   */
  readonly configurations: readonly Configured[];
  /** Which disk this server has; null if it never had the setting `identities`. */
  readonly identity: Identity | null;
  /** The length of the promise to vote for nobody, on which a leader's lease may rely, in milliseconds; 0: there is none (dissertation §6.4.1). */
  readonly promisedMs: number;
}

/** A snapshot, as far as a server has it. */
export interface Snapshot {
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  /** The cluster configuration of its last entry. */
  readonly lastConfig: Configured;
  readonly parts: Sequence<SnapshotPart>;
}

/** A snapshot that a leader sends, and how many parts of it have arrived. The follower gets this one to its end, also when there is a newer one. */
export interface Installation extends Snapshot {
  readonly offset: number;
}

/** A command that reads, a client's question whether a server is up to date, or a server's question on behalf of a client. */
export type Asked =
  | Pick<ClientRequest, 'type' | 'sequenceNum' | 'command'>
  | ReadRequest
  | Pick<ReadIndex, 'type' | 'client'>;

/** A read that waits. */
export interface Read {
  readonly from: Address;
  readonly asked: Asked;
  /** The read index: entries up to it are applied before the answer. */
  readonly index: number;
  /** The round of AppendEntries that must confirm the leader; 0: it is confirmed. */
  readonly round: number;
}

/** Who waits for the answers to several commands, which have successive numbers and log entries. */
export interface Batch {
  readonly from: Address;
  readonly sequenceNum: number;
  /** The log indices of the first command and of the last one. */
  readonly first: number;
  readonly last: number;
  /** The answers so far. */
  readonly responses: readonly unknown[];
}

/** What a server knows of full disks. */
export interface FullDisks {
  /** By server, the directory on the disk: this server, and on a leader the followers that say so. */
  readonly full: Readonly<Record<Address, string>>;
  /** What a snapshot may take on the disk of this server, in bytes. */
  readonly room: number;
  /** Leader only: the servers that had replied when it last checked for a majority. */
  readonly heard: readonly Address[];
}

/** A leader's lease. Times are those of its own clock. */
export interface Lease {
  /** By server, the end of its promise. */
  readonly until: Readonly<Record<Address, number>>;
  /** The round that renews the promises. */
  readonly round: number;
  readonly begunAt: number;
}

/** Figure 2, "State": volatile state, lost in a crash. */
export interface RaftContext extends Durable {
  /** Index of the highest log entry known to be committed. Invariant: never decreases. */
  readonly commitIndex: number;
  /** Index of the highest log entry applied. Invariant: lastApplied ≤ commitIndex. */
  readonly lastApplied: number;
  /** The state machine's state and the client sessions, after `lastApplied` entries. */
  readonly replicated: Replicated;

  /** Size of the entries applied since the last snapshot, in bytes. */
  readonly sinceSnapshot: number;
  /** What a snapshot would free, in bytes: entries applied since the last one, less what they added to the state. */
  readonly garbage: number;
  /** Whether more committed entries are applied in a later step, so that messages and timers have their turn. */
  readonly appliesLater: boolean;
  /** Follower only: the parts of a snapshot that have arrived so far in the current term. */
  readonly incoming: Snapshot | null;
  /** Leader only: the snapshots that followers are sent. */
  readonly installing: Readonly<Record<Address, Installation>>;

  /** Leader only: for each other server, the index of the next entry to send. Reset after each election. */
  readonly nextIndex: Readonly<Record<Address, number>>;
  /** Leader only: for each other server, the highest index up to which its log is known to match. Invariant: matchIndex < nextIndex. */
  readonly matchIndex: Readonly<Record<Address, number>>;
  /** Leader only, with `writesInParallel`: the highest index up to which its log is known to be on its own disk. */
  readonly written: number;
  /** Leader only: how it brings each other server up to date (`progress.ts`). */
  readonly progress: Progress;
  /** Leader only: by server, an identity that the configuration does not have yet. */
  readonly shown: Readonly<Record<Address, Identity>>;
  /** Leader only: the round that it began when it last recorded another disk of a server. A reply to an earlier one may come from the old disk. */
  readonly diskRound: number;
  /** Whether the identity is still that of an earlier start. */
  readonly inheritsIdentity: boolean;
  /** Whether this server, which has no vote in its own configuration, had to refuse a candidate whose log is behind. It then stands itself. */
  readonly isNeeded: boolean;
  /** Leader only: the last log index when it last checked for a majority; 0 if it never does. */
  readonly checkpoint: number;
  /** Leader only: size of the entries of its term that are not committed yet, in bytes. */
  readonly uncommitted: number;
  /** Leader only: the server that it lets take over (dissertation §3.10); null: it stays. */
  readonly successor: Address | null;
  /** Leader only: whether the successor was told to start an election. */
  readonly isUrged: boolean;
  /** Reads that wait, the oldest first (dissertation §6.4). */
  readonly reads: readonly Read[];
  /** Leader only: number of the last round of AppendEntries that it began for reads. */
  readonly round: number;
  /** Leader only: for each other server, the last such round that it has answered. */
  readonly confirmed: Readonly<Record<Address, number>>;
  /** Leader only: the time in which it answers reads at once (dissertation §6.4.1). Given up for the rest of the term once another server may take over. */
  readonly lease: Lease | 'givenUp' | null;
  /** Leader only: by log index, the client that waits for the entry to be applied. */
  readonly waiting: ImmutableMap<number, Address>;
  /** Leader only: by client and sequence number, the log index of each command that is not applied yet. */
  readonly pending: ImmutableMap<string, number>;
  /** Leader only: clients that wait for the answers to several commands, in the order of the log. */
  readonly batches: readonly Batch[];
  /** Candidate only: servers that voted for it in this term. */
  readonly votesGranted: readonly Address[];

  /** This server. */
  readonly self: Address;
  /** The other servers of the present configuration, sorted. */
  readonly peers: readonly Address[];
  /** The leader of the current term; null while unknown. */
  readonly leader: Address | null;
  /** Follower only: whether the leader is suspected, with no message from it and no granted vote since. */
  readonly hasty: boolean;
  /** Whether this server is in touch with a leader, and therefore disregards candidates (dissertation §4.2.3). */
  readonly hearsLeader: boolean;
  /** Leader only: the servers that have replied since it last checked for a majority (dissertation §6.2). */
  readonly heardFrom: readonly Address[];
  /** Servers whose disk is full; null: none that this server knows of. */
  readonly disks: FullDisks | null;
  /** The current election timeout in milliseconds; drawn again for each wait (§5.2). */
  readonly electionTimeoutMs: number;
  readonly random: RandomState;
  readonly settings: RaftSettings;
}

export interface RaftInput extends HostInput<Durable>, Partial<RaftSettings> {
  /** The names of the other nodes that found the cluster. Once the log has a configuration, that one counts. */
  readonly peers: readonly string[];
  /** With an empty disk, this server founds no cluster: it waits until a leader has made it a member. Default false. */
  readonly join?: boolean;
}

/** The initial context of a server, with the durable fields restored after a crash. */
export function initialContext(machine: StateMachine, input: RaftInput): RaftContext {
  const { self, seed, recovered = {} } = input;
  const peers = peerAddresses(input.peers, self);
  const settings = settingsOf(input);
  const { lastIncludedIndex = 0, snapshot = Sequence.empty() } = recovered;
  const joins = input.join === true && !input.recovered;
  const configurations = recovered.configurations ?? [foundedBy(joins ? [] : [self, ...peers])];
  const [identity, random] =
    recovered.identity || !settings.identities ? [recovered.identity ?? null, seed] : drawIdentity(seed, joins);
  // Earlier releases did not store their promise.
  const { promisedMs = settings.leases !== null && input.recovered ? settings.electionTimeoutMs[0] : 0 } = recovered;
  return {
    currentTerm: recovered.currentTerm ?? 0,
    votedFor: recovered.votedFor ?? null,
    log: recovered.log ?? Sequence.empty(),
    commitIndex: lastIncludedIndex,
    lastApplied: lastIncludedIndex,
    lastIncludedIndex,
    snapshot,
    configurations,
    identity,
    promisedMs,
    replicated: restore(machine, snapshot),
    sinceSnapshot: 0,
    garbage: 0,
    appliesLater: false,
    incoming: null,
    installing: {},
    nextIndex: {},
    matchIndex: {},
    written: 0,
    progress: {},
    shown: {},
    diskRound: 0,
    inheritsIdentity: settings.identities && !!recovered.identity,
    isNeeded: false,
    checkpoint: 0,
    uncommitted: 0,
    successor: null,
    isUrged: false,
    reads: [],
    round: 0,
    confirmed: {},
    lease: null,
    waiting: immutableMap(),
    pending: immutableMap(),
    batches: [],
    votesGranted: [],
    self,
    peers: othersIn(configurations.at(-1) as Configured, self),
    leader: null,
    hasty: false,
    hearsLeader: false,
    heardFrom: [],
    disks: null,
    electionTimeoutMs: settings.electionTimeoutMs[0],
    random,
    settings,
  };
}

/** Draws an election timeout (§5.2: randomised, so that split votes are rare and quickly resolved). */
export function drawElectionTimeout({ random, settings }: RaftContext): Partial<RaftContext> {
  const [shortest, longest] = settings.electionTimeoutMs;
  const [value, next] = nextRandom(random);
  return { random: next, electionTimeoutMs: shortest + Math.round(value * (longest - shortest)), hasty: false };
}

/**
 * Draws the wait of a follower whose leader is suspected: up to a third of the shortest election timeout, in milliseconds. Detectors suspect
 * at about the same time, so followers that started elections at once would split the votes.
 */
export function drawHaste({ random, settings }: RaftContext) {
  const [value, next] = nextRandom(random);
  return { delayMs: Math.round((value * settings.electionTimeoutMs[0]) / 3), change: { random: next, hasty: true } };
}
