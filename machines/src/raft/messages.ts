import * as v from 'valibot';
import {
  type ClientReplies,
  type ClientReply,
  command,
  commandCheck,
  countSchema,
  forwardedObject,
  noop,
  type RegisterClientReply,
  session,
  snapshotPart,
} from '../_shared/replicated/index.ts';
import { address, members } from './configuration.ts';
import { identity } from './identity.ts';
import { profileFields } from './profile.ts';

const { kind, ...fields } = command.entries;

/** In a command's entry: the version of the leader's state machine. Default 1. */
const version = v.exactOptional(countSchema);
const configuration = {
  voters: members,
  oldVoters: v.exactOptional(members),
  learners: members,
  version,
  awaitsPeers: v.exactOptional(v.literal(true)),
};

/**
 * The error that `apply` threw in the leader's trial run, or null if it succeeded.
 * The field is absent without a trial run.
 */
const error = v.exactOptional(v.nullable(v.string()));

/** A hash of the leader's state after the entry, with which a server tests its code. */
const hash = v.exactOptional(v.string());

/** Which disk the sender has, so that a second vote of a server that lost its disk does not count. */
const shown = { identity: v.exactOptional(identity) };

/** An entry of the replicated log, with the term in which the leader received it. */
export const entry = v.variant('kind', [
  /** Commands come first: the kinds are tried in this order, and most entries are commands. */
  forwardedObject({ kind, term: countSchema, ...fields, error, version, check: v.exactOptional(commandCheck), hash }),
  /**
   * The first entry of a leader's term (§8 of the paper).
   * It commits entries of earlier terms and shows how far the log is committed.
   * A later one carries a hash that was too costly for the commands before it.
   */
  forwardedObject({ ...noop.entries, term: countSchema, hash }),
  forwardedObject({ kind: session.entries.kind, term: countSchema, owner: session.entries.owner }),
  /** A cluster configuration (§6). */
  forwardedObject({ kind: v.literal('configuration'), term: countSchema, ...configuration }),
]);
export type Entry = v.InferOutput<typeof entry>;

/**
 * RequestVote RPC, arguments: candidate → voters (figure 2, §5.2, §5.4.1).
 * `candidateId` is the envelope's `from`, which a sender cannot forge.
 */
export const requestVote = v.object({
  type: v.literal('RequestVote'),
  term: countSchema,
  lastLogIndex: countSchema,
  lastLogTerm: countSchema,
  /** The leader itself has asked for this election, so that nobody disregards it (dissertation §4.2.3). */
  isTransfer: v.exactOptional(v.literal(true)),
  ...shown,
});

/** TimeoutNow: leader → the server that is to take over (dissertation §3.10). It starts an election at once. */
export const timeoutNow = v.object({ type: v.literal('TimeoutNow'), term: countSchema });

/** RequestVote RPC, results: any → candidate (figure 2). */
export const requestVoteReply = v.object({
  type: v.literal('RequestVoteReply'),
  term: countSchema,
  voteGranted: v.boolean(),
  ...shown,
});

/**
 * PreVote RPC, arguments: pre-candidate → voters (dissertation §9.6).
 * Would the receiver vote for the sender in `nextTerm`? The field is not called `term`, because nobody adopts it.
 */
export const preVote = v.object({
  type: v.literal('PreVote'),
  nextTerm: countSchema,
  lastLogIndex: countSchema,
  lastLogTerm: countSchema,
  ...shown,
});

/** PreVote RPC, results: any → pre-candidate (dissertation §9.6). */
export const preVoteReply = v.object({
  type: v.literal('PreVoteReply'),
  term: countSchema,
  nextTerm: countSchema,
  voteGranted: v.boolean(),
  ...shown,
});

/**
 * AppendEntries RPC, arguments: leader → followers (figure 2, §5.2, §5.3). Without entries, a heartbeat.
 * `leaderId` is `from`.
 */
export const appendEntries = v.object({
  type: v.literal('AppendEntries'),
  term: countSchema,
  prevLogIndex: countSchema,
  prevLogTerm: countSchema,
  entries: v.array(entry),
  leaderCommit: countSchema,
  /** A leader that has reads to answer numbers its rounds, and the reply repeats the number (dissertation §6.4). */
  round: v.exactOptional(countSchema),
});

