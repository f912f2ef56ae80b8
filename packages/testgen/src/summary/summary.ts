import { isReturnedAction } from '@synod/statechart/internal';
import { PURE_GLOBALS } from '../code/globals.ts';
import { ANY_FIELD, type Callable, isCallable, parseFunction } from '../code/source.ts';
import { blankInstanceOf, tryReadProperty } from '../code/term.ts';
import { either, itemsOf, NOTHING, untilStableAlone, type Value, valueOfForm } from '../interpreter/value.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { isActorOrSystem, Reference } from './reference.ts';
import { isOuter, NEW_ACTION, type RecordedCall, Usage } from './usage.ts';
import { UsageInterpreter } from './usage-interpreter.ts';

/** The possible effects of a function and its helpers. Code that was not followed is a `foreign` call. */
type FunctionSummary = ReturnType<typeof summarize>;

export const summaryOf = memoizeWeak((fn: Callable) => summarize(fn, NOTHING));

/** Treats `this` as the fourth argument. The `this` of an arrow function stays unknown. */
export const methodSummaryOf = memoizeWeak((fn: Callable) =>
  parseFunction(fn)?.type === 'ArrowFunctionExpression'
    ? summaryOf(fn)
    : summarize(fn, new Reference('argument', 'this', (given) => given[3]).value),
);

function summarize(fn: Callable, receiver: Value) {
  const length = Math.max(3, parseFunction(fn)?.params.length ?? 0);
  const args = Array.from({ length }, (_, at) => new Reference('argument', `${at}`, (given) => given[at]).value);
  const usage = new Usage(fn, args[0] ?? NOTHING);
  const interpreter = new UsageInterpreter(usage);
  let result = NOTHING;
  untilStableAlone(() => {
    result = interpreter.run(fn, args, receiver);
  });
  usage.settleDoubts();
  return { ...usage, result, functions: interpreter.functions };
}

/** Returns the context fields that a function changes in place, as far as its code alone shows. */
export const fieldsChangedBy = memoizeWeak((fn: Callable): readonly string[] => {
  const changed = [...summaryOf(fn).changes.keys()].filter(({ name }) => name.startsWith('0.context.'));
  return [...new Set(changed.map(({ path: [, , field] }) => (typeof field === 'string' ? field : ANY_FIELD)))];
});

/** Whether a function may read a key of an object in a context field: by its name, or by a use of the whole object. */
export function mayReadKey(fn: Callable, field: string, key: string): boolean {
  const { reads, calls, converted } = summaryOf(fn);
  const computed = [...reads.keys()].filter((each) => typeof each.key !== 'string');
  const wholes = [...computed, ...converted, ...calls.flatMap(({ passed, callee }) => passed.concat(callee ?? []))];
  return (
    [...reads.keys()].some((each) => each.key === key) ||
    wholes.some(
      ({ origin, path, name }) => origin === 'argument' && (path.includes(field) || /^0(\.context)?$/.test(name)),
    )
  );
}

/** Lists the longest paths that a function reads from outer variables and globals, except helpers and pure globals. */
export const outerReadsOf = memoizeWeak((fn: Callable): readonly Reference[] => {
  const { reads, changes, calls } = summaryOf(fn);
  const methods = calls.flatMap(({ kind, callee }) => (kind === 'method' ? callee : []));
  const owners = new Set([...reads.keys(), ...changes.keys()].map(({ parent }) => parent));
  return [...reads.keys()].filter((read) => {
    if (read.origin === 'argument' || owners.has(read) || methods.includes(read)) return false;
    return read.origin === 'global' ? !PURE_GLOBALS.test(read.name) : !read.resolve().some(isCode);
  });
});

const isCode = (value: unknown): boolean =>
  isCallable(value) || isCallable(tryReadProperty(value, 'getInitialSnapshot'));

/** Whether a call may change a date, a form or an `AbortController`. Other classes use these names too. */
export const mayChangeReceiver = ({ callee }: RecordedCall): boolean =>
  /^(set[A-Z]\w+|append|abort)$/.test(String(callee?.key));

