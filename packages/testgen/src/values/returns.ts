import { canonical } from '@synod/protocol/internal/values';
import { deepCopy } from './deep-copy.ts';
import { entryOf } from './memoize.ts';
import { ScopedValue } from './scoped.ts';

/** A stub for a function that is passed to a machine. */
export interface FunctionStub {
  (first?: unknown): unknown;
  readonly result: unknown;
  readonly except: Readonly<Record<string, unknown>> | undefined;
}

/** The strings that each called stub received as its first argument. */
export type StubCalls = ReadonlyMap<FunctionStub, ReadonlySet<string>>;

const byResult = new Map<string, FunctionStub>();
const stubs = new Set<unknown>();
const recording = new ScopedValue<Map<FunctionStub, Set<string>>>();

/**
 * Creates a stub function that returns `result`, or the entry of `except` for its first argument.
 * Equal arguments give the same stub.
 */
export function returns(result?: unknown, except?: FunctionStub['except']): FunctionStub {
  const key = canonical([result, except]);
  const answer = (first?: unknown): unknown => {
    const texts = recording.current && entryOf(recording.current, stub, () => new Set());
    if (typeof first !== 'string') return deepCopy(result);
    texts?.add(first);
    return deepCopy(except && Object.hasOwn(except, first) ? except[first] : result);
  };
  const stub: FunctionStub = byResult.get(key) ?? Object.assign(answer, { result, except });
  byResult.set(key, stub);
  stubs.add(stub);
  return stub;
}

export const isStub = (value: unknown): value is FunctionStub => stubs.has(value);

/** Records the calls of stubs while the synchronous `work` runs. */
export function recordStubCalls(work: () => void): StubCalls {
  const calls = new Map<FunctionStub, Set<string>>();
  recording.during(calls, work);
  return calls;
}
