import {
  type Address,
  type SimulationConfiguration,
  type Specification,
  SynodError,
  type TraceRecord,
} from '@synod/protocol';
import {
  checkPropertyKinds,
  checkSimulationSettings,
  type Mutant,
  type Simulation,
  withMutant,
} from '@synod/protocol/internal/verify';
import type { ActorChange } from '@synod/trace/internal';
import type { EventObject } from 'xstate';
import { checkNetworkAndDiskOptions, type SimConditions } from './conditions.ts';
import type { DiskOptions } from './disk.ts';
import { FAULT_NAMES, parseSchedule, type Schedule } from './faults.ts';
import type { Deviation } from './fork/controller.ts';
import { faultableNodes } from './injector.ts';
import { type FaultIntensities, toFaultIntensities } from './intensities.ts';
import { drawSchedule } from './nemesis.ts';
import type { NetworkOptions } from './network.ts';
import { drawClusterSize, drawFaultPace, drawNetworkAndDiskOptions } from './variation.ts';

/** The options of `simulate`. */
export interface SimulateOptions {
  /** An integer. The same seed gives the same run. Default 1. */
  readonly seed?: number;
  /** The name of a simulation in the specification. Default: the first one. */
  readonly simulation?: string;
  /** Number of nodes. Default: defined by the simulation; a swarm simulation draws it from the seed. */
  readonly nodes?: number;
  readonly clients?: number;
  /** Length of the phase with faults, in simulated seconds. Default 60. */
  readonly seconds?: number;
  /** The faults to inject: names, or names with intensities. Default: all, with medium intensity. */
  readonly faults?: FaultIntensities | readonly string[];
  /** A fault schedule to use instead of a random one. */
  readonly schedule?: Schedule;
  /** The name of a mutant to run instead of the original role. */
  readonly mutant?: string;
  readonly network?: NetworkOptions;
  readonly disk?: DiskOptions;
  /** Whether to record a trace. A function receives each record instead. Default: no trace. */
  readonly trace?: boolean | ((record: TraceRecord) => void);
  /** Whether the trace includes guard results. Default false, because it is slower. Replay files include them. */
  readonly guards?: boolean;
  /** Called with each event that a member emits, and its simulated time. Cheaper than a trace for measurements. */
  readonly onEmit?: (member: Address, event: EventObject, atMs: number) => void;
  /** With a trace: called after each start, step and crash of a member. */
  readonly onChange?: (change: ActorChange) => void;
  /**
   * Describes an error that a machine threw, for example with its file and line.
   * The text becomes the `cause` of the violation.
   */
  readonly describeCause?: (error: unknown) => string | undefined;
  /** Whether to record which transitions are taken. Default true. */
  readonly coverage?: boolean;
  /** Whether a step that causes a warning is a violation, which ends the run. Default false. */
  readonly strict?: boolean;
  /** Indices of the configuration's requests to make. Default: all. The shrinker omits some. */
  readonly requests?: readonly number[];
  /**
   * Steps that the user chose, in order. The run stays deterministic. A node that is crashed in this way restarts, at
   * the latest, when all faults heal. Default: none.
   */
  readonly deviations?: readonly Deviation[];
  /** Called when a `sometimes` property is reached. */
  readonly onReached?: (property: string) => void;
}

/** The complete description of a run, with defaults applied and random choices drawn. */
export interface SimulationPlan {
  readonly specification: Specification;
  readonly simulation: Simulation;
  readonly configuration: SimulationConfiguration;
  readonly seed: number;
  readonly nodes: number;
  readonly clients: number;
  readonly seconds: number;
  readonly schedule: Schedule;
  readonly conditions: SimConditions;
  /** The kinds of faults that the options ask for. */
  readonly asked: readonly string[];
  readonly mutant: string | undefined;
  readonly strict?: boolean;
  readonly describeCause?: SimulateOptions['describeCause'];
}

/**
 * Validates the options, and resolves them into a plan.
 * @throws SynodError `SIMULATION_INVALID`, `SCHEDULE_INVALID` or `FAULT_UNKNOWN`, naming the part.
 */
export function resolveSimulationPlan(given: Specification, options: SimulateOptions = {}): SimulationPlan {
  const { seed = 1, seconds = 60, mutant } = options;
  if (!Number.isSafeInteger(seed)) throw invalid(`seed ${seed}`, 'an integer');
  if (!(Number.isFinite(seconds) && seconds > 0)) throw invalid(`seconds ${seconds}`, 'a number greater than 0');
  const specification = mutant === undefined ? given : mutated(given, mutant);
  const simulation = simulationOf(given, options.simulation);
  const nodes = sizeOf('nodes', simulation, seed, options.nodes);
  const clients = sizeOf('clients', simulation, seed, options.clients);
  const whole = simulation.configure({ nodes, clients, seed, seconds });
  checkSimulationSettings(whole, given.roles, FAULT_NAMES);
  checkConfiguration(whole);
  const mutatedRole = given.mutants.find(({ name }) => name === mutant)?.role;
  if (mutatedRole !== undefined && !whole.members.some(({ role }) => role === mutatedRole))
    throw invalid(`mutant "${mutant}"`, `a simulation that has a member of its role "${mutatedRole}"`);
  const configuration = withRequests(whole, options.requests);
  const all = faultableNodes(configuration.members.map(({ address }) => ({ address })));
  checkNetworkAndDiskOptions(options, all);
  const forMs = seconds * 1_000;
  const faults = options.schedule ? {} : toFaultIntensities(options.faults);
  const schedule = options.schedule
    ? parseSchedule(options.schedule, all)
    : randomSchedule(simulation, configuration, faults, seed, forMs);
  const drawn = simulation.swarm ? drawNetworkAndDiskOptions(seed) : {};
  const asked = Object.entries(faults).flatMap(([kind, intensity]) => (intensity === 'none' ? [] : [kind]));
  return {
    specification,
    simulation,
    configuration,
    seed,
    nodes,
    clients,
    seconds,
    schedule: schedule.filter(({ atMs }) => atMs < forMs),
    conditions: { network: options.network ?? drawn.network, disk: options.disk ?? drawn.disk },
    asked: options.schedule ? [...new Set(schedule.map(({ kind }) => kind))] : asked,
    mutant,
    strict: options.strict === true,
    describeCause: options.describeCause,
  };
}

