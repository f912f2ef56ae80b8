// A replica of 0.3.0 drops details and history from commands, so they are sent only while all replicas are newer. Heartbeats
// tell the release of a node. The state remembers it, because a node that is down has no heartbeat.

import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import * as v from 'valibot';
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

/** Returns the nodes that may still run Synod 0.3.0. */
export const outdatedNodes = ({ old, newer }: Releases, nodes: readonly string[]): string[] =>
  nodes.filter((node) => (newer ? !newer.includes(node) : old.includes(node)));
