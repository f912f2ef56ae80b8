import { isSynodError } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/protocol/internal';
import { matchesState } from 'xstate';
import { ClientRuns } from '../concurrent/runs.ts';
import { type ModelPath, stimuliOfPath } from '../conformance/graph.ts';
import { withKnownIds } from '../conformance/known-ids.ts';
import { RunPlanner } from '../conformance/planner.ts';
import { Preconditions } from '../conformance/preconditions.ts';
import { IdRenumberer } from '../conformance/renumber.ts';
import type { RunSeries } from '../conformance/run-series.ts';
import { shrinkMismatch } from '../conformance/shrink.ts';
import { recordModelRun } from '../conformance/suite.ts';
import type { ModelSurvey } from '../conformance/survey.ts';
import type { SystemMismatch } from '../conformance/system.ts';
import { createImplementation, type PlayOptions } from '../play/play.ts';
import type { AnyAdapter } from '../steps/implementation.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { Payloads, TestSubject } from '../steps/subject.ts';
import { CoverageTracker } from '../targets/tracker.ts';
import type { ExploreControl, ExploreOptions, ExploreResult, PropertyFailure } from './explored.ts';
import { SystemCoverage } from './system-coverage.ts';

/** The deadline of the first attempt to shrink. Each failing candidate costs a whole deadline. */
const QUICK_DEADLINE_MS = 100;

const [RUNS_PER_TRANSITION, MIN_RUNS, MAX_RUNS] = [5, 100, 500];
/** With concurrent clients there are this many times more runs, because each is short and tries only one race. */
const CLIENT_RUNS = 3;

/** The number of runs with an adapter, unless the user gives one. It grows with the model. */
export function defaultAdapterRuns(subject: TestSubject, clients?: number): number {
  const transitions = new CoverageTracker(subject, ['transitions']).targets.length;
  return (clients ? CLIENT_RUNS : 1) * Math.min(MAX_RUNS, Math.max(MIN_RUNS, RUNS_PER_TRANSITION * transitions));
}