/**
 * AppendEntries RPC, results: any → leader (figure 2). Unlike an RPC result, a message does not identify its request,
 * so it repeats `prevLogIndex`. On success, `matchIndex` is the index up to which the logs match. On failure, it
 * carries the conflict of §5.3: the term of the conflicting entry, if there is one, and the first index of that term.
 */
export const appendEntriesReply = v.variant('success', [
  v.object({
    type: v.literal('AppendEntriesReply'),
    term: countSchema,
    success: v.literal(true),
    prevLogIndex: countSchema,
    matchIndex: countSchema,
    round: v.exactOptional(countSchema),
    /** The follower's data directory, if its disk is full. */
    fullDisk: v.exactOptional(v.string()),
    ...shown,
  }),
  v.object({
    type: v.literal('AppendEntriesReply'),
    term: countSchema,
    success: v.literal(false),
    prevLogIndex: countSchema,
    conflictTerm: v.nullable(countSchema),
    conflictIndex: countSchema,
    round: v.exactOptional(countSchema),
    ...shown,
  }),
]);

/** Notice: leader → follower (no paper). The leader's next message is large, and may take `ms` to arrive. */
export const notice = v.object({ type: v.literal('Notice'), term: countSchema, ms: countSchema });

/**
 * LeaseGranted: follower → leader (dissertation §6.4.1).
 * The follower has heard `round`, and votes for no other leader for `forMs` from then on.
 */
export const leaseGranted = v.object({
  type: v.literal('LeaseGranted'),
  term: countSchema,
  round: countSchema,
  forMs: v.pipe(v.number(), v.finite(), v.minValue(0)),
  ...shown,
});

/**
 * ReadRequest: client → any server (dissertation §6.4). The client is about to read the server's own copy of the state.
 */
export const readRequest = v.object({ type: v.literal('ReadRequest') });

/**
 * ReadReply: server → client (dissertation §6.4).
 * The server has applied all that was committed when it was asked, and `index` entries in all.
 */
export const readReply = v.variant('status', [
  v.object({ type: v.literal('ReadReply'), status: v.literal('OK'), index: countSchema }),
  v.object({ type: v.literal('ReadReply'), status: v.literal('NOT_LEADER'), leaderHint: v.nullable(address) }),
]);

/** ReadIndex: server → leader (dissertation §6.4). It asks for the read index on behalf of `client`. */
export const readIndex = v.object({ type: v.literal('ReadIndex'), term: countSchema, client: address, ...shown });

/** ReadIndexReply: leader → server (dissertation §6.4). `indexTerm`: the term of the entry at `index`. */
export const readIndexReply = v.object({
  type: v.literal('ReadIndexReply'),
  client: address,
  index: countSchema,
  indexTerm: countSchema,
});

/**
 * InstallSnapshot RPC, arguments: leader → a follower that lacks entries which the leader has compacted (figure 13).
 * One message carries one part; `offset` counts parts, not bytes.
 */
export const installSnapshot = (state: v.GenericSchema) =>
  v.object({
    type: v.literal('InstallSnapshot'),
    term: countSchema,
    lastIncludedIndex: v.pipe(countSchema, v.minValue(1)),
    lastIncludedTerm: countSchema,
    /** The latest configuration up to `lastIncludedIndex`, and the index of its entry (dissertation figure 5.3). */
    lastConfig: forwardedObject({ index: countSchema, ...configuration }),
    offset: countSchema,
    data: snapshotPart(state),
    done: v.boolean(),
  });

/**
 * InstallSnapshot RPC, results: follower → leader (figure 13).
 * `offset` is the part that the follower needs next; `done`: it needs none.
 */
export const installSnapshotReply = v.object({
  type: v.literal('InstallSnapshotReply'),
  term: countSchema,
  lastIncludedIndex: countSchema,
  offset: countSchema,
  done: v.boolean(),
  ...shown,
});

/** RequestSnapshot: follower → leader (no paper). It asks for a snapshot of `source`, at `index` or later. */
export const requestSnapshot = v.object({
  type: v.literal('RequestSnapshot'),
  term: countSchema,
  source: address,
  index: countSchema,
  ...shown,
});

/**
 * IdentityRefused: any → a server whose disk is older (no paper).
 * The others remember the start that is `known`, and it does not.
 */
