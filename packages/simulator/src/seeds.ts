import { type Specification, SynodError } from '@synod/protocol';
import { addWarning, type ProtocolWarning } from '@synod/protocol/internal/verify';
import { type Coverage, mergeCoverage } from './coverage.ts';
import { resolveSimulationPlan, type SimulateOptions } from './options.ts';
import type { SimulationResult } from './result.ts';
import { simulatePlan } from './simulate.ts';
import type { Violation } from './violation.ts';

/** A range of integers; both ends are included. */
export interface SeedRange {
  readonly from: number;
  readonly to: number;
}

/** A seed whose run violated a property. */
export interface FailingSeed {
  readonly seed: number;
  readonly violations: readonly Violation[];
}

type SeedWarning = ProtocolWarning & { readonly seed: number };

/** The combined result of several runs. */
export interface SeedsResult {
  readonly runs: number;
  readonly failing: readonly FailingSeed[];
  readonly steps: number;
  readonly events: number;
  readonly simulatedSeconds: number;
  readonly coverage: Coverage;
  /** The warnings of the runs, each with the lowest seed that has it. Absent if there are none. */
  readonly warnings?: readonly SeedWarning[];
}

/**
 * Parses a range such as `1..10000`, or a single seed.
 * @throws SynodError `SEEDS_INVALID`.
 */
export function parseSeeds(text: string): SeedRange {
  const [from = Number.NaN, to = from] = /^\d+(\.\.\d+)?$/.test(text) ? text.split('..').map(Number) : [];
  return checkSeeds({ from, to }, text);
}

/** @throws SynodError `SEEDS_INVALID`. */
export function checkSeeds(range: SeedRange, text = `${range.from}..${range.to}`): SeedRange {
  if (Number.isSafeInteger(range.from) && Number.isSafeInteger(range.to) && range.from <= range.to) return range;
  throw new SynodError(
    'SEEDS_INVALID',
    `Invalid range of seeds "${text}"; write two integers with the smaller one first, for example 1..1000.`,
  );
}

/** Runs all seeds in this thread. With `untilFailing`, it stops at the first failing seed. */
export function runSeeds(
  specification: Specification,
  range: SeedRange,
  options: Omit<SimulateOptions, 'seed' | 'trace'> = {},
  { untilFailing = false }: { readonly untilFailing?: boolean } = {},
): SeedsResult {
  const { from, to } = checkSeeds(range);
  let total: SeedsResult | undefined;
  for (let seed = from; seed <= to; seed++) {
    const seeded = { ...options, seed };
    total = addRun(total, simulatePlan(resolveSimulationPlan(specification, seeded), seeded));
    if (untilFailing && total.failing.length > 0) break;
  }
  return total as SeedsResult;
}

function addRun(total: SeedsResult | undefined, run: SimulationResult): SeedsResult {
  const { seed, violations, steps, events, simulatedSeconds, coverage } = run;
  const failing = violations.length > 0 ? [{ seed, violations }] : [];
  const warnings = run.warnings?.map((warning) => ({ ...warning, seed }));
  const one = {
    runs: 1,
    failing,
    steps,
    events,
    simulatedSeconds,
    coverage,
    ...(warnings && { warnings }),
  };
  return total ? mergeSeedsResults(total, one) : one;
}

/** Combines two results. */
export const mergeSeedsResults = (a: SeedsResult, b: SeedsResult): SeedsResult => ({
  runs: a.runs + b.runs,
  failing: [...a.failing, ...b.failing],
  steps: a.steps + b.steps,
  events: a.events + b.events,
  // Round to whole microseconds, so that the sum does not depend on the order.
  simulatedSeconds: Math.round((a.simulatedSeconds + b.simulatedSeconds) * 1e6) / 1e6,
  coverage: mergeCoverage(a.coverage, b.coverage),
  ...((a.warnings ?? b.warnings) && { warnings: mergeWarnings(a, b) }),
});

function mergeWarnings({ warnings: a = [] }: SeedsResult, { warnings: b = [] }: SeedsResult): SeedWarning[] {
  const merged: SeedWarning[] = [];
  for (const warning of [...a, ...b].sort((x, y) => x.seed - y.seed)) addWarning(merged, warning);
  return merged;
}
