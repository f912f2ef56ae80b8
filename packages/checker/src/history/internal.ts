// For Synod's other packages. This entry is not published.

export type { KeyAccess } from './accesses.ts';
export { CONSISTENCY_LEVELS, type ConsistencyLevel, type ConsistencyVerdicts } from './consistency.ts';
export { HistoryJudge, type HistoryJudgeLimits, type HistoryVerdict } from './history-judge.ts';
export { searchLinearizationsByKey } from './linearizable.ts';
export type { Linearization } from './linearize.ts';
export { describeOperation } from './operations.ts';
