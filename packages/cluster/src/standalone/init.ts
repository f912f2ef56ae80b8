import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { KvBackup } from '@synod/kv/internal';
import { SynodError } from '@synod/protocol';
import { createSystem } from '@synod/runtime';
import type { Output } from '@synod/terminal/output';
import { readBackup, restoreNodes } from '../backup/restore.ts';
import { startKv } from '../node/store.ts';
import { identifyJoinAddresses, settleContacts } from './contact.ts';
import { type NodeFile, newClusterId, openNodeStorage, writeNodeFile } from './node-file.ts';
import { readSecretFiles } from './secrets.ts';
import type { NodeSettings } from './settings.ts';

/** Time for the first election, which includes loading a backup, in milliseconds. */
const FOUNDING_MS = 600_000;

/** A newly mounted file system contains this entry, and still counts as empty. */
const HARMLESS = 'lost+found';

/**
 * Founds a cluster of one node.
 * `synod kv node` never does this, so a restart after a lost disk cannot found a second cluster.
 * @param backupFile has the keys with which the cluster begins.
 * @throws SynodError `DATA_DIRECTORY_NOT_EMPTY`, `CLUSTER_EXISTS`, and the errors of secrets, backups and storages.
 */
export async function initCluster(
  settings: NodeSettings,
  backupFile: string | undefined,
  output: Output,
  signal: AbortSignal,
) {
  const { name, cluster, data, shards = 1 } = settings;
  const entries = async () => (await readdir(data).catch(() => [])).filter((entry) => entry !== HARMLESS);
  if ((await entries()).length > 0) throw notEmpty(data);
  const [member] = (await settleContacts(identifyJoinAddresses(settings, readSecretFiles(settings).trust))).contacts;
  if (member) throw clusterExists(cluster, member.url);
  const backup = backupFile === undefined ? undefined : await readBackup(backupFile, output, signal);
  const clusterId = newClusterId();
  const founded = { node: name, cluster, clusterId, shards, isJoining: false, addresses: {} };
  try {
    await found(data, founded, backup);
    signal.throwIfAborted();
    await writeNodeFile(data, founded);
  } catch (error) {
    // Remove the partial data, unless another process has claimed the directory.
    if (!/^STORAGE_(LOCKED|FOREIGN)$/.test((error as SynodError).code))
      for (const entry of await entries()) await rm(join(data, entry), { recursive: true, force: true });
    throw error;
  }
  return { node: name, cluster, clusterId, shards, keys: backup?.state.size ?? 0, directory: data };
}

async function found(data: string, founded: NodeFile, backup: KvBackup | undefined): Promise<void> {
  const { node, shards } = founded;
  if (backup) await restoreNodes(backup, [[node, openNodeStorage(data, founded)]], shards);
  const system = await createSystem({ node, storage: openNodeStorage(data, founded), log: false });
  try {
    const kv = await startKv({ system, peers: [], shards });
    // A list needs every shard, so all shards are on disk when it returns.
    await kv.list({ prefix: '', limit: 1 }, { timeoutMs: FOUNDING_MS });
    await kv.close();
  } finally {
    await system.shutdown();
  }
}

const notEmpty = (data: string) =>
  new SynodError(
    'DATA_DIRECTORY_NOT_EMPTY',
    `${data} is not empty. If it has the data of this node, start it with "synod node"; otherwise choose another directory with --data.`,
  );

const clusterExists = (cluster: string, url: string) =>
  new SynodError(
    'CLUSTER_EXISTS',
    `The cluster ${cluster} is running at ${url}; start this node with "synod node", and it will join.`,
  );
