import { checkOptions, withPatchedGlobals } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { childEventsSentIn } from '../explore/direct.ts';
import { withLateTimers } from '../explore/late-timers.ts';
import {
  GENERATE_OPTIONS,
  type GenerateOptions,
  generateTests,
  generateTestsAsync,
  WITHIN_GENERATE,
} from '../generate/generate.ts';
import { createPayloads } from '../payloads/create.ts';
import { resolveSearchBounds } from '../search/bounds.ts';
import type { UncoveredTarget } from '../search/reasons.ts';
import type { TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { COVERAGE_KINDS, type CoverageKind } from '../targets/target.ts';
import { realTime } from '../values/real-time.ts';
import { createSubject, toTestSubject } from '../world/subject.ts';
import { fieldsAffectedBy } from './affected.ts';
import { assertTestsPass } from './assert-pass.ts';
import { isDetour } from './detour.ts';
import { type DistinguishOptions, distinguishMutant } from './distinguish.ts';
import { killedBy, recordTests, type TestRecording } from './killed.ts';
import { type MachineMutant, type MutantOptions, mutantsOf } from './mutants.ts';

/** The options of `mutationScore`. */
export interface MutationOptions extends Omit<GenerateOptions, 'coverage'>, MutantOptions {
  /** The kinds of coverage to score separately. Default: all. Kinds without targets in the machine are skipped. */
  readonly coverage?: readonly CoverageKind[];
  /** Maximum state pairs to explore when checking whether a surviving mutant is equivalent. Default 5,000. */
  readonly pairs?: number;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: MutationProgress) => void;
}

export interface MutationProgress {
  readonly done: number;
  readonly mutants: number;
}

/** The mutation score of the tests for one kind of coverage. */
export interface KindScore {
  readonly kind: CoverageKind;
  readonly tests: number;
  readonly steps: number;
  readonly killed: number;
  /** The number of mutants, excluding `equivalent` and `idle` ones. */
  readonly total: number;
  /** `killed / total`, or 0 if `total` is 0. */
  readonly score: number;
}

/** A mutant that survives the tests of at least one kind of coverage. */
export interface SurvivingMutant {
  readonly mutant: MachineMutant;
  /** The kinds of coverage whose tests the mutant passes. */
  readonly of: readonly CoverageKind[];
  /** A test of another coverage kind that kills the mutant, or a shortest run that exposes it. */
  readonly seenBy?: { readonly test: string } | { readonly input: unknown; readonly steps: readonly Stimulus[] };
  /** Why no run reached the mutation. */
  readonly unreached?: string;
  /** The number of state pairs explored without a difference. Set if `seenBy` and `unreached` are absent. */
  readonly pairs?: number;
}

/** The result of `mutationScore`: which mutants the tests detect, and which survive. */
export interface MutationReport {
  readonly mutants: number;
  /** Mutants that were reached but behave like the original for all values tried. They are excluded from the scores. */
  readonly equivalent: readonly MachineMutant[];
  /** Surviving mutants of transitions that are dead or that throw. They are excluded from the scores. */
  readonly idle: readonly MachineMutant[];
  /** The distinct errors of nondeterministic transitions. These transitions are excluded from tests, and their mutants from scores. */
  readonly leftOut: readonly string[];
  /** One score per kind of coverage. */
  readonly scores: readonly KindScore[];
  /** The score of all these tests as one suite. */
  readonly together: Pick<KindScore, 'killed' | 'total' | 'score'>;
  /** The surviving mutants, in document order. */
  readonly survivors: readonly SurvivingMutant[];
  /** False if the run was aborted. The report then omits the untested mutants. */
  readonly complete: boolean;
}

interface Suite {
  readonly kind: CoverageKind;
  readonly recordings: readonly TestRecording[];
}

interface Suites {
  readonly suites: readonly Suite[];
  /** Returns the root machine's unreached transitions and states. Computed on first use. */
  readonly unreached: () => ReadonlyMap<string, UncoveredTarget>;
  readonly leftOut: readonly string[];
}

const OPTIONS = `${GENERATE_OPTIONS} operators pairs onProgress signal` as const;

/**
 * Measures how many mutants of a machine its generated tests kill, for each kind of coverage.
 * @throws SynodError as `generateTests`, and `TESTS_FAIL` when the machine itself fails some of its tests.
 */
export async function mutationScore(
  machine: AnyStateMachine | TestSubject,
  options: MutationOptions = {},
): Promise<MutationReport> {
  checkOptions('mutationScore', options, OPTIONS, { within: WITHIN_GENERATE });
  const subject = toTestSubject(machine);
  const payloads = options.payloads ?? createPayloads(subject.machine, { seed: options.seed ?? 1 });
  const tests = await suitesOf(subject, { ...options, payloads });
  const mutants = mutantsOf(subject.machine, options);
  const tally = new Tally(withLateTimers(subject), tests, {
    payloads,
    values: resolveSearchBounds(options.bounds).values,
    limit: options.pairs ?? DEFAULT_PAIRS,
    direct: childEventsSentIn(tests.suites.flatMap(({ recordings }) => recordings.map(({ test }) => test))),
  });
  let done = 0;
  for (const mutant of mutants) {
    if (options.signal?.aborted) break;
    options.onProgress?.({ done, mutants: mutants.length });
    // Yield to the event loop, so that Ctrl-C and progress output work.
    await realTime.nextTurn();
    withPatchedGlobals(() => tally.judge(mutant));
    done++;
  }
  return { ...tally.report(), complete: done === mutants.length };
}