function checkConfiguration(configuration: SimulationConfiguration): void {
  const seen = new Set<string>();
  const twice = configuration.members.find(({ address }) => seen.size === seen.add(address).size);
  if (twice) throw invalid(`two members with the address ${twice.address}`, 'a different address for each member');
  checkPropertyKinds(configuration);
}

/** The configuration of the run with these options. @throws SynodError as `simulate` does. */
export const configurationOf = (specification: Specification, options: SimulateOptions): SimulationConfiguration =>
  resolveSimulationPlan(specification, options).configuration;

/** Draws a schedule of the requested faults, limited to those that the protocol claims to survive. */
function randomSchedule(
  { swarm }: Simulation,
  configuration: SimulationConfiguration,
  asked: FaultIntensities,
  seed: number,
  forMs: number,
): Schedule {
  const { members, faults: claimed, replacedDisks = 0, restoredDisks = 0, echoes = false, maxDrift } = configuration;
  const allowed = claimed && Object.keys(toFaultIntensities(claimed));
  const faults = Object.fromEntries(Object.entries(asked).filter(([kind]) => allowed?.includes(kind) ?? true));
  const moments = (configuration.requests ?? []).map(({ atMs }) => atMs).sort((a, b) => a - b);
  // A swarm simulation may switch kinds of faults off only if all kinds were requested.
  const isAll = FAULT_NAMES.every((kind) => kind in asked);
  const optional = isAll ? FAULT_NAMES.filter((kind) => (faults[kind] ?? 'none') !== 'none') : [];
  return drawSchedule({
    seed,
    faults,
    nodes: faultableNodes(members),
    ...{ forMs, replacedDisks, restoredDisks, echoes },
    ...(maxDrift !== undefined && { maxDrift }),
    ...(swarm && { pace: drawFaultPace(seed, optional), moments }),
  });
}

/** @throws SynodError `SIMULATION_INVALID` when there is no such simulation. */
export function simulationOf({ name, simulations }: Specification, wanted?: string): Simulation {
  const found = wanted === undefined ? simulations[0] : simulations.find((each) => each.name === wanted);
  if (found) return found;
  throw simulations.length === 0
    ? new SynodError('SIMULATION_INVALID', `${name} has no simulation; add one to its specification.`)
    : invalid(`simulation "${wanted}"`, `one of ${simulations.map((each) => each.name).join(', ')}`);
}

const made = new WeakMap<Mutant, Specification>();

/**
 * Returns the mutated specification. It is cached, so that its engines are built once.
 * @throws SynodError `SIMULATION_INVALID` when there is no such mutant.
 */
function mutated(specification: Specification, name: string): Specification {
  const { mutants } = specification;
  const mutant = mutants.find((each) => each.name === name);
  if (!mutant) {
    const names = mutants.map((each) => each.name).join(', ');
    throw invalid(`mutant "${name}"`, `one of ${names || 'none, since the specification has no mutants'}`);
  }
  const known = made.get(mutant) ?? withMutant(specification, mutant);
  made.set(mutant, known);
  return known;
}

function sizeOf(what: 'nodes' | 'clients', simulation: Simulation, seed: number, wanted?: number): number {
  const { default: usual, min, max } = simulation[what];
  const size = wanted ?? (simulation.swarm ? drawClusterSize(seed, what, simulation) : usual);
  if (Number.isInteger(size) && min <= size && size <= max) return size;
  throw invalid(`${what} ${size}`, `an integer from ${min} to ${max} (simulation "${simulation.name}")`);
}

/** A configuration with some of its requests, by index. */
function withRequests(whole: SimulationConfiguration, wanted?: readonly number[]): SimulationConfiguration {
  if (!wanted) return whole;
  const { requests = [] } = whole;
  const unknown = wanted.find((index) => requests[index] === undefined);
  if (unknown === undefined) return { ...whole, requests: requests.filter((_, index) => wanted.includes(index)) };
  throw invalid(
    `request ${unknown}`,
    requests.length > 0 ? `indices from 0 to ${requests.length - 1}` : 'none, since the simulation has no requests',
  );
}

const invalid = (part: string, wanted: string): SynodError =>
  new SynodError('SIMULATION_INVALID', `Invalid option of the simulation: ${part}; use ${wanted}.`);

/** The options of `simulate` that also apply to each run of `swarm`. */
export const RUN_OPTIONS = `simulation nodes clients seconds faults schedule requests deviations network disk mutant
  coverage guards strict onChange onReached`;
export const SIMULATE_OPTIONS = `${RUN_OPTIONS} seed trace onEmit describeCause` as const;
export const WITHIN_SIMULATE = {
  network: 'latency loss duplicates reorders bytesPerSecond links',
  disk: 'syncMs',
} as const;
