import { SynodError } from '@synod/protocol';
import { checkOptions, withPatchedGlobals } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { targetOf, untestedSides } from '../conformance/candidate-runs.ts';
import { DetailSearch } from '../conformance/details.ts';
import { ConformanceSuite } from '../conformance/suite.ts';
import { ModelSurvey } from '../conformance/survey.ts';
import { withLateTimers } from '../explore/late-timers.ts';
import { runPaced } from '../explore/pace.ts';
import { type RunStart, startingFrom } from '../explore/starting-point.ts';
import { createPayloads } from '../payloads/create.ts';
import { readPreviousFile } from '../previous/file.ts';
import { resolveSearchBounds, type SearchBounds } from '../search/bounds.ts';
import type { ThrownError } from '../search/notes.ts';
import { explainUncovered, type UncoveredTarget } from '../search/reasons.ts';
import type { SearchEndReason, SearchProgress } from '../search/result.ts';
import { scriptOf } from '../search/run.ts';
import { searchForCoverage } from '../search/search.ts';
import { runPhase } from '../search/slice.ts';
import type { Payloads, TestSubject } from '../steps/subject.ts';
import { buildTestSuite, type GeneratedTest } from '../suite/suite.ts';
import {
  CONFORMANCE_KINDS,
  COVERAGE_KINDS,
  type CoverageCount,
  type CoverageKind,
  type CoverageTarget,
  DEFAULT_COVERAGE,
  DETAIL_KINDS,
} from '../targets/target.ts';
import { CoverageTracker, type ReachabilityGoal } from '../targets/tracker.ts';
import { asRecord } from '../values/as-record.ts';
import { toTestSubject, withEventOrder } from '../world/subject.ts';
import { allowedTests } from './allowed.ts';
import { keepPreviousTests } from './keep.ts';
import { mendValues } from './mend.ts';
import { placeLikePrevious } from './place.ts';

export const GENERATE_OPTIONS = 'coverage bounds from lateTimers payloads previous seed sendToChildren sometimes';
export const WITHIN_GENERATE = { bounds: 'depth patience seconds values work worlds' } as const;

/** The options of `generateTests`. */
export interface GenerateOptions {
  /**
   * Default: `states`, `transitions`, `effects`, `guards`, `regions`, `delays`, `sometimes`, `conditions`, `items`,
   * `cases`, `inherited`. For a separate system, use `ADAPTER_COVERAGE`.
   */
  readonly coverage?: readonly CoverageKind[];
  /** Where the tests begin: a snapshot, or a state and fields of the context. Default: the initial state. */
  readonly from?: RunStart;
  readonly bounds?: Partial<SearchBounds>;
  /** The seed for the values of events and actors. Default 1. */
  readonly seed?: number;
  /** Additional conditions to reach, for `sometimes` coverage. */
  readonly sometimes?: readonly ReachabilityGoal[];
  /**
   * The source of inputs, events and actor outputs. By default, they come from schemas and cases, or are inferred
   * from the machine.
   */
  readonly payloads?: Payloads;
  /**
   * Whether tests may send a child machine the events that no actor sends it.
   * The adapter then needs `sendTo`. Default false.
   */
  readonly sendToChildren?: boolean;
  /**
   * Whether tests may fire a timer late, if that changes the result of a guard.
   * The adapter then needs `waitLate`. Default false.
   */
  readonly lateTimers?: boolean;
  /** The text of the file that these tests replace. Its tests are kept while valid. Give it to `writeTests` too. */
  readonly previous?: string | undefined;
}

/** Generated tests with their coverage. */
export interface GeneratedSuite {
  /** The tests, in document order of their targets. Those of `previous` keep their order. */
  readonly tests: readonly GeneratedTest[];
  /** One count for each requested kind of coverage. */
  readonly coverage: readonly CoverageCount[];
  /** The targets that no test covers, with the reasons. */
  readonly unreached: readonly UncoveredTarget[];
  /** The errors that the machine threw during the search. */
  readonly thrown: readonly ThrownError[];
  /** The number of distinct states explored. */
  readonly worlds: number;
  readonly steps: number;
  readonly ended: SearchEndReason;
}

