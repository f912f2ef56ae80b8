import { isSynodError } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { walk } from '../../explore/walk.ts';
import { type AppStep, causeOf, withoutTime } from '../../steps/app-step.ts';
import { App } from '../model/app.ts';
import type { AppOptions } from '../model/options.ts';
import type { AppFailure } from '../model/result.ts';
import type { AppState, AppTransition } from '../model/state.ts';
import { waitingStatesIn } from '../model/waiting-states.ts';
import { followSteps, lastOf, stepsOf, type TakenRun, withTimes } from '../search/confirm.ts';
import { isSameValue, tellRun } from '../search/describe.ts';
import { goalOf } from '../search/goals.ts';
import { searchOn } from '../search/lookahead.ts';
import { repeatsUnderXState } from '../search/real-run.ts';
import { tryAppStep } from '../search/search.ts';
import { allChoices } from '../steps/choices.ts';

// The limits do not depend on time, so a check and its replay find the same run.
const MAX_STEPS_PER_VARIATION = 3_000;
const MAX_FINISHING_STEPS = 20;
/** The search repeats the whole run for each change that it tries. */
const MAX_EXPLAINED_STEPS = 200;
const LOOKAHEAD = 100;
const SHOWN_STEPS = 3;

/**
 * Lists replacements for the rest of a run, which is `step` and then `later`.
 * `pending` are the steps that the app can take by itself, and `events` are those that can come from outside.
 */
type Variation = (step: AppStep, later: Steps, pending: Steps, events: Steps) => Steps[];
type Steps = readonly AppStep[];

const isOtherOutcome = (other: AppStep, step: AppStep): boolean =>
  'fail' in other || 'fire' in other || ('done' in other && 'done' in step && other.done === step.done);

const anotherOrder: Variation = (step, later, pending) => [
  ...later.map((other, at) => [other, step, ...later.toSpliced(at, 1)]),
  ...pending.filter((other) => !isOtherOutcome(other, step)).map((other) => [other, step, ...later]),
];
const anotherOutcome: Variation = (step, later, pending) =>
  pending.filter((other) => isOtherOutcome(other, step)).map((other) => [other, step, ...later]);
const otherEvents: Variation = (step, later, _, events) => [
  ...(causeOf(step) === 'app' ? [] : [later]),
  ...events.map((event) => [event, step, ...later]),
];

/**
 * Adds the step at which a failing run leaves the nearest passing one. Calls `onTry` for each run that it tries.
 * It tries three kinds of change in turn, each as late as possible: another order of the steps; another result of a
 * promise, or a timer that fires first; one event or fault less, or one outside event more.
 */
export function withDecidingStep(
  machine: AnyStateMachine,
  options: AppOptions,
  failure: AppFailure,
  onTry?: () => void,
): AppFailure {
  if (failure.steps.length > MAX_EXPLAINED_STEPS) return failure;
  try {
    // A separate `App` keeps these runs out of the check's coverage.
    const app = new App(machine, options);
    const deciding = withPatchedGlobals(() => findDecidingStep(app, failure, onTry));
    return deciding ? { ...failure, deciding } : failure;
  } catch (error) {
    // A property may throw in a state that the check did not reach.
    if (isSynodError(error)) return failure;
    throw error;
  }
}

