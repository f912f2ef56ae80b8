import { isObject, isPlain, isPlainObject } from '@synod/protocol/internal/values';
import { isMachine, machineAndDescendants, parentOf, StandIn } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { isMock } from '../code/captured.ts';
import { ANY_FIELD, type Callable, isCallable, isNative, parseFunction } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { isActorRef } from '../values/refs.ts';
import { isStub } from '../values/returns.ts';
import { isActorOrSystem, objectsWithin, partsOf, type Reference } from './reference.ts';
import { mayChangeReceiver, outerReadsOf, summaryOf } from './summary.ts';
import type { TracedCall } from './trace.ts';

type Arguments = readonly unknown[];

/** Replaces the names that JavaScript and XState give to an inline action. */
export const actionTitle = (name: string): string =>
  ['', '(anonymous)', 'actions', 'entry', 'exit'].includes(name) ? '(inline)' : name;

/** Whether a custom action only logs, throws and sends, so that it can run if its receivers are the app's actors. */
export const mayRun = memoizeWeak((action: Callable): boolean => {
  const { changes, calls, traits } = summaryOf(action);
  const hasEffect = changes.size > 0 || calls.some((call) => call.kind === 'foreign' || mayChangeReceiver(call));
  // An error in an async function does not reach the actor.
  if (hasEffect || traits.has('awaits') || (traits.has('isAsync') && traits.has('throws'))) return false;
  const reads = outerReadsOf(action);
  const isFixed = reads.every(isSetUp);
  if (calls.some(({ kind }) => kind === 'send')) return isFixed || (!traits.has('throws') && reads.every(isDefined));
  // A snapshot or a function such as `JSON.stringify` would make a mere log depend on whole contexts.
  if (traits.has('computes') || calls.some(({ callee }) => callee?.key === 'getSnapshot')) return false;
  return isFixed && (traits.has('logs') || traits.has('throws')) && !traits.has('isAsync') && !isPlaceholder(action);
});

/** Skipped code may set up other outer values. An enqueued action has the arguments of the function around it. */
const isSetUp = (read: Reference): boolean =>
  /^(context|event|self|system)\b/.test(read.name) ||
  (read.origin === 'outer' && read.resolve().some((value) => /^(string|number)$/.test(typeof value)));

const isDefined = (read: Reference): boolean => read.origin === 'outer' || String(read.path[0]) in globalThis;

function isPlaceholder(action: Callable): boolean {
  const body = actionTitle(action.name) === action.name ? parseFunction(action)?.body : undefined;
  return body?.type === 'BlockStatement' && body.body[0]?.type === 'ThrowStatement';
}

const receiversOf = ({ callee }: TracedCall, args: Arguments) => callee?.parent?.resolve(args) ?? [];

/** Whether a call leads to code that the summary does not cover, given the real receivers. */
function isForeign(call: TracedCall, args: Arguments): boolean {
  if (call.kind === 'foreign') return true;
  const [receivers, key] = [receiversOf(call, args), String(call.callee?.key)];
  if (call.callee?.origin === 'outer' && (call.kind === 'send' || key === 'getSnapshot') && !isSetUp(call.callee)) {
    const actors = receivers.filter(isActorOrSystem);
    if (actors.length === 0 || !actors.every((actor) => isInSystemOf(args[0], actor))) return true;
  }
  return receivers.some((receiver) => {
    if (isActorOrSystem(receiver)) return false;
    // An invented object may lack the `send` of its type.
    if (isCallable(receiver) || (call.kind === 'send' && isObject(receiver))) return true;
    const method = tryReadProperty(receiver, key);
    return isCallable(method) && !isNative(method);
  });
}

const isInSystemOf = (member: unknown, actor: object): boolean =>
  [actor, tryReadProperty(actor, 'system')].includes(tryReadProperty(member, 'system'));

/**
 * Decides what a check does with a custom action. Unless it `runs`, it is skipped, although it `sends` to an actor of
 * the app, `passes` one to other code, or reaches `none`.
 */
export function sendingOf(action: Callable, args: Arguments): 'runs' | 'sends' | 'passes' | 'none' {
  const { calls } = summaryOf(action);
  if (mayRun(action) && !calls.some((call) => isForeign(call, args))) return 'runs';
  if (!canReachActor(action, args)) return 'none';
  return calls.some(({ callee }) => callee?.key === 'send') ? 'sends' : 'passes';
}

/** Methods that neither send nor change their receiver. */
const READERS = /^(getSnapshot|getPersistedSnapshot|subscribe|on|matches|can|hasTag)$/;

