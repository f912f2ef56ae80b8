import type { Address } from '@synod/protocol';
import type { StateMachine } from '../../_shared/replicated/index.ts';
import {
  addressesIn,
  type Configuration,
  isVoterIn,
  knownIdentityIn,
  latestConfiguration,
  otherServersIn,
} from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import { timeOf } from '../events.ts';
import type { RaftExtension } from '../extend.ts';
import { cannotApply, mustYield, profileQuestion, requiredVersion, votersBelow } from '../group.ts';
import { type DiskIdentity, isSameDisk } from '../identity.ts';
import { configurationsAfter, isUpToDate, lastIndex, termAt } from '../log.ts';
import type { ChangeMembersReply, Entry } from '../messages.ts';
import type { ProgressState } from '../progress.ts';
import { identityFieldOf, isSenderDiskRecognised } from '../recognition.ts';
import { waitingField } from '../recovery.ts';
import { act, guard } from '../rules.ts';
import { sendAppendEntries } from '../sending.ts';
import { unrecordedIdentity } from './identities.ts';
import { acknowledgeOwnWrite } from './parallel-writes.ts';

// Membership changes by joint consensus (§6), with learners (dissertation §4.2.1).
// The rules about disks are in identities.ts.

const stayFollower = { guard: 'mayNotStand', target: 'follower', actions: 'abdicate' } as const;

export const memberExtension = (stateMachine: StateMachine) =>
  ({
    guards: membershipGuards(),
    actions: membershipActions(stateMachine),
    prepend: {
      on: { ChangeMembers: { actions: 'redirectChange' } },
      states: {
        follower: {
          after: {
            electionTimeout: { ...stayFollower, reenter: true, description: 'It may not stand for election (§6)' },
          },
        },
        candidate: { after: { electionTimeout: stayFollower } },
        leader: {
          always: [
            {
              guard: 'mayReconfigure',
              actions: ['reconfigure', 'advanceCommitIndex'],
              description: 'C_old,new is committed, a learner has caught up, or a server has another disk (§6)',
            },
            {
              guard: 'isRemoved',
              target: 'follower',
              actions: ['leaveToOthers', 'abdicate'],
              description: 'The leader is not in C_new, which is committed: step down (§6)',
            },
          ],
          on: {
            ChangeMembers: [
              {
                guard: 'asksForVersion',
                actions: ['raiseVersion', 'advanceCommitIndex'],
                description: 'A new version takes effect once all voters have it',
              },
              { actions: ['changeMembers', 'advanceCommitIndex'], description: 'C_old,new first (§6)' },
            ],
          },
        },
      },
    },
    insert: [{ action: 'noteCandidate', on: ['RequestVote', 'PreVote'], after: ['refuseVote', 'replyPreVote'] }],
  }) as const satisfies RaftExtension;

const isEmpty = (record: object): boolean => {
  for (const _ in record) return false;
  return true;
};

/** Whether the next configuration may follow: the current one is committed. */
const isSettled = (server: RaftContext): boolean => latestConfiguration(server).index <= server.commitIndex;

/** During a transfer, a new entry could cost the successor its election (dissertation §3.10). */
const mayAppend = (server: RaftContext): boolean => isSettled(server) && server.successor === null;

/**
 * Dissertation §4.2.1: whether a learner has the latest configuration, and all entries up to the leader's last quorum
 * check.
 */
const hasCaughtUp = (server: RaftContext, learner: Address): boolean =>
  (server.matchIndex[learner] ?? 0) >= Math.max(latestConfiguration(server).index, server.checkpoint);

/**
 * Updates the members with their reported identities. Members with a new disk become learners, and learners that have
 * caught up become voters.
 */
function revised(server: RaftContext, isReady: typeof hasCaughtUp): Configuration {
  const present = latestConfiguration(server);
  const { voters, learners } = present;
  const next: Record<'voters' | 'learners', Record<Address, DiskIdentity | null>> = { voters: {}, learners: {} };
  for (const member of addressesIn({ ...voters, ...learners })) {
    const known = knownIdentityIn(present, member) as DiskIdentity | null;
    const identity = (member === server.self ? unrecordedIdentity(server) : server.shown[member]) ?? known;
    const votes = isSameDisk(known, identity) && (member in voters || isReady(server, member));
    next[votes ? 'voters' : 'learners'][member] = identity;
  }
  return next;
}