function findDecidingStep(app: App, failure: AppFailure, onTry?: () => void): AppFailure['deciding'] {
  const failing = followSteps(app, failure.input, failure.steps.map(withoutTime));
  const steps = stepsOf(failing);
  const missesGoal = !!goalOf(app, lastOf(failing).state, failure.property);
  let withLostEvent: AppFailure['deciding'];
  // A failed request avoids most races without explaining them, so other orders come first.
  for (const vary of [anotherOrder, anotherOutcome, otherEvents]) {
    const limit = app.coverage.steps + MAX_STEPS_PER_VARIATION;
    for (const [at, step] of [...steps.entries()].reverse()) {
      const { state } = failing[at] as AppTransition;
      const later = steps.slice(at + 1);
      const events = allChoices(app, state).filter((each) => causeOf(each) === 'outside');
      for (const rest of vary(step, later, pendingSteps(app, state), events)) {
        if (app.coverage.steps > limit) break;
        onTry?.();
        if (rest !== later && !tryAppStep(app, state, rest[0] as AppStep).taken) continue;
        const run = finishPending(app, followSteps(app, failure.input, [...steps.slice(0, at), ...rest]));
        const other = run[at + 1]?.step;
        if ((other && isSameValue(other, step)) || !passes(app, run, failure)) continue;
        // A run that passes because a guard refuses the moved event has only done less.
        if (run.slice(at + 1, at + 2).some(refusesEvent)) continue;
        // A change that only keeps the later steps from happening does not show what is wrong with them.
        if (vary !== anotherOrder && !missesGoal && !later.every((each) => hasHandled(run.slice(at + 1), each)))
          continue;
        const timed = withTimes(app, run);
        if (timed.length < run.length || !passes(app, timed, failure) || !repeatsUnderXState(timed)) continue;
        // The change may need another time for an earlier step. The runs then part there.
        const moved = stepsOf(timed).findIndex(({ atMs }, index) => atMs !== failure.steps[index]?.atMs);
        const deciding = 1 + (moved < 0 ? at : Math.min(moved, at));
        const story = tellRun(timed).map(([text = ''], index) =>
          losesEvent(timed[index] as AppTransition) ? `${text}, and is ignored` : text,
        );
        const found = { step: deciding, instead: story.slice(deciding, deciding + SHOWN_STEPS) };
        // An event that comes too early to be handled explains little.
        if (!timed.slice(at + 1, at + 2).some(losesEvent)) return found;
        withLostEvent ??= found;
      }
    }
  }
  return withLostEvent;
}

const hasHandled = (run: TakenRun, step: AppStep): boolean =>
  run.some((taken) => isSameValue(taken.step, step) && !losesEvent(taken) && !refusesEvent(taken));

/** Whether an outside event finds no handler. */
const losesEvent = ({ step, members }: AppTransition): boolean =>
  !!step &&
  'send' in step &&
  members.every(({ result }) => result?.transitions.length === 0 && result.guards.length === 0);

/** Whether guards refuse an outside event. */
const refusesEvent = (taken: AppTransition): boolean =>
  !!taken.step &&
  'send' in taken.step &&
  !losesEvent(taken) &&
  taken.members.every(({ result }) => result?.transitions.length === 0);

/** Lists the steps that need no outside event or fault: results and messages, then timers, then rejections. */
function pendingSteps(app: App, state: AppState): readonly AppStep[] {
  const rank = (step: AppStep) => ['fire', 'fail', 'overdue'].findIndex((key) => key in step);
  return allChoices(app, state)
    .filter((step) => ['app', 'abandoned'].includes(causeOf(step)))
    .sort((a, b) => rank(a) - rank(b));
}

/** Lets pending work finish, so that a run does not pass merely because it ends early. */
function finishPending(app: App, begun: TakenRun): TakenRun {
  function* movesAfter({ state, isFatal }: AppTransition) {
    for (const step of isFatal ? [] : pendingSteps(app, state)) {
      const { taken } = tryAppStep(app, state, step);
      if (taken) yield taken;
    }
  }
  return [...begun, ...walk(lastOf(begun), MAX_FINISHING_STEPS, movesAfter)];
}

function passes(app: App, run: TakenRun, { property, kind, place }: AppFailure): boolean {
  if (kind === 'stuck' && waitingStatesIn(lastOf(run).state).some(({ wait }) => wait.node.id === place)) return false;
  if (run.some(({ isFatal, violations }) => isFatal || violations.some((each) => each.property === property)))
    return false;
  return !goalOf(app, lastOf(run).state, property) || !searchOn(app, run, property, LOOKAHEAD);
}
