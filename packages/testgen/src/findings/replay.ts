import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { joinEscaped } from '@synod/protocol/internal/values';
import { withPatchedGlobals } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { AnyStateMachine } from 'xstate';
import { APP_STEP_SCHEMA, type AppStep, withoutTime } from '../../steps/app-step.ts';
import { App } from '../model/app.ts';
import { type AppOptions, appOptionsError } from '../model/options.ts';
import type { AppFailure, AppRun } from '../model/result.ts';
import { NO_STUCK_STATES } from '../model/waiting-states.ts';
import { confirmSuspect, followSteps, lastOf, stepsOf } from '../search/confirm.ts';
import { searchOn } from '../search/lookahead.ts';
import { type RunInspector, repeatsUnderXState } from '../search/real-run.ts';
import type { Suspect } from '../search/search.ts';
import { withDecidingStep } from './passing.ts';
import { findStuckStates } from './stuck.ts';
import { propertyNamesOf } from './summary.ts';

/** How many states are searched after the last step. */
const LOOKAHEAD = 3_000;

/**
 * Takes those steps of a run that are still possible, and then lets the pending promises, timers and messages finish in
 * every order. Returns the violation of the run's property, if there is one.
 * @throws SynodError `NOTHING_JUDGED` if no step is possible, `CHECK_INCOMPLETE`, or an error of `searchMachine`.
 */
export function replayRun(machine: AnyStateMachine, run: AppRun, options: AppOptions = {}): AppFailure | undefined {
  const app = new App(machine, options);
  const { issues } = v.safeParse(v.object({ steps: v.array(APP_STEP_SCHEMA) }), run);
  if (issues) throw appOptionsError(describeIssues(issues as never));
  if (!propertyNamesOf(app).includes(run.property)) throw appOptionsError(`there is no property "${run.property}"`);
  // A changed delay moves the steps, so their order is also tried without their times.
  const untimed = run.steps.map(withoutTime);
  const suspect = withPatchedGlobals(() => suspectOf(app, run) ?? suspectOf(app, { ...run, steps: untimed }));
  // A skipped change of the context matters only if its field decides.
  if ([...app.members.values()].some(({ skippedEffects }) => skippedEffects > 0)) app.updateKeys();
  const failure =
    run.property === NO_STUCK_STATES ? findStuckStates(app).failures[0] : suspect && confirmSuspect(app, suspect);
  if (failure) return withDecidingStep(machine, options, failure);
  if (suspect) throw new SynodError('CHECK_INCOMPLETE', joinEscaped([...app.gaps]));
  const taken = followSteps(app, run.input, untimed);
  // A guard may now refuse an event, but an event that no machine knows was probably renamed.
  const isKnown = (step: AppStep) => !('send' in step) || app.handles(step.send.type);
  if (untimed.length > 0 && !stepsOf(taken).some(isKnown))
    throw new SynodError('NOTHING_JUDGED', 'No step of the run is possible any more; check the machine again.');
  const error = lastOf(taken).isFatal ? lastOf(taken).violations[0] : undefined;
  return error && confirmSuspect(app, { violation: error, input: run.input, steps: stepsOf(taken) });
}

function suspectOf(app: App, { property, input, steps }: AppRun): Suspect | undefined {
  const whole = followSteps(app, input, steps);
  const end = whole.findIndex(({ violations }) => violations.some((each) => each.property === property));
  return end < 0 ? searchOn(app, whole, property, LOOKAHEAD) : searchOn(app, whole.slice(0, end + 1), property, 0);
}

/** Takes a run under XState, and passes on its inspection events. Returns whether it could repeat every step. */
export function inspectRun(
  machine: AnyStateMachine,
  { input, steps }: AppRun,
  options: AppOptions,
  inspect: RunInspector,
): boolean {
  const taken = followSteps(new App(machine, options), input, steps);
  return repeatsUnderXState(taken, inspect) && stepsOf(taken).length === steps.length;
}
