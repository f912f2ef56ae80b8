import type { SequentialObject } from '@synod/protocol';
import { checkOptions } from '@synod/statechart/internal';
import { operationsByKey, searchLinearizationsByKey } from './linearizable.ts';
import { effectiveOperations, type History, type Operation } from './operations.ts';
import { findOperationOrder, type PlacedOperation } from './search.ts';
import { ObjectStates } from './states.ts';
import type { HistoryCheckLimits } from './verdict.ts';

/** An operation and a moment between its invocation and its answer, at which it may have taken effect. */
export interface LinearizationPoint {
  readonly operation: Operation;
  readonly at: number;
}

/** A linearization of the operations on one key, or of their longest linearizable prefix. */
export interface Linearization {
  /** Absent if the object has no keys. */
  readonly key?: string;
  readonly verdict: 'yes' | 'no' | 'unknown';
  /**
   * The linearization points, in order. For the verdict `no`, they cover the history up to the response of `stuck`.
   * Operations of unknown outcome that had no effect are omitted. Empty if no order was found in time.
   */
  readonly points: readonly LinearizationPoint[];
  /** For the verdict `no`: the first operation whose response cannot be linearized. */
  readonly stuck?: Operation;
  /** For the verdict `unknown`: the bound that was reached. */
  readonly why?: string;
}

/**
 * Finds a linearization of each key of a history.
 * @throws SynodError as `judgeLinearizable`.
 */
export function linearize(
  object: SequentialObject,
  history: History,
  bounds: HistoryCheckLimits = {},
): readonly Linearization[] {
  checkOptions('linearize', bounds, 'maxStates maxSeconds explainSeconds');
  const all: Linearization[] = [];
  const effects = effectiveOperations(history);
  for (const { name, operations, found } of searchLinearizationsByKey(object, effects, bounds)) {
    const key = name === undefined ? {} : { key: name };
    if (found.found === true) all.push({ ...key, verdict: 'yes', points: pointsOf(found.order) });
    else if (found.found === 'unknown') all.push({ ...key, verdict: 'unknown', points: [], why: found.why });
    else all.push({ ...key, verdict: 'no', ...longestPrefix(object, operations, bounds) });
  }
  const places = new Map([...operationsByKey(object, effects).keys()].map((key, place) => [key, place]));
  return all.sort((a, b) => (places.get(a.key) as number) - (places.get(b.key) as number));
}

/** Gives each operation its earliest possible point: its invocation or the previous point, whichever is later. */
function pointsOf(order: readonly PlacedOperation[]): readonly LinearizationPoint[] {
  let now = Number.NEGATIVE_INFINITY;
  return order.flatMap(({ operation }) => {
    if (!operation) return [];
    now = Math.max(now, operation.invokedAt);
    return [{ operation, at: now }];
  });
}

/** Finds the longest linearizable prefix by bisection. Every prefix of a linearizable history is linearizable. */
function longestPrefix(
  object: SequentialObject,
  operations: readonly Operation[],
  { maxStates = 2_000_000, maxSeconds = 60 }: HistoryCheckLimits,
): Pick<Linearization, 'points' | 'stuck'> {
  const states = new ObjectStates(object);
  const deadline = Date.now() + maxSeconds * 1_000;
  const answers = operations
    .filter(({ outcome }) => outcome === 'returned')
    .toSorted((a, b) => (a.returnedAt as number) - (b.returnedAt as number));
  const orderUpTo = (count: number) => findOperationOrder({ states, lanes: [beginning(count)], maxStates, deadline });
  const originals = new Map<Operation, Operation>();
  const beginning = (count: number): readonly Operation[] => {
    const until = answers[count - 1]?.returnedAt ?? Number.NEGATIVE_INFINITY;
    const answered = new Set(answers.slice(0, count));
    return operations
      .filter(({ invokedAt }) => invokedAt <= until)
      .map((operation) => {
        if (answered.has(operation) || operation.outcome === 'unknown') return operation;
        const { output: _, returnedAt: __, ...begun } = operation;
        const open: Operation = { ...begun, outcome: 'unknown' };
        originals.set(open, operation);
        return open;
      });
  };
  let good = 0;
  let bad = answers.length;
  while (bad - good > 1) {
    const middle = (good + bad) >> 1;
    if (orderUpTo(middle).found === false) bad = middle;
    else good = middle;
  }
  const last = orderUpTo(good);
  const points = last.found === true ? pointsOf(last.order) : [];
  const stuck = answers[bad - 1];
  return {
    points: points.map(({ operation, at }) => ({ operation: originals.get(operation) ?? operation, at })),
    ...(stuck && { stuck }),
  };
}
