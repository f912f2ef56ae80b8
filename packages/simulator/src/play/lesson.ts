import { type Lesson, type Specification, SynodError } from '@synod/protocol';
import { checkLessonSettings } from '@synod/protocol/internal/verify';
import { configurationOf, type SimulateOptions, simulationOf } from '../options.ts';

/** Selects a simulation to play instead of the specification's lesson. */
export type PlayedSimulation = Pick<SimulateOptions, 'simulation' | 'nodes' | 'clients' | 'seed' | 'seconds'>;

/**
 * Returns what to play: the specification's lesson, else a simulation (the one that is marked `live`, or the first),
 * else the first model. Their requests become the visitor's.
 * @throws SynodError `SIMULATION_INVALID`.
 */
export function lessonOf(specification: Specification, choice: PlayedSimulation = {}): Lesson {
  const lesson = chooseLesson(specification, choice);
  const addresses = lesson.members.map(({ address }) => address);
  if (addresses.length === 0) throw invalid('The cluster has no members; add at least one.');
  const twice = addresses.find((address, index) => addresses.indexOf(address) !== index);
  if (twice) throw invalid(`Two members have the address ${twice}; use a different address for each member.`);
  for (const { to, event, editable } of lesson.requests ?? []) {
    if (!addresses.includes(to))
      throw invalid(`A request is addressed to ${to}, which is not a member; correct its address.`);
    if (editable !== undefined && !['string', 'number'].includes(typeof Reflect.get(event, editable)))
      throw invalid(`The field "${editable}" of the request ${event.type} is editable; give it a string or a number.`);
  }
  const { latencyMs = 1 } = lesson;
  if (!(Number.isFinite(latencyMs) && latencyMs > 0))
    throw invalid(`The lesson's latencyMs is ${latencyMs}; use a number greater than 0.`);
  return lesson;
}

function chooseLesson(specification: Specification, choice: PlayedSimulation): Lesson {
  const { name, lesson, simulations, models } = specification;
  if (lesson && choice.simulation === undefined) {
    checkLessonSettings(lesson, specification.roles);
    if (choice.nodes === undefined && choice.clients === undefined) return lesson;
    throw invalid(`The lesson of ${name} has a fixed cluster; for another size, play a simulation with --simulation.`);
  }
  const [model] = models;
  if (model && simulations.length === 0 && choice.simulation === undefined) {
    const { members, properties, requests = [], object } = model.configure(choice.nodes ?? model.nodes.default);
    return { about: model.about, members, properties, requests, ...(object && { object }) };
  }
  const simulation = simulationOf(specification, choice.simulation ?? simulations.find(({ live }) => live)?.name);
  const { nodes = simulation.nodes.default, clients = simulation.clients.default } = choice;
  const { seed = 1, seconds = 600 } = choice;
  const options = { simulation: simulation.name, nodes, clients, seed, seconds, schedule: [] };
  const { members, properties, requests = [], object, crashStop } = configurationOf(specification, options);
  return {
    about: simulation.about,
    members,
    properties,
    requests: requests.toSorted((a, b) => a.atMs - b.atMs).map(({ atMs: _, ...request }) => request),
    ...(object && { object }),
    ...(crashStop && { crashStop }),
  };
}

const invalid = (text: string): SynodError => new SynodError('SIMULATION_INVALID', text);
