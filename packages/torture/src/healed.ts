import { setTimeout } from 'node:timers/promises';
import type { KvStatus } from '@synod/kv';
import { type KeyPool, longTimeoutClient, newClient, type OperationRecorder } from './clients.ts';

/** Time for the nodes to agree after all faults have ended, in milliseconds. */
const AGREE_MS = 60_000;
const POLL_MS = 200;

/**
 * Waits until the replicas of each group follow one leader and have applied the same log, no shard moves, and no
 * transaction holds a lock.
 * Returns a message with the status of each node if that takes more than a minute.
 */
export async function waitForAgreement(apis: Readonly<Record<string, string>>): Promise<string | undefined> {
  const clients = Object.entries(apis).map(([node, api]) => ({ node, kv: newClient([api], 2_000) }));
  const deadline = performance.now() + AGREE_MS;
  for (;;) {
    const statuses = await Promise.all(clients.map(({ kv }) => kv.status().catch(() => undefined)));
    if (agree(statuses)) return undefined;
    if (performance.now() > deadline) {
      const each = clients.map(({ node }, index) => `${node} ${describe(statuses[index])}`);
      return `The nodes did not agree within ${AGREE_MS / 1_000} s after all faults had ended: ${each.join('; ')}`;
    }
    await setTimeout(POLL_MS);
  }
}

export type RaftReplicaStatus = NonNullable<NonNullable<KvStatus['shards']>[number]['replica']>;

/** A node's replica of the cluster-wide Raft group, followed by its replica of each shard (null if it has none). */
export const replicaStatusesOf = (status: KvStatus): readonly (RaftReplicaStatus | null)[] => [
  status,
  ...(status.shards ?? []).map(({ replica }) => replica),
];

const isInStep = (replicas: readonly RaftReplicaStatus[]): boolean =>
  replicas.length > 0 &&
  replicas.every(
    (each, _, [first]) =>
      each.leader !== null &&
      each.leader === first?.leader &&
      each.term === first.term &&
      each.members.voters.length === replicas.length &&
      each.lastApplied === first.lastApplied &&
      each.lastApplied === each.lastLogIndex,
  );

function agree(answers: readonly (KvStatus | undefined)[]): boolean {
  const statuses = answers.filter((status) => status !== undefined);
  const groups = statuses.map(replicaStatusesOf);
  return (
    statuses.length === answers.length &&
    (groups[0] ?? []).every((_, group) => isInStep(groups.flatMap((replicas) => replicas[group] ?? []))) &&
    statuses.every(({ shards = [] }) => shards.every(({ target, transactions }) => !target && !transactions?.undecided))
  );
}

const describeReplica = ({ role, term, lastApplied, lastLogIndex }: RaftReplicaStatus): string =>
  `${role} of term ${term}, applied ${lastApplied} of ${lastLogIndex}`;

function describe(status: KvStatus | undefined): string {
  if (!status) return 'does not answer';
  const shards = (status.shards ?? []).flatMap(({ shard, replica, target, transactions: { undecided = 0 } = {} }) => {
    const open = `${target ? `, moves to ${target.join()}` : ''}${undecided > 0 ? `, ${undecided} undecided` : ''}`;
    return replica ? ` (shard ${shard}: ${describeReplica(replica)}${open})` : [];
  });
  return describeReplica(status) + shards.join('');
}

/**
 * Reads every key through every node and records the reads, so that a lost write violates linearizability. Returns a
 * problem if a read fails.
 */
export async function readAllKeys(
  apis: Readonly<Record<string, string>>,
  keys: KeyPool,
  recorder: OperationRecorder,
): Promise<string | undefined> {
  const failed = await Promise.all(
    Object.entries(apis).map(async ([node, api]) => {
      const kv = longTimeoutClient([api]);
      let missing = 0;
      for (const [index, key] of keys.used.entries())
        if (!(await recorder.record(`final@${node}`, index + 1, kv, { type: 'get', key }))) missing++;
      return missing > 0 ? [`${missing} of ${keys.used.length} keys through ${node}`] : [];
    }),
  );
  const all = failed.flat();
  return all.length > 0 ? `After all faults had ended, reads failed: ${all.join('; ')}` : undefined;
}