/** Returns the joint configuration C_old,new if `next` changes the set of voters, otherwise `next` (§6). */
function jointly({ voters: oldVoters }: Configuration, next: Configuration): Configuration {
  const isSame = addressesIn({ ...oldVoters, ...next.voters }).every(
    (server) => server in oldVoters && server in next.voters,
  );
  return isSame ? next : { ...next, oldVoters };
}

/**
 * Computes the next configuration. Added servers become learners first. Removals wait until all added servers are
 * voters.
 */
function changed(before: Configuration, add: readonly Address[], remove: readonly Address[]): Configuration {
  const { voters, learners } = before;
  const missing = add.filter((server) => !(server in voters));
  if (missing.length > 0) {
    const added = missing.filter((server) => !(server in learners)).map((server) => [server, null]);
    return { voters, learners: { ...learners, ...Object.fromEntries(added) } };
  }
  const without = (members: object) =>
    Object.fromEntries(Object.entries(members).filter(([each]) => !isIn(remove, each)));
  return { voters: without(voters), learners: without(learners) };
}

const isIn = (list: readonly string[], item: string): boolean => list.includes(item);

const sizeOf = ({ voters, learners }: Configuration): number => addressesIn({ ...voters, ...learners }).length;

/** Whether the configuration, its data and its code let this server stand for election. */
export function isEligibleCandidate(server: RaftContext): boolean {
  const { self, isNeeded } = server;
  const configuration = latestConfiguration(server);
  if (mustYield(server) || (cannotApply(server) && !isNeeded)) return false;
  if (knownIdentityIn(configuration, self) === undefined) return isNeeded;
  return (
    (isNeeded || isVoterIn(configuration, self)) &&
    isSenderDiskRecognised(server, { from: self, ...identityFieldOf(server) })
  );
}

/** `isReady` says when a learner becomes a voter. */
export const membershipGuards = (isReady = hasCaughtUp) => ({
  /**
   * Whether this server is barred from starting an election. It must have no active lease grant, and be a voter with
   * a recognised disk identity. A learner or removed server may campaign only if a candidate has needed its vote
   * (dissertation §4.2.2).
   */
  mayNotStand: guard((server) => server.promisedMs > 0 || !isEligibleCandidate(server)),
  asksForVersion: guard('ChangeMembers', (_, { version }) => version !== undefined),
  mayReconfigure: guard((server) => {
    const { oldVoters, learners } = latestConfiguration(server);
    const isDue =
      oldVoters ||
      !isEmpty(server.shown) ||
      unrecordedIdentity(server) ||
      addressesIn(learners).some((each) => isReady(server, each));
    return !!isDue && mayAppend(server);
  }),
  /**
   * §6: a leader that is not in C_new steps down once C_new is committed. A leader that was elected as a non-voter
   * first commits an entry of its term, which replicates its log.
   */
  isRemoved: guard(
    (server) =>
      isSettled(server) &&
      !isVoterIn(latestConfiguration(server), server.self) &&
      termAt(server.log, server.commitIndex) === server.currentTerm,
  ),
});

