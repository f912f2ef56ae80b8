import { knownIdentityIn, latestConfiguration } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import { bareHeartbeat } from '../flow.ts';
import { profileQuestion } from '../group.ts';
import { type DiskIdentity, drawIdentity, isOutdatedIdentity, nextIdentity } from '../identity.ts';
import { identityFieldOf, isSenderDiskRecognised, notifyOutdatedDisk } from '../recognition.ts';
import { act, guard, isCurrentTerm, isGrantedVote } from '../rules.ts';
import { preVoteRequest } from './pre-vote.ts';

// The rules by which servers recognise each other's disks (no paper). identity.ts explains the identities.

export const identityExtension = () =>
  ({
    guards: identityGuards,
    actions: identityActions,
    prepend: {
      on: {
        IdentityRefused: {
          guard: 'hasForgotten',
          target: '.follower',
          actions: ['takeNewIdentity', 'abdicate'],
          description: 'Its disk is older than what others remember of it: it is a server that they do not know',
        },
      },
      states: {
        candidate: {
          on: {
            RequestVoteReply: {
              guard: 'mayBeForOtherDisk',
              actions: ['noteIdentity', 'challengeVoter'],
              description: 'The vote may be for another disk with this address: ask the voter to confirm it',
            },
            PreVoteReply: { guard: 'confirmsVote', actions: 'countVote' },
          },
        },
        leader: {
          on: {
            AppendEntriesReply: { guard: 'isUnrecognised', actions: ['refuseIdentity', 'noteIdentity'] },
            InstallSnapshotReply: {
              guard: 'isUnrecognised',
              actions: ['refuseIdentity', 'noteIdentity', 'askForIdentity'],
            },
          },
        },
      },
    },
    append: {
      always: {
        guard: 'mayRenewIdentity',
        actions: 'renewIdentity',
        description: 'This start gets an identity of its own',
      },
    },
    insert: [
      {
        action: 'noteIdentity',
        on: ['RequestVoteReply', 'AppendEntriesReply'],
        before: ['countVote', 'recordMatch', 'goBack'],
      },
    ],
  }) as const satisfies RaftExtension;

const replies = ['AppendEntriesReply', 'InstallSnapshotReply'] as const;

/**
 * Returns the leader's disk identity if the configuration does not record it yet. Undefined if the leader has no
 * peers.
 */
export function unrecordedIdentity(server: RaftContext): DiskIdentity | undefined {
  const { self, peers, identity, settings } = server;
  if (!identity || !settings.identities || peers.length === 0) return undefined;
  const known = knownIdentityIn(latestConfiguration(server), self);
  return known === undefined || known?.starts === identity.starts ? undefined : identity;
}

/** Whether the latest committed configuration has this server's identity. */
function isIdentityCommitted({ identity, self, configurations, commitIndex }: RaftContext): boolean {
  const committed = configurations.findLast(({ index }) => index <= commitIndex);
  const known = committed && knownIdentityIn(committed, self);
  return !!known && known.id === identity?.id && known.starts === identity.starts && known.nonce === identity.nonce;
}

/** The `nextTerm` of a challenge, which is unique to this incarnation and this election. */
const challengedTerm = ({ currentTerm, challenge }: RaftContext): number => currentTerm + challenge;

const identityGuards = {
  /** The previous incarnation's identity is committed, so this incarnation may take the next identity. */
  mayRenewIdentity: guard((server) => server.inheritsIdentity && isIdentityCommitted(server)),
  /**
   * Whether a granted vote may be meant for this server's previous disk, which may have campaigned in the same term
   * with a newer log. False once this incarnation's identity is committed, because the current log is then the newer
   * one.
   */
  mayBeForOtherDisk: guard(
    'RequestVoteReply',
    (server, reply) =>
      server.challenge > 0 && isGrantedVote(server, reply) && (server.inheritsIdentity || !isIdentityCommitted(server)),
  ),
  confirmsVote: guard(
    'PreVoteReply',
    (server, reply) =>
      server.challenge > 0 && reply.nextTerm === challengedTerm(server) && isGrantedVote(server, reply),
  ),
  /** The members have recorded a later incarnation of this disk, so the disk is an old copy. */
  hasForgotten: guard('IdentityRefused', (server, { known }) =>
    isOutdatedIdentity(identityFieldOf(server).identity, known),
  ),
  isUnrecognised: guard(
    replies,
    (server, reply) =>
      isCurrentTerm(server, reply) && reply.from in server.matchIndex && !isSenderDiskRecognised(server, reply),
  ),
};

const identityActions = {
  renewIdentity: act((server) => {
    const [identity, random] = nextIdentity(server.identity as DiskIdentity, server.random);
    return { change: { identity, random, inheritsIdentity: false } };
  }),
  /** Records an identity that is not in the configuration yet: a member's first start, a restart, or a new disk. */
  noteIdentity: act([...replies, 'RequestVoteReply'], (server, reply) => {
    const { from, identity } = reply;
    const known = server.shown[from] ?? knownIdentityIn(latestConfiguration(server), from);
    if (!identity || known === undefined || isOutdatedIdentity(identity, known)) return {};
    if (known?.id === identity.id && known.starts === identity.starts) return {};
    const round = 'round' in reply ? reply.round : undefined;
    // A late reply with an old disk's identity must not overwrite the identity of its replacement.
    if (known && known.id !== identity.id && (round ?? 0) < server.diskRound) return {};
    return { change: { shown: { ...server.shown, [from]: identity } } };
  }),
  /** Asks the voter to confirm its vote for the current disk and log. The reply to a PreVote echoes `nextTerm`. */
  challengeVoter: act('RequestVoteReply', (server) => ({
    reply: { ...preVoteRequest(server).message, nextTerm: challengedTerm(server) },
  })),
  refuseIdentity: act(replies, notifyOutdatedDisk),
  /**
   * InstallSnapshotReply has no round number, so it may be stale. The answer to an empty AppendEntries shows which
   * disk the server has now.
   */
  askForIdentity: act('InstallSnapshotReply', ({ currentTerm: term, round }) => ({
    reply: { ...bareHeartbeat(term), round },
  })),
  /** The disk has lost earlier votes or entries, so the server must appear to the others as a new one. */
  takeNewIdentity: act((server) => {
    const [identity, random] = drawIdentity(server.random, true);
    return {
      change: { identity, random, inheritsIdentity: false },
      emit: { type: 'identityRefused' },
      // The peers ask back, and so learn of the new disk.
      ...(server.group && { send: { to: server.peers, message: profileQuestion(server) } }),
    };
  }),
};
