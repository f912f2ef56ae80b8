import { type DecisionCall, functionsOf } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { App } from '../app/model/app.ts';
import type { AppState, AppTransition } from '../app/model/state.ts';
import { followSteps, lastOf, withTimes } from '../app/search/confirm.ts';
import { contextsOf } from '../app/search/describe.ts';
import { type Suspect, tryAppStep, violationKey } from '../app/search/search.ts';
import { atStart } from '../payloads/contexts.ts';
import { traceDecision } from '../payloads/decisions/trace.ts';
import { hintsIn } from '../payloads/vary.ts';
import { leastWait, WAITS } from '../search/clock.ts';
import type { AppStep } from '../steps/app-step.ts';
import { constantsUsedBy } from '../summary/used.ts';
import { memoizeWeak } from '../values/memoize.ts';

/** A second and a day. They change a stored time even if no step shows the difference at once. */
const USUAL_PAUSES = [1_000, 86_400_000];
const MAX_PAUSES_OF_STEP = 4;
const MAX_TIMERS = 4;
const MAX_CONSTANTS = 60;

/** Whether the time may decide something, and the user has given no pauses. */
export const needsPauses = ({ coverage, relevance, options }: App): boolean =>
  coverage.readsClock && relevance.needsClock && !options.waits;

/** Whether a random number may decide something, and the user has not said how many to try. */
export const needsDraws = ({ coverage, relevance, options }: App): boolean =>
  coverage.drawsRandom && relevance.needsRandom && !options.draws;

/**
 * Whether the pauses that the check has chosen are too few for the verdict `holds`.
 * That is so if readings of the clock mix with timers, or if some transition may need another time.
 */
export function samplesTime(app: App): boolean {
  const { coverage, machines, time } = app;
  const hasUntaken = machines.some((machine) => coverage.chart.untakenIn(machine).length > 0);
  return time.pinsReadings || (needsPauses(app) && (coverage.hasTimers || hasUntaken));
}

/** Whether a run needs a step to happen later than the time that the step has read, as from a delay until a date. */
export function restsOnEarlyReading(app: App, { violation, input, steps, isStuck }: Suspect): boolean {
  if (!app.coverage.readsClock) return false;
  const run = app.offRecord(() => withTimes(app, followSteps(app, input, steps)));
  const isRepeated = isStuck || lastOf(run).violations.some((each) => violationKey(each) === violationKey(violation));
  return run.length <= steps.length || !isRepeated;
}

/** Lets all later runs pause for these times. */
export function addPauses(app: App, pauses: readonly number[]): void {
  // A step just before a timer is the one that races with it.
  const beforeTimers = [...app.coverage.firstDelays.values()].filter((ms) => ms > 1).map((ms) => ms - 1);
  app.time.addWaits([...(app.time.waits ? [] : USUAL_PAUSES), ...beforeTimers.slice(0, MAX_TIMERS), ...pauses]);
}

const courseOf = ({ members, violations }: AppTransition): string =>
  JSON.stringify([violations.length, members.map(({ result }) => [result?.transitions, result?.guards])]);

/** Adds the numbers in the code, and the moments just before the times in the contexts, to the usual waits. */
function likelyPauses({ machines }: App, state: AppState): readonly number[] {
  const numbersIn = (values: readonly unknown[]) => values.filter((each) => typeof each === 'number');
  const now = atStart(() => Date.now()) + state.zone.nowMs;
  const stored = numbersIn(contextsOf(state).flatMap((context) => hintsIn(context))).map((time) => time - now - 1);
  const written = numbersIn(machines.flatMap(constantsOf)).slice(0, MAX_CONSTANTS);
  const all = [...WAITS, ...stored, ...written.map((ms) => ms + 1)];
  return all.filter((ms) => Number.isInteger(ms) && ms > 0 && ms <= Math.max(...WAITS)).sort((a, b) => a - b);
}

const constantsOf = memoizeWeak((machine: AnyStateMachine) =>
  constantsUsedBy(functionsOf(machine).map(({ fn }) => fn)),
);

/** Finds the shortest pauses after which a step takes another course. */
export function decidingPauses(app: App, state: AppState, step: AppStep): readonly number[] {
  const courseAfter = (wait: number) => {
    const paused = tryAppStep(app, state, { wait }).taken;
    // Before and after a window of time, a guard differs only in its conditions.
    const calls = new Set<DecisionCall>();
    app.coverage.onCondition = (_, call) => calls.add(call);
    const taken = paused && tryAppStep(app, paused.state, step).taken;
    app.coverage.onCondition = undefined;
    const conditions = [...calls].flatMap((call) => traceDecision(call, taken?.state.zone.nowMs).conditions);
    return taken && courseOf(taken) + conditions.map(({ outcome }) => outcome);
  };
  const pauses: number[] = [];
  let short = 0;
  let course = courseAfter(0);
  const seen = new Set([course]);
  for (const long of likelyPauses(app, state))
    while (short < long) {
      if (courseAfter(long) === course) {
        short = long;
        break;
      }
      short = leastWait(short, long, (ms) => courseAfter(ms) !== course);
      course = courseAfter(short);
      // A timer ends the pause, or the courses repeat, as with the time of day.
      if (course === undefined || seen.has(course) || pauses.push(short) === MAX_PAUSES_OF_STEP) return pauses;
      seen.add(course);
      // The result may also change while a timer runs that the step starts.
      if (tryAppStep(app, state, step).taken?.state.zone.deadlines.length && short > 1) addPauses(app, [short - 1]);
    }
  return pauses;
}