/**
 * Generates tests that cover as many targets of a machine as possible.
 * @throws SynodError `COVERAGE_UNKNOWN`, `BOUNDS_INVALID`, or the error that the machine throws when it starts.
 */
export function generateTests(machine: AnyStateMachine | TestSubject, options: GenerateOptions = {}): GeneratedSuite {
  checkOptions('generateTests', options, GENERATE_OPTIONS, { within: WITHIN_GENERATE });
  const generation = generating(machine, options);
  for (;;) {
    const { done, value } = withPatchedGlobals(() => generation.next());
    if (done) return value;
  }
}

/** Like `generateTests`, but yields to the event loop, reports progress and can be aborted. */
export async function generateTestsAsync(
  machine: AnyStateMachine | TestSubject,
  options: GenerateOptions & {
    readonly signal?: AbortSignal;
    readonly onProgress?: (progress: SearchProgress) => void;
  } = {},
): Promise<GeneratedSuite> {
  checkOptions('generateTestsAsync', options, `${GENERATE_OPTIONS} onProgress signal`, { within: WITHIN_GENERATE });
  return runPaced(generating(machine, options), options.onProgress);
}

/** The limit of the search for the sides of comparisons, if `boundaries` is not asked for. */
const SIDES_WORK = 30_000;
/** The limit of each of the two searches for `DETAIL_KINDS`. */
const DETAILS_WORK = 60_000;
const INTERRUPTED: readonly SearchEndReason[] = ['aborted', 'slow', 'time'];

function* generating(
  machine: AnyStateMachine | TestSubject,
  options: GenerateOptions & { readonly signal?: AbortSignal },
): Generator<SearchProgress, GeneratedSuite> {
  const asked = kindsOf(options.coverage ?? DEFAULT_COVERAGE);
  const bounds = resolveSearchBounds(options.bounds);
  const given = toTestSubject(machine);
  const values = options.payloads ?? createPayloads(given.machine, { seed: options.seed ?? 1 });
  const subject = withEventOrder(given, values);
  const payloads = startingFrom(options.from, subject, values);
  // One refused caller makes a guard false, but does not show that it refuses the others.
  const kinds = asked.includes('guards') && values.callers?.known.length ? kindsOf([...asked, 'refusals']) : asked;
  const coverage = new CoverageTracker(subject, kinds, options.sometimes);
  const timed = options.lateTimers ? withLateTimers(subject) : subject;
  const searched = yield* searchForCoverage(timed, payloads, coverage, bounds, options);
  const generation = { subject, payloads, coverage, bounds };
  const fresh = buildTestSuite(subject, coverage, searched);
  const previous = mendValues(readPreviousFile(options.previous, asRecord(values).options).tests, generation);
  const allowed = allowedTests(previous, fresh, generation);
  let { ended } = searched;
  const conformance = new ConformanceSuite();
  const wanted = CONFORMANCE_KINDS.filter((kind) => kinds.includes(kind));
  const progress = { worlds: searched.worlds, covered: coverage.coveredCount, targets: coverage.targets.length };
  if (wanted.length > 0 && ended !== 'aborted') {
    const survey = new ModelSurvey(subject, payloads, bounds);
    const request = { survey, kinds: wanted, seed: options.seed ?? 1, previous, allowed };
    const phases = [
      survey.explore(searched.witnesses.values()),
      conformance.collect(request),
      conformance.collectTimed(request),
    ];
    // Each phase has the limits to itself, so that a long search leaves time for these tests.
    for (const work of phases)
      if (ended !== 'aborted') ended = (yield* runPhase(work, bounds, () => progress, options.signal)) ?? ended;
  }
  const kept = keepPreviousTests(allowed, fresh, generation);
  const wantsSides = kinds.includes('guards') && kinds.includes('effects') && !kinds.includes('boundaries');
  const brief =
    wantsSides && !subject.hosted && !INTERRUPTED.includes(ended) && new ModelSurvey(subject, payloads, bounds);
  if (brief && brief.graph.comparisons.length > 0) {
    const work = brief.findBoundaries(new Set(searched.witnesses.values()));
    const stop = yield* runPhase(work, { ...bounds, work: SIDES_WORK }, () => progress, options.signal);
    if (stop && INTERRUPTED.includes(stop)) ended = stop;
    else for (const run of untestedSides(brief, kept, allowed)) conformance.add(run);
  }
  if (DETAIL_KINDS.some((kind) => kinds.includes(kind)) && !subject.hosted && !INTERRUPTED.includes(ended)) {
    const details = new DetailSearch(subject, payloads, bounds, kinds);
    const known = [...new Set(searched.witnesses.values())].map((node) => scriptOf(node));
    for (const work of [details.extend(known), details.explore()]) {
      if (INTERRUPTED.includes(ended)) break;
      const stop = yield* runPhase(work, { ...bounds, work: DETAILS_WORK }, () => progress, options.signal);
      if (stop && INTERRUPTED.includes(stop)) ended = stop;
    }
    if (!INTERRUPTED.includes(ended)) conformance.addDetails(details, kept, allowed);
  }
  const tests = placeLikePrevious(conformance.appendTo(kept, subject, coverage), previous);
  const ofChart = explainUncovered(coverage, searched);
  const unreached = [...ofChart, ...unobservedTargets(ofChart, coverage, kinds), ...conformance.unreached];
  const covered = [...coverage.targets.filter(({ id }) => coverage.isCovered(id)), ...conformance.covered];
  return {
    tests,
    coverage: countsOf(kinds, covered, unreached),
    unreached,
    thrown: searched.notes.thrown,
    worlds: searched.worlds,
    steps: searched.steps,
    ended,
  };
}