/** Compares a real system with its model on biased random runs, and shrinks the first run in which they differ. */
export async function exploreSystem(
  subject: TestSubject,
  options: ExploreOptions & { readonly adapter: AnyAdapter; readonly payloads: Payloads },
  { signal, onProgress }: ExploreControl,
  series: RunSeries,
): Promise<SystemCoverage['summary'] & Pick<ExploreResult, 'failures' | 'notes' | 'complete'>> {
  const { payloads, runs = defaultAdapterRuns(subject, options.clients), length = 50, seed = 1, deadlineMs } = options;
  const onSearch = (worlds: number): void =>
    onProgress?.({ ...counts, worlds: counts.worlds || worlds, of: runs, broken: 0 });
  let hasWait: boolean | undefined;
  const canWait = async (): Promise<boolean> => {
    if (hasWait === undefined && survey.starts[0]) await attempt(survey.starts[0]);
    return hasWait === true;
  };
  const planner = new RunPlanner(subject, payloads, { seed, signal, onSearch, canWait });
  const { survey, notes } = planner;
  const preconditions = new Preconditions(subject.machine);
  let unusedAssertions: readonly string[] | undefined;
  let ids: IdRenumberer | undefined;
  const adapter: AnyAdapter = async () => {
    const system = await createImplementation(options.adapter, undefined);
    unusedAssertions ??= Object.keys((!system?.observe && system?.states) || {}).filter((key) => key !== '*');
    hasWait ??= Boolean(system?.wait);
    ids ??= system && new IdRenumberer(survey.graph, system);
    return preconditions.learn(system);
  };
  const coverage = new SystemCoverage(subject, survey);
  const { counts } = coverage;
  const failures: PropertyFailure[] = [];
  let blind: unknown;
  const attempt = async (
    path: ModelPath,
    timing: PlayOptions = deadlineMs === undefined ? {} : { deadlineMs },
    isLast = false,
  ) => {
    if (signal?.aborted) return undefined;
    const { test } = withPatchedGlobals(() => recordModelRun(subject, path.input, stimuliOfPath(path)));
    return series
      .play(adapter, test, { ...timing, ...(signal && { signal }) }, isLast)
      .then(preconditions.asPlayed, (error: unknown) => {
        // An adapter with assertions for only some states may compare nothing in one run.
        if (!isSynodError(error, 'ADAPTER_SEES_NOTHING')) throw error;
        blind = error;
        return undefined;
      });
  };
  const clients = ClientRuns.of({ ...options, subject, adapter, signal }, survey, series);
  const first = Number.parseInt(options.path || '0', 10);
  for (let run = 0; run < first + runs && failures.length === 0 && !signal?.aborted; run++) {
    const planned = await planner.next(length);
    // Only an instance of the system names its ids, and the skipped runs have made none.
    if (!ids && (run > 0 || clients)) await attempt({ ...planned, edges: [] });
    const wanted = withKnownIds(survey, planned, ids, { seed, run });
    await clients?.plan(wanted);
    if (run < first) continue;
    blind = undefined;
    const isLast = run === first + runs - 1;
    const [path, found] = (await clients?.play(isLast)) ?? [wanted, await attempt(wanted, undefined, isLast)];
    if (signal?.aborted && !found) break;
    const played = blind ? [] : path.edges.filter(preconditions.isSent).slice(0, found?.test.steps.length);
    coverage.add(played);
    for (const { from, taken } of played)
      unusedAssertions = unusedAssertions?.filter(
        (key) => ![from, taken.world].some(({ value }) => matchesState(key, value)),
      );
    onProgress?.({ ...counts, of: runs, broken: found ? 1 : 0, ...(found && { shortening: found.broken.property }) });
    if (!found) continue;
    // Shrinking uses the shortest runs that the search knows.
    if (!found.hangs) await planner.search();
    const quickMs = Math.min(QUICK_DEADLINE_MS, deadlineMs ?? Infinity);
    const shrink = (mismatch: SystemMismatch) => shrinkAndConfirm(survey, mismatch, attempt, quickMs, ids);
    const shrunk = await (clients?.shrink(found, shrink) ?? shrink(found)).catch((error: unknown) => {
      if (!isSynodError(error, 'ADAPTER_FAILED')) throw error;
      notes.push(`The failing run was not shrunk. ${error.message}`);
      return found;
    });
    if (!shrunk && !signal?.aborted) notes.push(NOT_REPEATED);
    failures.push(toFailure(shrunk ?? found, found, run));
  }
  if (blind && counts.steps === 0 && failures.length === 0) throw blind;
  if (unusedAssertions?.length && failures.length === 0)
    notes.push(`The assertions for "${unusedAssertions.join('", "')}" never ran, because no run reached these states.`);
  notes.push(...preconditions.notes, ...(failures.length === 0 ? [...planner.gaps, ...coverage.boundaries.notes] : []));
  return { ...coverage.summary, failures, notes, ...clients?.summary(notes), complete: !signal?.aborted };
}

const NOT_REPEATED =
  'The failing run passed when it was repeated. The system may keep state between runs, or need a longer deadline.';

const toFailure = ({ broken, test, race }: SystemMismatch, original: SystemMismatch, run: number): PropertyFailure => ({
  ...broken,
  input: test.input,
  steps: test.steps,
  ...(race && { race }),
  foundIn: original.test.steps.length,
  path: String(run - (original.runsAgo ?? 0)),
});

/** Returns undefined if the failure does not repeat. */
async function shrinkAndConfirm(
  survey: ModelSurvey,
  found: SystemMismatch,
  attempt: (path: ModelPath, timing?: PlayOptions) => Promise<SystemMismatch | undefined>,
  deadlineMs: number,
  ids: IdRenumberer | undefined,
): Promise<SystemMismatch | undefined> {
  // Each candidate that hangs would take another minute.
  if (found.hangs) return found;
  const repeat = ({ test }: SystemMismatch) => {
    const path = survey.graph.run(test.input, test.steps.map(stimulusOfStep));
    return path && attempt(path);
  };
  const quick = await repeat(await shrinkMismatch(survey, found, (path) => attempt(path, { deadlineMs }), ids));
  if (quick) return quick;
  // The short deadline has mistaken a late answer for a failure.
  const again = await repeat(found);
  return again && shrinkMismatch(survey, again, attempt, ids);
}
