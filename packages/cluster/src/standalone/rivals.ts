import { setTimeout } from 'node:timers/promises';
import type { KvLog } from '@synod/kv/internal';
import { SynodError } from '@synod/protocol';
import type { JoinContact } from './contact.ts';
import type { NodeFile } from './node-file.ts';

// "synod init" cannot see a cluster that does not run yet. So a cluster with one member yields to any other cluster at
// an address of its `--join`. A node listens before it looks, so of two such nodes, at least one sees the other.

/** The pause between two searches, and between two log lines about the wait, in milliseconds. */
const RETRY_MS = 500;
const REMARK_MS = 30_000;

/** A recovered node has its own rule for rivals. */
const isSoleFounder = ({ isJoining, former, addresses }: NodeFile): boolean =>
  !isJoining && !former && Object.keys(addresses).length === 0;

/** The URLs of the other clusters to which this node must yield. */
export function rivalsOfFounder(file: NodeFile, contacts: readonly JoinContact[]): string[] {
  if (!isSoleFounder(file)) return [];
  const own = contacts.filter(({ clusterId }) => clusterId === file.clusterId).map(({ url }) => url);
  const urls = new Set([...(file.rivals ?? []), ...contacts.map(({ url }) => url)]);
  return [...urls].filter((url) => !own.includes(url));
}

export const foundedTwice = (node: string, urls: readonly string[]) =>
  new SynodError(
    'CLUSTER_AMBIGUOUS',
    `${node} serves no requests, because it is the only member of its cluster, and has met another cluster of the same name at ${urls.join(', ')}, as after a second "synod init". Keep the cluster that clients have used, and start the nodes of the other with empty directories. If you keep ${node}, restart it if it has ended; it serves again once each of these addresses has joined it, or is no longer in --join.`,
  );

interface Search {
  /** The URLs of `--join`. */
  readonly urls: readonly string[];
  readonly search: () => Promise<readonly JoinContact[]>;
  readonly save: (file: NodeFile) => Promise<void>;
  readonly log: KvLog;
}

/** Waits until this node has no rivals, and returns its file without them. */
export async function outlastRivals(stored: NodeFile, { urls, search, save, log }: Search, signal: AbortSignal) {
  const { rivals: known = [], ...file } = stored;
  if (!isSoleFounder(file)) return file;
  let rivals = known.filter((url) => urls.includes(url));
  for (let remarkAt = 0; ; await setTimeout(RETRY_MS, undefined, { signal })) {
    const before = rivals.join();
    rivals = rivalsOfFounder({ ...file, rivals }, await search());
    if (rivals.length === 0) return file;
    if (rivals.join() !== before) await save({ ...file, rivals });
    if (performance.now() < remarkAt) continue;
    const { code, message } = foundedTwice(file.node, rivals);
    log({ level: 'error', code, text: message });
    remarkAt = performance.now() + REMARK_MS;
  }
}
