import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { SynodError } from '@synod/protocol';
import * as v from 'valibot';
import { directoryUnusable, readJsonIfExists, replaceJson } from './json-file.ts';

/** File in the data directory that says what cluster it belongs to, and which nodes it has. */
const CONFIG = 'config.json';

/** The names of nodes: n1, n2 and so on. */
export const NODE_NAME = /^n[1-9]\d{0,2}$/;
const nodeName = v.pipe(v.string(), v.regex(NODE_NAME));

/** The name and nodes of a cluster, as stored in its data directory. */
export interface ClusterConfig extends Nodes {
  readonly cluster: string;
}

interface Nodes {
  /** Absent if the store has one shard. */
  readonly shards?: number | undefined;
  /** Sorted by number. */
  readonly nodes: readonly string[];
  /**
   * Nodes that found the cluster when they start.
   * All others join it, so that a node with an empty directory does not vote before it has all data.
   * Empty once the cluster had a leader.
   */
  readonly founders: readonly string[];
}

const version1 = v.strictObject({ version: v.literal(1), cluster: v.string(), nodes: v.pipe(v.number(), v.integer()) });
const version2 = v.strictObject({
  version: v.literal(2),
  cluster: v.string(),
  nodes: v.array(nodeName),
  founders: v.array(nodeName),
  shards: v.optional(v.pipe(v.number(), v.integer(), v.minValue(2))),
});
const config = v.variant('version', [version1, version2]);

/** The names of the nodes of a new cluster. */
export const initialNodeNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, at) => `n${at + 1}`);

/** Sorts nodes by number: n10 follows n9. */
export const sortNodeNames = (nodes: readonly string[]): readonly string[] =>
  nodes.toSorted((a, b) => nodeNumberOf(a) - nodeNumberOf(b));

/** The number in the name of a node. */
export const nodeNumberOf = (node: string): number => Number(node.slice(1));

/**
 * Reads the cluster configuration of a data directory. Undefined if the directory has no data.
 * @throws SynodError `DATA_DIRECTORY_CORRUPT`, `DATA_DIRECTORY_UNUSABLE`.
 */
export async function readConfig(directory: string): Promise<(Nodes & { readonly cluster?: string }) | undefined> {
  const known = await readJsonIfExists(join(directory, CONFIG), config);
  if (known?.version === 2) return known;
  // Derive the node names if the file has only a count (older versions) or is missing (moved away after damage).
  const started = sortNodeNames((await readdir(directory).catch(() => [])).filter((name) => NODE_NAME.test(name)));
  const nodes = known ? initialNodeNames(known.nodes) : started;
  if (nodes.length === 0) return undefined;
  return { ...(known && { cluster: known.cluster }), nodes, founders: started.length > 0 ? started : nodes };
}

/** Writes which nodes a cluster has to its data directory. @throws SynodError `DATA_DIRECTORY_UNUSABLE`. */
export const writeConfig = (directory: string, { cluster, nodes, founders, shards }: ClusterConfig): Promise<void> =>
  replaceJson(join(directory, CONFIG), { version: 2, cluster, nodes, founders, shards });

/**
 * Creates the data directory if necessary, and checks that it does not belong to a cluster with another name or size.
 * @returns the stored configuration, or that of a new cluster.
 * @throws SynodError `DATA_DIRECTORY_UNUSABLE`, `DATA_DIRECTORY_CORRUPT`, `STORAGE_FOREIGN`, `NODES_CHANGED` or
 * `KV_SHARDS_MISMATCH`.
 */
export async function openDirectory(
  directory: string,
  wanted: { readonly cluster: string; readonly nodes: number; readonly shards?: number | undefined },
): Promise<ClusterConfig> {
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 });
  } catch (cause) {
    throw directoryUnusable(directory, cause);
  }
  const { cluster } = wanted;
  const names = initialNodeNames(wanted.nodes);
  const known = await readConfig(directory);
  const sharded = (wanted.shards ?? 1) > 1 && { shards: wanted.shards };
  if (!known) return { cluster, nodes: names, founders: names, ...sharded };
  if (known.cluster !== undefined && known.cluster !== cluster)
    throw new SynodError(
      'STORAGE_FOREIGN',
      `${directory} belongs to the cluster "${known.cluster}", not "${cluster}"; choose another directory with --data, or use --cluster ${known.cluster}.`,
    );
  const { nodes } = known;
  if (nodes.length !== wanted.nodes)
    throw new SynodError(
      'NODES_CHANGED',
      `${directory} has the data of a cluster of ${nodes.length === 1 ? '1 node' : `${nodes.length} nodes`} (${nodes.join(', ')}); leave out --nodes to start it as it is, and change it with "synod member add" or "synod member remove" while it runs.`,
    );
  // Without config.json, the number of shards is known only to the nodes.
  if (known.cluster !== undefined) checkShards(wanted.shards, known.shards ?? 1);
  return { ...known, cluster, ...sharded };
}

/** @throws SynodError `KV_SHARDS_MISMATCH`. */
export function checkShards(wanted: number | undefined, founded: number): void {
  if (wanted === undefined || wanted === founded) return;
  throw new SynodError(
    'KV_SHARDS_MISMATCH',
    `The cluster was founded with --shards ${founded}, not ${wanted}; leave --shards out. To change the number, restore a backup to a new cluster.`,
  );
}
