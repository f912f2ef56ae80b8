import type { ActorStep } from '@synod/runtime/internal/hosting';
import { storedResultOf } from '../../row/run-result.ts';
import type { EntityState } from '../../row/state.ts';
import { droppedResultError } from './stored-results.ts';

/** Throws if the step of a correction must leave its entity parked. `runs` are the promises that outlast the step. */
export function checkCorrectionStep(before: EntityState, { causes }: ActorStep, runs: EntityState['runs']): void {
  const outcome = causes[0]?.outcome;
  if (!outcome?.taken)
    throw new Error(
      outcome?.guards.length ? `its guards said no (${outcome.guards.join(', ')}).` : 'no active state handles it.',
    );
  const dropped = before.runs?.find((run) => storedResultOf(run) && !runs?.some(({ id }) => id === run.id));
  if (dropped) throw droppedResultError(dropped);
}
