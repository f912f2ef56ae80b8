// The history checkers are implemented here, because JavaScript has no library of them.

export type { ReadsAndWrites } from './accesses.ts';
export { judgeCausal, judgePram } from './causal.ts';
export { judgeConsistency } from './consistency.ts';
export { drawHistory } from './draw.ts';
export { judgeEventual } from './eventual.ts';
export { judgeLinearizable, linearizabilityOf } from './linearizable.ts';
export { linearize } from './linearize.ts';
export { type History, type HistoryEvent, type Operation, operationsOf } from './operations.ts';
export { judgeSequential } from './sequential.ts';
export { judgeSession } from './session.ts';
export type { Verdict } from './verdict.ts';
