import type { Address } from '@synod/protocol';
import { addressesIn, type Configuration, latestConfiguration } from './configuration.ts';
import type { RaftContext } from './context.ts';
import type { ServerProfile } from './profile.ts';

// A recovery makes one server the only voter of a new group. If an operator recovers several servers, or the former
// group still runs, two groups could serve the same clients. Two rules prevent that:
//
// 1. The group serves no client until a majority of its members votes. A server joins only one group, so of two groups
//    with the same members, only one gets that far.
// 2. A recovery may name other members, or none. So until its peers have joined, a server of a recovered group stops
//    when it meets a rival: a server of another group that has a leader. It goes on once each rival has shown an empty
//    disk, or one of its own group.

export const awaitsPeers = (server: RaftContext): boolean => latestConfiguration(server).awaitsPeers === true;

/** The field `awaitsPeers` of the configuration that follows `before`. */
export function waitingField(before: Configuration, { voters, oldVoters, learners }: Configuration) {
  const hasMajority = !oldVoters && addressesIn(voters).length > addressesIn(learners).length;
  return before.awaitsPeers && !hasMajority ? ({ awaitsPeers: true } as const) : {};
}

/** Whether the server's group was recovered, and still has a learner, or no second voter in place of former members. */
export function isRecovering(server: RaftContext): boolean {
  if (!server.recovery) return false;
  const { voters, learners } = latestConfiguration(server);
  return addressesIn(learners).length > 0 || (server.recovery.former.length > 0 && addressesIn(voters).length < 2);
}

/** Whether a rival keeps the server from leading, voting and taking entries. */
export const isSuspended = ({ recovery }: RaftContext): boolean => !!recovery && recovery.rivals.length > 0;

/**
 * The field `hasLeader` of a profile for `asker`. A sole voter is about to lead. A suspended server counts too, so that
 * it does not matter which of two rivals notices the other first.
 */
export function showsLeader(server: RaftContext, asker: Address): boolean {
  const { self, leader } = server;
  const isSoleVoter = addressesIn(latestConfiguration(server).voters).join() === self;
  return (leader !== null && leader !== asker) || isSoleVoter || isSuspended(server);
}

/**
 * Whether a server with data lacks the disk of this recovered server, with which every log of its group begins.
 * Two groups have a disk in common if both have begun to add the same empty server.
 */
export function lacksRecoveredDisk({ self, recovery }: RaftContext, own: ServerProfile, other: ServerProfile): boolean {
  const wasRecovered = own.disk === recovery?.disk && own.members[self] === own.disk;
  const hasGroup = other.holds !== 'nothing' && Object.values(other.members).some((disk) => disk !== null);
  return wasRecovered && hasGroup && self in other.members && other.members[self] !== own.disk;
}

/** Adds `peer` to the rivals of a server whose group was recovered, or removes it. */
export function withRival(server: RaftContext, peer: Address, isRival: boolean): Pick<RaftContext, 'recovery'> {
  const { recovery } = server;
  if (!recovery || recovery.rivals.includes(peer) === isRival || (isRival && !isRecovering(server))) return {};
  const rivals = isRival ? [...recovery.rivals, peer].sort() : recovery.rivals.filter((each) => each !== peer);
  return { recovery: { ...recovery, rivals } };
}