/** Lists what a function sends to, stores in outer variables, or hands to code that was not followed. */
function escapesOf(fn: Callable, args: Arguments): readonly Reference[] {
  const { calls, escapes } = summaryOf(fn);
  const handed = calls.flatMap((call) => {
    const { kind, callee, passed } = call;
    if (kind === 'method' && !isForeign(call, args)) return [];
    if (!callee || READERS.test(String(callee.key))) return passed;
    const usesReceiver = receiversOf(call, args).some(
      (each) =>
        isObject(each) && (!isPlainObject(each) || /\bthis\b/.test(String(callee.resolve(args).find(isCallable)))),
    );
    return [...passed, callee, ...(usesReceiver && callee.parent ? [callee.parent] : [])];
  });
  return [...escapes, ...handed].filter(({ origin }) => origin !== 'global');
}

const objectsIn = memoizeWeak((value: object) => objectsWithin(value));
const actorsIn = memoizeWeak((value: object) =>
  [...objectsWithin(value)].filter((each) => isActorOrSystem(each) && !(each instanceof StandIn)),
);

/** Whether a function could send to an actor of the app, which it gets or finds in a variable. It is not run. */
export function canReachActor(fn: Callable, args: Arguments): boolean {
  // A mock of Vitest or Jest passes its arguments only to its implementation.
  const code = isMock(fn) ? fn.getMockImplementation() : fn;
  const self = tryReadProperty(args[0], 'self');
  const reaches = (each: Callable, given: Arguments): boolean =>
    escapesOf(each, given).some((escaped) =>
      escaped.resolve(given).some((value) => {
        const actors = isObject(value) ? actorsIn(value) : [];
        if (escaped.origin === 'outer') return actors.some((actor) => isOfSameApp(actor, self));
        const callbacks = (isPlain(value) ? partsOf(value) : [value]).filter(isCallable);
        return actors.length > 0 || callbacks.some((callback) => !isStub(callback) && reaches(callback, []));
      }),
    );
  return code !== undefined && reaches(code, args);
}

/** A module's own `createActor(machine)` counts too, because it stands for the checked actor. */
function isOfSameApp(actor: object, self: unknown): boolean {
  if (!isObject(self) || !isActorRef(self)) return false;
  if (isInSystemOf(self, actor) || isOfSameApp(actor, parentOf(self))) return true;
  const [own, other] = [self, actor].map((each) => tryReadProperty(each, 'logic'));
  const chartOf = ({ id, states, events }: AnyStateMachine) => `${id} ${Object.keys(states)} ${events}`;
  return isMachine(own) && isMachine(other) && machineAndDescendants(own).map(chartOf).includes(chartOf(other));
}

const CHANGEABLE = /^\[object (\w*Array|(Weak)?(Map|Set)|Date|FormData|URLSearchParams|Headers|AbortController)\]$/;
const isChangeable = (value: unknown) => CHANGEABLE.test(Object.prototype.toString.call(value));

/** Returns the fields of a context that a function would change in place. It is not run. */
export function fieldsChangedIn(
  context: unknown,
  fn: Callable,
  args: Arguments,
  countsAbort: boolean,
): readonly string[] {
  const { changes, calls } = summaryOf(fn);
  const written = [...changes.keys()].flatMap(
    ({ parent, key }) => parent?.resolve(args).map((owner) => ({ owner, key })) ?? [],
  );
  const called = calls
    .filter((call) => mayChangeReceiver(call) && (countsAbort || call.callee?.key !== 'abort'))
    .flatMap((call) => receiversOf(call, args).filter(isChangeable));
  const own = written
    .filter(({ owner }) => owner === context)
    .map(({ key }) => (typeof key === 'string' ? key : ANY_FIELD));
  return [...own, ...fieldsHolding([...written.map(({ owner }) => owner), ...called].filter(isData), context)];
}

/** Returns the fields of a context whose objects a function would hand to code that was not followed. */
export function fieldsEscapingFrom(context: unknown, fn: Callable, args: Arguments): readonly string[] {
  const escaped = escapesOf(fn, args).flatMap((each) => each.resolve(args).filter(isData));
  if (escaped.length === 0 || !isObject(context)) return [];
  const isEscaped = (part: object) => isData(part) && escaped.some((each) => objectsIn(each).has(part));
  return isEscaped(context) ? [ANY_FIELD] : fieldsHolding([...objectsIn(context)].filter(isEscaped), context);
}

const isData = (value: unknown): value is object => isObject(value) && !isActorOrSystem(value);

function fieldsHolding(objects: readonly object[], context: unknown): readonly string[] {
  if (objects.length === 0 || !isObject(context)) return [];
  return Object.keys(context).filter((field) => {
    const value = tryReadProperty(context, field);
    return isObject(value) && objects.some((each) => objectsIn(value).has(each));
  });
}