const DEFAULT_PAIRS = 5_000;

async function suitesOf(
  subject: TestSubject,
  { coverage = COVERAGE_KINDS, ...options }: MutationOptions,
): Promise<Suites> {
  const { onProgress, operators, pairs, signal, ...rest } = options;
  const suites: Suite[] = [];
  const leftOut = new Set<string>();
  for (const kind of COVERAGE_KINDS) {
    if (!coverage.includes(kind)) continue;
    const generated = await generateTestsAsync(subject, { ...rest, ...(signal && { signal }), coverage: [kind] });
    if (generated.coverage.every((each) => each.total === 0 || (kind !== 'pairs' && each.kind !== kind))) continue;
    for (const { error } of generated.thrown) if (error.code === 'NOT_DETERMINISTIC') leftOut.add(error.message);
    await assertTestsPass(subject, generated.tests);
    suites.push({ kind, recordings: recordTests(subject, generated.tests) });
  }
  let places: ReturnType<typeof byPlace> | undefined;
  const unreached = () => {
    places ??= byPlace(generateTests(subject, { ...rest, coverage: ['states', 'transitions'] }).unreached);
    return places;
  };
  return { suites, unreached, leftOut: [...leftOut] };
}

const byPlace = (unreached: readonly UncoveredTarget[]): ReadonlyMap<string, UncoveredTarget> =>
  new Map(
    unreached.flatMap((each): readonly (readonly [string, UncoveredTarget])[] => {
      const { target } = each;
      if (target.actor !== '') return [];
      if (target.kind === 'transitions') return [[target.transition, each]];
      return target.kind === 'states' ? [[target.state, each]] : [];
    }),
  );

/** Runs the tests on each mutant and counts the results. */
class Tally {
  readonly #subject: TestSubject;
  readonly #tests: Suites;
  readonly #options: Omit<DistinguishOptions, 'differing'>;
  readonly #killed = new Map<CoverageKind, number>();
  readonly #equivalent: MachineMutant[] = [];
  readonly #idle: MachineMutant[] = [];
  readonly #survivors: SurvivingMutant[] = [];
  #mutants = 0;
  #killedByAny = 0;

  constructor(subject: TestSubject, tests: Suites, options: Omit<DistinguishOptions, 'differing'>) {
    this.#subject = subject;
    this.#tests = tests;
    this.#options = options;
  }

  judge(mutant: MachineMutant): void {
    this.#mutants++;
    const { hosted, machine } = this.#subject;
    const mutated = createSubject(mutant.machine, { hosted, machine });
    const missing: CoverageKind[] = [];
    let test: string | undefined;
    for (const { kind, recordings } of this.#tests.suites) {
      const killer = killedBy(mutated, recordings)?.test.name;
      if (killer === undefined) missing.push(kind);
      else this.#killed.set(kind, (this.#killed.get(kind) ?? 0) + 1);
      test ??= killer;
    }
    if (test !== undefined) this.#killedByAny++;
    if (missing.length === 0) return;
    if (test !== undefined) this.#survivors.push({ mutant, of: missing, seenBy: { test } });
    else this.#explain(mutant, mutated, missing);
  }

  /** Determines why no test kills a mutant. */
  #explain(mutant: MachineMutant, mutated: TestSubject, of: readonly CoverageKind[]): void {
    const unreached = this.#unreachedPlace(mutant);
    if (unreached) {
      // A transition that is dead or throws has no behaviour to test.
      if (unreached.code === 'dead' || unreached.code === 'threw') this.#idle.push(mutant);
      else this.#survivors.push({ mutant, of, unreached: unreached.reason });
      return;
    }
    // A dropped action affects only the fields derived from it. Other mutations can affect any field.
    const differing =
      mutant.action === undefined || this.#subject.hosted
        ? 'all'
        : fieldsAffectedBy(this.#subject.machine, mutant.action);
    const { verdict, run, pairs } = distinguishMutant(this.#subject, mutated, { ...this.#options, differing });
    if (verdict === 'equivalent' || (verdict === 'undecided' && isDetour(this.#subject.machine, mutant)))
      this.#equivalent.push(mutant);
    else this.#survivors.push({ mutant, of, ...(run ? { seenBy: run } : { pairs }) });
  }

  #unreachedPlace({ place }: MachineMutant): UncoveredTarget | undefined {
    const places = 'transition' in place ? [place.transition] : place.states;
    const unreached = this.#tests.unreached();
    return places.every((each) => unreached.has(each)) ? unreached.get(places[0] ?? '') : undefined;
  }

  report(): Omit<MutationReport, 'complete'> {
    const total = this.#mutants - this.#equivalent.length - this.#idle.length;
    return {
      mutants: this.#mutants,
      equivalent: this.#equivalent,
      idle: this.#idle,
      leftOut: this.#tests.leftOut,
      together: { killed: this.#killedByAny, total, score: total === 0 ? 0 : this.#killedByAny / total },
      survivors: this.#survivors,
      scores: this.#tests.suites.map(({ kind, recordings }) => {
        const killed = this.#killed.get(kind) ?? 0;
        const steps = recordings.reduce((sum, { test }) => sum + test.steps.length, 0);
        return { kind, tests: recordings.length, steps, killed, total, score: total === 0 ? 0 : killed / total };
      }),
    };
  }
}
