import { explainProperty } from '../../properties/explain.ts';
import type { AppStep } from '../../steps/app-step.ts';
import type { App } from '../model/app.ts';
import { nameOfViolation } from '../model/finding-names.ts';
import type { AppFailure } from '../model/result.ts';
import type { AppTransition } from '../model/state.ts';
import { earliestTimes } from '../model/zone.ts';
import { runEndOf } from '../steps/properties.ts';
import { startApp } from '../steps/transition.ts';
import { tellRun } from './describe.ts';
import { goalsOf } from './goals.ts';
import { repeatsUnderXState } from './real-run.ts';
import { type Suspect, tryAppStep, violationKey } from './search.ts';

/** A run that was taken: its start, and then its steps. */
export type TakenRun = readonly AppTransition[];

export const lastOf = (run: TakenRun): AppTransition => run.at(-1) as AppTransition;
export const stepsOf = (run: TakenRun): readonly AppStep[] => run.flatMap(({ step }) => step ?? []);

/** Adds a step to a run. Returns false if the step is not possible. */
export function extendRun(app: App, run: AppTransition[], step: AppStep): boolean {
  const taken = lastOf(run).isFatal ? undefined : tryAppStep(app, lastOf(run).state, step).taken;
  if (taken) run.push(taken);
  return taken !== undefined;
}

/** Takes those of the steps that are possible. */
export function followSteps(app: App, input: unknown, steps: readonly AppStep[]): TakenRun {
  const run = [startApp(app, input)];
  for (const step of steps) extendRun(app, run, step);
  return run;
}

/** Takes a run again, with each step at its earliest time. */
export function withTimes(app: App, untimed: TakenRun): TakenRun {
  const times = earliestTimes(
    untimed.slice(1).map(({ timing }, index) => ({ timing, zone: (untimed[index] as AppTransition).state.zone })),
  );
  const steps = stepsOf(untimed).map((step, index) => ({ ...step, atMs: times[index] as number }));
  return followSteps(app, lastOf(untimed).state.input, steps);
}

/** Returns a run as a finding shows it. */
export const reportOf = (run: TakenRun) => ({
  input: lastOf(run).state.input,
  steps: stepsOf(run),
  story: tellRun(run),
});

export const skippedEffectsOf = ({ members }: App): number =>
  [...members.values()].reduce((sum, { skippedEffects }) => sum + skippedEffects, 0);

/**
 * Gives each step of a suspect a time, and repeats the run under XState.
 * If the violation does not occur again, records a gap.
 */
export function confirmSuspect(app: App, { violation, input, steps, isStuck, seed }: Suspect): AppFailure | undefined {
  const untimed = followSteps(app, input, steps);
  // A run can be stuck for lack of an event that any later step would send.
  const skippedBefore = isStuck ? 0 : skippedEffectsOf(app);
  const run = withTimes(app, untimed);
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
      name: nameOfViolation(found),
      ...found,
      ...explainProperty(app.properties, found, () => runEndOf(app, lastOf(run), run.at(-2)?.state)),
      ...reportOf(run),
      ...(seed !== undefined && { seed }),
    };
  app.gaps.add(
    `A run seemed to violate "${violation.property}", but XState did not repeat it. A listener of subscribe or on can cause this, because the check calls none.`,
  );
  return undefined;
}
