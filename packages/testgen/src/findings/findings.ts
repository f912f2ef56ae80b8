import { relative } from 'node:path';
import { withPatchedGlobals } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { App } from '../app/model/app.ts';
import type { AppOptions } from '../app/model/options.ts';
import type { AppFailure, AppResult, AppWarning } from '../app/model/result.ts';
import { withDecidingStep } from '../app/report/passing.ts';
import { markBroken } from '../app/report/summary.ts';
import { followSteps, reportOf } from '../app/search/confirm.ts';
import { effectsOf } from '../app/steps/effects.ts';
import { returnedActionsOf } from '../app/steps/returned-actions.ts';
import { searchApp } from '../check/check.ts';
import { type ChartPart, ChartSource, type SourceLine } from '../load/chart-source.ts';
import { blameOf } from './blame.ts';
import { type ChartObstacle, obstaclesOf } from './obstacles.ts';
import { type Omission, omissionsOf } from './omissions.ts';
import { partOfPlace, placeOfRun } from './place.ts';
import { findRaisedEvents } from './raised-event.ts';
import { type UnhandledEvent, unhandledEventsOf } from './unhandled-events.ts';
import { PromiseSamples } from './warnings.ts';

/** A result whose findings have a line, and a file relative to the working directory. */
export interface AppFindings extends AppResult {
  readonly failures: readonly (AppFailure & SourceLine)[];
  readonly warnings: readonly (AppWarning & SourceLine)[];
  readonly omissions: readonly Omission[];
  /** The omitted states and guards, grouped by their cause. */
  readonly obstacles: readonly ChartObstacle[];
  readonly unhandledEvents: readonly UnhandledEvent[];
}

/** Like `searchMachine`, for a machine that was loaded from a module. Adds warnings, and the place of each finding. */
export async function searchLoadedMachine(
  machine: AnyStateMachine,
  { module, name }: { readonly module: string; readonly name: string },
  options: AppOptions,
  onSearched?: (app: App) => void,
): Promise<AppFindings> {
  const samples = new PromiseSamples();
  const app = new App(machine, options, { visited: samples });
  const result = await searchApp(app);
  onSearched?.(app);
  const source = new ChartSource(module, name);
  const locate = (place: ChartPart | SourceLine = { state: machine.root, keys: [] }): SourceLine => {
    const { file, line } = 'state' in place ? source.locate(place) : place;
    return { file: relative('', file), line };
  };
  const assumptions = app.assumptions.list((place) => {
    const part = partOfPlace(place, app.roots);
    return part && locate(part);
  });
  const omissions = omissionsOf(app, result, locate);
  const ofChart = {
    obstacles: obstaclesOf(app, result, locate),
    unhandledEvents: unhandledEventsOf(app, module, locate),
  };
  const onTry = () => options.onProgress?.(result.states);
  const failures = result.failures.map((found) => {
    const failure = withDecidingStep(machine, options, found, onTry);
    const run = followSteps(app, failure.input, failure.steps);
    return { ...failure, ...locate(blameOf(app, run, failure)?.part ?? placeOfRun(run, failure)) };
  });
  // A warning without a run belongs to a function.
  const functions = { effect: effectsOf(app), returned: [...returnedActionsOf(app)] };
  const guesses = [...result.warnings, ...(await findRaisedEvents(app, result))].map((warning) => {
    const { kind, input, steps } = warning;
    if (kind !== 'effect' && kind !== 'returned')
      return { ...warning, ...locate(placeOfRun(followSteps(app, input, steps), warning)) };
    const fn = (kind === 'effect' ? functions.effect[0] : functions.returned.shift())?.fn;
    return { ...warning, ...locate(fn && partOfPlace(fn, app.roots)) };
  });
  const races = withPatchedGlobals(() => samples.warnings(app, onTry)).map(({ kind, message, run, part }) => ({
    kind,
    message,
    ...locate(part ?? placeOfRun(run)),
    ...reportOf(run),
  }));
  const properties = markBroken(result.properties, guesses);
  return { ...result, assumptions, properties, failures, warnings: [...guesses, ...races], omissions, ...ofChart };
}
