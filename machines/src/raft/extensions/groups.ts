import type { Address, Received } from '@synod/protocol';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import {
  isEmptyServer,
  isForeign,
  isForeignToLeader,
  isRecorded,
  mayFound,
  mustYield,
  profileOf,
  profileQuestion,
  profilesIn,
  rivalOf,
} from '../group.ts';
import { contradicts, marksOf } from '../marks.ts';
import type { AppendEntries, AskProfile, InstallSnapshot, Notice, PreVote, Profile, RequestVote } from '../messages.ts';
import { haveOtherFounders, type ServerProfile } from '../profile.ts';
import { awaitsPeers, isRecovering, isSuspended, showsLeader, withRival } from '../recovery.ts';
import { act, guard, seesHigherTerm } from '../rules.ts';
import { learnedSchemas } from './checks.ts';
import type { GroupState } from './safeguard-state.ts';

// A server takes part only in its own group (no paper). profile.ts explains the identity of a group.
// It is enough to refuse requests, because no server replies to a request that it refuses.

const refusal = {
  guard: 'isStranger',
  actions: 'askSender',
  description: 'The sender may belong to another group: ask what its disk holds',
} as const;

const refusals = {
  on: { RequestVote: refusal, AppendEntries: refusal, InstallSnapshot: refusal, Notice: refusal },
} as const;

const untilJoined = {
  guard: 'awaitsPeers',
  description: 'Most peers of this recovered group have not joined',
} as const;

const whileWaiting = {
  RegisterClient: { ...untilJoined, actions: 'refuseRequest' },
  ClientRequest: { ...untilJoined, actions: 'refuseRequest' },
  ClientRequests: { ...untilJoined, actions: 'refuseBatch' },
  ReadRequest: { ...untilJoined, actions: 'refuseRead' },
  ReadIndex: { ...untilJoined, actions: 'redirectRead' },
} as const;

export const groupExtension = () =>
  ({
    guards: groupGuards,
    actions: groupActions,
    prepend: {
      entry: ['askUnknownPeers', 'watchRival'],
      on: {
        PreVote: refusal,
        AskProfile: [{ guard: 'asksForGroups', actions: 'passQuestion' }, { actions: 'showProfile' }],
        'disk.vouched': { actions: 'noteVouching' },
        Profile: [
          {
            guard: 'showsRival',
            target: '.follower',
            actions: ['noteProfile', 'abdicate', 'watchRival'],
            description: 'The sender has data that this group would hide',
          },
          { actions: 'noteProfile' },
        ],
        'rival.met': {
          guard: 'isRecovering',
          target: '.follower',
          actions: ['noteRival', 'abdicate'],
          description: 'Another group has a leader, and the peers of this recovered one have not joined',
        },
        'rival.due': { actions: ['askUnknownPeers', 'watchRival'] },
      },
      states: {
        follower: refusals,
        preCandidate: refusals,
        candidate: refusals,
        leader: { on: { ...refusals.on, ...whileWaiting } },
      },
    },
    append: { states: { preCandidate: { entry: 'askUnknownPeers' }, candidate: { entry: 'askUnknownPeers' } } },
    insert: [
      { action: 'askUnknownPeers', on: ['electionTimeout'], after: ['abdicate'] },
      { action: 'shareSchemas', on: ['AppendEntriesReply'], after: ['goBack'] },
    ],
  }) as const satisfies RaftExtension;

/** The interval at which a server asks its rival, in milliseconds. */
const RIVAL_MS = 1_000;

/** Beyond this number of profiles, those of former members are dropped. */
const MAX_PROFILES = 64;

const requests = ['PreVote', 'RequestVote', 'AppendEntries', 'InstallSnapshot', 'Notice'] as const;
type Request = Received<PreVote | RequestVote | AppendEntries | InstallSnapshot | Notice>;

export function isStranger(server: RaftContext, request: Request): boolean {
  const { group, leader } = server;
  const { from } = request;
  const isVote = request.type === 'PreVote' || request.type === 'RequestVote';
  const profile = group?.profiles[from];
  const isLeader = leader === from && !profile?.isForked;
  if (!group || (isLeader && !isVote)) return false;
  if (group.hasOtherData || isSuspended(server)) return true;
  const isFounding = isVote && request.lastLogIndex === 0;
  // If an empty server answered two groups, both would record its disk.
  if (isEmptyServer(server) && !isFounding) return isForeignToLeader(server, from);
  if (!profile || (isVote && (request.identity?.id ?? null) !== profile.disk)) return true;
  if (isEmptyServer(server)) return !mayFound(server) || haveOtherFounders(profileOf(server), profile);
  return !isRecorded(server, from, profile) && (profile.holds === 'nothing' || isForeign(server, from, profile));
}

function profileIn(server: RaftContext, answer: Received<Profile>): ServerProfile {
  const { disk, holds, members, version, schemas } = answer;
  const profile = { disk, holds, members, version, ...(schemas && { schemas }) };
  const known = server.group?.profiles[answer.from];
  const isForked = contradicts(server, answer.marks) ?? (known?.isForked && known.disk === disk);
  return isForked && !isForeign(server, answer.from, profile) ? { ...profile, isForked } : profile;
}

function withProfile(server: RaftContext, peer: Address, profile: ServerProfile): GroupState {
  const known = profilesIn(server);
  const kept = known.length < MAX_PROFILES ? known : known.filter(([each]) => server.peers.includes(each));
  return { ...(server.group as GroupState), profiles: { ...Object.fromEntries(kept), [peer]: profile } };
}

