import type { Address } from '@synod/protocol';
import { addressesIn, type Configuration, knownIdentityIn, latestConfiguration } from './configuration.ts';
import type { RaftContext } from './context.ts';
import { lastIndex } from './log.ts';
import type { AskProfile } from './messages.ts';
import { areForeign, type ServerProfile } from './profile.ts';
import { identityFieldOf, isVoter } from './recognition.ts';
import { isRecovering, isSuspended, lacksRecoveredDisk } from './recovery.ts';

// The rules by which a server with the input `safeguards` judges the profiles of other servers.

export const isEmptyServer = ({ log }: RaftContext): boolean => lastIndex(log) === 0;

/**
 * Whether the server's own log counts its present disk as a voter:
 * in each configuration from the last committed one on, and in both halves of a joint one.
 */
export function hasVote(server: RaftContext): boolean {
  const { self, configurations, commitIndex } = server;
  const committed = configurations.findLastIndex(({ index }) => index <= commitIndex);
  const votesIn = ({ voters, oldVoters = voters }: Configuration) => self in voters && self in oldVoters;
  const isKnown = !isEmptyServer(server) && isVoter(server, { from: self, ...identityFieldOf(server) });
  return isKnown && configurations.slice(Math.max(0, committed)).every(votesIn);
}

export function profileOf(server: RaftContext): ServerProfile {
  const { self, log, group } = server;
  const configuration = latestConfiguration(server);
  const { voters, oldVoters, learners } = configuration;
  const disk = identityFieldOf(server).identity?.id ?? null;
  const servers = addressesIn({ ...voters, ...oldVoters, ...learners });
  const members = Object.fromEntries(servers.map((each) => [each, knownIdentityIn(configuration, each)?.id ?? null]));
  // A server without peers does not record its disk.
  if (addressesIn(voters).join() === self) members[self] ??= disk;
  const inLog = isEmptyServer(server) ? 'nothing' : log.start > 0 ? 'snapshot' : 'entries';
  const version = server.unapplied ? 0 : (group?.version ?? 1);
  return { disk, holds: group?.hasOtherData ? 'other data' : inLog, members, version };
}

export const profileQuestion = (server: RaftContext): AskProfile => ({
  type: 'AskProfile',
  ...(isRecovering(server) && { isRecovering: true }),
});

/** Whether the configuration records the disk that a profile shows, and the logs have not forked. */
export const isRecorded = (server: RaftContext, peer: Address, profile: ServerProfile | undefined): boolean =>
  profile !== undefined && !profile.isForked && knownIdentityIn(latestConfiguration(server), peer)?.id === profile.disk;

export function isForeign(server: RaftContext, peer: Address, profile: ServerProfile): boolean {
  const own = profileOf(server);
  return areForeign(server.self, own, peer, profile) || lacksRecoveredDisk(server, own, profile);
}

/** Whether `peer` belongs to another group than the leader that this server follows. */
export function isForeignToLeader({ group, leader }: RaftContext, peer: Address): boolean {
  const leading = leader && group?.profiles[leader];
  const other = group?.profiles[peer];
  return !!leader && !!leading && !!other && areForeign(leader, leading, peer, other);
}

/**
 * Whether a leader may send its log to `peer`. A disk changes only with a restart, and each server asks anew after its
 * start. So of any two servers, at least one knows the present disk of the other.
 */
export function maySendTo(server: RaftContext, peer: Address): boolean {
  if (!server.group) return true;
  const profile = server.group.profiles[peer];
  return profile !== undefined && (isRecorded(server, peer, profile) || !isForeign(server, peer, profile));
}

export const profilesIn = ({ group }: RaftContext) =>
  Object.entries(group?.profiles ?? {}) as [Address, ServerProfile][];

/**
 * A server of another group that this server must yield to, because the founders of its own group may have overlooked
 * that group. There are two signs of this: a founder has never taken part, or a server that is no member knows an
 * earlier disk of this founder.
 * Without them, a stray server cannot stop a group.
 */
export function rivalOf(server: RaftContext): Address | undefined {
  const { self, peers, identity } = server;
  const { voters } = latestConfiguration(server);
  const lacksFounder = addressesIn(voters).some((voter) => voter !== self && voters[voter] === null);
  const isRival = ([peer, profile]: [Address, ServerProfile]) => {
    const isOverlooked = lacksFounder && (voters[peer] === null || self in profile.members);
    const knowsEarlierDisk = !identity?.joined && !peers.includes(peer) && typeof profile.members[self] === 'number';
    return (isOverlooked || knowsEarlierDisk) && isForeign(server, peer, profile);
  };
  return profilesIn(server).find(isRival)?.[0];
}

/** The founders that have not answered this server since its start. */
export const silentFounders = ({ peers, group }: RaftContext): readonly Address[] =>
  peers.filter((peer) => !group?.profiles[peer]);

/**
 * Whether an empty server may take part in founding a group: no server has data, and all founders have answered.
 *
 * A silent founder may have a group that it has founded with an earlier disk of this server. If the embedder rules that
 * out, this is a Raft server that has forgotten nothing, and a majority is enough.
 */
export function mayFound(server: RaftContext): boolean {
  if (profilesIn(server).some(([, { holds }]) => holds !== 'nothing')) return false;
  const silent = silentFounders(server).length;
  return silent === 0 || (!!server.group?.isVouchedFor && 2 * silent <= server.peers.length);
}

/** Whether the data of other servers, or its own data outside of Raft, keeps a server from leading. */
export const mustYield = (server: RaftContext): boolean =>
  server.group !== undefined &&
  (server.group.hasOtherData ||
    isSuspended(server) ||
    (isEmptyServer(server) ? !mayFound(server) : rivalOf(server) !== undefined));

/** The lowest version of the state machine that can apply the log. */
export const requiredVersion = (server: RaftContext): number => latestConfiguration(server).version ?? 1;

/**
 * Whether this server's code cannot apply its log.
 * It still votes and stores entries, but it leads only to pass them on.
 */
export const cannotApply = (server: RaftContext): boolean =>
  !!server.unapplied || requiredVersion(server) > (server.group?.version ?? Number.POSITIVE_INFINITY);

/** The voters that are not known to have `version` of the state machine. */
export function votersBelow(server: RaftContext, version: number): readonly Address[] {
  const { self, group } = server;
  const versionOf = (voter: Address) => (voter === self ? group : group?.profiles[voter])?.version ?? 1;
  return addressesIn(latestConfiguration(server).voters).filter((voter) => versionOf(voter) < version);
}
