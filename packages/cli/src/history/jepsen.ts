import { isDeepStrictEqual } from 'node:util';
import type { KeyAccess } from '@synod/checker/internal/history';
import { expectPair, isJepsenRead, isPair, type KeyedCall, pairJepsenCalls, toKeyedCalls } from './calls.ts';
import { ednKeyName, invalidLineError } from './edn.ts';
import type { JepsenEntry } from './entries.ts';
import { isCollection, unsupportedModelError } from './models.ts';
import { type KeyedInput, type ParsedHistory, type ParsedOperation, registerKeyOf } from './subject.ts';

interface Input extends KeyedInput {
  readonly type: 'read' | 'write' | 'cas' | 'append';
  readonly expected?: unknown;
  readonly value?: unknown;
}

type JepsenOperation = ParsedOperation & { readonly input: Input; readonly line: number };

/** What each `:f` means. */
const TYPES = new Map<string, Input['type']>(
  Object.entries({ read: 'read', get: 'read', write: 'write', put: 'write', cas: 'cas', append: 'append' } as const),
);
/** The least time between two entries, in milliseconds. */
const INSTANT = 1e-6;

/** Converts Jepsen's entries to a history. `given` is the keys' initial value. @throws SynodError `HISTORY_INVALID`. */
export function historyOfJepsen(entries: readonly JepsenEntry[], given: unknown): ParsedHistory {
  const isTimed = entries.every(({ atMs }) => Number.isFinite(atMs));
  const calls = toKeyedCalls(pairJepsenCalls(inOrder(entries, isTimed)));
  const isAcknowledged = areAcknowledgements(calls);
  const operations = calls.map((call, number) => operationOf(call, number, isAcknowledged));
  // Some stores return the empty string for a key that was never written.
  const isText = operations.some(({ output }) => output === '') && !operations.some(({ input }) => input.value === '');
  const usual = isText ? '' : null;
  const initial = given === undefined ? usual : given;
  refuseCollections(operations, initial);
  const writes = operations.filter(({ input }) => input.type === 'write');
  const hasPairs = writes.length > 0 && writes.every(({ input }) => input.key === undefined && isPair(input.value));
  const notes = [
    ...(isAcknowledged
      ? ['Written values were taken from the invocations, because no read returns one of an :ok entry.']
      : []),
    ...(hasPairs ? ['Pairs were taken as the values of one register, because no read is invoked with [key nil].'] : []),
  ];
  const hasAppends = operations.some(({ input }) => input.type === 'append');
  return {
    operations,
    isTimed,
    notes,
    register: { initial, apply },
    ...(!hasAppends && { memory: { initial, access } }),
  };
}

function apply(state: unknown, { type, expected, value }: Input): readonly [unknown, unknown] {
  if (type === 'read') return [state, state];
  if (type === 'cas' && !isDeepStrictEqual(state, expected)) return [state, 'mismatch'];
  return [type === 'append' ? `${state ?? ''}${value}` : value, undefined];
}

const access = (input: Input, output: unknown): KeyAccess =>
  input.type === 'read'
    ? { kind: 'read', key: registerKeyOf(input), value: output }
    : { kind: 'write', key: registerKeyOf(input), value: input.value };

/**
 * Makes the times strictly increasing. In Jepsen, the entry order is authoritative, and times may be equal, out of
 * order or missing.
 */
function inOrder(entries: readonly JepsenEntry[], isTimed: boolean): readonly JepsenEntry[] {
  const start = entries[0]?.atMs ?? 0;
  let now = -INSTANT;
  return entries.map((entry) => {
    now = Math.max(now + INSTANT, isTimed ? entry.atMs - start : entry.line);
    return { ...entry, atMs: now };
  });
}

/**
 * Whether the `:ok` entries of writes hold acknowledgements, such as `true`, instead of the written values.
 * This is so if clients have seen a value that only an invocation has, and none that only an `:ok` entry has.
 */
function areAcknowledgements(calls: readonly KeyedCall[]): boolean {
  const seen = new Set(
    calls
      .filter(({ begin, end }) => end?.type === 'ok' && (isJepsenRead(begin) || begin.f === 'cas'))
      .map(({ begin, asked, answered }) => (isJepsenRead(begin) ? answered : isPair(asked) && asked[0]))
      .filter((value) => value !== null)
      .map(ednKeyName),
  );
  const changed = calls.filter(
    ({ begin, asked, answered }) =>
      TYPES.get(begin.f) === 'write' && answered !== null && !isDeepStrictEqual(asked, answered),
  );
  return (
    changed.some(({ asked }) => seen.has(ednKeyName(asked))) &&
    !changed.some(({ answered }) => seen.has(ednKeyName(answered)))
  );
}

function operationOf(call: KeyedCall, operation: number, isAcknowledged: boolean): JepsenOperation {
  const { begin, end, answered } = call;
  const input = inputOf(call, isAcknowledged);
  const invoked = { client: `p${begin.process}`, operation, input, line: begin.line, invokedAt: begin.atMs };
  if (!end || end.type === 'info') return { ...invoked, outcome: 'unknown' };
  if (end.type === 'fail') return { ...invoked, outcome: 'failed', returnedAt: end.atMs };
  return { ...invoked, outcome: 'returned', returnedAt: end.atMs, ...(input.type === 'read' && { output: answered }) };
}

/**
 * Converts a call to an operation's input. As in Knossos, the written value comes from the `:ok` entry, or else from
 * the invocation.
 */
function inputOf({ begin: { f, line }, end, key, asked, answered }: KeyedCall, isAcknowledged: boolean): Input {
  const type = TYPES.get(f);
  if (!type)
    throw invalidLineError(
      line,
      `has the operation :${f}; only registers are judged, with :${[...TYPES.keys()].join(', :')}`,
    );
  const common = { type, ...(key !== undefined && { key }) };
  if (type === 'read' || (asked === null && end?.type === 'fail')) return common;
  if (type === 'write') return { ...common, value: isAcknowledged ? (asked ?? answered) : (answered ?? asked) };
  if (type === 'cas') {
    const [expected, value] = isPair(answered) ? answered : expectPair(asked, line, '[old new]');
    return { ...common, expected, value };
  }
  // Prefer the invocation's value, because an append may return the key's whole text.
  const value = asked ?? answered;
  if (typeof value !== 'string') throw unsupportedModelError(line, 'a list');
  return { ...common, value };
}

/** Refuses a history in which every read returns a collection, although nobody writes one. */
function refuseCollections(operations: readonly JepsenOperation[], initial: unknown): void {
  const reads = operations.filter(({ output }) => output !== undefined && output !== null);
  const [first] = reads;
  const written = [initial, ...operations.map(({ input }) => input.value)];
  if (first && reads.every(({ output }) => isCollection(output)) && !written.some(isCollection))
    throw unsupportedModelError(
      first.line,
      'a set, a list or a bank, since reads return collections that nobody writes',
    );
}
