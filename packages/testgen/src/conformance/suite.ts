import type { PreviousTest } from '../previous/file.ts';
import type { UncoveredTarget } from '../search/reasons.ts';
import type { SearchStep } from '../search/run.ts';
import { stimulusOfStep, toMarkedStep } from '../steps/step.ts';
import type { TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { candidateTestOf } from '../suite/candidates.ts';
import { lastPayloadText, nameOfTest, uniqueTestNames } from '../suite/name.ts';
import type { GeneratedTest } from '../suite/suite.ts';
import type { CoverageTarget } from '../targets/target.ts';
import type { CoverageTracker } from '../targets/tracker.ts';
import { stepOrErrorCode } from '../world/try-step.ts';
import { type CandidateRun, claimTargets, RUNS_BY_KIND, type SuiteRequest, validRuns } from './candidate-runs.ts';
import type { DetailSearch } from './details.ts';
import { keyOfPath, stimuliOfPath } from './graph.ts';

/** Runs stimuli on a model, and returns them as a test. Skips stimuli that are impossible or make the model throw. */
export function recordModelRun(subject: TestSubject, input: unknown, stimuli: readonly Stimulus[], mayFail = false) {
  const start = subject.start(input);
  const steps: SearchStep[] = [];
  for (const stimulus of stimuli) {
    const taken = stepOrErrorCode(() => subject.step((steps.at(-1)?.taken ?? start).world, stimulus));
    if (typeof taken !== 'string' && (mayFail || taken.world.status !== 'error'))
      steps.push({ stimulus, taken, covers: [] });
  }
  const test = {
    ...(input !== undefined && { input }),
    start: start.seen,
    steps: steps.map(({ stimulus, taken }) => toMarkedStep(stimulus, taken)),
  };
  return { start, steps, test };
}

const isTimed = ({ steps }: PreviousTest): boolean => steps.some(({ optional }) => optional);

/** Collects the tests of `CONFORMANCE_KINDS` and `DETAIL_KINDS`. */
export class ConformanceSuite {
  unreached: UncoveredTarget[] = [];
  readonly #candidates = new Map<string, CandidateRun>();
  /** The targets that need no test of their own. */
  readonly #tested: CoverageTarget[] = [];

  /** Yields after each unit of work. */
  *collect(request: SuiteRequest): Generator<void> {
    const untimed = { ...request, previous: request.previous.filter((test) => !isTimed(test)) };
    for (const kind of request.kinds)
      for (const found of RUNS_BY_KIND[kind](untimed, this.#candidates.values())) {
        if (found && 'path' in found) this.add(found);
        else if (found) this.unreached.push(found);
        yield;
      }
  }

  /**
   * Adds tests with waits if the model reads the clock.
   * They are separate, so that an adapter without `wait` keeps all the others.
   */
  *collectTimed(request: SuiteRequest): Generator<void> {
    const { survey, kinds, previous } = request;
    const { graph, clock } = survey;
    if (!graph.readsClock || !kinds.includes('boundaries')) return;
    yield* survey.exploreWithWaits();
    const known = new Set(this.covered.map(({ id, title }) => id + title));
    const random: CandidateRun[] = [];
    for (const kind of clock.hasLimits ? kinds : (['boundaries'] as const))
      for (const found of RUNS_BY_KIND[kind]({ ...request, previous: [] }, [])) {
        yield;
        if (!found || !('path' in found) || !found.path.edges.some(({ stimulus }) => 'wait' in stimulus)) continue;
        const targets = found.targets.filter(({ id, title }) => !known.has(id + title));
        if (targets.length === 0) continue;
        if (found.isRandom) random.push({ ...found, targets });
        else this.add({ ...found, targets, isOptional: true });
        this.unreached = this.unreached.filter(({ target }) => !targets.some(({ id }) => id === target.id));
      }
    const open = new Map(random.flatMap(({ targets }) => targets).map((target) => [target.id, target]));
    const paths = random.map(({ path }) => path);
    const add = (run: CandidateRun) => this.add({ ...claimTargets(run, open), isOptional: true });
    for (const run of validRuns(survey, previous.filter(isTimed), paths)) add(run);
    for (const run of random) if (run.targets.some(({ id }) => open.has(id))) add(run);
  }

  /** Adds the runs of a search for the targets that neither `others` nor this suite's tests cover. */
  addDetails(search: DetailSearch, others: readonly GeneratedTest[], allowed: readonly PreviousTest[]): void {
    const { runs, tested, unreached } = search.runsBeside(allowed, [
      ...others.map(({ input, steps }) => ({ input, stimuli: steps.map(stimulusOfStep) })),
      ...[...this.#candidates.values()].map(({ path }) => ({ input: path.input, stimuli: stimuliOfPath(path) })),
    ]);
    for (const run of runs) this.add(run);
    this.#tested.push(...tested);
    this.unreached = this.unreached.concat(unreached);
  }

  get covered(): readonly CoverageTarget[] {
    return [...this.#candidates.values()].flatMap(({ targets }) => targets).concat(this.#tested);
  }

  /**
   * Returns `others`, followed by this suite's tests with names that differ from theirs.
   * Adds what they cover to `coverage`.
   */
  appendTo(
    others: readonly GeneratedTest[],
    subject: TestSubject,
    coverage: CoverageTracker,
  ): readonly GeneratedTest[] {
    const own = [...this.#candidates.values()].map(
      ({ path, targets: [first, ...also], target = first, name, isOptional }) => {
        const { start, steps, test } = recordModelRun(subject, path.input, stimuliOfPath(path));
        if (isOptional) test.steps = test.steps.map((step) => ('wait' in step ? { ...step, optional: true } : step));
        coverage.cover([...candidateTestOf(coverage, { input: path.input, taken: start, covers: [] }, steps).covers]);
        return {
          name: name ?? nameOfTest(start.world, steps, coverage),
          detail: lastPayloadText(steps),
          // A test of history covers hundreds of targets, too many to list.
          test: { ...test, target: target as CoverageTarget, also: also.filter(({ kind }) => kind !== 'history') },
        };
      },
    );
    const names = uniqueTestNames([...others.map(({ name }) => ({ name, detail: '' })), ...own]).slice(others.length);
    return [...others, ...own.map(({ test }, at) => ({ name: names[at] ?? '', ...test }))];
  }

  add(candidate: CandidateRun): void {
    const key = keyOfPath(candidate.path);
    const same = this.#candidates.get(key);
    this.#candidates.set(key, same ? { ...same, targets: [...same.targets, ...candidate.targets] } : candidate);
  }
}
