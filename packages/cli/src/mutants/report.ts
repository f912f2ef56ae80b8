import { ASSERTIONS } from '@synod/checker/internal';
import type { Specification } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';
import { formatCount, formatTable, paint } from '@synod/terminal/output';
import { type JobResult, jobTargetName, type MutantJob } from './jobs.ts';
import type { FinishedJob } from './pool.ts';

/** The result of one tool for a mutant. Null if the tool is not used for this mutant, or has not finished. */
type Finding = (JobResult & { readonly found: boolean }) | null;

export interface MutantReport {
  readonly protocol: string;
  readonly mutant: string;
  readonly mistake: string;
  readonly source: string;
  readonly found: boolean;
  readonly check: Finding;
  readonly simulate: Finding;
}

/** The result of the original protocol in a model or simulation that a mutant uses. */
export interface UnmutatedProtocolReport {
  readonly protocol: string;
  readonly tool: MutantJob['tool'];
  readonly place: string;
  readonly passes: boolean;
  readonly states?: number;
  readonly runs?: number;
  readonly seconds: number;
  readonly broken: readonly JobResult[];
}

const findingOf = (
  done: readonly FinishedJob[],
  protocol: string,
  mutant: string,
  tool: MutantJob['tool'],
): Finding => {
  const result = done.find(
    ({ job }) => job.protocol === protocol && job.mutant === mutant && job.tool === tool,
  )?.result;
  return result ? { found: result.property !== undefined, ...result } : null;
};

/** One report per tested mutant. */
export function mutantReports(
  specifications: readonly Specification[],
  jobs: readonly MutantJob[],
  done: readonly FinishedJob[],
) {
  return specifications.flatMap(({ name: protocol, mutants }) =>
    mutants
      .filter(({ name }) => jobs.some((job) => job.protocol === protocol && job.mutant === name))
      .map(({ name: mutant, mistake, source }): MutantReport => {
        const check = findingOf(done, protocol, mutant, 'check');
        const simulate = findingOf(done, protocol, mutant, 'sim');
        const found = check?.found === true || simulate?.found === true;
        return { protocol, mutant, mistake, source, found, check, simulate };
      }),
  );
}

/** One report per model or simulation, which sums up its jobs. */
export function unmutatedProtocolReports(done: readonly FinishedJob[]): readonly UnmutatedProtocolReport[] {
  const places = new Map<string, UnmutatedProtocolReport>();
  for (const { job, result } of done) {
    if (job.mutant !== undefined) continue;
    const { protocol, tool } = job;
    const place = jobTargetName(job);
    const key = `${protocol} ${tool} ${place}`;
    const known = places.get(key) ?? { protocol, tool, place, passes: true, seconds: 0, broken: [] };
    places.set(key, {
      ...known,
      passes: known.passes && result.property === undefined,
      seconds: known.seconds + result.seconds,
      ...(result.states !== undefined && { states: result.states }),
      ...(result.runs !== undefined && { runs: (known.runs ?? 0) + result.runs }),
      broken: result.property === undefined ? known.broken : [...known.broken, result],
    });
  }
  return [...places.values()];
}

/** Formats the reports as tables. */
export function describeMutantReports(
  mutants: readonly MutantReport[],
  right: readonly UnmutatedProtocolReport[],
): string {
  const style = ([mark]: readonly string[]) => (mark === '✗' ? 'red' : mark === '✓' ? undefined : 'bold');
  const rows = mutants.map(({ protocol, mutant, found, check, simulate }) => [
    found ? '✓' : '✗',
    protocol,
    mutant,
    describeFinding(check),
    describeFinding(simulate),
    brokenBy(check) ?? brokenBy(simulate) ?? '',
  ]);
  const passes = right.map(({ protocol, tool, place, passes, states, runs, seconds, broken }) => [
    passes ? '✓' : '✗',
    protocol,
    `${tool} ${place}`,
    `${states === undefined ? `${formatCount(runs ?? 0)} seeds` : `${formatCount(states)} states`}, ${seconds.toFixed(1)} s`,
    broken[0]
      ? `violates ${broken[0].property}${broken[0].seed === undefined ? '' : ` with seed ${broken[0].seed}`}`
      : '',
  ]);
  const found = mutants.filter((mutant) => mutant.found).length;
  return [
    formatTable([['', 'PROTOCOL', 'MUTANT', 'CHECKER', 'SIMULATOR', 'VIOLATES'], ...rows], style),
    '',
    ...(passes.length > 0
      ? [formatTable([['', 'PROTOCOL', 'ORIGINAL PROTOCOL', 'EXPLORED', ''], ...passes], style), '']
      : []),
    `${paint(found === mutants.length ? 'green' : 'red', `${found} of ${mutants.length} mutants found`, process.stdout)}; ${describeRight(right)}.`,
  ].join('\n');
}

function describeRight(right: readonly UnmutatedProtocolReport[]): string {
  if (right.length === 0) return 'the original protocols were not run';
  const broken = right.filter(({ passes }) => !passes).length;
  return broken === 0
    ? 'the original protocols pass within the same bounds'
    : paint(
        'red',
        `the original protocols fail in ${broken} of ${right.length} models and simulations`,
        process.stdout,
      );
}

/** Maximum characters of a violated property in a table. */
const WIDEST = 60;

/** The violated property. For a failed assertion of a machine, its message. */
function brokenBy(finding: Finding): string | undefined {
  const text = finding?.property === ASSERTIONS ? finding.message : finding?.property;
  return text && truncateText(text, WIDEST);
}

function describeFinding(finding: Finding): string {
  if (!finding) return '–';
  const { found, states, runs, seed, seconds } = finding;
  const spent =
    states === undefined
      ? found
        ? `seed ${seed}`
        : `${formatCount(runs ?? 0)} seeds`
      : `${formatCount(states)} states`;
  return `${found ? '' : 'not found in '}${spent}, ${seconds.toFixed(1)} s`;
}
