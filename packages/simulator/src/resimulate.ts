import { type SimulationConfiguration, type Specification, SynodError } from '@synod/protocol';
import { NO_WARNINGS } from '@synod/protocol/internal/verify';
import { checkOptions } from '@synod/statechart/internal';
import { configurationOf, SIMULATE_OPTIONS, type SimulateOptions, WITHIN_SIMULATE } from './options.ts';
import type { SimulationResult } from './result.ts';
import { simulate } from './simulate.ts';
import { isJudgedAtEnd, type Violation } from './violation.ts';

/** The result of `resimulate`. */
export interface ResimulateResult {
  readonly violations: readonly Violation[];
  /** What the run covered, in one sentence. */
  readonly covered: string;
}

type SavedViolation = Pick<Violation, 'property' | 'kind'>;

const EXTRA_SECONDS = 10;

/**
 * Runs the simulation in which `saved` was found again. Tests from `synod replay --as-test` call it.
 * A shrunk run ends right after the step that violated a property. So if it passes now, it is repeated with ten more
 * seconds, in case a change has only delayed the violation.
 * @throws SynodError `NOTHING_RECHECKED` if the run did not judge the property, and the errors of `simulate`.
 */
export function resimulate(
  specification: Specification,
  saved: SavedViolation,
  options: SimulateOptions & { readonly seconds: number },
): ResimulateResult {
  checkOptions('resimulate', options, SIMULATE_OPTIONS, { within: WITHIN_SIMULATE });
  const first = judge(specification, saved, options);
  if (first.violations.length > 0 || isJudgedAtEnd(saved)) return first;
  return judge(specification, saved, { ...options, seconds: options.seconds + EXTRA_SECONDS });
}

const judge: typeof resimulate = (specification, saved, options) => {
  const result = simulate(specification, options);
  const { steps, simulatedSeconds, schedule } = result;
  // A run that was shrunk to one step's violation may lack the requests that the goals at its end need.
  // A majority that makes no progress ends the run before that, so it always counts.
  const isEarly = ({ kind, atMs }: Violation) => kind === 'progress' && atMs <= options.seconds * 1_000;
  const isExcused = (each: Violation) => !isJudgedAtEnd(saved) && isJudgedAtEnd(each) && !isEarly(each);
  const violations = result.violations.filter((each) => !isExcused(each));
  if (violations.length === 0 && !wasJudged(saved, result, configurationOf(specification, options)))
    throw new SynodError(
      'NOTHING_RECHECKED',
      `The run no longer judges "${saved.property}"; correct the test or the specification.`,
    );
  const size = `${steps} steps in ${simulatedSeconds.toFixed(1)} simulated seconds, with ${schedule.length} faults`;
  return { violations, covered: `"${saved.property}" in one run: ${size}.` };
};

function wasJudged(
  { property, kind }: SavedViolation,
  { steps, coverage: { checks } }: SimulationResult,
  { properties, oracles = [] }: SimulationConfiguration,
): boolean {
  if (kind === 'assertion' || property === NO_WARNINGS.name) return steps > 0;
  if (kind === 'history') return checks.histories > 0;
  if (kind === 'progress') return checks.progress + checks.forks > 0;
  const isDeclared = [...properties, ...oracles].some(({ name }) => name === property);
  return isDeclared && (kind === 'eventually' || kind === 'leadsTo' ? checks.progress : checks.safety) > 0;
}
