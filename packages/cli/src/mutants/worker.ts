import { check } from '@synod/checker';
import { withUserCause } from '@synod/files/internal/modules';
import { type CheckConfiguration, isSynodError, type Specification } from '@synod/protocol';
import { type Model, type Mutant, withMutant } from '@synod/protocol/internal/verify';
import { encodeReplay, recordReplay, type SimulateOptions, shrink, simulate, type Violation } from '@synod/simulator';
import { loadSpecification } from '@synod/simulator/internal';
import { counterexampleFile, encodeCounterexample } from '@synod/workbench/saved-runs/counterexample-file';
import type { MutantFinding, MutantJob, MutantSearch } from './jobs.ts';

type CheckJob = Extract<MutantSearch, { readonly tool: 'check' }>;
type SimulateJob = Extract<MutantSearch, { readonly tool: 'sim' }>;

/** The bounds of a search, the same for mutants and original protocols. */
const BOUNDS = { maxStates: 3_000_000, maxSeconds: 120 } as const;

/** The bounds for shrinking a failing run. */
const SHRINKING = { runs: 200, wallSeconds: 10 } as const;

/**
 * The result of a job, or a `SynodError` as data: only the message of an error survives the transfer between threads.
 */
export type MutantJobReply = MutantFinding | { readonly refused: { readonly code: string; readonly message: string } };

/** Runs a job in a worker thread. */
export async function doJob(job: MutantJob): Promise<MutantJobReply> {
  try {
    return runMutantSearch(await loadSpecification(job.reference), job);
  } catch (thrown) {
    const error = withUserCause(thrown);
    if (!isSynodError(error)) throw error;
    return { refused: { code: error.code, message: error.message } };
  }
}

/** Runs the checker or the simulator. It writes no file, because it may run on another machine. */
export function runMutantSearch(specification: Specification, job: MutantSearch): MutantFinding {
  const mutant = specification.mutants.find(({ name }) => name === job.mutant);
  return job.tool === 'check' ? checkOne(specification, mutant, job) : simulateMany(specification, mutant, job);
}

function checkOne(specification: Specification, mutant: Mutant | undefined, job: CheckJob): MutantFinding {
  const { protocol, nodes } = job;
  const model = specification.models.find(({ name }) => name === job.model) as Model;
  const { roles } = mutant ? withMutant(specification, mutant) : specification;
  // The model declares which messages are stale for the original machine. A mutant may still react to them.
  const options = { ...BOUNDS, stopAtFirst: true, reduction: mutant === undefined };
  const result = check(configurationOf(model, nodes, mutant), roles, options);
  const { distinct: states, seconds, complete } = result;
  const broken = result.properties.find(({ verdict }) => verdict === 'violated');
  const searched = { states, seconds, complete };
  if (!broken) return searched;
  const mistake = mutant ? ` --mutant ${mutant.name}` : '';
  const command = `synod check ${protocol} --model ${model.name} --nodes ${nodes}${mistake}`;
  const about = { protocol, model: model.name, nodes, ...(mutant && { mutant: mutant.name }), command };
  const file = counterexampleFile(about, broken, result.properties);
  const run = file && encodeCounterexample(file);
  const { name: property, message } = broken;
  return { ...searched, property, ...(message !== undefined && { message }), ...(run && { run }) };
}

/** Checks only properties that the mutant may violate, and none that the model is expected to violate anyway. */
function configurationOf(model: Model, nodes: number, mutant: Mutant | undefined): CheckConfiguration {
  const configuration = model.configure(nodes);
  const refuted = model.expected.flatMap(({ violates = [] }) => violates);
  const properties = configuration.properties.filter(
    ({ name }) => !refuted.includes(name) && (!mutant || mutant.violates.includes(name)),
  );
  return { ...configuration, properties };
}

function simulateMany(specification: Specification, mutant: Mutant | undefined, job: SimulateJob): MutantFinding {
  const begun = performance.now();
  const { simulation, nodes, faults, seconds } = job;
  const [from, to] = job.seeds;
  const size = nodes === undefined ? {} : { nodes };
  const plain = { simulation, ...size, faults, seconds, coverage: false, ...(mutant && { mutant: mutant.name }) };
  let other: { readonly seed: number; readonly violation: Violation } | undefined;
  const since = () => (performance.now() - begun) / 1_000;
  for (let seed = from; seed <= to; seed++) {
    const result = simulate(specification, { ...plain, seed });
    const [violation] = result.violations;
    if (!violation) continue;
    other ??= { seed, violation };
    if (mutant && !isMeant(violation, mutant)) continue;
    return found(specification, { ...plain, seed }, violation, job, since());
  }
  // An undeclared violation also kills the mutant, because the original protocol has none.
  if (other) return found(specification, { ...plain, seed: other.seed }, other.violation, job, since());
  return { runs: to - from + 1, seconds: since() };
}

/**
 * Whether the mutant declares this violation.
 * The linearizability check has no property of its own, so it is matched by name.
 */
const isMeant = ({ kind, property }: Violation, { violates }: Mutant): boolean =>
  kind === 'assertion' ||
  violates.includes(property) ||
  (kind === 'history' && violates.some((name) => /linearizab/i.test(name)));

function found(
  specification: Specification,
  options: SimulateOptions & { readonly seed: number },
  { property, message }: Violation,
  { seeds, shrink: isShrunk }: SimulateJob,
  seconds: number,
): MutantFinding {
  const smaller = isShrunk ? shrink(specification, options, SHRINKING) : undefined;
  const run = encodeReplay(recordReplay(specification, smaller?.options ?? options));
  const { seed } = options;
  return { property, message, run, runs: seed - seeds[0] + 1, seed, seconds };
}
