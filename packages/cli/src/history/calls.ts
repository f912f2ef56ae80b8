import { ednKeyName, invalidLineError } from './edn.ts';
import type { JepsenEntry } from './entries.ts';

/** The invocation of an operation, and its end if the history has one. */
export interface JepsenCall {
  readonly begin: JepsenEntry;
  end?: JepsenEntry;
}

/** A call whose key has been separated from its values. */
export interface KeyedCall extends JepsenCall {
  readonly key: string | undefined;
  /** The value of the invocation. */
  readonly asked: unknown;
  /** The value of the `:ok` entry; null without one. */
  readonly answered: unknown;
}

/** Pairs each invocation with its end. @throws SynodError `HISTORY_INVALID`. */
export function pairJepsenCalls(entries: readonly JepsenEntry[]): readonly JepsenCall[] {
  const calls: JepsenCall[] = [];
  const open = new Map<JepsenEntry['process'], JepsenCall>();
  for (const entry of entries) {
    const { process, type, f, line } = entry;
    const call = open.get(process);
    if (type === 'invoke') {
      if (call)
        throw invalidLineError(
          line,
          `has process ${process} invoke an operation before that of line ${call.begin.line} has ended; give the whole history of one run`,
        );
      const begun = { begin: entry };
      open.set(process, begun);
      calls.push(begun);
    } else if (call?.begin.f === f) {
      call.end = entry;
      open.delete(process);
    } else if (type !== 'info')
      throw invalidLineError(
        line,
        `ends a :${f} that process ${process} has not invoked; give the whole history of one run`,
      );
  }
  return calls;
}

export const isPair = (value: unknown): value is readonly [unknown, unknown] =>
  Array.isArray(value) && value.length === 2;

export const isJepsenRead = ({ f }: JepsenEntry): boolean => f === 'read' || f === 'get';

export function expectPair(value: unknown, line: number, what: string): readonly [unknown, unknown] {
  if (isPair(value)) return value;
  throw invalidLineError(line, `has the value ${ednKeyName(value)} where ${what} should be`);
}

/** With `jepsen.independent`, each value is a `[key value]` pair. */
const mayHaveKey = ({ f, key, value }: JepsenEntry): boolean =>
  key === undefined && isPair(value) && (f !== 'cas' || isPair(value[1]));

/** Whether an invocation certainly has a key: a read of `[key nil]`, or a cas of `[key [old new]]`. */
function mustHaveKey(entry: JepsenEntry): boolean {
  if (!mayHaveKey(entry)) return false;
  const [first, second] = entry.value as readonly [unknown, unknown];
  return isJepsenRead(entry) ? second === null : entry.f === 'cas' && typeof first !== 'object';
}

/** Finds the key of each call, in its invocation or in its `:ok` entry. @throws SynodError `HISTORY_INVALID`. */
export function toKeyedCalls(calls: readonly JepsenCall[]): readonly KeyedCall[] {
  const isIndependent = calls.every(({ begin }) => mayHaveKey(begin)) || calls.some(({ begin }) => mustHaveKey(begin));
  const keyed = calls.map((call) => withKey(call, isIndependent));
  const example = keyed.find(({ key }) => key !== undefined);
  const keyless = keyed.find((call) => call.key === undefined && affectsVerdict(call));
  if (example && keyless)
    throw invalidLineError(
      keyless.begin.line,
      `has no key, but line ${example.begin.line} has; give every operation a key`,
    );
  return keyed;
}

const affectsVerdict = ({ begin, end }: JepsenCall): boolean =>
  isJepsenRead(begin) ? end?.type === 'ok' : end?.type !== 'fail';

function withKey(call: JepsenCall, isIndependent: boolean): KeyedCall {
  const { begin, end } = call;
  // Some clients record a bare nil: before they have chosen a key, or for a key that they do not find.
  const split = ({ key, value, line }: JepsenEntry) =>
    isIndependent && value !== null ? expectPair(value, line, '[key value]') : ([key, value] as const);
  const [first, asked] = split(begin);
  const hasAnswer = end?.type === 'ok' && (!isIndependent || isJepsenRead(begin) || isPair(end.value));
  const [second, answered] = hasAnswer ? split(end) : [undefined, null];
  const key = first ?? second;
  const again = second ?? first;
  if (end && ednKeyName(key) !== ednKeyName(again))
    throw invalidLineError(
      end.line,
      `has the key ${ednKeyName(again)}, but its invocation has the key ${ednKeyName(key)}`,
    );
  return { ...call, key: key === undefined || key === null ? undefined : ednKeyName(key), asked, answered };
}
