import { setTimeout } from 'node:timers/promises';
import type { KvLog } from '@synod/kv/internal';
import { isSynodError, SynodError } from '@synod/protocol';
import { identifyNode, type Trust } from '@synod/runtime';
import type { NodeIdentity } from '@synod/runtime/internal';
import { formatUrl, type HostPort } from './address.ts';
import type { NodeSettings } from './settings.ts';

/** A member that has answered at an address of `--join`. */
export interface JoinContact extends NodeIdentity {
  readonly url: string;
}

/** The delay between attempts to contact members, and between log lines about the wait, in milliseconds. */
const RETRY_MS = 500;
const REMARK_MS = 10_000;

/** How long the members may take to notice that an earlier node of this name is dead, in milliseconds. */
const DUPLICATE_MS = 60_000;

/** Errors that can resolve by themselves, and are retried. */
const TRANSIENT = new Set(['CONNECT_FAILED', 'HANDSHAKE_TIMEOUT', 'HANDSHAKE_DUPLICATE']);

export const nodeUrl = (address: HostPort, trust: Trust | undefined): string =>
  formatUrl(trust ? 'wss' : 'ws', address);

/** Identifies the node at each `--join` address, and at `more`. `own` is the URL with which this node wants to join. */
export const identifyJoinAddresses = (
  { name, cluster, join }: NodeSettings,
  trust: Trust | undefined,
  own?: string,
  more: readonly string[] = [],
) =>
  [...new Set([...join.map((address) => nodeUrl(address, trust)), ...more])].map(
    async (url): Promise<JoinContact> => ({
      url,
      ...(await identifyNode(url, { node: name, cluster, trust, url: own })),
    }),
  );

/** The members that answer, and why the others do not. */
export async function settleContacts(asked: readonly Promise<JoinContact>[]) {
  const outcomes = await Promise.allSettled(asked);
  return {
    contacts: outcomes.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : [])),
    failures: outcomes.flatMap((each) => (each.status === 'rejected' ? [each.reason as unknown] : [])),
  };
}

/**
 * Waits until members answer, for a node with an empty directory.
 * @throws SynodError `NODE_WITHOUT_CLUSTER`, `CLUSTER_AMBIGUOUS`, `HANDSHAKE_DUPLICATE`, and the refusals of
 * `identifyNode`.
 */
export async function findMembers(
  settings: NodeSettings,
  trust: Trust | undefined,
  log: KvLog,
  signal: AbortSignal,
): Promise<readonly JoinContact[]> {
  const { name, join, listen, advertise = listen } = settings;
  if (join.length === 0) throw withoutCluster(settings);
  let remarkAt = 0;
  let takenSince: number | undefined;
  for (;;) {
    const { contacts, failures } = await settleContacts(
      identifyJoinAddresses(settings, trust, nodeUrl(advertise, trust)),
    );
    const now = performance.now();
    if (contacts.some(({ node }) => node === name)) throw nameTaken(name);
    if (new Set(contacts.map(({ clusterId }) => clusterId)).size > 1) throw twoClusters(contacts);
    const taken = failures.find((error) => isSynodError(error, 'HANDSHAKE_DUPLICATE'));
    if (contacts.length > 0 && !taken) return contacts;
    const refusal = failures.find((error) => !isSynodError(error) || !TRANSIENT.has(error.code));
    if (refusal && !taken) throw refusal;
    takenSince = taken ? (takenSince ?? now) : undefined;
    if (takenSince !== undefined && now - takenSince > DUPLICATE_MS) throw nameTaken(name);
    if (now >= remarkAt) {
      const { code, message } = (taken ?? failures[0]) as SynodError;
      const hint = taken ? '' : ' A new cluster needs "synod init" on one machine first.';
      log({ level: 'warning', code, text: `Waiting to join. ${message}${hint}` });
      remarkAt = now + REMARK_MS;
    }
    await setTimeout(RETRY_MS, undefined, { signal });
  }
}

const withoutCluster = ({ data }: NodeSettings) =>
  new SynodError(
    'NODE_WITHOUT_CLUSTER',
    `${data} has no data. Join a cluster with --join, also if this node has lost its disk. To found a new cluster, run "synod init" once, with the same options.`,
  );

const nameTaken = (name: string) =>
  new SynodError('HANDSHAKE_DUPLICATE', `A node named ${name} is running; stop it, or give this one another --name.`);

const twoClusters = (contacts: readonly JoinContact[]) =>
  new SynodError(
    'CLUSTER_AMBIGUOUS',
    `The nodes of --join belong to clusters that were founded separately (${contacts.map(({ node, clusterId }) => `${node}: ${clusterId}`).join(', ')}); stop those of the wrong one, and let them join with an empty directory.`,
  );
