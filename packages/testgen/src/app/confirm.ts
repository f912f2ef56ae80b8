import { explainProperty } from '../properties/explain.ts';
import type { AppStep } from '../steps/app-step.ts';
import type { App } from './app.ts';
import { tellRun } from './describe.ts';
import { goalsOf } from './goals.ts';
import { runEndOf } from './properties.ts';
import { repeatsUnderXState } from './real-run.ts';
import type { AppFailure } from './result.ts';
import { type Suspect, tryAppStep, violationKey } from './search.ts';
import type { AppTransition } from './state.ts';
import { startApp } from './transition.ts';
import { earliestTimes } from './zone.ts';

/** A run that was taken: its start, and then its steps. */
export type TakenRun = readonly AppTransition[];

export const lastOf = (run: TakenRun): AppTransition => run.at(-1) as AppTransition;
export const stepsOf = (run: TakenRun): readonly AppStep[] => run.flatMap(({ step }) => step ?? []);

/** Takes those of the steps that are possible. */
export function followSteps(app: App, input: unknown, steps: readonly AppStep[]): TakenRun {
  const run = [startApp(app, input)];
  for (const step of steps) {
    const taken = !lastOf(run).isFatal && tryAppStep(app, lastOf(run).state, step);
    if (typeof taken === 'object') run.push(taken);
  }
  return run;
}

/** Gives each step of a run its earliest time. */
export function timedStepsOf(untimed: TakenRun): readonly AppStep[] {
  const times = earliestTimes(
    untimed.slice(1).map(({ timing }, index) => ({ timing, zone: (untimed[index] as AppTransition).state.zone })),
  );
  return stepsOf(untimed).map((step, index) => ({ ...step, atMs: times[index] as number }));
}

const skippedEffectsOf = ({ members }: App): number =>
  [...members.values()].reduce((sum, { skippedEffects }) => sum + skippedEffects, 0);

/** Gives each step of a suspect a time, and repeats the run under XState. If the violation does not occur again, records a gap. */
export function confirmSuspect(app: App, suspect: Suspect): AppFailure | undefined {
  const { violation, input, isStuck, seed } = suspect;
  const untimed = followSteps(app, input, suspect.steps);
  const steps = timedStepsOf(untimed);
  // A run can be stuck for lack of an event that any later step would send.
  const skippedBefore = isStuck ? 0 : skippedEffectsOf(app);
  const run = followSteps(app, input, steps);
  if (skippedEffectsOf(app) > skippedBefore) {
    const story = tellRun(run).map(([title]) => title);
    app.gaps.add(
      `A run violates "${violation.property}", unless an action that was not run prevents it: ${story.join('; ')}`,
    );
    return undefined;
  }
  const { state, violations } = lastOf(run);
  const found = (isStuck ? goalsOf(app, state).map((goal) => goal.violation) : violations).find(
    (each) => violationKey(each) === violationKey(violation),
  );
  if (found && run.length === untimed.length && repeatsUnderXState(run))
    return {
      ...found,
      ...explainProperty(app.properties, found, () => runEndOf(app, lastOf(run), run.at(-2)?.state)),
      input,
      steps,
      story: tellRun(run),
      ...(seed !== undefined && { seed }),
    };
  app.gaps.add(`A run seemed to violate "${violation.property}", but XState did not repeat it.`);
  return undefined;
}
