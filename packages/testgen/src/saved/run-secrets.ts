// The steps of `check` and `sim` lack the contexts, which may recognise a credential. So these functions take the run.

import type { AnyStateMachine } from 'xstate';
import { App } from '../app/model/app.ts';
import { activeActorsOf } from '../app/model/member.ts';
import type { AppOptions } from '../app/model/options.ts';
import type { AppRun } from '../app/model/result.ts';
import type { AppState } from '../app/model/state.ts';
import { followSteps } from '../app/search/confirm.ts';
import { contextsOf } from '../app/search/describe.ts';
import { type ReportedRun, secretsOfRun, shownRun } from '../steps/shown-run.ts';
import { CaseCredentials } from '../values/case-credentials.ts';
import { withActorPaths } from '../values/refs.ts';
import type { SavedRun } from './file.ts';

type Steps = Pick<AppRun, 'input' | 'steps'>;

const statesOfRun = ({ input, steps }: Steps, machine: AnyStateMachine, options: AppOptions): readonly AppState[] =>
  followSteps(new App(machine, options), input, steps).map(({ state }) => state);

/** The values of a state that may recognise a secret: the input, the contexts, and the inputs of the actors. */
export function valuesOfState(state: AppState): readonly unknown[] {
  const inputs = [...state.worlds.values()].flatMap(activeActorsOf).map(({ input }) => input);
  return [state.input, ...contextsOf(state), ...inputs].map(withActorPaths);
}

/** The credentials of the cases, as a run uses them. */
export const credentialsOfRun = (run: SavedRun, machine: AnyStateMachine, options: AppOptions): CaseCredentials =>
  new CaseCredentials(options, () => [
    ...[{ input: run.input }, ...run.steps, run.race],
    // The steps of `property` have the changes of the context.
    ...(run.command === 'property' ? [] : statesOfRun(run, machine, options).flatMap(contextsOf).map(withActorPaths)),
  ]);

/** As `shownRun`, for a run of `check` or `sim`. */
export const shownAppRun = <T extends Steps & ReportedRun>(run: T, machine: AnyStateMachine, options: AppOptions): T =>
  shownRun(run, secretsOfRun(run, statesOfRun(run, machine, options).flatMap(valuesOfState)));
