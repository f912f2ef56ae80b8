import {
  assert,
  type CheckConfiguration,
  type Member,
  type NodeView,
  nodeOf,
  type Property,
  type Protocol,
  type Specification,
  SynodError,
} from '@synod/protocol';
import { evaluateWithoutNetwork, type Roles } from '@synod/protocol/internal/verify';

/** The members of a test cluster and the protocols of their roles. */
export interface ClusterUnderTest {
  readonly roles: Roles;
  readonly configuration: CheckConfiguration;
}

/** The default node count for a simulation: a majority survives one failure. */
const DEFAULT_NODES = 3;

/** The network model for exploring a simulation, which declares no bounds of its own. */
const LOSSY = { order: 'unordered', lossy: true, capacity: 1 } as const;

/**
 * Returns the cluster for a model or simulation of a specification. A simulation gets one client.
 * @param name the name of a model or, if no model has it, of a simulation.
 * @param nodes the node count. Default: the model's default, or three for a simulation.
 * @throws SynodError `MODEL_UNKNOWN`, `MODEL_SIZE`, `CLUSTER_SHARED_NODE`, `CLUSTER_SLOW_DISKS`.
 */
export function clusterOf(specification: Specification, name: string, nodes?: number): ClusterUnderTest {
  const configuration = configurationOf(specification, name, nodes);
  checkNodes(configuration.members);
  if (configuration.faults?.slowDisks)
    throw new SynodError(
      'CLUSTER_SLOW_DISKS',
      `In "${name}", disks are slow, and a test cannot hold a write back; choose a model without "slowDisks".`,
    );
  return { roles: specification.roles, configuration };
}

/**
 * Returns the node count of a model or simulation.
 * @throws SynodError `MODEL_UNKNOWN`, `MODEL_SIZE`.
 */
export function nodeCountOf(specification: Specification, name: string, nodes: number | undefined): number {
  const model = specification.models.find((each) => each.name === name);
  const found = model ?? specification.simulations.find((each) => each.name === name);
  if (!found) {
    const names = [...specification.models, ...specification.simulations].map((each) => each.name).join(', ');
    throw new SynodError('MODEL_UNKNOWN', `${specification.name} has no model "${name}"; choose one of ${names}.`);
  }
  const { min, max, default: usual } = found.nodes;
  const count = nodes ?? (model ? usual : Math.min(max, Math.max(min, DEFAULT_NODES)));
  if (Number.isSafeInteger(count) && count >= min && count <= max) return count;
  const range = min === max ? `${min}` : `${min} to ${max}`;
  throw new SynodError('MODEL_SIZE', `"${name}" supports ${range} nodes, not ${count}.`);
}

function configurationOf(specification: Specification, name: string, nodes: number | undefined): CheckConfiguration {
  const count = nodeCountOf(specification, name, nodes);
  const model = specification.models.find((each) => each.name === name);
  if (model) return model.configure(count);
  const simulation = specification.simulations.find((each) => each.name === name);
  assert(simulation, 'what has a size is a model or a simulation');
  const clients = Math.max(simulation.clients.min, Math.min(simulation.clients.max, 1));
  const { members, properties, requests = [] } = simulation.configure({ nodes: count, clients });
  const ignored = specification.models.flatMap((each) => each.configure(each.nodes.default).ignored ?? []);
  return {
    members,
    properties,
    requests: requests.map(({ atMs: _, ...request }) => request),
    network: LOSSY,
    faults: { crashes: 1 },
    ignored: [...new Set(ignored)],
  };
}

/** Rejects two actors on one node: their messages bypass the network, so a test cannot delay or reorder them. */
function checkNodes(members: readonly Member[]): void {
  for (const member of members) {
    const first = members.find(({ address }) => nodeOf(address) === nodeOf(member.address));
    if (first === member) continue;
    const text = `${first?.address} and ${member.address} are on the same node, so their messages do not pass through the network; choose a model with one actor per node.`;
    throw new SynodError('CLUSTER_SHARED_NODE', text);
  }
}

export const protocolOfMember = ({ roles }: ClusterUnderTest, member: Member): Protocol =>
  roles[member.role] as Protocol;

/** Returns the names of the wanted properties that hold for these actors. */
export function propertiesThatHold(
  { configuration }: ClusterUnderTest,
  views: readonly NodeView[],
  isWanted: (property: Property) => boolean,
): readonly string[] {
  const holds = (property: Property) =>
    property.kind !== 'step' && evaluateWithoutNetwork(property.name, (network) => property.holds(views, network));
  return configuration.properties.filter((each) => isWanted(each) && holds(each)).map(({ name }) => name);
}

/** Finds an armed timer by its full id or by the name of its delay. */
export function findArmedTimer(name: string, armed: Iterable<string>): string | undefined {
  const all = [...armed];
  if (all.includes(name)) return name;
  const found = all.filter((id) => delayOf(id) === name);
  return found.length === 1 ? found[0] : undefined;
}

/** Returns the name of the timer's delay if that is unambiguous, otherwise its id. */
export const nameOfTimer = (id: string, armed: Iterable<string>): string => {
  const delay = delayOf(id);
  return delay !== undefined && findArmedTimer(delay, armed) === id ? delay : id;
};

/** Extracts the delay's name from the id of an `after` timer. */
const delayOf = (id: string): string | undefined => /^xstate\.after\.([^.]+)\./.exec(id)?.[1];
