import type { App } from '../app/app.ts';
import { tryAppStep } from '../app/search.ts';
import type { AppState, AppTransition } from '../app/state.ts';
import { leastWait, WAITS } from '../search/clock.ts';
import type { AppStep } from '../steps/app-step.ts';

/** A second and a day. They change a stored time even if no step shows the difference at once. */
const USUAL_PAUSES = [1_000, 86_400_000];
const MAX_PAUSES_OF_STEP = 3;

/** Whether the time may decide something, and the user has given no pauses. */
export const needsPauses = ({ coverage, relevance, options }: App): boolean =>
  coverage.readsClock && relevance.needsClock && !options.waits;

/** Whether a random number may decide something, and the user has not said how many to try. */
export const needsDraws = ({ coverage, relevance, options }: App): boolean =>
  coverage.drawsRandom && relevance.needsRandom && !options.draws;

/** Lets all later runs pause for these times. */
export function addPauses(app: App, pauses: readonly number[]): void {
  app.waits = [...new Set([...(app.waits ?? USUAL_PAUSES), ...pauses])].sort((a, b) => a - b);
}

const courseOf = ({ members, violations }: AppTransition): string =>
  JSON.stringify([violations.length, members.map(({ result }) => [result?.transitions, result?.guards])]);

/** Finds the shortest pauses after which a step takes another course. */
export function decidingPauses(app: App, state: AppState, step: AppStep): readonly number[] {
  const courseAfter = (wait: number) => {
    const paused = tryAppStep(app, state, { wait }).taken;
    const taken = paused && tryAppStep(app, paused.state, step).taken;
    return taken && courseOf(taken);
  };
  const pauses: number[] = [];
  let [short, course] = [0, courseAfter(0)];
  const seen = new Set([course]);
  for (const long of WAITS)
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
    }
  return pauses;
}
