import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import { createLmdbStorage, type Storage } from '@synod/runtime';
import * as v from 'valibot';
import { checkShards } from '../launcher/config-file.ts';
import { directoryUnusable, readJsonIfExists, replaceJson } from '../launcher/json-file.ts';
import type { NodeSettings } from './settings.ts';

/** The file in the data directory with the node's identity and the last known addresses of its peers. */
const FILE = 'node.json';

const name = v.pipe(v.string(), v.check(isName));

const addresses = v.record(name, v.pipe(v.string(), v.regex(/^wss?:/), v.url()));

const schema = v.object({
  version: v.literal(1),
  node: name,
  cluster: name,
  /** A random id, chosen when the cluster was founded. */
  clusterId: name,
  shards: v.pipe(v.number(), v.integer(), v.minValue(1)),
  /** Whether the node started with an empty directory and does not vote yet. */
  isJoining: v.boolean(),
  /** The URLs of other nodes. */
  addresses,
  /** The cluster from which this one was recovered, until a second node votes. */
  former: v.exactOptional(v.object({ clusterId: name, addresses })),
  /** The URLs at which this node has met other clusters while it was the only member of its own. */
  rivals: v.exactOptional(v.array(v.string())),
});
export type NodeFile = Readonly<Omit<v.InferOutput<typeof schema>, 'version'>>;

/**
 * Reads and checks node.json. Undefined if the node has neither founded nor joined a cluster.
 * @throws SynodError `STORAGE_FOREIGN`, `KV_SHARDS_MISMATCH`, `DATA_DIRECTORY_CORRUPT`, `DATA_DIRECTORY_UNUSABLE`.
 */
export async function readNodeFile(settings: NodeSettings): Promise<NodeFile | undefined> {
  const { data, name, cluster } = settings;
  if (existsSync(join(data, 'config.json')))
    throw new SynodError('STORAGE_FOREIGN', `${data} belongs to "synod run kv"; choose another directory with --data.`);
  const known = await readJsonIfExists(join(data, FILE), schema);
  if (!known) return undefined;
  if (known.node !== name || known.cluster !== cluster)
    throw new SynodError(
      'STORAGE_FOREIGN',
      `${data} belongs to ${known.node} of the cluster ${known.cluster}, not to ${name} of ${cluster}; correct --name or --cluster, or choose another directory with --data. "synod recover" turns a copy into a cluster of its own.`,
    );
  checkShards(settings.shards, known.shards);
  return known;
}

/** @throws SynodError `DATA_DIRECTORY_UNUSABLE`. */
export async function writeNodeFile(data: string, content: NodeFile): Promise<void> {
  await mkdir(data, { recursive: true, mode: 0o700 }).catch((cause: unknown) => {
    throw directoryUnusable(data, cause);
  });
  await replaceJson(join(data, FILE), { ...content, version: 1 });
}

export const newClusterId = (): string => randomBytes(8).toString('hex');

/** The node.json with which a recovered node begins a new cluster. Undefined if the directory has no such file. */
export async function successorNodeFile(data: string, cluster: string | undefined): Promise<NodeFile | undefined> {
  const advice = "use the release that wrote it, or recover from another backup or another node's disk";
  const known = await readJsonIfExists(join(data, FILE), schema, advice);
  if (!known) return undefined;
  const successor = { cluster: cluster ?? known.cluster, clusterId: newClusterId(), isJoining: false, addresses: {} };
  const { clusterId, addresses } = known.former ?? known;
  // A copy with a new name never contacts the nodes of its original.
  const former = { clusterId, addresses: successor.cluster === known.cluster ? addresses : {} };
  return { ...known, ...successor, former };
}

type ClusterNames = Pick<NodeFile, 'cluster' | 'clusterId'>;

/** A storage has the cluster's id in its name, so that the data of another cluster with the same name is refused. */
export const storageClusterOf = ({ cluster, clusterId }: ClusterNames): string => `${cluster}.${clusterId}`;

export const openNodeStorage = (data: string, names: ClusterNames): Storage =>
  createLmdbStorage({ directory: data, cluster: storageClusterOf(names) });
