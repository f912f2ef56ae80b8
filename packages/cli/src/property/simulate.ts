import type { Output } from '@synod/terminal/output';
import type { AppOptions, ExploreResult } from '@synod/testgen';
import { simulationBeside, strictFailureOf, withSimulated } from '@synod/testgen/internal';
import { checkAppSource, shownReport } from '@synod/workbench/check/app';
import { appSourceOf } from '@synod/workbench/load/app-source';
import type { PropertySource } from '@synod/workbench/load/property-source';
import { warningsOf } from '../app/diagnostics.ts';
import type { PropertyCommandOptions } from './options.ts';

/** An exploration with what `--strict` has found. */
export interface StrictResult extends ExploreResult {
  readonly warnings?: readonly string[];
  readonly strictFailure?: string;
}

/** Simulates the machine without its properties, and adds the findings that a single run does not show. */
export async function withSimulation(
  explored: ExploreResult,
  { machine, source, options }: { machine: string; source: PropertySource; options: PropertyCommandOptions },
  signal: AbortSignal,
  output: Output,
): Promise<StrictResult> {
  const { seeds, maxDepth } = simulationBeside(explored, options.length);
  const app = appSourceOf({ ...source, properties: [] });
  const control: AppOptions = { seeds, signal };
  const report = shownReport(await checkAppSource(machine, app, { maxDepth }, control, output), app, {});
  const result = { ...withSimulated(explored, report), complete: !signal.aborted };
  const strictFailure = options.strict && strictFailureOf(report);
  if (!strictFailure) return result;
  const warnings = warningsOf(report);
  const findingNames = [...(result.findingNames ?? []), ...warnings.map(({ name }) => name)];
  return { ...result, strictFailure, findingNames, warnings: warnings.map(({ message }) => message) };
}
