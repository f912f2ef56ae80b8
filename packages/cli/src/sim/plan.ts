import { randomInt } from 'node:crypto';
import { resolve } from 'node:path';
import { readJson } from '@synod/files/internal';
import type { Specification } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { parseFaults, parseSchedule, parseSeeds, simulationOf } from '@synod/simulator/internal';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { countWithNoun, type Output, paint } from '@synod/terminal/output';
import {
  findMutant,
  isSpecificationName,
  listSpecifications,
  loadNamedSpecification,
  locateSpecification,
} from '@synod/workbench/load/specifications';
import { describeLeftOut, VERDICT_EXIT, verdictLine, worstOf } from '../verdict.ts';
import { runSingleSeed, runSwarm, type SimEnd, type SimPlan } from './commands.ts';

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

/** Runs one seed or a range of seeds in each simulation, up to the first violation. Returns the exit code. */
export async function runSim(protocol: string, options: SimCommandOptions, output: Output): Promise<number> {
  const specification = await loadNamedSpecification(protocol);
  const plans = simulationsOf(protocol, specification, options).map((simulation) =>
    planOf(protocol, specification, { ...options, ...(simulation !== undefined && { simulation }) }),
  );
  const others = specification.simulations
    .map(({ name }) => name)
    .filter((name) => options.simulation === undefined && !plans.some((plan) => plan.options.simulation === name));
  for (const line of describeLeftOut('simulation', others)) output.remark(line);
  const ends: SimEnd[] = [];
  await interruptible(async (signal) => {
    for (const plan of plans) {
      ends.push(await (options.seeds === undefined ? runSingleSeed(plan, output) : runSwarm(plan, output)));
      if (signal.aborted || ends.at(-1)?.verdict === 'violated') return;
    }
  });
  const verdicts = ends.map(({ verdict }) => verdict);
  const verdict = worstOf(verdicts, ends.length === plans.length, 'passed');
  const warnings = ends.reduce((sum, each) => sum + each.warnings, 0);
  const extent = `${ends.length} of ${countWithNoun(plans.length, 'simulation')}`;
  if (plans.length > 1 && !options.json) output.result(verdictLine(verdict, [extent], warnings), {});
  return VERDICT_EXIT[verdict];
}

/**
 * Without `--simulation`, returns all simulations of a user's protocol that take the given sizes. A schedule and a
 * trace belong to one run. Undefined stands for the default.
 */
function simulationsOf(
  protocol: string,
  { simulations }: Specification,
  options: SimCommandOptions,
): readonly (string | undefined)[] {
  const isSingle =
    (options.simulation ?? options.schedule ?? options.trace) !== undefined || isSpecificationName(protocol);
  const takes = ({ min, max }: Simulation['nodes'], wanted = min) => min <= wanted && wanted <= max;
  const fitting = simulations.filter(
    ({ nodes, clients }) => takes(nodes, options.nodes) && takes(clients, options.clients),
  );
  return isSingle || fitting.length === 0 ? [options.simulation] : fitting.map(({ name }) => name);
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
