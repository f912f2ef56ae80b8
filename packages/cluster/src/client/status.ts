import type { KvStatus } from '@synod/kv';
import { isSynodError } from '@synod/protocol';
import { formatTable } from '@synod/terminal/output';
import type { NodeInfo } from '../launcher/managed-cluster.ts';
import { type ApiAccess, clientOptionsOf } from './access.ts';

/** Timeout for the status of a node, in milliseconds. */
const STATUS_MS = 2_000;

/** A node of a key-value store: what its launcher knows, and the status that the node reports. */
export type KvNodeStatus = NodeInfo & {
  readonly status: KvStatus | null;
  /** The node's Synod version. Set only for clusters without a launcher. */
  readonly version?: string | null;
};

/** Nodes that are known only by their endpoint. */
export const nodesFromEndpoints = (endpoints: readonly string[]): NodeInfo[] => {
  const unknown = {
    node: '',
    up: true,
    paused: false,
    group: null,
    pid: null,
    ended: null,
    sees: null,
    membership: null,
  };
  return endpoints.map((api) => ({ ...unknown, api }));
};

/** Asks every node that is up and not paused for its status. */
export async function fetchNodeStatuses(nodes: readonly NodeInfo[], access?: ApiAccess): Promise<KvNodeStatus[]> {
  const options = await clientOptionsOf(access);
  const { createKvClient } = await import('@synod/kv/client');
  return Promise.all(
    nodes.map(async (info) => {
      if (!info.up || info.paused || info.api === null) return { ...info, status: null };
      const client = createKvClient({ ...options, endpoints: [info.api], timeoutMs: STATUS_MS });
      const status = await client.status().catch((error: unknown) => {
        const isDistrusted = info.node === '' && isSynodError(error) && 'certificate' in error.details;
        if (isDistrusted || isSynodError(error, 'KV_UNAUTHENTICATED')) throw error;
        return null;
      });
      return { ...info, node: info.node || (status?.node ?? '?'), status };
    }),
  );
}

type Style = 'green' | 'red' | 'yellow' | undefined;
const STYLES: Readonly<Record<string, Style>> = { leader: 'green', down: 'red', silent: 'yellow', paused: 'yellow' };
const byState = ([, state = '']: readonly string[]): Style => STYLES[state];

/** Describes a full or failed disk; empty if the disk works. */
function troubleOf({ status }: KvNodeStatus): string {
  const disk = status?.disk;
  if (!disk || disk.state === 'ready') return '';
  return disk.state === 'full' ? `full: ${disk.where}` : `fails: ${disk.where} (${disk.reason})`;
}

/** How much of its quota the store has used, if it has one. */
function quotaLine(nodes: readonly KvNodeStatus[]): string {
  const { storedBytes = 0, quotaBytes } = nodes.find(({ status }) => status?.quotaBytes)?.status ?? {};
  return quotaBytes ? `\nThe store has used ${Math.floor((100 * storedBytes) / quotaBytes)} % of its quota.` : '';
}

/** Summarises the shards, because the table shows only the cluster-wide Raft group. */
function shardLine(nodes: readonly KvNodeStatus[]): string {
  const shards = nodes.find(({ status }) => status?.shards)?.status?.shards;
  if (!shards) return '';
  const led = shards.filter(({ leader }) => leader !== null).length;
  return `\n${led} of ${shards.length} shards have a leader; "synod shard list" shows where they are.`;
}

/** The nodes of a key-value store as a table. */
export function kvTable(nodes: readonly KvNodeStatus[]): string {
  const troubles = nodes.map(troubleOf);
  const withDisk = (row: string[], disk: string) => (troubles.some(Boolean) ? [...row, disk] : row);
  const hasVersions = nodes.some(({ version }) => version);
  const rows = nodes.map(({ node, up, paused, pid, api, ended, status, version }, at) => {
    if (!up) return withDisk([node, 'down', '', '', '', version ?? '', ended ?? ''], '');
    const { role = paused ? 'paused' : 'silent', term = '', commitIndex = '', lastApplied = '' } = status ?? {};
    const row = [node, role, `${term}`, `${commitIndex}`, `${lastApplied}`, `${version ?? pid ?? ''}`, api ?? ''];
    return withDisk(row, troubles[at] ?? '');
  });
  const head = ['NODE', 'ROLE', 'TERM', 'COMMITTED', 'APPLIED', hasVersions ? 'VERSION' : 'PID', 'API'];
  return formatTable([withDisk(head, 'DISK'), ...rows], byState) + shardLine(nodes) + quotaLine(nodes);
}

/** The name of a group of a partition. */
const letterOf = (group: number | null): string => (group === null ? '' : String.fromCharCode(65 + (group % 26)));

/** The members of a SWIM cluster as a table, with how many others each one considers alive, suspect, dead or left. */
export function memberTable(nodes: readonly NodeInfo[]): string {
  const rows = nodes.map(({ node, up, paused, group, pid, ended, sees }) => {
    const letter = letterOf(group);
    if (!up) return [node, 'down', letter, '', '', '', '', '', ended ?? ''];
    const { alive = '', suspect = '', dead = '', left = '' } = sees ?? {};
    return [node, paused ? 'paused' : 'up', letter, ...[alive, suspect, dead, left].map(String), `${pid ?? ''}`, ''];
  });
  return formatTable([['NODE', 'STATE', 'GROUP', 'ALIVE', 'SUSPECT', 'DEAD', 'LEFT', 'PID', ''], ...rows], byState);
}

/** The nodes that run a protocol's simulation as a table. */
export function processTable(nodes: readonly NodeInfo[]): string {
  const rows = nodes.map(({ node, up, paused, group, pid, ended }) => {
    if (!up) return [node, 'down', letterOf(group), '', ended ?? ''];
    return [node, paused ? 'paused' : 'up', letterOf(group), `${pid ?? ''}`, ''];
  });
  return formatTable([['NODE', 'STATE', 'GROUP', 'PID', ''], ...rows], byState);
}

const USES = { idle: '', waiting: 'waits', holding: 'holds it' } as const;

/** The members that share a resource as a table: who has it, who waits for it, and how often each had it. */
export function mutexTable(nodes: readonly NodeInfo[]): string {
  const rows = nodes.map(({ node, up, paused, pid, ended, uses }) => {
    if (!up) return [node, 'down', '', '', '', ended ?? ''];
    return [node, paused ? 'paused' : 'up', USES[uses?.state ?? 'idle'], `${uses?.entries ?? 0}`, `${pid ?? ''}`, ''];
  });
  return formatTable([['NODE', 'STATE', 'RESOURCE', 'ENTRIES', 'PID', ''], ...rows], byState);
}
