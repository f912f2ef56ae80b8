import type { LaunchedKvCluster } from '@synod/cluster/launcher/cluster';
import { createKvAdmin } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import { newClient } from './clients.ts';
import type { HistoryRecordOf } from './history.ts';

/** How long a fault waits for its move, in milliseconds. The move continues after that. */
const MOVE_MS = 10_000;

/**
 * Moves a replica of a shard to a node that has none. `chance`, from 0 to 1, selects source and target. Returns
 * undefined unless the move was seen to complete, since other faults can block it.
 */
export async function moveRandomShard(
  cluster: LaunchedKvCluster,
  shard: number,
  chance: number,
  now: () => number,
): Promise<HistoryRecordOf<'move'> | undefined> {
  const endpoints = Object.values(cluster.apis);
  const one = (nodes: readonly string[]) => nodes[Math.floor(chance * nodes.length)];
  try {
    const { shards, members } = await newClient(endpoints).status();
    const nodes = shards?.[shard]?.target ?? shards?.[shard]?.nodes ?? [];
    const from = one(nodes);
    const to = one(members.voters.filter((node) => !nodes.includes(node)));
    if (from === undefined || to === undefined) return undefined;
    await createKvAdmin({ endpoints, timeoutMs: MOVE_MS }).moveShard(shard, { from, to });
    return { type: 'move', shard, from, to, at: now() };
  } catch (error) {
    if (!isSynodError(error)) throw error;
    return undefined;
  }
}
