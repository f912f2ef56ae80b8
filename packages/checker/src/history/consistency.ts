import type { SequentialObject } from '@synod/protocol';
import type { ReadsAndWrites } from './accesses.ts';
import { judgeCausal, judgePram } from './causal.ts';
import { type EventualOptions, judgeEventual } from './eventual.ts';
import { isTied, judgeLinearizable, keysOf } from './linearizable.ts';
import { effective, type History, type Operation } from './operations.ts';
import { judgeSequential } from './sequential.ts';
import { judgeSession } from './session.ts';
import { type Bounds, type Verdict, YES } from './verdict.ts';

/** The levels of consistency, strong ones first. */
export const LEVELS = ['linearizable', 'sequential', 'causal', 'pram', 'session', 'eventual'] as const;
export type Level = (typeof LEVELS)[number];

export type Consistency = Readonly<Record<Level, Verdict>>;

/** The bounds hold for each search. */
export interface ConsistencyOptions extends Bounds, EventualOptions {
  /** How reads and writes are recognised. Without it, the levels below sequential consistency are known only if that holds. */
  readonly memory?: ReadsAndWrites;
  /** Called before a level is judged. */
  readonly onLevel?: (level: Level) => void;
}

/** All that a level implies. Causal memory does not put the writes to a key in one order, as the session guarantees do. */
const IMPLIES: Readonly<Partial<Record<Level, readonly Level[]>>> = {
  linearizable: ['sequential', 'causal', 'pram', 'session', 'eventual'],
  sequential: ['causal', 'pram', 'session'],
  causal: ['pram'],
};

/** The search for a sequential order takes longest, and a weaker level may make it needless. */
const ORDER = ['pram', 'causal', 'session', 'eventual', 'sequential'] as const;

const NO_MEMORY: Verdict = { verdict: 'unknown', why: 'This level is judged for reads and writes only.' };
const NO_ANSWERS: Verdict = { verdict: 'unknown', why: 'No operation has returned, so there is nothing to judge.' };

/**
 * Judges a history at all levels. What holds implies the weaker levels, and a violation also violates the stronger ones, which then have the
 * same verdict. The state of `object` must hold all keys. If no operation has returned, all levels are unknown.
 * @throws SynodError `HISTORY_INVALID`, or `OBJECT_FAILED` when the object throws.
 */
export function judgeConsistency(
  object: SequentialObject,
  history: History,
  options: ConsistencyOptions = {},
): Consistency {
  const operations = effective(history);
  if (!operations.some(({ outcome }) => outcome === 'returned'))
    return Object.fromEntries(LEVELS.map((level) => [level, NO_ANSWERS])) as Consistency;
  options.onLevel?.('linearizable');
  const linearizable = judgeLinearizable(object, operations, options);
  const verdicts = new Map<Level, Verdict>([['linearizable', linearizable]]);
  if (linearizable.verdict === 'yes') verdicts.set('eventual', YES);
  if (linearizable.verdict === 'yes' && !isTied(operations)) conclude(verdicts, 'sequential', YES);
  // What one key violates, the whole history does, which may be too long to judge.
  const suspect = offendingKey(object, operations, linearizable);
  for (const level of ORDER) {
    if (verdicts.has(level)) continue;
    options.onLevel?.(level);
    const ofKey = suspect && judgeLevel(level, object, suspect, options);
    conclude(verdicts, level, ofKey?.verdict === 'no' ? ofKey : judgeLevel(level, object, operations, options));
  }
  return Object.fromEntries(LEVELS.map((level) => [level, verdicts.get(level)])) as Consistency;
}

function judgeLevel(
  level: (typeof ORDER)[number],
  object: SequentialObject,
  history: History,
  options: ConsistencyOptions,
): Verdict {
  const { memory } = options;
  if (level === 'sequential') return judgeSequential(object, history, options);
  if (!memory) return NO_MEMORY;
  if (level === 'eventual') return judgeEventual(memory, history, options);
  return { pram: judgePram, causal: judgeCausal, session: judgeSession }[level](memory, history);
}

/** The operations on the key that is not linearizable, if there are others. */
function offendingKey(
  object: SequentialObject,
  all: readonly Operation[],
  verdict: Verdict,
): readonly Operation[] | undefined {
  if (verdict.verdict !== 'no') return undefined;
  const keys = keysOf(object, all);
  const [key] = keysOf(object, verdict.part).keys();
  return keys.size > 1 ? keys.get(key) : undefined;
}

/** Notes a verdict, also for the undecided levels that it decides. */
function conclude(verdicts: Map<Level, Verdict>, level: Level, verdict: Verdict): void {
  verdicts.set(level, verdict);
  if (verdict.verdict === 'unknown') return;
  for (const other of LEVELS) {
    const follows = verdict.verdict === 'yes' ? IMPLIES[level]?.includes(other) : IMPLIES[other]?.includes(level);
    if (follows && (verdicts.get(other)?.verdict ?? 'unknown') === 'unknown') verdicts.set(other, verdict);
  }
}