export const identityRefused = v.object({ type: v.literal('IdentityRefused'), known: identity });

/**
 * AskProfile: any → any server (no paper). It asks what the receiver's disk holds.
 * With `isRecovering`, the sender's group was recovered, and still waits for its peers.
 * With `asksForGroups`, the receiver's embedder answers, with the names of all groups on that disk.
 */
export const askProfile = v.object({
  type: v.literal('AskProfile'),
  isRecovering: v.exactOptional(v.literal(true)),
  asksForGroups: v.exactOptional(v.literal(true)),
});

/**
 * Profile: any → any server (no paper). It answers AskProfile, and precedes a successor's RequestVote.
 * With `asksBack`, the receiver answers with its own profile.
 */
export const profile = v.object({
  type: v.literal('Profile'),
  ...profileFields,
  marks: v.exactOptional(v.array(v.object({ index: countSchema, term: countSchema, summary: v.string() }))),
  /** Whether the sender's group has a leader. */
  hasLeader: v.boolean(),
  asksBack: v.exactOptional(v.literal(true)),
});

/**
 * ChangeMembers RPC, arguments: anyone → leader (§6, dissertation figure 4.1).
 * It stands for AddServer and RemoveServer. The client repeats it until the answer is `OK`.
 */
export const changeMembers = v.object({
  type: v.literal('ChangeMembers'),
  add: v.pipe(v.array(address), v.readonly()),
  remove: v.pipe(v.array(address), v.readonly()),
  /** In place of a change of members: the version of the state machine that all members must have from now on. */
  version,
});

/**
 * ChangeMembers RPC, results: leader → requester (§6, dissertation figure 4.1).
 * `OK`: all of `add` vote and none of `remove` is a member, which is committed.
 */
export const changeMembersReply = v.variant('status', [
  v.object({ type: v.literal('ChangeMembersReply'), status: v.picklist(['OK', 'PENDING', 'INVALID']) }),
  v.object({
    type: v.literal('ChangeMembersReply'),
    status: v.literal('NOT_LEADER'),
    leaderHint: v.nullable(address),
  }),
]);

export type LeaseGranted = v.InferOutput<typeof leaseGranted>;
export type ReadRequest = v.InferOutput<typeof readRequest>;
/** The answer to a `ReadRequest`. */
export type ReadReply = v.InferOutput<typeof readReply>;
export type ReadIndex = v.InferOutput<typeof readIndex>;
export type ReadIndexReply = v.InferOutput<typeof readIndexReply>;
export type IdentityRefused = v.InferOutput<typeof identityRefused>;
export type Notice = v.InferOutput<typeof notice>;
export type AskProfile = v.InferOutput<typeof askProfile>;
export type Profile = v.InferOutput<typeof profile>;
export type ChangeMembers = v.InferOutput<typeof changeMembers>;
/** The answer to a request that changes the cluster's members. */
export type ChangeMembersReply = v.InferOutput<typeof changeMembersReply>;
export type InstallSnapshot = v.InferOutput<ReturnType<typeof installSnapshot>>;
export type InstallSnapshotReply = v.InferOutput<typeof installSnapshotReply>;
export type RequestSnapshot = v.InferOutput<typeof requestSnapshot>;
export type RequestVote = v.InferOutput<typeof requestVote>;
export type RequestVoteReply = v.InferOutput<typeof requestVoteReply>;
export type TimeoutNow = v.InferOutput<typeof timeoutNow>;
export type PreVote = v.InferOutput<typeof preVote>;
export type PreVoteReply = v.InferOutput<typeof preVoteReply>;
export type AppendEntries = v.InferOutput<typeof appendEntries>;
export type AppendEntriesReply = v.InferOutput<typeof appendEntriesReply>;
/** The messages that a server sends. */
export type RaftMessage =
  | PreVote
  | PreVoteReply
  | RequestVote
  | RequestVoteReply
  | TimeoutNow
  | AppendEntries
  | AppendEntriesReply
  | InstallSnapshot
  | InstallSnapshotReply
  | RequestSnapshot
  | LeaseGranted
  | ReadReply
  | ReadIndex
  | ReadIndexReply
  | IdentityRefused
  | Notice
  | AskProfile
  | Profile
  | ChangeMembersReply
  | RegisterClientReply
  | ClientReply
  | ClientReplies;
