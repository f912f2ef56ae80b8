// The identity of a replicated store is the set of disks that Raft has recorded in its configurations. Each disk has a random
// id, and members change a few at a time. So two replicas of one store know a common disk, and those of two stores do not.

import type { RaftMessage } from '@synod/machines/internal/raft';
import type { RaftContext } from '@synod/machines/raft';
import { type Address, address, nodeOf } from '@synod/protocol';
import { askRequestHandler } from '@synod/replicated/internal/replica';
import type { System } from '@synod/runtime';
import * as v from 'valibot';
import { raftActorOf, rowsActorOf } from './node-data.ts';
import { AFTER_ROW_KEYS, rowChunkSchema } from './row-tables.ts';

/** The asking node appends the id of its disk. A node of 0.3.0 takes the question for a key, and answers with an empty chunk. */
export const IDENTITY_QUESTION = `${AFTER_ROW_KEYS}identity:`;

const ANSWER_MS = 10_000;

const profileSchema = v.object({
  /** Null if Raft's setting `identities` is off. */
  disk: v.nullable(v.number()),
  holds: v.picklist(['nothing', 'log', 'local entities']),
  /** Empty until the store has recorded this disk. */
  identity: v.array(v.number()),
  /** The members of the group, or those with which it should be founded. */
  members: v.array(v.string()),
});

/** A node's report about its replica. `isPartial`: it runs 0.3.0, which tells neither `identity` nor `members`. */
export type ReplicaProfile = v.InferOutput<typeof profileSchema> & { readonly isPartial?: true };

type Configurations = Pick<RaftContext, 'configurations'>;

/** The voters and learners of the latest configuration, sorted. */
export function nodesOf({ configurations }: Configurations): string[] {
  const { voters, learners } = configurations.at(-1) ?? {};
  return (Object.keys({ ...voters, ...learners }) as Address[]).map(nodeOf).sort();
}

/** The voters of the latest configuration. `disk` is undefined for a founder that has never taken part. */
export const votersOf = ({ configurations }: Configurations) =>
  Object.entries(configurations.at(-1)?.voters ?? {}).map(([server, known]) => ({
    node: nodeOf(server as Address),
    disk: known?.id,
  }));

export function storeIdentityOf({ identity, configurations, log, peers, self }: RaftContext): number[] {
  if (!identity || log.length === 0) return [];
  const disks = configurations
    .flatMap(({ voters, oldVoters = {}, learners }) => [voters, oldVoters, learners].flatMap(Object.values))
    .flatMap((known) => known?.id ?? []);
  // Raft does not record the disk of a server without peers.
  if (peers.length === 0 && configurations.at(-1)?.voters[self] === null) disks.push(identity.id);
  return disks.includes(identity.id) ? [...new Set(disks)] : [];
}

/** @throws if the node does not answer. */
export async function askProfile(
  system: System,
  name: string,
  node: string,
  own: RaftContext,
): Promise<ReplicaProfile> {
  const question = IDENTITY_QUESTION + (own.identity?.id ?? null);
  const answer = await askRequestHandler(system, address(rowsActorOf(name), node), question, ANSWER_MS);
  if (!v.is(rowChunkSchema, answer)) return v.parse(profileSchema, answer);
  // Only a server without a log and without a leader would vote for an empty log.
  const { voteGranted, identity } = await system.ask<Extract<RaftMessage, { type: 'PreVoteReply' }>, RaftMessage>(
    address(raftActorOf(name), node),
    { type: 'PreVote', nextTerm: Number.MAX_SAFE_INTEGER, lastLogIndex: 0, lastLogTerm: 0 },
    { timeoutMs: ANSWER_MS },
  );
  return {
    disk: identity?.id ?? null,
    holds: voteGranted ? 'nothing' : 'log',
    identity: [],
    members: [],
    isPartial: true,
  };
}
