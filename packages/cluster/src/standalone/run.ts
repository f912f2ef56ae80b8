import { setTimeout } from 'node:timers/promises';
import type { KvLog } from '@synod/kv/internal';
import { swim } from '@synod/machines/swim';
import { isSynodError, type Membership, SynodError } from '@synod/protocol';
import { reportRival } from '@synod/replicated/internal/replica';
import { type ClusterSystem, createSystem, createWebSocketTransport, type Trust } from '@synod/runtime';
import { isWildcard } from '@synod/runtime/internal/wire/node';
import { untilAborted } from '@synod/terminal/interrupt';
import { VERSION } from '@synod/terminal/version';
import { checkShards } from '../launcher/config-file.ts';
import { storageCorruptError } from '../node/damaged.ts';
import { startStore } from '../node/store.ts';
import { formatUrl } from './address.ts';
import { findMembers, identifyJoinAddresses, nodeUrl, settleContacts } from './contact.ts';
import { type NodeFile, openNodeStorage, readNodeFile, writeNodeFile } from './node-file.ts';
import { PeerTracker } from './peers.ts';
import { foundedTwice, outlastRivals } from './rivals.ts';
import { readSecretFiles } from './secrets.ts';
import type { NodeSettings } from './settings.ts';

/** A restarted node should hear from its leaders soon, even if another node used its address meanwhile. */
const backoff = { maxMs: 1_000, refusedMs: 5_000 };

/** With few nodes, frequent exchanges of member lists are cheap. They reconnect the nodes after a partition. */
const pushPullMs = 3_000;

/** The timeout for joining the cluster once a member has answered, in milliseconds. */
const JOIN_MS = 60_000;

/** A node's configuration before it connects. A joining node learns the number of shards from the members. */
type Known = Omit<NodeFile, 'shards'> & { readonly shards?: number };

/** Runs one node until the signal is aborted. Rejects if the node cannot start, or fails. */
export async function runNode(settings: NodeSettings, log: KvLog, signal: AbortSignal): Promise<void> {
  const { name, data, cluster, listen, quota } = settings;
  const secrets = readSecretFiles(settings);
  const { trust } = secrets;
  const known: Known = (await readNodeFile(settings)) ?? (await askToJoin(settings, trust, log, signal));
  const transport = createWebSocketTransport({ cluster, clusterId: known.clusterId, listen, trust, backoff });
  const system = await createSystem({
    node: name,
    cluster,
    transport,
    storage: openNodeStorage(data, known),
    membership: membershipOf(known),
    metadata: factsOf(settings, known, trust),
    log,
  }).catch((error: unknown) => {
    if (isSynodError(error, 'STORAGE_FOREIGN'))
      throw new SynodError('STORAGE_FOREIGN', `${error.message} If "synod recover" was interrupted, run it again.`);
    throw isSynodError(error, 'STORAGE_CORRUPT') ? storageCorruptError(error, REJOIN) : error;
  });
  try {
    const stored = { ...known, shards: known.shards ?? (await shardsOf(system, signal)) };
    checkShards(settings.shards, stored.shards);
    const save = (content: NodeFile) => writeNodeFile(data, content);
    if (known.shards === undefined) await save(stored);
    const search = async (more: readonly string[] = []) =>
      (await settleContacts(identifyJoinAddresses(settings, readSecretFiles(settings).trust, undefined, more)))
        .contacts;
    const urls = settings.join.map((address) => nodeUrl(address, trust));
    const file = await outlastRivals(stored, { urls, search, save, log }, signal);
    let yieldTo: (rivals: string[]) => void = () => {};
    const met = new Promise<string[]>((resolve) => {
      yieldTo = resolve;
    });
    const suspend = (rival: string) => reportRival(system, rival);
    const peers = new PeerTracker({ cluster: system.cluster, transport, file, save, search, suspend, yieldTo, log });
    const { kv, api, stopServing } = await startStore({
      ...{ system, transport, secrets, log, peers: [], join: true, shards: file.shards, quotaBytes: quota },
      directory: data,
      readSecrets: () => readSecretFiles(settings),
      api: { ...settings.api, allowedHosts: hostsOf(settings) },
      cluster: peers,
      tell: (text, level) => log({ level, code: 'SECRETS_CHANGED', text: `This node ${text}` }),
    });
    const apiUrl = advertisedApi(settings, api.url);
    // Announce the node only after its start, so that one that fails to start never becomes a member.
    peers.describe({ api: apiUrl, shards: `${file.shards}`, joining: file.isJoining ? 'true' : undefined });
    const ended = new AbortController();
    const following = peers.follow(kv, ended.signal);
    const text = `Synod ${VERSION} listens for nodes at ${transport.url} and for clients at ${apiUrl}; data in ${data}.`;
    log({ level: 'info', code: 'NODE_STARTED', text });
    const failure = await Promise.race([untilAborted(signal), system.closed, met]);
    ended.abort();
    await stopServing();
    if (Array.isArray(failure)) {
      await following;
      await save({ ...file, rivals: failure });
      throw foundedTwice(name, failure);
    }
    if (failure) throw failure;
    await kv.close();
  } finally {
    await system.shutdown();
  }
}

