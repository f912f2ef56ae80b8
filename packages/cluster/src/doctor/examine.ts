import { createKvAdmin, type KvComparison } from '@synod/kv/internal';
import { isSynodError, SynodError } from '@synod/protocol';
import * as v from 'valibot';
import { type ApiAccess, clientOptionsOf, resolveCredentials } from '../client/access.ts';
import { type ClusterLocation, fetchLauncherNodes, runningCluster } from '../client/connect.ts';
import { discover } from '../client/nodes.ts';
import { fetchNodeStatuses, type KvNodeStatus } from '../client/status.ts';
import type { AnsweringNode, ClusterExamination, SilentNode } from './finding.ts';
import { storeMembersOf } from './groups.ts';

const ANSWER_MS = 5_000;
/** Timeout of the replica comparison. If a large store exceeds it, the doctor reports the last known comparison. */
const COMPARE_MS = 10_000;

const number = v.number();
const diagnostics = v.object({
  version: v.nullable(v.string()),
  time: number,
  histories: v.array(
    v.object({
      shard: number,
      elections: number,
      leaderChanges: number,
      recentLeaderChanges: number,
      changingMs: number,
    }),
  ),
  diskWriteMs: number,
  diskSpace: v.nullable(v.object({ freeBytes: number, sizeBytes: number })),
  certificates: v.array(v.object({ subject: v.string(), expires: number })),
});

/**
 * Collects the status and diagnostics of all nodes of a store.
 * @throws SynodError `CLUSTER_NOT_RUNNING`, `CLUSTER_KIND`, `KV_UNREACHABLE`, `KV_UNAUTHENTICATED`.
 */
export async function examineCluster(options: ClusterLocation): Promise<ClusterExamination> {
  const running = options.endpoint ? undefined : await runningCluster(options);
  if (running && running.kind !== 'kv')
    throw new SynodError(
      'CLUSTER_KIND',
      `The cluster in ${running.directory} is a ${running.kind} cluster, and the doctor knows only key-value stores; use "synod status".`,
    );
  const access = resolveCredentials(options, running?.access);
  const { nodes, unanswered } = running
    ? { nodes: await fetchNodeStatuses(await fetchLauncherNodes(running), access), unanswered: [] }
    : await discover(options);
  const answers = await Promise.all(nodes.map((node) => ask(node, access)));
  const answering = [...new Map(answers.flatMap((each) => (each ? [[each.node, each] as const] : []))).values()];
  const others = nodes.filter((_, at) => !answers[at]);
  const isLaunched = running !== undefined;
  const comparisons = await compare(
    nodes.filter((_, at) => answers[at]),
    access,
  );
  const silent = [...silentOf(others, answering, isLaunched), ...unanswered.map(silentUrl)];
  return { answering, silent, comparisons, isLaunched };
}

/** Asks one node to compare the replicas, if possible a node that is in touch with a leader. */
async function compare(nodes: readonly KvNodeStatus[], access: ApiAccess): Promise<readonly KvComparison[]> {
  const able = nodes.filter(({ status }) => status?.comparisons !== undefined);
  const api = (able.find(({ status }) => status?.leader) ?? able[0])?.api;
  if (!api) return [];
  const admin = createKvAdmin({ ...(await clientOptionsOf(access)), endpoints: [api], timeoutMs: COMPARE_MS });
  return admin.compareReplicas().catch((error: unknown) => {
    if (isSynodError(error)) return [];
    throw error;
  });
}

async function ask({ node, api, status }: KvNodeStatus, access: ApiAccess): Promise<AnsweringNode | undefined> {
  if (!status || !api) return undefined;
  const { token, fetch = globalThis.fetch } = await clientOptionsOf(access);
  const asked = Date.now();
  try {
    const response = await fetch(`${api.replace(/\/+$/, '')}/v1/diagnostics`, {
      headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      redirect: 'error',
      signal: AbortSignal.timeout(ANSWER_MS),
    });
    const parsed = v.parse(diagnostics, await response.json());
    return { node, status, diagnostics: parsed, between: [asked, Date.now()] };
  } catch {
    return undefined;
  }
}

const silentUrl = (node: string): SilentNode => ({ node, why: 'nothing comes from there' });

/** Selects the unresponsive nodes that should be reported, each with a reason. */
function silentOf(
  nodes: readonly KvNodeStatus[],
  answering: readonly AnsweringNode[],
  isLaunched: boolean,
): SilentNode[] {
  const missing = storeMembersOf(answering.map(({ status }) => status)).filter((member) =>
    answering.every(({ node }) => node !== member),
  );
  const urls = nodes.filter(({ node }) => node === '?').map(({ api }) => String(api));
  // An unresponsive endpoint does not reveal its node's name. If there are as many such endpoints as missing members,
  // report the members' names; otherwise the URLs.
  if (urls.length > 0)
    return urls.length === missing.length
      ? missing.map((node) => ({ node, why: `nothing comes from ${urls.join(' and ')}` }))
      : urls.map(silentUrl);
  return nodes
    .filter(({ node }) => answering.length === 0 || missing.includes(node))
    .filter(({ up }) => isLaunched || !up)
    .map((node) => ({ node: node.node, why: whySilent(node, isLaunched) }));
}

function whySilent({ up, paused, api, ended }: KvNodeStatus, isLaunched: boolean): string {
  if (!isLaunched) return 'the other nodes do not hear it either';
  if (!up) return `its process has ended${ended ? ` (${ended})` : ''}`;
  return paused ? 'it is paused' : `nothing comes from ${api ?? 'its API'}`;
}
