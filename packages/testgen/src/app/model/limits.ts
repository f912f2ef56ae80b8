import { Budget } from '../../world/work.ts';
import type { AppOptions } from './options.ts';

export const DEFAULT_MAX_STATES = 100_000;
const DEFAULT_WORK = 500_000;

/** Once there is a violation, these lower defaults end the search for others. */
export const AFTER_VIOLATION = { states: DEFAULT_MAX_STATES / 10, work: DEFAULT_WORK / 10 };

/** Whether the user asks for all runs within limits, rather than for an answer with the default amount of work. */
const isCompleteDemanded = ({ complete, maxEvents, maxDepth, maxStates, maxSeconds }: AppOptions): boolean =>
  complete === true || (maxEvents ?? maxDepth ?? maxStates ?? maxSeconds) !== undefined;

export const isInStages = (options: AppOptions): boolean => !options.seeds && !isCompleteDemanded(options);

/**
 * A time limit replaces the limit on work, and a higher `maxStates` raises it. Random runs are limited by their number.
 */
export function budgetOf({ maxSeconds, maxStates = 0, seeds }: AppOptions): Budget {
  if (maxSeconds !== undefined) return new Budget({ seconds: maxSeconds });
  return new Budget(seeds ? {} : { work: DEFAULT_WORK * Math.max(1, maxStates / DEFAULT_MAX_STATES) });
}

/** The size up to which a collection gets new ids. A complete search must try all orders of the items. */
export const maxItemsOf = (options: AppOptions): number =>
  isCompleteDemanded(options) && !options.seeds ? 4 : Infinity;
