import { relative } from 'node:path';
import { userPlaceOf } from '@synod/files/internal/modules';
import { isSynodError, SynodError } from '@synod/protocol';
import type { AnyStateMachine } from 'xstate';
import { App } from '../app/model/app.ts';
import type { AppOptions } from '../app/model/options.ts';
import type { AppFailure, AppFinding, AppResult } from '../app/model/result.ts';
import { withDecidingStep } from '../app/report/passing.ts';
import { followSteps } from '../app/search/confirm.ts';
import { searchApp } from '../check/check.ts';
import { type ChartPart, ChartSource, type SourceLine } from '../load/chart-source.ts';
import { functionsByUse } from '../summary/outer-state.ts';
import { summaryOf } from '../summary/summary.ts';
import { blameOf } from './blame.ts';
import { withLaterFindings } from './later-findings.ts';
import { type ChartObstacle, obstaclesOf } from './obstacles.ts';
import { type Omission, omissionsOf } from './omissions.ts';
import { partNamedIn, partOfPlace, placeOfRun } from './place.ts';
import { PromiseSamples } from './warnings.ts';

/** A result whose findings have a line, and a file relative to the working directory. */
export interface AppFindings extends AppResult {
  readonly failures: readonly (AppFailure & SourceLine)[];
  readonly defects: readonly (AppFinding & SourceLine)[];
  readonly doubts: readonly (AppFinding & SourceLine)[];
  readonly warnings: readonly (AppFinding & SourceLine)[];
  readonly namedGaps?: readonly (NonNullable<AppResult['namedGaps']>[number] & Partial<SourceLine>)[];
  readonly omissions: readonly Omission[];
  /** The omitted states and guards, grouped by their cause. Each is a warning too. */
  readonly obstacles: readonly ChartObstacle[];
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
  const source = new ChartSource(module, name);
  const locate = (place: ChartPart | SourceLine = { state: machine.root, keys: [] }): SourceLine => {
    const { file, line } = 'state' in place ? source.locate(place) : place;
    return { file: relative('', file), line };
  };
  const searched = await searchApp(app).catch((error) => {
    const part = isSynodError(error) && !userPlaceOf(error) && partOfError(app, error);
    if (!part) throw error;
    const { file, line } = locate(part);
    const { code, message, cause, details } = error;
    throw new SynodError(code, `${message} See ${file}:${line}.`, { cause, details });
  });
  onSearched?.(app);
  const namedGaps = searched.namedGaps?.map((gap) => {
    const place = placeNamed(app, gap.name);
    return { ...gap, ...(place && locate(place)) };
  });
  const assumptions = app.assumptions.list((place) => {
    const part = partOfPlace(place, app.roots);
    return part && locate(part);
  });
  const onTry = () => options.onProgress?.(searched.states);
  const failures = searched.failures.map((found) => {
    const failure = withDecidingStep(machine, options, found, onTry);
    const run = followSteps(app, failure.input, failure.steps);
    return { ...failure, ...locate(blameOf(app, run, failure)?.part ?? placeOfRun(run, failure)) };
  });
  const omissions = omissionsOf(app, searched, locate);
  const obstacles = obstaclesOf(app, searched, locate);
  const result = await withLaterFindings(app, searched, { samples, obstacles, module });
  const located = (finding: AppFinding) => ({ ...finding, ...locate(placeOfFinding(app, finding)) });
  return {
    ...result,
    ...(namedGaps && { namedGaps }),
    assumptions,
    failures,
    defects: result.defects.map(located),
    doubts: result.doubts.map(located),
    warnings: result.warnings.map(located),
    omissions,
  };
}

function placeOfFinding(app: App, finding: AppFinding): ChartPart | SourceLine | undefined {
  const { name, input, steps, story } = finding;
  if (app.findingPlaces.has(name)) return placeNamed(app, name);
  return story.length > 0 ? placeOfRun(followSteps(app, input, steps), finding) : undefined;
}

/** Returns the guard that changes a field which an error names, or else the part of the chart that it names. */
function partOfError({ machine, roots }: App, { code, message }: SynodError): ChartPart | undefined {
  const guards = code === 'CONTEXT_MUTATED' ? roots.flatMap((root) => functionsByUse(root).guards) : [];
  const guard = guards.find((fn) =>
    [...summaryOf(fn).changes.keys()].some(({ path }) => message.includes(`"${String(path[2])}"`)),
  );
  return guard ? partOfPlace(guard, roots) : partNamedIn(message, machine);
}

function placeNamed(app: App, name: string): ChartPart | SourceLine | undefined {
  const place = app.findingPlaces.get(name);
  if (!place || 'file' in place) return place;
  return 'ref' in place ? partNamedIn(place.ref, place.machine) : partOfPlace(place, app.roots);
}