/** Whether a function may change an object that it has not created. */
export const mayMutate = memoizeWeak((fn: Callable): boolean => {
  const { changes, calls } = summaryOf(fn);
  return changes.size > 0 || calls.some((call) => call.kind !== 'method' || mayChangeReceiver(call));
});

/** Whether a custom action changes the context, and uses neither actors nor anything outside the program. */
export const onlyMutatesContext = memoizeWeak(
  (fn: Callable) => fieldsChangedBy(fn).length > 0 && staysInProgram(summaryOf(fn)),
);

export const staysInProgram = ({ reads, changes, calls, traits }: FunctionSummary): boolean =>
  !traits.has('isAsync') &&
  !traits.has('awaits') &&
  calls.every(({ kind, callee }) => kind === 'method' && callee?.key !== 'getSnapshot') &&
  [...reads.keys(), ...changes.keys()].every(({ origin, name }) => origin !== 'global' || PURE_GLOBALS.test(name));

/** Whether a function may return a built-in action, or a list with one. */
export function mayReturnAction(fn: Callable): boolean {
  const { result } = summaryOf(fn);
  const lists = [...result.forms].filter(({ kind }) => kind === 'array').map(valueOfForm);
  return [...either(result, ...lists.map(itemsOf)).forms].some(
    (form) => NEW_ACTION.forms.has(form) || (isOuter(form) && form.resolve().some(isReturnedAction)),
  );
}

const ACTING_GLOBALS =
  /\b(fetch|set(Timeout|Interval|Immediate)|WebSocket|EventSource|Worker|sendBeacon|(set|remove)Item)$/;
const ACTING_MODULES = ['node:fs', 'node:fs/promises', 'node:child_process'];

export const isOfActingModule = (fn: unknown): boolean =>
  isCallable(fn) && ACTING_MODULES.some((name) => tryReadProperty(process.getBuiltinModule?.(name), fn.name) === fn);

const isOfPureClass = (value: unknown): boolean => value instanceof URL || value instanceof URLSearchParams;

/** Names the calls of a guard, an assignment or `enqueueActions` that may have an effect outside the machine. */
export function outsideCallsOf(fn: Callable, contexts: readonly unknown[] = []): readonly string[] {
  const outside = actingCallsIn(
    summaryOf(fn),
    contexts.map((context) => [{ context }]),
    3,
  );
  return [...new Set(outside.map(({ title }) => title || 'a computed function'))];
}

/** Follows the methods of real arguments and of new instances, through `depth` calls. */
function actingCallsIn(
  { calls }: FunctionSummary,
  given: readonly unknown[][],
  depth: number,
): readonly RecordedCall[] {
  const prototypes = calls
    .flatMap(({ callee }) => (callee?.origin === 'outer' ? callee.resolve() : []))
    .map(blankInstanceOf);
  const entersActing = ({ callee, title }: RecordedCall) => {
    if (depth === 0 || (callee && callee.origin !== 'argument')) return false;
    const owners = callee ? given.flatMap((args) => callee.parent?.resolve(args) ?? []) : prototypes;
    const key = String(callee?.key ?? title.split('.').at(-1));
    return [...new Map(owners.map((owner) => [tryReadProperty(owner, key), owner]))].some(
      ([method, owner]) =>
        isCallable(method) &&
        !isActorOrSystem(owner) &&
        !isOfPureClass(owner) &&
        actingCallsIn(methodSummaryOf(method), [[{}, {}, {}, owner]], depth - 1).length > 0,
    );
  };
  const acts = ({ callee, isDiscarded, fn: caller }: RecordedCall) =>
    isOfActingModule(caller) ||
    callee?.resolve().some(isOfActingModule) ||
    (callee?.origin === 'global' && ACTING_GLOBALS.test(callee.name)) ||
    (isDiscarded && callee !== undefined && callee.origin !== 'argument');
  return calls.filter((call) => !call.isDeferred && ((call.kind === 'foreign' && acts(call)) || entersActing(call)));
}
