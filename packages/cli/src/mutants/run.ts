import { type Specification, SynodError } from '@synod/protocol';
import { loadSpecification, type SpecificationReference } from '@synod/simulator/internal';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { EXIT, type Output } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';
import { locateSpecification, specificationNames } from '@synod/workbench/load/specifications';
import { mutantJobsOf } from './jobs.ts';
import { type FinishedJob, runMutantJobs } from './pool.ts';
import { describeMutantReports, mutantReports, unmutatedProtocolReports } from './report.ts';

export interface MutantsOptions {
  readonly only?: readonly string[];
  readonly out: string;
  /** A number of threads, or the URL of a NATS server. */
  readonly workers: number | string;
  readonly shrink: boolean;
  readonly json?: boolean;
}

interface Loaded {
  readonly specification: Specification;
  readonly reference: SpecificationReference;
}

/** Tests the mutants of these protocols, or of all protocols if the list is empty. Returns the exit code. */
export async function runMutants(
  protocols: readonly string[],
  { only = [], out, workers, shrink }: MutantsOptions,
  output: Output,
): Promise<number> {
  const all = await loaded(protocols);
  const specifications = all.map(({ specification }) => specification);
  for (const name of only)
    if (!specifications.some(({ mutants }) => mutants.some((mutant) => mutant.name === name)))
      throw usageError(`Unknown mutant "${name}"; run synod sim without arguments for a list.`);
  const jobs = all.flatMap(({ specification, reference }) =>
    mutantJobsOf(specification, reference, { only, directory: out, shrink }),
  );
  if (jobs.length === 0)
    throw new SynodError(
      'NOTHING_JUDGED',
      `There are no mutants in ${specifications.map(({ name }) => name).join(', ')}, so nothing was tested; add "mutants" to the specification.`,
    );
  const done = await interruptible((signal) => {
    const progress = createProgressBar(output, jobs.length, 'jobs');
    const onDone = (so: readonly FinishedJob[]) => progress.update(so.length, describeLast(so));
    return runMutantJobs(jobs, { workers, signal, output, onDone }).finally(progress.stop);
  });
  const complete = done.length === jobs.length;
  const mutants = mutantReports(specifications, jobs, done);
  const right = unmutatedProtocolReports(done);
  const text = [
    describeMutantReports(mutants, right),
    `Counterexamples and replays: ${out}/PROTOCOL/MUTANT.check.json and .sim.json; synod replay shows them.`,
    ...(complete ? [] : ['Stopped by Ctrl-C; these are the results so far.']),
  ];
  output.result(text.join('\n'), { complete, mutants, right });
  if (right.some(({ passes }) => !passes)) return EXIT.failed;
  if (!complete) return EXIT.unknown;
  return mutants.every(({ found }) => found) ? EXIT.ok : EXIT.failed;
}

function describeLast(done: readonly FinishedJob[]): string {
  const last = done.at(-1);
  if (!last) return '';
  const { job, result } = last;
  return `${job.protocol} ${job.mutant ?? 'original'}, ${job.tool}: ${result.property ?? 'no violation'}`;
}

/** A protocol that cannot be loaded is an error: its mutants would be missing from the result. */
const loaded = (protocols: readonly string[]): Promise<readonly Loaded[]> =>
  Promise.all(
    (protocols.length > 0 ? protocols : specificationNames()).map(async (name) => {
      const reference = locateSpecification(name);
      return { reference, specification: await loadSpecification(reference) };
    }),
  );
