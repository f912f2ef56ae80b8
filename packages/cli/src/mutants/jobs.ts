import type { Specification } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { FAULT_NAMES, type SpecificationReference } from '@synod/simulator/internal';

/** A job for a worker. Without a mutant it runs the original protocol, which must pass. */
export type MutantJob = CheckJob | SimulateJob;

interface JobBase {
  readonly reference: SpecificationReference;
  readonly protocol: string;
  readonly mutant?: string;
  /** The file for the run that shows the violation. */
  readonly file: string;
}

export interface CheckJob extends JobBase {
  readonly tool: 'check';
  readonly model: string;
  readonly nodes: number;
}

export interface SimulateJob extends JobBase {
  readonly tool: 'sim';
  readonly simulation: string;
  /** Absent if each seed draws the number. */
  readonly nodes?: number;
  readonly faults: readonly string[];
  readonly seconds: number;
  /** The first and the last seed. */
  readonly seeds: readonly [number, number];
  readonly shrink: boolean;
}

/** A job without local paths, which can be sent to a remote worker. */
export type MutantSearch = Omit<CheckJob, 'reference' | 'file'> | Omit<SimulateJob, 'reference' | 'file'>;

/** The result of a search for a mutant's violation. `run` is the text to write to the job's `file`. */
export type MutantFinding = Omit<JobResult, 'file'> & { readonly run?: string };

export interface JobResult {
  /** The violated property, if any. */
  readonly property?: string;
  readonly message?: string;
  /** The file with the run. Present if a property is violated. */
  readonly file?: string;
  /** The number of distinct states that the checker visited. */
  readonly states?: number;
  /** The number of seeds that the simulator ran, and the failing seed. */
  readonly runs?: number;
  readonly seed?: number;
  readonly seconds: number;
  /** Whether the checker explored everything, instead of stopping at a bound. */
  readonly complete?: boolean;
}

export interface JobOptions {
  /** Mutants to test. Empty: all. */
  readonly only: readonly string[];
  readonly directory: string;
  readonly shrink: boolean;
}

/** Seeds per job for the original protocol. */
const SEEDS_A_JOB = 20;

/** The jobs for a specification: its mutants, then the original protocol within the same bounds. */
export function mutantJobsOf(
  specification: Specification,
  reference: SpecificationReference,
  options: JobOptions,
): MutantJob[] {
  const { name: protocol, mutants } = specification;
  const wanted = mutants.filter(({ name }) => options.only.length === 0 || options.only.includes(name));
  const base = { reference, protocol };
  const fileOf = (name: string, tool: MutantJob['tool']) => `${options.directory}/${protocol}/${name}.${tool}.json`;
  const mutated = wanted.flatMap((mutant): MutantJob[] => {
    const { name } = mutant;
    const check = checkOf(specification, mutant);
    const simulate = simulateOf(specification, mutant);
    return [
      ...(check ? [{ ...base, ...check, mutant: name, file: fileOf(name, 'check') }] : []),
      ...(simulate ? [{ ...base, ...simulate, mutant: name, shrink: options.shrink, file: fileOf(name, 'sim') }] : []),
    ];
  });
  const right = originalJobs(mutated).map(
    (job): MutantJob => ({ ...job, file: fileOf(`right-${jobTargetName(job)}`, job.tool) }),
  );
  return [...mutated, ...right];
}

function checkOf({ models }: Specification, { check }: Mutant): Pick<CheckJob, 'tool' | 'model' | 'nodes'> | undefined {
  const model = check && models.find(({ name }) => name === check.model);
  return model && { tool: 'check', model: model.name, nodes: check.nodes ?? model.nodes.default };
}

function simulateOf({ simulations }: Specification, { simulate }: Mutant) {
  const simulation = simulate && simulations.find(({ name }) => name === simulate.simulation);
  if (!simulate || !simulation) return undefined;
  const { faults, seconds, nodes = simulation.swarm ? undefined : simulation.nodes.default } = simulate;
  const size = nodes === undefined ? {} : { nodes };
  return { tool: 'sim', simulation: simulation.name, ...size, faults, seconds, seeds: [1, simulate.seeds] } as const;
}

/** One job per model or simulation that a mutant uses, with the largest number of seeds of any mutant. */
function originalJobs(jobs: readonly MutantJob[]): MutantJob[] {
  const places = new Map<string, MutantJob>();
  for (const { mutant: _, ...job } of jobs) {
    const key = `${job.tool} ${jobTargetName(job)}`;
    const known = places.get(key);
    if (!known || (job.tool === 'sim' && known.tool === 'sim' && job.seeds[1] > known.seeds[1])) places.set(key, job);
  }
  return [...places.values()].flatMap((job): MutantJob[] => (job.tool === 'check' ? [job] : inParts(job)));
}

const inParts = (job: SimulateJob): SimulateJob[] =>
  Array.from({ length: Math.ceil(job.seeds[1] / SEEDS_A_JOB) }, (_, part) => ({
    ...job,
    seeds: [part * SEEDS_A_JOB + 1, Math.min(job.seeds[1], (part + 1) * SEEDS_A_JOB)],
  }));

/** Identifies the model of a job, or its simulation with the faults. */
export function jobTargetName(job: MutantJob): string {
  if (job.tool === 'check') return `${job.model}-${job.nodes}`;
  const { simulation, nodes, seconds, faults } = job;
  const wrong = FAULT_NAMES.every((name) => faults.includes(name)) ? ['all'] : faults;
  return [simulation, nodes ?? 'any', `${seconds}s`, ...wrong].join('-').replaceAll(':', '.');
}