const REJOIN =
  'Move the data directory away, and start the node with --join: it gets the data from the others. Without others, use "synod init --restore".';

async function askToJoin(settings: NodeSettings, trust: Trust | undefined, log: KvLog, signal: AbortSignal) {
  const contacts = await findMembers(settings, trust, log, signal);
  const addresses = Object.fromEntries(contacts.map(({ node, url }) => [node, url]));
  const clusterId = contacts[0]?.clusterId as string;
  return { node: settings.name, cluster: settings.cluster, clusterId, isJoining: true, addresses };
}

/**
 * The seeds are the last known peers, which may be gone for good. A node that has the store's data admits joiners
 * without them: the cluster's id and Raft, not SWIM, prevent a second cluster.
 */
function membershipOf({ addresses, isJoining }: Known): Membership {
  const { member, ...rest } = swim({
    seeds: Object.entries(addresses).map(([node, url]) => ({ node, url })),
    pushPullMs,
  });
  return { ...rest, member: { ...member, input: (about) => ({ ...member.input(about), isEstablished: !isJoining }) } };
}

/** The metadata that a node publishes from its start. */
function factsOf({ listen, advertise = listen }: NodeSettings, known: Known, trust: Trust | undefined) {
  return {
    version: VERSION,
    // With port 0, the transport publishes the port that the system has chosen.
    ...(advertise.port !== 0 && { url: nodeUrl(advertise, trust) }),
    ...(known.shards !== undefined && { shards: `${known.shards}` }),
  };
}

/** Waits until the node has joined, and a member has published the number of shards. */
async function shardsOf({ cluster }: ClusterSystem, signal: AbortSignal): Promise<number> {
  await Promise.race([cluster.joined({ timeoutMs: JOIN_MS }), untilAborted(signal)]);
  for (;;) {
    const published = cluster.members.find(({ metadata }) => metadata.shards !== undefined)?.metadata.shards;
    if (published !== undefined) return Number(published);
    await setTimeout(100, undefined, { signal });
  }
}

const hostsOf = (settings: NodeSettings): readonly string[] => [
  ...[settings['advertise-api'] ?? [], settings.advertise ?? settings.listen].flat().map(({ host }) => host),
  ...settings['allowed-hosts'],
];

function advertisedApi(settings: NodeSettings, bound: string): string {
  const { api, listen, advertise = listen } = settings;
  const [, scheme = '', port] = /^(\w+).*:(\d+)$/.exec(bound) ?? [];
  const host = isWildcard(api.host) ? advertise.host : api.host;
  return formatUrl(scheme, settings['advertise-api'] ?? { host, port: Number(port) });
}
