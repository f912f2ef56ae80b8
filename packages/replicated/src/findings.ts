import {
  haveOtherFounders,
  isEmptyServer,
  isForeign,
  profileOf,
  profilesIn,
  rivalOf,
} from '@synod/machines/internal/raft';
import type { RaftContext } from '@synod/machines/raft';
import { type Address, nodeOf } from '@synod/protocol';

/** An operator's mistake, which the profiles of a replica's peers show. `nodes` are the other nodes concerned. */
export interface GroupFinding {
  readonly kind: /** The node has the data of another group. */
    | 'other group'
    /** The nodes belong to other groups with leaders, and the peers of this recovered group have not joined. */
    | 'rivals'
    /** The node's log has forked from this one. */
    | 'other history'
    /** The node has data outside of Raft. */
    | 'other data'
    /** These voters have other disks, and the rest is no majority. */
    | 'lost majority'
    /** The node has data, but no leader sends it to this empty replica. */
    | 'not added'
    /** The node would found the group with other members. */
    | 'other founders';
  readonly nodes: readonly [string, ...string[]];
}

/** How long an empty replica waits for an existing group's log before its requests fail at once, in milliseconds. */
export const JOINING_MS = 10_000;

/** The time within which a replica without a leader has asked its peers again, and got their answers. */
export const askingMs = ({ settings }: RaftContext): number => 1_000 + 2 * settings.electionTimeoutMs[1];

/** The finding about a server whose profile is that of another group. */
export function foreignFinding({ group }: RaftContext, server: Address): GroupFinding {
  const { holds, isForked } = group?.profiles[server] ?? {};
  if (isForked) return { kind: 'other history', nodes: [nodeOf(server)] };
  return { kind: holds === 'other data' ? 'other data' : 'other group', nodes: [nodeOf(server)] };
}

type Voters = RaftContext['configurations'][number]['voters'];

/**
 * The voters that run with another disk than the recorded one.
 * A profile may be older than the record, unless `hasAsked`.
 */
function votersWithOtherDisks(context: RaftContext, voters: Voters, hasAsked: boolean): string[] {
  const { self, leader, shown, configurations, group } = context;
  const diskOf = (voter: Address) =>
    (leader === self ? shown[voter]?.id : undefined) ??
    (hasAsked ? group?.profiles[voter]?.disk : undefined) ??
    configurations.at(-1)?.learners[voter]?.id;
  const isLost = (voter: Address, known = voters[voter]) => !!known && (diskOf(voter) ?? known.id) !== known.id;
  return (Object.keys(voters) as Address[]).filter((voter) => isLost(voter)).map(nodeOf);
}

/** Why a replica must not serve, or cannot without an operator. `leaderlessMs`: how long it has had no leader. */
export function findingOf(context: RaftContext, leaderlessMs: number): GroupFinding | undefined {
  const { self, group, configurations } = context;
  if (group?.hasOtherData) return { kind: 'other data', nodes: [nodeOf(self)] };
  const [first, ...others] = context.recovery?.rivals.map(nodeOf) ?? [];
  if (first) return { kind: 'rivals', nodes: [first, ...others] };
  const rival = rivalOf(context);
  if (rival) return foreignFinding(context, rival);
  const hasAsked = leaderlessMs >= askingMs(context);
  const { voters = {}, oldVoters = {} } = configurations.at(-1) ?? {};
  for (const quorum of [voters, oldVoters]) {
    const [lost, ...alsoLost] = votersWithOtherDisks(context, quorum, hasAsked);
    if (!lost || 2 * (1 + alsoLost.length) < Object.keys(quorum).length) continue;
    // Their former disks would replace the data that they have now.
    const foreign = profilesIn(context).find(
      ([peer, profile]) => nodeOf(peer) === lost && isForeign(context, peer, profile),
    );
    return foreign ? foreignFinding(context, foreign[0]) : { kind: 'lost majority', nodes: [lost, ...alsoLost] };
  }
  if (Object.keys(voters).length === 0) return undefined;
  if (!isEmptyServer(context) || leaderlessMs < JOINING_MS) return undefined;
  const profiles = profilesIn(context);
  const holder = profiles.find(([, { holds }]) => holds !== 'nothing');
  if (holder) return { kind: 'not added', nodes: [nodeOf(holder[0])] };
  const other = profiles.find(([, profile]) => haveOtherFounders(profileOf(context), profile));
  return other && { kind: 'other founders', nodes: [nodeOf(other[0])] };
}