/** A server remembers its rival across restarts, until that one shows another disk. */
function rivalChange(server: RaftContext): Pick<RaftContext, 'rival'> {
  const rival = isEmptyServer(server) ? undefined : rivalOf(server);
  const profile = rival && server.group?.profiles[rival];
  if (rival === server.rival?.server) return {};
  return { rival: rival && profile ? { server: rival, profile } : null };
}

/** The fields that change when a server gets a profile. */
function profileChange(server: RaftContext, answer: Received<Profile>) {
  const { from } = answer;
  const profile = profileIn(server, answer);
  const group = withProfile(server, from, profile);
  if (!isForeign(server, from, profile)) return { group, ...withRival(server, from, false) };
  return { group, ...(answer.hasLeader && withRival(server, from, true)) };
}

/** The servers that a recovering server asks regularly. Its peers learn of the recovery from that question. */
function watchedServers(server: RaftContext): readonly Address[] {
  const { recovery, peers } = server;
  if (!recovery) return [];
  const foreign = profilesIn(server).filter(([peer, profile]) => isForeign(server, peer, profile));
  return [...peers, ...recovery.former, ...recovery.rivals, ...foreign.map(([peer]) => peer)];
}

/** A server takes part in the recovery of a member of its group. */
function joinedRecovery(server: RaftContext, question: Received<AskProfile>) {
  const { from } = question;
  const recovery = { former: [], rivals: [] };
  const isNews = question.isRecovering && !server.recovery && isRecovering({ ...server, recovery });
  if (!isNews || !isRecorded(server, from, server.group?.profiles[from])) return {};
  return { change: { recovery }, ...rivalTimer };
}

const rivalTimer = { cancel: 'rival', set: { id: 'rival', delayMs: RIVAL_MS, event: { type: 'rival.due' } } } as const;

function profileMessage(server: RaftContext, receiver: Address): Profile {
  const schemas = server.schemas?.slice(0, server.schemas.indexOf(server.group?.schema ?? '') + 1);
  return {
    type: 'Profile',
    ...profileOf(server),
    ...marksOf(server),
    ...(schemas && { schemas }),
    hasLeader: showsLeader(server, receiver),
  };
}

const waitsToFound = (server: RaftContext): boolean =>
  isEmptyServer(server) && server.leader === null && !mayFound(server);

const groupGuards = {
  isStranger: guard(requests, isStranger),
  /**
   * A suspended server is a follower already, and so is an empty one that may not found a group. Frequent profiles
   * would keep restarting their timers, so that they never asked a silent peer again.
   */
  showsRival: guard(
    'Profile',
    (server, answer) =>
      !!server.group &&
      !isSuspended(server) &&
      !waitsToFound(server) &&
      mustYield({ ...server, ...profileChange(server, answer) }),
  ),
  asksForGroups: guard('AskProfile', (_, question) => question.asksForGroups === true),
  isRecovering: guard(isRecovering),
  awaitsPeers: guard((server, event) => awaitsPeers(server) && !seesHigherTerm(server, event)),
};

const groupActions = {
  /**
   * Asks its rival, and the peers whose disk is not known to be the recorded one.
   * A server does this when it starts, and while it has no leader.
   */
  askUnknownPeers: act((server) => {
    const { group, peers, rival } = server;
    const asked = rival && !peers.includes(rival.server) ? [...peers, rival.server] : peers;
    const unknown = group ? asked.filter((peer) => !isRecorded(server, peer, group.profiles[peer])) : [];
    const to = [...new Set([...unknown, ...watchedServers(server)])];
    return to.length > 0 ? { send: { to, message: profileQuestion(server) } } : {};
  }),
  askSender: act(requests, (server) => ({
    reply: profileQuestion(server),
  })),
  /** A follower that lacks entries may have a new disk. It learns the earlier schemas when it asks back. */
  shareSchemas: act('AppendEntriesReply', (server) => (server.schemas ? { reply: profileQuestion(server) } : {})),
  showProfile: act('AskProfile', (server, question) => ({
    ...joinedRecovery(server, question),
    reply: { ...profileMessage(server, question.from), ...(server.group && { asksBack: true }) },
  })),
  /** Only the embedder knows the other groups of this node. */
  passQuestion: act('AskProfile', (_, { from }) => ({ emit: { type: 'groupsAsked', from } })),
  noteVouching: act('disk.vouched', ({ group }, { isVouchedFor }) =>
    group ? { change: { group: { ...group, isVouchedFor } } } : {},
  ),
  /** A voter refuses a candidate whose present profile it lacks, and a successor has no pre-vote to show it. */
  announceProfile: act((server) => ({
    send: server.group ? server.peers.map((to) => ({ to, message: profileMessage(server, to) })) : [],
  })),
  noteProfile: act('Profile', (server, answer) => {
    if (!server.group) return {};
    const { from } = answer;
    const profile = profileIn(server, answer);
    const change = profileChange(server, answer);
    return {
      change: { ...change, ...rivalChange({ ...server, ...change }), ...learnedSchemas(server, profile) },
      ...(answer.asksBack && { reply: profileMessage(server, from) }),
      emit: isForeign(server, from, profile) ? { type: 'groupRefused', server: from } : [],
    };
  }),
  noteRival: act('rival.met', (server, event) => ({ change: withRival(server, event.server, true) })),
  /**
   * A server that follows a leader has no election timeouts, so it would not learn that its rival has got an empty
   * disk. The same timer ends a recovery.
   */
  watchRival: act((server) => ({
    ...((server.rival || isRecovering(server)) && rivalTimer),
    ...(server.recovery && !isRecovering(server) && { change: { recovery: null } }),
  })),
};