export const membershipActions = (stateMachine: StateMachine, isReady = hasCaughtUp, outdatedVoters = votersBelow) => {
  /** Appends a configuration to the log, and uses it at once (§6). Removed servers get one last AppendEntries. */
  const enter = (server: RaftContext, next: Configuration, at: number) => {
    const { self, currentTerm: term, nextIndex, matchIndex, lease, round } = server;
    const before = latestConfiguration(server);
    const version = next.version ?? before.version;
    const entry: Entry = {
      kind: 'configuration',
      term,
      ...next,
      ...(version && { version }),
      ...waitingField(before, next),
    };
    const log = server.log.append([entry]);
    const peers = otherServersIn(next, self);
    const isKnown = (peer: Address) =>
      peer in nextIndex && isSameDisk(knownIdentityIn(before, peer), knownIdentityIn(next, peer));
    const each = <T>(has: (peer: Address) => T) => Object.fromEntries(peers.map((peer) => [peer, has(peer)]));
    const known = <T>(record: Readonly<Record<Address, T>>) =>
      Object.fromEntries(peers.flatMap((peer) => (isKnown(peer) && peer in record ? [[peer, record[peer] as T]] : [])));
    const change = {
      log,
      configurations: configurationsAfter(server, lastIndex(server.log), [entry]),
      peers,
      shown: {},
      // Reset the replication state of a peer whose disk has changed.
      nextIndex: each((peer) => (isKnown(peer) ? (nextIndex[peer] as number) : lastIndex(log))),
      matchIndex: each((peer) => (isKnown(peer) ? (matchIndex[peer] as number) : 0)),
      progress: { ...each((): ProgressState => 'replicate'), ...known(server.progress) },
      installing: known(server.installing),
      flows: known(server.flows),
      confirmed: known(server.confirmed),
      lease: lease === null || lease === 'givenUp' ? lease : { ...lease, until: known(lease.until) },
      ...(peers.some((peer) => peer in nextIndex && !isKnown(peer)) && { round: round + 1, diskRound: round + 1 }),
    };
    const leaving = server.peers.filter((peer) => !peers.includes(peer));
    const farewell = sendAppendEntries(
      stateMachine,
      { ...server, log, configurations: change.configurations },
      leaving,
      at,
    );
    const sent = sendAppendEntries(stateMachine, { ...server, ...change }, peers, at);
    return {
      change: { ...change, ...sent.change },
      send: [...farewell.send, ...sent.send, ...acknowledgeOwnWrite({ ...server, log })],
    };
  };

  return {
    /** Appends C_new once C_old,new is committed; else a configuration with new identities and promoted learners. */
    reconfigure: act((server, event) => {
      const present = latestConfiguration(server);
      const { voters, learners } = present;
      const next = present.oldVoters ? { voters, learners } : jointly(present, revised(server, isReady));
      return enter(server, next, timeOf(event));
    }),

    /** Takes the next step of a change of members. The client repeats its request until the change is complete. */
    changeMembers: act('ChangeMembers', (server, { add, remove, at }) => {
      const reply = (status: 'OK' | 'PENDING' | 'INVALID'): ChangeMembersReply => ({
        type: 'ChangeMembersReply',
        status,
      });
      const present = latestConfiguration(server);
      const next = changed(present, add, remove);
      if (isEmpty(next.voters) || add.some((each) => remove.includes(each))) return { reply: reply('INVALID') };
      const isChange = sizeOf(next) !== sizeOf(present);
      const isFree = mayAppend(server) && !present.oldVoters;
      if (!isChange) {
        const isDone = isFree && add.every((each) => each in present.voters);
        return { reply: reply(isDone ? 'OK' : 'PENDING') };
      }
      return { ...(isFree && enter(server, jointly(present, next), at)), reply: reply('PENDING') };
    }),
    /** Appends a configuration with a higher version. The client repeats its request until that is committed. */
    raiseVersion: act('ChangeMembers', (server, { version = 1, at }) => {
      const { voters, oldVoters, learners } = latestConfiguration(server);
      const isRaised = requiredVersion(server) >= version;
      const reply = { type: 'ChangeMembersReply', status: isRaised && isSettled(server) ? 'OK' : 'PENDING' } as const;
      if (isRaised || oldVoters || !mayAppend(server)) return { reply };
      const outdated = outdatedVoters(server, version);
      if (outdated.length === 0) return { ...enter(server, { voters, learners, version }, at), reply };
      return { send: { to: outdated.filter((each) => each !== server.self), message: profileQuestion(server) }, reply };
    }),
    redirectChange: act('ChangeMembers', ({ leader: leaderHint }) => ({
      reply: { type: 'ChangeMembersReply', status: 'NOT_LEADER', leaderHint },
    })),

    /**
     * Sets `isNeeded` if this server is a non-voter and the candidate's log is behind. The candidate's configuration
     * still counts this server as a voter, so perhaps no voter can win without it. This server must then lead until
     * the voters have its log. The same holds for a voter whose code cannot apply its log.
     */
    noteCandidate: act(['PreVote', 'RequestVote'], (server, { lastLogIndex, lastLogTerm }) => {
      const configuration = latestConfiguration(server);
      const isVoterOrNew =
        (isVoterIn(configuration, server.self) && !cannotApply(server)) || isEmpty(configuration.voters);
      return isVoterOrNew || isUpToDate(server.log, lastLogIndex, lastLogTerm) ? {} : { change: { isNeeded: true } };
    }),
  };
};
