import type { SequentialObject } from '@synod/protocol';
import { checkOptions } from '@synod/statechart/internal';
import type { ReadsAndWrites } from './accesses.ts';
import { judgeCausal, judgePram } from './causal.ts';
import { type EventualOptions, judgeEventual } from './eventual.ts';
import { hasTimeTies, judgeLinearizable, operationsByKey } from './linearizable.ts';
import { effectiveOperations, type History, type Operation } from './operations.ts';
import { judgeSequential } from './sequential.ts';
import { judgeSession } from './session.ts';
import { type HistoryCheckLimits, type Verdict, YES_VERDICT } from './verdict.ts';

/** The levels of consistency, strong ones first. */
export const CONSISTENCY_LEVELS = ['linearizable', 'sequential', 'causal', 'pram', 'session', 'eventual'] as const;
export type ConsistencyLevel = (typeof CONSISTENCY_LEVELS)[number];

export type ConsistencyVerdicts = Readonly<Record<ConsistencyLevel, Verdict>>;

/** Options of `judgeConsistency`. The bounds apply to each search separately. */
export interface ConsistencyOptions extends HistoryCheckLimits, EventualOptions {
  /** Identifies reads and writes. Without it, the weaker levels are decided only if a stronger one holds. */
  readonly memory?: ReadsAndWrites;
  /** Called before a level is checked. */
  readonly onLevel?: (level: ConsistencyLevel) => void;
}

/**
 * The weaker levels that each level implies. Unlike the session guarantees, causal memory does not totally order a
 * key's writes.
 */
const IMPLIES: Readonly<Partial<Record<ConsistencyLevel, readonly ConsistencyLevel[]>>> = {
  linearizable: ['sequential', 'causal', 'pram', 'session', 'eventual'],
  sequential: ['causal', 'pram', 'session'],
  causal: ['pram'],
};

/** Sequential consistency comes last: its search is the slowest, and a violated weaker level already decides it. */
const ORDER = ['pram', 'causal', 'session', 'eventual', 'sequential'] as const;

const NO_MEMORY: Verdict = { verdict: 'unknown', why: 'This level is judged for reads and writes only.' };
const NO_ANSWERS: Verdict = { verdict: 'unknown', why: 'No operation has returned, so there is nothing to judge.' };

/**
 * Checks a history at all levels. A level that holds implies the weaker ones, and a violation also applies to the
 * stronger ones. The state of `object` must hold all keys. If no operation has returned, all levels are unknown.
 * @throws SynodError `HISTORY_INVALID`, or `OBJECT_FAILED` when the object throws.
 */
export function judgeConsistency(
  object: SequentialObject,
  history: History,
  options: ConsistencyOptions = {},
): ConsistencyVerdicts {
  checkOptions('judgeConsistency', options, 'maxStates maxSeconds explainSeconds memory onLevel settledAt withinMs');
  const operations = effectiveOperations(history);
  if (!operations.some(({ outcome }) => outcome === 'returned'))
    return Object.fromEntries(CONSISTENCY_LEVELS.map((level) => [level, NO_ANSWERS])) as ConsistencyVerdicts;
  options.onLevel?.('linearizable');
  const { memory, onLevel, settledAt, withinMs, ...limits } = options;
  const linearizable = judgeLinearizable(object, operations, limits);
  const verdicts = new Map<ConsistencyLevel, Verdict>([['linearizable', linearizable]]);
  if (linearizable.verdict === 'yes') verdicts.set('eventual', YES_VERDICT);
  if (linearizable.verdict === 'yes' && !hasTimeTies(operations)) conclude(verdicts, 'sequential', YES_VERDICT);
  // A violation on one key is a violation of the whole history, which may be too long to check.
  const suspect = offendingKey(object, operations, linearizable);
  for (const level of ORDER) {
    if (verdicts.has(level)) continue;
    options.onLevel?.(level);
    const ofKey = suspect && judgeLevel(level, object, suspect, options);
    conclude(verdicts, level, ofKey?.verdict === 'no' ? ofKey : judgeLevel(level, object, operations, options));
  }
  return Object.fromEntries(CONSISTENCY_LEVELS.map((level) => [level, verdicts.get(level)])) as ConsistencyVerdicts;
}

function judgeLevel(
  level: (typeof ORDER)[number],
  object: SequentialObject,
  history: History,
  options: ConsistencyOptions,
): Verdict {
  const { onLevel, settledAt, withinMs, ...sequential } = options;
  if (level === 'sequential') return judgeSequential(object, history, sequential);
  const { memory, onLevel: _, maxStates, maxSeconds, explainSeconds, ...eventual } = options;
  if (!memory) return NO_MEMORY;
  if (level === 'eventual') return judgeEventual(memory, history, eventual);
  return { pram: judgePram, causal: judgeCausal, session: judgeSession }[level](memory, history);
}

/** Returns the operations on the non-linearizable key, if the history has several keys. */
function offendingKey(
  object: SequentialObject,
  all: readonly Operation[],
  verdict: Verdict,
): readonly Operation[] | undefined {
  if (verdict.verdict !== 'no') return undefined;
  const keys = operationsByKey(object, all);
  const [key] = operationsByKey(object, verdict.part).keys();
  return keys.size > 1 ? keys.get(key) : undefined;
}

/** Records a level's verdict, and propagates it to the undecided levels that it implies. */
function conclude(verdicts: Map<ConsistencyLevel, Verdict>, level: ConsistencyLevel, verdict: Verdict): void {
  verdicts.set(level, verdict);
  if (verdict.verdict === 'unknown') return;
  for (const other of CONSISTENCY_LEVELS) {
    const follows = verdict.verdict === 'yes' ? IMPLIES[level]?.includes(other) : IMPLIES[other]?.includes(level);
    if (follows && (verdicts.get(other)?.verdict ?? 'unknown') === 'unknown') verdicts.set(other, verdict);
  }
}
