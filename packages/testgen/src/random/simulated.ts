// A walk sees one run at a time. Stuck states and the errors of skipped actions need the lookahead of `synod sim`.
import type { AppResult } from '../app/model/result.ts';
import type { ExploreResult } from './explored.ts';

/** The options of a simulation that has the seed of an exploration, and runs of its length. */
export const simulationBeside = ({ seed, runs }: ExploreResult, length = 50) => ({
  seeds: { from: seed, to: seed + Math.min(runs, 100) - 1 },
  maxDepth: length,
});

/** Adds the stuck states and the certain defects that a simulation of the same machine has found. */
export function withSimulated(explored: ExploreResult, simulated: AppResult): ExploreResult {
  const { findingNames: known = [] } = explored;
  const certain = [...simulated.failures.filter(({ kind }) => kind === 'stuck'), ...simulated.defects].filter(
    ({ name }) => !known.includes(name),
  );
  const doubtful = simulated.doubts.filter(({ kind }) => kind === 'stuck');
  const defects = [...(explored.defects ?? []), ...certain.map(({ message }) => message)];
  const doubts = [...(explored.doubts ?? []), ...doubtful.map(({ message }) => message)];
  const findingNames = [...new Set([...known, ...[...certain, ...doubtful].map(({ name }) => name)])];
  return {
    ...explored,
    ...(defects.length > 0 && { defects }),
    ...(doubts.length > 0 && { doubts }),
    ...(findingNames.length > 0 && { findingNames }),
  };
}
