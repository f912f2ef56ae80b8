import type { Operation } from '@synod/checker/history';
import { searchLinearizationsByKey } from '@synod/checker/internal/history';
import { isSynodError, type SequentialObject, SynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import { withPatchedGlobals } from '@synod/statechart/internal';
import { EFFECTS } from '../play/compare.ts';
import type { IdBindings } from '../play/ids.ts';
import { describeOutcome, expectedOutcome, hasResults, judgeOutcome, modelStepOf } from '../play/results.ts';
import type { AnyImplementation } from '../steps/implementation.ts';
import { sendStepOf } from '../steps/step.ts';
import type { SubjectState, TestSubject } from '../steps/subject.ts';
import type { Expectation } from '../steps/test-case.ts';
import { anything } from '../values/instance.ts';
import type { Call } from './send.ts';

/** The model after some of the calls, taken in one order. */
export interface Order {
  readonly calls: readonly Call[];
  readonly world: SubjectState;
  readonly ids: IdBindings;
  /** The model's observation after each call. */
  readonly seen: readonly Expectation[];
  readonly comparesResults?: boolean;
}

/** A call whose result does not fit after the calls of `after`. */
export interface Misfit {
  readonly after: readonly Call[];
  readonly call: Call;
  readonly text: string;
}

type Results = Pick<AnyImplementation, 'expectedResult'>;

/** The input of the operation that stands for the final observation. The other inputs are indexes of calls. */
const OBSERVE = -1;

/**
 * Finds the orders of the calls that respect real time and explain all results, one for each distinct outcome.
 * A call that has timed out may be missing from an order. `misfit` is where the longest of the other orders fails.
 */
export function findOrders(
  subject: TestSubject,
  system: Results,
  start: Pick<Order, 'world' | 'ids'>,
  calls: readonly Call[],
): { readonly orders: readonly Order[]; readonly misfit: Misfit | undefined } {
  const known = new Map<string, Order>([['', { ...start, calls: [], seen: [] }]]);
  const orders: Order[] = [];
  let misfit: Misfit | undefined;
  const object: SequentialObject<string, number, boolean> = {
    initial: '',
    apply(state, input) {
      const order = known.get(state) as Order;
      const call = calls[input];
      // The observation never fits here, so that the checker visits every state in which it could be made.
      if (!call) orders.push(order);
      const next = call && extend(subject, system, order, call);
      if (call && typeof next === 'string' && order.calls.length > (misfit?.after.length ?? -1))
        misfit = { after: order.calls, call, text: next };
      if (typeof next !== 'object') return [state, false];
      const effects = EFFECTS.map((field) => next.seen.flatMap<unknown>((each) => each[field] ?? []));
      const key = canonical([calls.map((each) => next.calls.includes(each)), next.world.key, next.ids.key, effects]);
      if (!known.has(key)) known.set(key, next);
      return [key, true];
    },
  };
  const end = Number.MAX_SAFE_INTEGER;
  const operations = [...calls.map(operationOf), operationOf({ invokedAt: end, returnedAt: end }, OBSERVE)];
  try {
    const [{ found } = {}] = withPatchedGlobals(() => [
      ...searchLinearizationsByKey(object, operations, { maxSeconds: Infinity }),
    ]);
    if (found?.found === 'unknown')
      throw new SynodError('NOTHING_JUDGED', `The commands have too many orders: ${found.why}. Use fewer clients.`);
  } catch (error) {
    throw isSynodError(error, 'OBJECT_FAILED') ? error.cause : error;
  }
  return { orders, misfit };
}

const operationOf = ({ invokedAt, returnedAt }: Omit<Call, 'command'>, input: number): Operation => ({
  ...{ client: `${input}`, operation: 0, input, invokedAt },
  ...(returnedAt === undefined ? { outcome: 'unknown' } : { outcome: 'returned', output: true, returnedAt }),
});

/** Returns the longer order, or says why the call's result does not fit. */
function extend(subject: TestSubject, system: Results, order: Order, call: Call): Order | string {
  const { command, outcome } = call;
  const { send } = command;
  const taken = subject.step(order.world, sendStepOf(command));
  const next = { ...order, calls: [...order.calls, call], world: taken.world, seen: [...order.seen, taken.seen] };
  if (!outcome) return next;
  if (!hasResults(system)) return outcome.threw ? `expected no error, received ${describeOutcome(outcome)}` : next;
  const expected = expectedOutcome(system, modelStepOf(order.world, command, taken));
  const { mismatch, ids } = judgeOutcome(send, expected, outcome, order.ids);
  if (mismatch) return mismatch.text + ids.describe(mismatch.text);
  return { ...next, ids, ...(expected.value !== anything && { comparesResults: true }) };
}
