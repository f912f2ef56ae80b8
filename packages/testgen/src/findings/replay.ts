import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { joinEscaped } from '@synod/protocol/internal/values';
import { machineAndDescendants, withPatchedGlobals } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { AnyStateMachine } from 'xstate';
import { withInventedResultNote } from '../app/guesses/invented-results.ts';
import { App } from '../app/model/app.ts';
import { type AppOptions, appOptionsError } from '../app/model/options.ts';
import type { AppFailure, AppRun } from '../app/model/result.ts';
import { NO_STUCK_STATES } from '../app/model/waiting-states.ts';
import { withDecidingStep } from '../app/report/passing.ts';
import { findStuckStates } from '../app/report/stuck.ts';
import { propertyNamesOf } from '../app/report/summary.ts';
import { confirmSuspect, followSteps, lastOf, stepsOf, type TakenRun } from '../app/search/confirm.ts';
import { searchOn } from '../app/search/lookahead.ts';
import { followSavedSteps } from '../app/search/promise-starts.ts';
import { type RunInspector, repeatsUnderXState } from '../app/search/real-run.ts';
import type { Suspect } from '../app/search/search.ts';
import { APP_STEP_SCHEMA, type AppStep, withoutTime } from '../steps/app-step.ts';
import { isConstantGuard } from '../world/guard-stubs.ts';
import { findAgain } from './find-again.ts';
import { findingInRun, isFindingName, isGuessSettled, ruleOfDoubt } from './replay-finding.ts';
import { withoutInventedResults } from './replay-results.ts';

/** How many states are searched after the last step. */
const LOOKAHEAD = 3_000;

/**
 * Takes those steps of a run that are still possible, and then lets the pending promises, timers and messages finish in
 * every order. If a step was not possible, also searches for another run. Returns the violation of the run's property,
 * or the finding of that name, if there is one.
 * @throws SynodError `NOTHING_JUDGED` if no step is possible, `CHECK_INCOMPLETE`, or an error of `searchMachine`.
 */
export function replayRun(machine: AnyStateMachine, run: AppRun, given: AppOptions = {}): AppFailure | undefined {
  const { issues } = v.safeParse(v.object({ steps: v.array(APP_STEP_SCHEMA) }), run);
  if (issues) throw appOptionsError(describeIssues(issues as never));
  const options = withGuardsOfRun(machine, run, given);
  const app = new App(machine, options);
  const isFinding = isFindingName(app, run.property);
  const rule = isFinding ? ruleOfDoubt(run.property) : run.property;
  if (rule !== undefined && !propertyNamesOf(app).includes(rule))
    throw appOptionsError(`there is no property "${rule}"`);
  // A changed delay moves the steps, so their order is also tried without their times.
  const untimed = run.steps.map(withoutTime);
  const follow = (steps: readonly AppStep[]) => followSavedSteps(app, run.input, steps);
  const property = rule ?? run.property;
  const suspect = withPatchedGlobals(
    () => suspectOf(app, follow(run.steps).run, property) ?? suspectOf(app, follow(untimed).run, property),
  );
  // A skipped change of the context matters only if its field decides.
  if ([...app.members.values()].some(({ skippedEffects }) => skippedEffects > 0)) app.updateKeys();
  const failure = rule === NO_STUCK_STATES ? findStuckStates(app).failures[0] : suspect && confirmSuspect(app, suspect);
  if (failure && isFinding && withPatchedGlobals(() => isGuessSettled(app, failure))) return undefined;
  if (failure) return withDecidingStep(machine, options, withInventedResultNote(app, failure));
  if (suspect) throw new SynodError('CHECK_INCOMPLETE', joinEscaped([...app.gaps]));
  const { run: taken, unchanged } = follow(untimed);
  const finding = isFinding && withPatchedGlobals(() => findingInRun(app, taken, run.property));
  if (finding) return finding;
  const isWhole = unchanged.length > untimed.length;
  const again = isWhole ? undefined : withPatchedGlobals(() => findAgain(app, run, unchanged));
  if (again) return again;
  // A guard may now refuse an event, but an event that no machine knows was probably renamed.
  const isKnown = (step: AppStep) => !('send' in step) || app.handles(step.send.type);
  if (untimed.length > 0 && !stepsOf(taken).some(isKnown))
    throw new SynodError('NOTHING_JUDGED', 'No step of the run is possible any more; check the machine again.');
  const error = lastOf(taken).isFatal ? lastOf(taken).violations[0] : undefined;
  return error && confirmSuspect(app, { violation: error, input: run.input, steps: stepsOf(taken) });
}

/** A run that gives a result to a constant guard says that the app provides it. Otherwise the run would seem fixed. */
function withGuardsOfRun(machine: AnyStateMachine, { steps }: AppRun, options: AppOptions): AppOptions {
  const named = steps.flatMap(({ guards = {} }) => Object.keys(guards));
  const constant = named.filter((name) => machineAndDescendants(machine).some((each) => isConstantGuard(each, name)));
  if (constant.length === 0) return options;
  const guards = [...new Set([...(options.cases?.guards ?? []), ...constant])];
  return { ...options, cases: { ...options.cases, guards } };
}

function suspectOf(app: App, run: TakenRun, property: string): Suspect | undefined {
  const end = run.findIndex(({ violations }) => violations.some((each) => each.property === property));
  if (end >= 0) return searchOn(app, run.slice(0, end + 1), property, 0);
  return withoutInventedResults(app, run, () => searchOn(app, run, property, LOOKAHEAD));
}

/** Takes a run under XState, and passes on its inspection events. Returns whether it could repeat every step. */
export function inspectRun(machine: AnyStateMachine, run: AppRun, options: AppOptions, inspect: RunInspector): boolean {
  const { input, steps } = run;
  const taken = followSteps(new App(machine, withGuardsOfRun(machine, run, options)), input, steps);
  return repeatsUnderXState(taken, inspect) && stepsOf(taken).length === steps.length;
}
