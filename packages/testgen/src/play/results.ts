import { SynodError } from '@synod/protocol';
import { callerOf, describeError, eventWithCaller } from '@synod/statechart/internal';
import type { Implementation, ModelStep } from '../steps/implementation.ts';
import type { SendStep } from '../steps/step.ts';
import type { SubjectState, SubjectStep } from '../steps/subject.ts';
import type { AnyEvent } from '../steps/test-case.ts';
import { asRecord } from '../values/as-record.ts';
import { onOneLine } from '../values/constants.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { hasClassOf, isError, matches, withIteratorsRead } from '../values/equality.ts';
import { displayCompared, displayValueOnOneLine } from '../values/literal.ts';
import type { FieldMismatch } from './compare.ts';
import type { ValuePath } from './id-fields.ts';
import type { IdBindings } from './ids.ts';

/** The value that a call has returned or thrown. */
export interface Outcome {
  readonly threw: boolean;
  readonly value: unknown;
}

/** The errors that JavaScript throws for mistakes in code. */
const MISTAKES = ['TypeError', 'ReferenceError', 'RangeError', 'SyntaxError'];

export const hasResults = (system: Pick<Implementation, 'expectedResult'>): boolean =>
  typeof system.expectedResult === 'function';

export async function outcomeOf(call: () => unknown): Promise<Outcome> {
  try {
    return { threw: false, value: await call() };
  } catch (value) {
    return { threw: true, value };
  }
}

/** Builds the argument of `expectedResult` from a step of the model. */
export const modelStepOf = (from: SubjectState, step: SendStep, taken: SubjectStep): ModelStep => ({
  event: eventWithCaller(step),
  accepted: taken.transitions.length > 0,
  before: { state: from.value, context: asRecord(from.context) },
  after: { state: taken.world.value, context: asRecord(taken.world.context) },
  emitted: taken.seen.emitted ?? [],
});

export const pathOfResult = ({ type }: AnyEvent): ValuePath => [...type.split('.'), 'result'];

/** Asks the adapter what `send` should do. @throws SynodError `ADAPTER_FAILED` for a mistake in `expectedResult`. */
export function expectedOutcome(system: Pick<Implementation, 'expectedResult'>, step: ModelStep): Outcome {
  let value: unknown;
  try {
    const { by, ...copy } = deepCopy({ ...step, by: callerOf(step.event) });
    value = system.expectedResult?.({ ...copy, event: eventWithCaller({ send: copy.event, by }) });
  } catch (cause) {
    if (!isError(cause) || !MISTAKES.includes(cause.constructor.name)) return { threw: true, value: cause };
    throw new SynodError(
      'ADAPTER_FAILED',
      `The adapter's "expectedResult" threw a ${cause.name} for ${displayValueOnOneLine(step.event)}: ${describeError(cause)}. Fix the function. If "send" should throw this error, return it.`,
      { cause },
    );
  }
  if (typeof asRecord(value).then !== 'function') return { threw: isError(value), value };
  Promise.resolve(value).catch(() => {});
  throw new SynodError('ADAPTER_FAILED', 'The adapter\'s "expectedResult" returned a promise; make it synchronous.');
}

/** Compares the outcome of `send` with the expected one. The returned `ids` are valid if there is no mismatch. */
export function judgeOutcome(
  event: AnyEvent,
  expected: Outcome,
  actual: Outcome,
  known: IdBindings,
): { readonly mismatch?: FieldMismatch & { readonly text: string }; readonly ids: IdBindings } {
  const wanted = withIteratorsRead(expected.value);
  const got = wanted === expected.value ? actual.value : withIteratorsRead(actual.value);
  const failure = (ids: IdBindings, value = got) => {
    const text = `result: expected ${describeOutcome({ ...expected, value: wanted })}, received ${describeOutcome({ ...actual, value })}`;
    return { ids, mismatch: { field: 'result', expected: wanted, actual: value, text } };
  };
  if (expected.threw !== actual.threw) return failure(known);
  const [left, right] = isError(wanted) ? [fieldsOf(wanted, wanted), fieldsOf(wanted, got)] : [wanted, got];
  const { ids, actual: translated } = known.match(left, right, pathOfResult(event));
  if (isError(wanted) && !isErrorLike(wanted, got, ids)) return failure(known);
  if (matches(left, translated, (part) => refuseOpaque(event, part))) return { ids };
  return failure(ids, isError(got) ? got : translated);
}

function refuseOpaque(event: AnyEvent, part: object): never {
  throw new SynodError(
    'ADAPTER_FAILED',
    `The expected result of ${displayValueOnOneLine(event)} has an instance of ${part.constructor.name}, which has no public fields to compare. Return its content as plain data from "send" and "expectedResult".`,
  );
}

const isErrorLike = (expected: Error, actual: unknown, ids: IdBindings): boolean =>
  isError(actual) &&
  hasClassOf(expected, actual) &&
  ids.translateMessage(expected.message, actual).includes(expected.message);

/** All `DOMException`s have one class, and differ in an inherited `name`. */
const keysOf = (error: Error): string[] => [
  ...Object.keys(error),
  ...(error.constructor.name === 'DOMException' ? ['name'] : []),
];

/** Reads the fields that an error has, such as `code`, from a value. */
const fieldsOf = (error: Error, from: unknown): object =>
  Object.fromEntries(keysOf(error).map((key) => [key, asRecord(from)[key]]));

export function describeOutcome({ threw, value }: Outcome): string {
  const prefix = threw ? 'a thrown ' : '';
  if (!isError(value)) return prefix + onOneLine(displayCompared(value));
  const fields = keysOf(value).length > 0 ? ` with ${onOneLine(displayCompared(fieldsOf(value, value)))}` : '';
  const cause = value.cause === undefined ? '' : ` (${describeError(value.cause)})`;
  return `${prefix}${value.constructor.name} ${displayValueOnOneLine(value.message)}${fields}${cause}`;
}
