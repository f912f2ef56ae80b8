import type { System } from '@synod/runtime';
import { shardsInvalid, shardsMismatch } from './errors.ts';
import { MAX_SHARDS } from './placement.ts';

// The shard layout stored on a node's disk, so that the node can start its replicas before it reaches any peer.

export interface ShardLayout {
  /** The store's number of shards; null until the node has learnt it. */
  readonly shards: number | null;
  /** The shards of which the disk may have data, each with its group's initial members; none if this node joined it. */
  readonly held: Readonly<Record<number, readonly string[]>>;
}

export interface StoreLocation {
  readonly system: Pick<System, 'node' | 'storage'>;
  /** The name of the store's Raft actor if it has one shard. With several, all names begin with it. */
  readonly name?: string;
}

/** The name of an actor, or of a record in the storage. */
export const qualifiedName = (
  { name = 'raft' }: Pick<StoreLocation, 'name'>,
  part: number | 'directory' | 'routes' | 'desk' | 'layout',
) => `${name}.${part}`;

const stored = async (location: StoreLocation) =>
  (await location.system.storage.recover(qualifiedName(location, 'layout')))?.layout as ShardLayout | undefined;

export const writeLayout = (location: StoreLocation, layout: ShardLayout): Promise<void> =>
  location.system.storage.write(qualifiedName(location, 'layout'), [{ field: 'layout', kind: 'value', value: layout }]);

/** @throws SynodError `KV_SHARDS_INVALID`. */
export function checkShardCounts(shards: number, replicas: number): void {
  const isValid = Number.isInteger(shards) && Number.isSafeInteger(replicas) && replicas >= 1;
  if (!isValid || shards < 2 || shards > MAX_SHARDS) throw shardsInvalid(shards, replicas);
}

/**
 * Reads the stored layout and checks its shard count. An empty disk is marked as sharded.
 * @throws SynodError `KV_SHARDS_MISMATCH`.
 */
export async function openLayout(location: StoreLocation, shards: number): Promise<ShardLayout> {
  const { system, name = 'raft' } = location;
  const layout = await stored(location);
  if (layout && (layout.shards ?? shards) !== shards) throw shardsMismatch(system.node, layout.shards, shards);
  if (layout) return layout;
  if (await system.storage.recover(name)) throw shardsMismatch(system.node, 1, shards);
  const empty = { shards: null, held: {} };
  await writeLayout(location, empty);
  return empty;
}

/** @throws SynodError `KV_SHARDS_MISMATCH` if the disk is one of a sharded store, which would otherwise look empty. */
export async function checkUnsharded(location: StoreLocation): Promise<void> {
  const layout = await stored(location);
  if (layout) throw shardsMismatch(location.system.node, layout.shards, 1);
}
