// A replica of 0.3.0 drops details and history from commands, so they are sent only while all replicas are newer.
// Heartbeats tell the release of a node. The state remembers it, because a node that is down has no heartbeat.

import { profileOf } from '@synod/machines/internal/raft';
import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import type { RaftContext } from '@synod/machines/raft';
import * as v from 'valibot';
import type { EntityWrite } from '../contract/store.ts';
import { isUpgraded } from './hosts.ts';

export const releasesSchema = v.object({
  /** The nodes whose last heartbeat came from 0.3.0. */
  old: v.array(v.string()),
  /** After a snapshot by 0.3.0, only these nodes are known to be newer. Null: all are, except `old`. */
  newer: v.nullable(v.array(v.string())),
});
export type Releases = v.InferOutput<typeof releasesSchema>;

export const ALL_UPGRADED: Releases = { old: [], newer: null };
export const UNKNOWN_RELEASES: Releases = { old: [], newer: [] };

export function noteRelease({ old, newer }: Releases, member: OwnershipMember): Releases {
  const listed = (nodes: string[], isListed: boolean) =>
    nodes.filter((node) => node !== member.node).concat(isListed ? member.node : []);
  const isNewer = isUpgraded([member]);
  return { old: listed(old, !isNewer), newer: newer && listed(newer, isNewer) };
}

/** The sender of details has found all replicas upgraded, so a node that joins later counts as upgraded too. */
export const noteWrites = (releases: Releases, writes: readonly EntityWrite[]): Releases =>
  releases.newer && writes.some((each) => each.details) ? { ...releases, newer: null } : releases;

export function replicasLimitation({ old, newer }: Releases, peers: () => string[]): string | undefined {
  if (!newer && old.length === 0) return undefined;
  const nodes = peers().filter((node) => (newer ? !newer.includes(node) : old.includes(node)));
  if (nodes.length === 0) return undefined;
  return `some replicas may run Synod 0.3.0 (${nodes.join(', ')}); start them with this release, or remove them`;
}

/** A write as 0.3.0 applies it. It still deletes the records from before a rollback. */
export const limitedWrite = ({ details: _, history, ...write }: EntityWrite): EntityWrite =>
  history?.from ? { ...write, history: { from: history.from, put: [] } } : write;

/** 0.3.0 does not note a group's store. It belongs to the store with `peers` if it has grown, or has one of them. */
export const isOldGroupOfStore = (stored: RaftContext['configurations'], nodes: string[], peers: readonly string[]) =>
  Object.values(stored.at(-1)?.voters ?? {}).some((each) => each?.joined) || peers.some((peer) => nodes.includes(peer));

/** A node of 0.4.0 exchanges no Raft message with another node until that one has answered this question. */
const IDENTITY_QUESTION = '~identity:';

/** Returns this node's profile as 0.4.0 reads it, if `question` asks for it. */
export function answerIdentity(question: string, context: RaftContext, nodes: string[]) {
  if (!question.startsWith(IDENTITY_QUESTION)) return undefined;
  const { disk, holds, members } = profileOf(context);
  const disks = Object.values(members).filter((id) => id !== null);
  return {
    disk,
    holds: holds === 'other data' ? 'local entities' : holds === 'nothing' ? holds : 'log',
    identity: holds !== 'nothing' && members[context.self] === disk ? disks : [],
    members: nodes,
  };
}
