import type { CheckConfiguration } from '@synod/protocol';
import { NO_WARNINGS } from '@synod/protocol/internal/verify';
import type { CheckResult, PropertyResult } from './result.ts';

/** The configuration that one search uses. To repeat a counterexample, pass its `draw` and the search's `strict`. */
export function configurationOfSearch(
  configuration: CheckConfiguration,
  { draw, strict }: { readonly draw?: number | undefined; readonly strict?: boolean | undefined },
): CheckConfiguration {
  const properties = strict ? [...configuration.properties, NO_WARNINGS] : configuration.properties;
  if (!draw) return { ...configuration, properties };
  // Members with different seeds are not interchangeable.
  const { symmetry: _, ...rest } = configuration;
  return { ...rest, properties, draw };
}

/** Combines the result of the earlier draws with that of the next one. */
export function mergeDraws(earlier: CheckResult, next: CheckResult): CheckResult {
  const stopped = next.stopped ?? earlier.stopped;
  return {
    ...earlier,
    ...next,
    states: earlier.states + next.states,
    distinct: earlier.distinct + next.distinct,
    machineSteps: earlier.machineSteps + next.machineSteps,
    faults: earlier.faults + next.faults,
    depth: Math.max(earlier.depth, next.depth),
    ...(next.outside !== undefined && { outside: (earlier.outside ?? 0) + next.outside }),
    ...(next.restarts !== undefined && { restarts: (earlier.restarts ?? 0) + next.restarts }),
    complete: stopped === undefined,
    ...(stopped && { stopped }),
    // The first run that decides a property stays. Without such a run, one unknown verdict makes the whole unknown.
    properties: earlier.properties.map((first, index) => {
      const second = next.properties[index] as PropertyResult;
      return !first.trace && (second.trace || second.verdict === 'unknown') ? second : first;
    }),
  };
}
