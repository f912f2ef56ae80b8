import { randomInt } from 'node:crypto';
import { resolve } from 'node:path';
import { readJson } from '@synod/files/internal';
import type { Specification } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { parseFaults, parseSchedule, parseSeeds, simulationOf } from '@synod/simulator/internal';
import { usageError } from '@synod/terminal/options';
import { type Output, paint } from '@synod/terminal/output';
import {
  findMutant,
  listSpecifications,
  loadNamedSpecification,
  locateSpecification,
} from '@synod/workbench/load/specifications';
import { runSingleSeed, runSwarm, type SimPlan } from './commands.ts';

export interface SimCommandOptions {
  readonly simulation?: string;
  readonly seed?: number;
  readonly seeds?: string;
  readonly workers: number | string;
  readonly nodes?: number;
  readonly clients?: number;
  readonly minutes?: number;
  readonly seconds?: number;
  readonly faults?: string;
  readonly schedule?: string;
  readonly mutant?: string;
  readonly trace?: string;
  readonly story?: boolean;
  readonly strict?: boolean;
  /** Path of the replay file. False: write none. */
  readonly save?: string | boolean;
  readonly shrink: boolean;
  readonly json?: boolean;
}

/** Runs one seed or a range of seeds. Returns the exit code. */
export async function runSim(protocol: string, options: SimCommandOptions, output: Output): Promise<number> {
  const plan = planOf(protocol, await loadNamedSpecification(protocol), options);
  return options.seeds === undefined ? runSingleSeed(plan, output) : runSwarm(plan, output);
}

/** Lists the protocols with their simulations and mutants. */
export const listSimulations = (output: Output): Promise<void> =>
  listSpecifications(
    output,
    ({ simulations, mutants }) => [
      ...simulations.map(({ name, about }) => `  ${name.padEnd(16)} ${about}`),
      ...(mutants.length === 0
        ? []
        : [paint('dim', `  mutants: ${mutants.map(({ name }) => name).join(', ')}`, process.stdout)]),
    ],
    ({ simulations, mutants }) => ({
      simulations: simulations.map(({ name, about, nodes, clients }) => ({ name, about, nodes, clients })),
      mutants: mutants.map(({ name, mistake }) => ({ name, mistake })),
    }),
  );

/** Validates all options before anything runs. */
function planOf(protocol: string, specification: Specification, options: SimCommandOptions): SimPlan {
  const { seeds, seed, minutes, seconds, faults, schedule, mutant, trace, save } = options;
  oneOf(seed, '--seed', seeds, '--seeds');
  oneOf(minutes, '--minutes', seconds, '--seconds');
  oneOf(faults, '--faults', schedule, '--schedule');
  oneOf(trace, '--trace', seeds, '--seeds');
  oneOf(options.story, '--story', seeds, '--seeds');
  if (typeof options.workers === 'string' && seeds === undefined)
    throw usageError('Workers on a NATS server run a range of seeds; add --seeds, or remove --workers.');
  // Do not default to the swarm simulation if there is a schedule: it names nodes, so the cluster size must be fixed.
  const swarm = schedule === undefined ? specification.simulations.find((each) => each.swarm) : undefined;
  const simulation = simulationOf(specification, options.simulation ?? swarm?.name);
  const size = sizeOf(simulation, options);
  const length = minutes === undefined ? (seconds ?? 60) : minutes * 60;
  return {
    specification,
    reference: locateSpecification(protocol),
    seed: seed ?? randomInt(2 ** 31),
    ...(seeds !== undefined && { seeds: parseSeeds(seeds) }),
    workers: options.workers,
    shrink: options.shrink,
    story: options.story === true,
    save: typeof save === 'string' ? resolve(save) : save !== false,
    ...(trace !== undefined && { trace: resolve(trace) }),
    options: {
      simulation: simulation.name,
      ...size,
      seconds: length,
      ...(options.strict && { strict: true }),
      ...(schedule === undefined
        ? { faults: parseFaults(faults ?? 'all') }
        : { schedule: readJson(schedule, 'fault schedule', 'SCHEDULE_INVALID', parseSchedule) }),
      ...(mutant !== undefined && { mutant: findMutant(specification, mutant).name }),
    },
  };
}

function sizeOf(simulation: Simulation, given: { readonly nodes?: number; readonly clients?: number }) {
  const size = (what: 'nodes' | 'clients') => {
    const { default: usual, min, max } = simulation[what];
    const wanted = given[what] ?? (simulation.swarm ? undefined : usual);
    if (wanted === undefined) return {};
    if (min <= wanted && wanted <= max) return { [what]: wanted };
    throw usageError(`Simulation "${simulation.name}" takes ${min} to ${max} ${what}, not ${wanted}.`);
  };
  return { ...size('nodes'), ...size('clients') };
}

function oneOf(a: unknown, nameOfA: string, b: unknown, nameOfB: string): void {
  if (a !== undefined && b !== undefined) throw usageError(`Give ${nameOfA} or ${nameOfB}, not both.`);
}
