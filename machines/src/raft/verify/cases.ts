import { Sequence } from '@synod/protocol';
import type { Cases } from '@synod/protocol/internal/verify';
import { bareHeartbeat, notice } from '../flow.ts';

/**
 * A cluster of one. It is its own majority (§5.2), so it leads after one timeout and short tests reach the rules of
 * leaders.
 */
const alone = { self: 'raft@n1', seed: 1, peers: [] };

/** The input of a leader whose no-op also commits a recovered entry. Applying the two entries takes two steps. */
const appliesInSlices = {
  ...alone,
  maxApplied: 1,
  recovered: { currentTerm: 1, log: Sequence.from([{ kind: 'noop', term: 1 }]) },
};

const client = 'client@c1';

const identity = { id: 1, starts: 1, nonce: 1 };
const otherDisk = { id: 2, starts: 1, nonce: 2 };

/** The recovered durable state of a sole voter. Its configuration also has a learner, and both disk identities. */
const recovered = {
  identity,
  configurations: [{ index: 0, voters: { 'raft@n1': identity }, learners: { 'raft@n2': identity } }],
};

const withLog = { identity, currentTerm: 1, log: Sequence.from([{ kind: 'noop', term: 1 }]) };
const withPeer = {
  ...withLog,
  configurations: [{ index: 0, voters: { 'raft@n1': identity, 'raft@n2': null }, learners: {} }],
};

const fromStranger = { from: 'raft@n9', term: 0 };
const profile = { type: 'Profile', from: 'raft@n2', disk: 2, members: {}, version: 1, hasLeader: false };

const fromOtherDisk = { from: 'raft@n2', term: 1, identity: otherDisk };

export const serverCases: Cases = {
  inputs: [
    alone,
    { ...alone, leases: { clockDriftBound: 1.1 }, snapshotBytes: 1 },
    // This leader refuses every request.
    { ...alone, maxUncommittedBytes: 0 },
    // Entries stay uncommitted until this leader gets its own reply.
    { ...alone, writesInParallel: true },
    { ...alone, recovered },
    appliesInSlices,
    { ...alone, recovered: withLog, safeguards: { version: 2 } },
    // This leader of a recovered group waits for its learner.
    { ...alone, recovered: { identity, configurations: [{ ...recovered.configurations[0], awaitsPeers: true }] } },
    // This server stays a pre-candidate, and the next one a candidate.
    { ...alone, recovered: withPeer, safeguards: {} },
    { ...alone, recovered: withPeer, safeguards: {}, preVote: false },
    { ...alone, recovered: { ...withLog, recovery: { former: ['raft@n2'], rivals: [] } }, safeguards: {} },
  ],
  events: [
    { type: 'AskProfile', from: 'raft@n2' },
    { type: 'PreVote', from: 'raft@n9', nextTerm: 1, lastLogIndex: 0, lastLogTerm: 0 },
    { ...profile, holds: 'nothing' },
    { ...profile, holds: 'other data' },
    { type: 'rival.met', server: 'raft@n2' },
    { type: 'RequestVote', ...fromStranger, lastLogIndex: 0, lastLogTerm: 0 },
    { ...bareHeartbeat(0), ...fromStranger },
    { ...notice(0, 1_000), ...fromStranger },
    { type: 'ChangeMembers', from: client, add: [], remove: [], version: 2 },
    { type: 'ReadIndex', from: 'raft@n2', term: 1, client },
    { type: 'ReadIndexReply', from: 'raft@n2', client, index: 0, indexTerm: 0 },
    {
      type: 'ClientRequest',
      from: client,
      clientId: 2,
      sequenceNum: 1,
      answeredBelow: 0,
      command: { type: 'read', key: 'x' },
    },
    { type: 'AppendEntriesReply', from: 'raft@n1', term: 1, success: true, prevLogIndex: 1, matchIndex: 1 },
    { type: 'AppendEntriesReply', ...fromOtherDisk, success: true, prevLogIndex: 0, matchIndex: 0 },
    { type: 'InstallSnapshotReply', ...fromOtherDisk, lastIncludedIndex: 1, offset: 0, done: false },
    { type: 'IdentityRefused', from: 'raft@n2', known: { ...identity, starts: 3 } },
  ],
};

export const figure2Cases: Cases = { inputs: [alone, appliesInSlices] };
