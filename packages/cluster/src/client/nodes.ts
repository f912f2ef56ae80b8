import type { KvAdmin, KvMember } from '@synod/kv/internal';
import { SynodError } from '@synod/protocol';
import { isLoopback } from '@synod/runtime/internal/wire/node';
import { clientOptionsOf, resolveCredentials } from './access.ts';
import { type ClusterLocation, resolveClientOptions } from './connect.ts';
import { fetchNodeStatuses, type KvNodeStatus, nodesFromEndpoints } from './status.ts';

// Discovers the nodes of a store through its API, for clusters without a launcher.

/** Timeout for the list of members, in milliseconds. */
const MEMBERS_MS = 10_000;

/** @throws SynodError those of `resolveClientOptions`. */
export async function kvAdmin(options: ClusterLocation, timeoutMs = MEMBERS_MS): Promise<KvAdmin> {
  const { createKvAdmin } = await import('@synod/kv/internal');
  return createKvAdmin({ ...(await resolveClientOptions(options)), timeoutMs });
}

const isLocal = (url: URL): boolean => isLoopback(url.hostname);

/** Returns a member's API URL if it is safe to send a token there: HTTPS, or loopback if `endpoint` is loopback too. */
export function safeApiUrlOf({ api }: KvMember, endpoint: string): string | null {
  if (api === null || !URL.canParse(api)) return null;
  const advertised = new URL(api);
  const given = new URL(endpoint);
  return (isLocal(advertised) ? isLocal(given) : advertised.protocol === 'https:') ? api : null;
}

/**
 * The nodes at the endpoints, and the other members that they know, each with its status.
 * @throws SynodError `KV_UNREACHABLE`, `KV_UNAUTHENTICATED`.
 */
export const discoverNodes = async (options: ClusterLocation): Promise<KvNodeStatus[]> =>
  (await discover(options)).nodes;

/** Like `discoverNodes`. `unanswered`: the endpoints that have not answered, and belong to none of `nodes`. */
export async function discover(options: ClusterLocation): Promise<{ nodes: KvNodeStatus[]; unanswered: string[] }> {
  const { endpoint: endpoints = [] } = options;
  const access = resolveCredentials(options);
  const given = await fetchNodeStatuses(nodesFromEndpoints(endpoints), access);
  const first = given.find(({ status }) => status !== null)?.api;
  if (!first)
    throw new SynodError(
      'KV_UNREACHABLE',
      `None of the endpoints ${endpoints.join(', ')} responds; check that the nodes are running.`,
    );
  const { createKvAdmin } = await import('@synod/kv/internal');
  const admin = createKvAdmin({ ...(await clientOptionsOf(access)), endpoints: [first], timeoutMs: MEMBERS_MS });
  // Fall back to the given endpoints: the request may be refused, and nodes of `synod run kv` report no addresses.
  const members = await admin.members().catch(() => []);
  if (members.every(({ address }) => address === null)) return { nodes: given, unanswered: [] };
  const withStatus = async (member: KvMember): Promise<KvNodeStatus> => {
    const { node, state, version, membership } = member;
    const api = safeApiUrlOf(member, first);
    const [stranger] = nodesFromEndpoints([api ?? '']) as [KvNodeStatus];
    const asked = async () => (await fetchNodeStatuses([{ ...stranger, node, api }], access))[0];
    const found = given.find((each) => each.node === node) ?? (await asked());
    // Check the name, because a loopback address may lead to a different node.
    const status = found?.status?.node === node ? found.status : null;
    const up = status !== null || state === 'alive' || state === 'suspect';
    const about = { node, up, status, version, membership: membership === 'none' ? null : membership };
    return { ...stranger, ...about, api: status ? (found?.api ?? null) : member.api, ended: up ? null : member.api };
  };
  const listed = await Promise.all(members.map(withStatus));
  const others = given.filter(({ node }) => listed.every((each) => each.node !== node));
  const isListed = (url: string) => listed.some(({ api }) => api === url.replace(/\/+$/, ''));
  return {
    nodes: [...listed, ...others.filter(({ status }) => status)],
    unanswered: others.flatMap(({ status, api }) => (status || !api || isListed(api) ? [] : [api])),
  };
}
