import { attached } from '../../shared/attached.ts';
import type { BatchedTable } from '../../table/batched-table.ts';
import type { EntityPeer, RowView } from '../context.ts';

/** The epoch of a receiving kind, by the epoch of its senders. */
export const knownEpochsOf = attached<EntityPeer, Map<string, string | undefined>>('entityEpochs', () => new Map());

async function currentEpochOf(table: BatchedTable): Promise<string | undefined> {
  let current: string | undefined;
  await table.load('', { shard: 0, found: (_, { epoch }) => (current = epoch) });
  return current;
}

/**
 * The epoch in which a receiver may take the messages of a row.
 * Each schema has its own epochs, but one failover ends them all.
 */
export async function receivingEpochOf({ epoch, host }: RowView, peer: EntityPeer): Promise<string | undefined> {
  if (!epoch || peer.table === host.context.table) return epoch;
  const known = knownEpochsOf(peer);
  if (known.has(epoch)) return known.get(epoch);
  const receiving = await currentEpochOf(peer.table);
  // The sender's epoch is read last, so the receiver's cannot be a later one.
  if ((await currentEpochOf(host.context.table)) !== epoch) throw new Error('the store may have lost its step.');
  known.set(epoch, receiving);
  return receiving;
}
