import { isSynodError } from '@synod/protocol';
import { ClientRuns } from '../concurrent/runs.ts';
import { RunPlanner } from '../conformance/planner.ts';
import { isSent } from '../conformance/preconditions.ts';
import { IdRenumberer } from '../conformance/renumber.ts';
import type { RunSeries } from '../conformance/run-series.ts';
import { shrinkMismatch } from '../conformance/shrink.ts';
import type { ModelSurvey } from '../conformance/survey.ts';
import type { SystemMismatch } from '../conformance/system.ts';
import { SystemCoverage } from '../conformance/system-coverage.ts';
import { SystemPlayer } from '../conformance/system-player.ts';
import { refusalNotes } from '../play/refusals.ts';
import type { AnyAdapter } from '../steps/implementation.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { Payloads, TestSubject } from '../steps/subject.ts';
import { CoverageTracker } from '../targets/tracker.ts';
import type { ExploreControl, ExploreOptions, PropertyFailure } from './explored.ts';

/** The deadline of the first attempt to shrink. Each failing candidate costs a whole deadline. */
const QUICK_DEADLINE_MS = 100;

const RUNS_PER_TRANSITION = 5;
const MIN_RUNS = 100;
const MAX_RUNS = 500;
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
) {
  const { payloads, runs = defaultAdapterRuns(subject, options.clients), length = 50, seed = 1, deadlineMs } = options;
  const timing = { ...(signal && { signal }), ...(deadlineMs !== undefined && { deadlineMs }) };
  const onSearch = (worlds: number): void =>
    onProgress?.({ ...counts, worlds: counts.worlds || worlds, of: runs, broken: 0 });
  const system = new SystemPlayer(subject, options.adapter, timing, series);
  const canWait = async () => Boolean((await system.anyInstance(survey.starts[0]))?.wait);
  const planner = new RunPlanner(subject, payloads, { seed, signal, onSearch, canWait });
  const { survey, notes } = planner;
  const coverage = new SystemCoverage(subject, survey);
  const { counts } = coverage;
  const clients = options.clients ? new ClientRuns(survey, system, seed, options.clients) : undefined;
  const first = Number.parseInt(options.path || '0', 10);
  const failures: PropertyFailure[] = [];
  for (let run = 0; run < first + runs && failures.length === 0 && !signal?.aborted; run++) {
    const planned = await planner.next(length);
    if (run > 0 || clients) await system.anyInstance(planned);
    const ids = new IdRenumberer(survey.graph, system.rules);
    const wanted = run === 0 ? planned : ids.withKnownIds(survey.given, planned, { seed, run });
    const race = clients?.plan(wanted);
    if (run < first) continue;
    system.blind = undefined;
    const isLast = run === first + runs - 1;
    const [path, found] = (race && (await clients?.play(race, isLast))) ?? [
      wanted,
      await system.play(wanted, {}, isLast),
    ];
    if (signal?.aborted && !found) break;
    const sent = system.blind ? [] : path.edges.filter((edge) => isSent(system.instance?.refusals, edge));
    coverage.add(sent.slice(0, found?.test.steps.length));
    onProgress?.({ ...counts, of: runs, broken: found ? 1 : 0, ...(found && { shortening: found.broken.property }) });
    if (!found) continue;
    // Shrinking uses the shortest runs that the search knows.
    if (!found.hangs) await planner.search();
    const shrink = (mismatch: SystemMismatch) => shrinkAndConfirm(survey, system, mismatch);
    const shrunk = await (clients?.shrink(found, shrink) ?? shrink(found)).catch((error: unknown) => {
      if (!isSynodError(error, 'ADAPTER_FAILED')) throw error;
      notes.push(`The failing run was not shrunk. ${error.message}`);
      return found;
    });
    if (!shrunk && !signal?.aborted) notes.push(NOT_REPEATED);
    failures.push(toFailure(shrunk ?? found, found, run));
  }
  if (system.blind && counts.steps === 0 && failures.length === 0) throw system.blind;
  notes.push(...refusalNotes(system.instance?.refusals));
  if (failures.length === 0) notes.push(...planner.gaps, ...coverage.notesFor(system.instance));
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
async function shrinkAndConfirm(survey: ModelSurvey, { play, rules, options }: SystemPlayer, found: SystemMismatch) {
  // Each candidate that hangs would take another minute.
  if (found.hangs) return found;
  const ids = new IdRenumberer(survey.graph, rules);
  const deadlineMs = Math.min(QUICK_DEADLINE_MS, options.deadlineMs ?? Infinity);
  const repeat = ({ test }: SystemMismatch) => {
    const path = survey.graph.run(test.input, test.steps.map(stimulusOfStep));
    return path && play(path);
  };
  const quick = await repeat(await shrinkMismatch(survey, found, (path) => play(path, { deadlineMs }), ids));
  if (quick) return quick;
  // The short deadline has mistaken a late answer for a failure.
  const again = await repeat(found);
  return again && shrinkMismatch(survey, again, play, ids);
}
