import { judgeConsistency, type Operation } from '@synod/checker/history';
import { CONSISTENCY_LEVELS, type ConsistencyLevel, type ConsistencyVerdicts } from '@synod/checker/internal/history';
import { storeMemory, storeObject } from '@synod/machines/internal/store-comparison';

/** The levels that tables and pictures name, strong ones first. */
const SPECTRUM: readonly ConsistencyLevel[] = ['linearizable', 'sequential', 'causal', 'eventual'];

/** How many histories of a store satisfied or violated one consistency level. */
export interface VerdictCounts {
  readonly held: number;
  readonly violated: number;
  readonly undecided: number;
}

export interface ConsistencyResult {
  /** The strongest level of the spectrum that held in all runs. */
  readonly strongest: ConsistencyLevel | 'none';
  readonly guaranteed: ConsistencyLevel;
  readonly levels: Readonly<Record<ConsistencyLevel, VerdictCounts>>;
}

/** Only the number of states bounds a search, so that a verdict does not depend on the computer. */
const BOUNDS = { maxStates: 500_000, maxSeconds: 3_600, explainSeconds: 0 };

export function judgeStoreHistory(history: readonly Operation[], settledMs: number): ConsistencyVerdicts {
  return judgeConsistency(storeObject, history, {
    ...BOUNDS,
    memory: storeMemory,
    withinMs: 0,
    settledAt: settledMs - 1,
  });
}

export function tallyVerdicts(runs: readonly ConsistencyVerdicts[], guaranteed: ConsistencyLevel): ConsistencyResult {
  const tallyOf = (level: ConsistencyLevel): VerdictCounts => {
    const count = (verdict: string) => runs.filter((run) => run[level].verdict === verdict).length;
    return { held: count('yes'), violated: count('no'), undecided: count('unknown') };
  };
  const levels = Object.fromEntries(
    CONSISTENCY_LEVELS.map((level) => [level, tallyOf(level)]),
  ) as ConsistencyResult['levels'];
  return { strongest: SPECTRUM.find((level) => levels[level].held === runs.length) ?? 'none', guaranteed, levels };
}

/** The strongest level, and whether a stronger one was left undecided. */
export function describeLevel({ strongest, guaranteed, levels }: ConsistencyResult): string {
  const unrefuted = SPECTRUM.find((level) => levels[level].violated === 0) ?? 'none';
  const isMore = strongest !== 'none' && SPECTRUM.indexOf(strongest) < SPECTRUM.indexOf(guaranteed);
  return `${strongest}${isMore ? '*' : ''}${unrefuted === strongest ? '' : ' or more'}`;
}

export const FOOTNOTE = '* held in these runs, but the store does not guarantee it';
