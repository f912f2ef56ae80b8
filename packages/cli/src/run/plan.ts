import { randomInt } from 'node:crypto';
import type { ProtocolPlan } from '@synod/cluster/launcher/protocol';
import { type SimulationConfiguration, type Specification, SynodError } from '@synod/protocol';
import { resolveModuleFile, resolveSimulationPlan, simulationOf } from '@synod/simulator/internal';
import { showModuleOutput } from '@synod/terminal/stdout';
import { isSpecificationName, loadNamedSpecification, locateSpecification } from '@synod/workbench/load/specifications';
import { RunJudge } from './judge.ts';

/** The flags that select and configure a simulation. */
export interface SimulationChoice {
  readonly simulation?: string;
  readonly nodes?: number;
  readonly clients?: number;
  readonly seed?: number;
  readonly seconds: number;
}

/**
 * Loads a protocol and configures its simulation, before any process starts.
 * @throws SynodError `USAGE`, `SPECIFICATION_NOT_FOUND`, `SIMULATION_INVALID`.
 */
export async function planRun(protocol: string, choice: SimulationChoice): Promise<ProtocolPlan> {
  const specification = await loadNamedSpecification(protocol);
  if (specification.simulations.length === 0)
    throw invalid(
      `${specification.name} has no simulation, from which a run takes its nodes and requests; add one to its specification, or check its models with "synod check".`,
    );
  const live = specification.simulations.find((each) => each.live);
  const simulation = simulationOf(specification, choice.simulation ?? live?.name);
  const { nodes = simulation.nodes.default, clients = simulation.clients.default, seconds } = choice;
  const parameters = { nodes, clients, seconds, seed: choice.seed ?? randomInt(2 ** 31) };
  const { configuration } = resolveSimulationPlan(specification, {
    ...parameters,
    simulation: simulation.name,
    schedule: [],
  });
  await showModuleOutput();
  checkMembers(specification, configuration);
  const module = resolveModuleFile(locateSpecification(protocol));
  const named = isSpecificationName(protocol) ? protocol : module;
  const run = { module, protocol: named, simulation: simulation.name, parameters };
  return { specification, configuration, run, judge: new RunJudge(specification.roles, configuration) };
}

function checkMembers({ roles }: Specification, { members, requests = [] }: SimulationConfiguration): void {
  if (members.length === 0) throw invalid('The simulation has no members; add at least one.');
  const stranger = members.find(({ role }) => !Object.hasOwn(roles, role));
  if (stranger)
    throw invalid(`${stranger.address} has the unknown role "${stranger.role}"; use ${Object.keys(roles).join(', ')}.`);
  const addresses = new Set(members.map(({ address }) => address));
  const astray = requests.find(({ to }) => !addresses.has(to));
  if (astray) throw invalid(`A request is addressed to ${astray.to}, which is not a member; correct its address.`);
  const named = requests.find(({ from }) => from !== undefined);
  if (named)
    throw invalid(
      `A request has the sender ${named.from}, and only the simulator can send in another's name; leave out "from", let a member send the message, or choose another simulation with --simulation.`,
    );
}

const invalid = (text: string): SynodError => new SynodError('SIMULATION_INVALID', text);