function kindsOf(wanted: readonly CoverageKind[]): readonly CoverageKind[] {
  for (const kind of wanted) {
    if (COVERAGE_KINDS.includes(kind)) continue;
    throw new SynodError('COVERAGE_UNKNOWN', `Unknown kind of coverage "${kind}"; use ${COVERAGE_KINDS.join(', ')}.`);
  }
  const all = wanted.flatMap((kind) => [kind, ...(INCLUDED_KINDS[kind] ?? [])]);
  return COVERAGE_KINDS.filter((kind) => all.includes(kind));
}

const INCLUDED_KINDS: Readonly<Partial<Record<CoverageKind, readonly CoverageKind[]>>> = {
  // Edge-pair coverage includes all paths of up to two transitions (Ammann and Offutt,
  // *Introduction to Software Testing*).
  // Pairs also include effects: the actions may change nothing in the shortest run to a pair, and then no test would
  // notice their removal.
  pairs: ['transitions', 'effects'],
  // These kinds start from the runs to each transition.
  refusals: ['transitions'],
  boundaries: ['transitions'],
  history: ['transitions'],
  conditions: ['transitions'],
  items: ['transitions', 'effects'],
  cases: ['transitions'],
  inherited: ['transitions'],
};

/**
 * Effects and refusals become targets when a step shows them. So that their counts include what no step has shown, a
 * missed transition with actions stands for its effects, and a missed state for its refusals.
 */
function unobservedTargets(
  missed: readonly UncoveredTarget[],
  coverage: CoverageTracker,
  kinds: readonly CoverageKind[],
): readonly UncoveredTarget[] {
  return missed.flatMap(({ target, ...why }): readonly UncoveredTarget[] => {
    const { id, title, actor } = target;
    const index = coverage.indexOf(actor);
    if (target.kind === 'transitions' && kinds.includes('effects')) {
      const { transition } = target;
      if (!index?.transitions.get(transition)?.transition.actions.length) return [];
      return [{ ...why, target: { kind: 'effects', id: `effects|${id}`, title, actor, transition, effect: 'any' } }];
    }
    const isLeaf = target.kind === 'states' && actor === '' && index?.states.get(target.state)?.children.length === 0;
    return isLeaf && kinds.includes('refusals') ? [{ ...why, target: targetOf('refusals', id, title) }] : [];
  });
}

function countsOf(
  kinds: readonly CoverageKind[],
  covered: readonly CoverageTarget[],
  unreached: readonly UncoveredTarget[],
): readonly CoverageCount[] {
  const all = [...covered, ...unreached.map(({ target }) => target)];
  return kinds.map((kind) => ({
    kind,
    covered: covered.filter((target) => target.kind === kind).length,
    total: all.filter((target) => target.kind === kind).length,
  }));
}
