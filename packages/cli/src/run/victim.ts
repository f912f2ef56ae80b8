import { nodesOf, type ProtocolCluster, type ProtocolPlan } from '@synod/cluster/launcher/protocol';
import { nodeOf, type SimulationConfiguration } from '@synod/protocol';
import { matchesState, type StateValue } from 'xstate';

/** How long a run may take to find its leader, or whatever else its `view.health` names. */
const HOLDER_MS = 3_000;

/**
 * Chooses the node whose death shows most: the first to meet its protocol's `view.health`, such as a leader, or else
 * the one that the others depend on.
 */
export function findVictim(
  cluster: Pick<ProtocolCluster, 'onStep'>,
  { specification, configuration }: Pick<ProtocolPlan, 'specification' | 'configuration'>,
): Promise<string> {
  const mortal = mortalNodes(configuration);
  const healthyStates = new Map(
    configuration.members.flatMap(({ address, role }) => {
      const states = specification.roles[role]?.view?.health?.states;
      return states && mortal.includes(nodeOf(address)) ? [[address, states] as const] : [];
    }),
  );
  if (healthyStates.size === 0) return Promise.resolve(mostNeededNode(configuration));
  return new Promise((resolve) => {
    const choose = (node: string) => {
      clearTimeout(timer);
      cluster.onStep = undefined;
      resolve(node);
    };
    const timer = setTimeout(() => choose(mostNeededNode(configuration)), HOLDER_MS).unref();
    cluster.onStep = (record) => {
      if (record.type !== 'spawn' && record.type !== 'transition') return;
      const isHealthy = (path: string) => matchesState(path, record.state as StateValue);
      if (healthyStates.get(record.actor)?.some(isHealthy)) choose(record.node);
    };
  });
}

/**
 * The node that is named in the inputs of the most other nodes. Among equals, it is the one with the rarest role, and
 * then the one with the earliest request.
 */
export function mostNeededNode(configuration: SimulationConfiguration): string {
  const { members, requests = [] } = configuration;
  const nodeAt = new Map<string, string>(members.map(({ address }) => [address, nodeOf(address)]));
  const dependants = new Map<string | undefined, Set<string>>(nodesOf(configuration).map((node) => [node, new Set()]));
  for (const { address, input } of members)
    for (const text of textsIn(input))
      if (nodeAt.get(text) !== nodeOf(address)) dependants.get(nodeAt.get(text))?.add(nodeOf(address));
  const need = (node: string) => dependants.get(node)?.size ?? 0;
  const hostsOf = new Map<string, Set<string>>();
  for (const { address, role } of members)
    hostsOf.set(role, (hostsOf.get(role) ?? new Set<string>()).add(nodeOf(address)));
  const peers = (node: string) =>
    Math.min(...[...hostsOf.values()].filter((hosts) => hosts.has(node)).map(({ size }) => size));
  const asked = requests.toSorted((a, b) => a.atMs - b.atMs).map(({ to }) => nodeOf(to));
  const mortal = mortalNodes(configuration);
  const candidates = [...new Set([...asked, ...mortal])].filter((node) => mortal.includes(node));
  return candidates.sort((a, b) => need(b) - need(a) || peers(a) - peers(b))[0] as string;
}

/** The nodes without a stable member, or all nodes if there are none. */
function mortalNodes(configuration: SimulationConfiguration): readonly string[] {
  const stable = new Set(configuration.members.filter((member) => member.stable).map(({ address }) => nodeOf(address)));
  const nodes = nodesOf(configuration);
  const mortal = nodes.filter((node) => !stable.has(node));
  return mortal.length > 0 ? mortal : nodes;
}

function* textsIn(value: unknown, seen = new Set<unknown>()): Generator<string> {
  if (typeof value === 'string') yield value;
  if (typeof value !== 'object' || value === null || seen.has(value)) return;
  seen.add(value);
  for (const part of value instanceof Map || value instanceof Set ? value : Object.entries(value).flat())
    yield* textsIn(part, seen);
}
