import { isObject, isPlain, isPlainObject } from '@synod/protocol/internal/values';
import { isMachine, machineAndDescendants, parentOf, StandIn } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { hiddenPartsOf, isMock, unbound } from '../code/captured.ts';
import { ANY_FIELD, type Callable, isCallable, isNative, parseFunction } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction, isActorRef } from '../values/refs.ts';
import { isStub } from '../values/returns.ts';
import { withMethodCalls } from './own-methods.ts';
import { isActorOrSystem, objectsWithin, partsOf, type Reference } from './reference.ts';
import { mayChangeReceiver, outerReadsOf, summaryOf } from './summary.ts';
import type { RecordedCall } from './usage.ts';

type Arguments = readonly unknown[];

/** Replaces the names that JavaScript and XState give to an inline action. */
export const actionTitle = (name: string): string =>
  ['', '(anonymous)', 'actions', 'entry', 'exit'].includes(name) ? '(inline)' : name;

const runnable = new WeakMap<Callable, boolean>();

/** Whether a custom action only logs, throws and sends, so that it can run if its receivers are the app's actors. */
export function mayRun(action: Callable, args: Arguments = []): boolean {
  if (!runnable.has(action)) runnable.set(action, hasOnlyInnerEffects(action, args));
  return runnable.get(action) === true;
}

function hasOnlyInnerEffects(action: Callable, args: Arguments): boolean {
  const { changes, calls, traits } = summaryOf(action);
  const hasEffect = changes.size > 0 || calls.some((call) => call.kind === 'foreign' || mayChangeReceiver(call));
  // An error in an async function does not reach the actor.
  if (hasEffect || traits.has('awaits') || (traits.has('isAsync') && traits.has('throws'))) return false;
  const reads = outerReadsOf(action);
  const isFixed = reads.every((read) => isSetUp(read, args));
  if (calls.some(({ kind }) => kind === 'send')) return isFixed || (!traits.has('throws') && reads.every(isDefined));
  // A snapshot or a function such as `JSON.stringify` would make a mere log depend on whole contexts.
  if (traits.has('computes') || calls.some(({ callee }) => callee?.key === 'getSnapshot')) return false;
  return isFixed && (traits.has('logs') || traits.has('throws')) && !traits.has('isAsync');
}

/** Skipped code may set up other outer values. */
const isSetUp = (read: Reference, args: Arguments): boolean =>
  read.origin === 'outer' &&
  (isArgument(read, args) || read.resolve().some((value) => /^(string|number)$/.test(typeof value)));

/** An enqueued action captures the arguments of the function around it. Their context may be an earlier one. */
function isArgument(read: Reference, args: Arguments): boolean {
  const { context, event, self, system } = asRecord(args[0]);
  const isContext = (keys: readonly string[]) => keys.length > 0 && keys.every((key) => key in asRecord(context));
  const isGiven = (value: object) => [context, event, self, system].includes(value) || isContext(Object.keys(value));
  return read.resolve().filter(isObject).some(isGiven) || (read.parent !== undefined && isArgument(read.parent, args));
}

const isDefined = (read: Reference): boolean => read.origin === 'outer' || String(read.path[0]) in globalThis;

export function throwsAtOnce(fn: Callable): boolean {
  const body = parseFunction(internFunction(fn))?.body;
  return body?.type === 'BlockStatement' && body.body[0]?.type === 'ThrowStatement';
}

/** Whether an action throws at once, and `provide` can replace it. */
export function isPlaceholder(action: Callable, [first]: Arguments, root: AnyStateMachine): boolean {
  if (!throwsAtOnce(action)) return false;
  return [asRecord(asRecord(first).self).logic, ...machineAndDescendants(root)]
    .filter(isMachine)
    .some(({ implementations }) => Object.values<unknown>(implementations.actions).includes(action));
}

const receiversOf = ({ callee }: RecordedCall, args: Arguments) => callee?.parent?.resolve(args) ?? [];

/** Whether a call leads to code that the summary does not cover, given the real receivers. */
function isForeign(call: RecordedCall, args: Arguments): boolean {
  if (call.kind === 'foreign') return true;
  const receivers = receiversOf(call, args);
  const key = String(call.callee?.key);
  if (
    call.callee?.origin === 'outer' &&
    (call.kind === 'send' || key === 'getSnapshot') &&
    !isSetUp(call.callee, args)
  ) {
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
export function sendingOf(
  action: Callable,
  args: Arguments,
  root: AnyStateMachine,
): 'runs' | 'sends' | 'passes' | 'none' {
  const { calls } = summaryOf(action);
  if (isPlaceholder(action, args, root)) return 'none';
  if (mayRun(action, args) && !calls.some((call) => isForeign(call, args))) return 'runs';
  if (!canReachActor(action, args)) return 'none';
  return calls.some(({ callee }) => callee?.key === 'send') ? 'sends' : 'passes';
}

/** The methods of actors and snapshots that neither send nor change their receiver. */
const READERS = /^(getSnapshot|getPersistedSnapshot|subscribe|on|matches|can|hasTag)$/;

const onlyReads = (key: string, receivers: readonly unknown[]): boolean =>
  READERS.test(key) &&
  receivers.every(
    (each) => isActorOrSystem(each) || isMachine(tryReadProperty(each, 'machine')) || !tryReadProperty(each, key),
  );

/** Lists what a function sends to, stores in outer variables, or hands to code that was not followed. */
function escapesOf(fn: Callable, args: Arguments): readonly Reference[] {
  const { calls, escapes } = summaryOf(fn);
  const handed = calls.flatMap((call) => {
    const { kind, callee, passed } = call;
    if (kind === 'method' && !isForeign(call, args)) return [];
    if (!callee || onlyReads(String(callee.key), receiversOf(call, args))) return passed;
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

export const holdsActor = (value: unknown): boolean => isObject(value) && actorsIn(value).length > 0;

const targetOf = memoizeWeak(unbound);
const boundPartsOf = memoizeWeak((fn: Callable) => hiddenPartsOf(fn) ?? []);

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
  if (!code || targetOf(code) === code) return code !== undefined && reaches(code, args);
  const held = actorsIn(boundPartsOf(code));
  return held.some((actor) => isOfSameApp(actor, self)) || reaches(targetOf(code), args);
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

const changingCallsAmong = memoizeWeak((calls: readonly RecordedCall[]) => [
  ...new Map(calls.filter(mayChangeReceiver).map((call) => [call.callee, call])).values(),
]);

/** Whether an object is a client, a socket or the like: it has hidden state or callbacks, or is a sample of one. */
export const isLive = memoizeWeak((value: object): boolean => {
  if ([AbortController, process.getBuiltinModule?.('node:events')].some((type) => type && value instanceof type))
    return true;
  if (isPlain(value) || isChangeable(value)) return isPlainObject(value) && partsOf(value).some(isStub);
  const hides = (part: object) => !isChangeable(part) && (hiddenPartsOf(part) || !isOrdinary(part));
  return [...objectsIn(value)].some((part) => hides(part) || partsOf(part).some(isCallable));
});

const isOrdinary = (value: object) => Object.prototype.toString.call(value) === '[object Object]';
const dataIn = memoizeWeak((value: object) => objectsWithin(value, isLive));

export interface FieldChange {
  readonly field: string;
  /** The key that changes somewhere within the field. Undefined if the field itself does. */
  readonly key?: string;
  /** Whether the change is within a live object, such as a client. That is an assumption, and no gap. */
  readonly isLive?: boolean;
}

/** Lists the fields of a context that a function would change in place. It is not run. */
export function changesIn(context: unknown, fn: Callable, args: Arguments, countsAbort: boolean) {
  const changes = withMethodCalls([summaryOf(fn), args]).flatMap(([{ changes, calls }, given]) => [
    ...[...changes.keys()].flatMap(({ parent, key }) => parent?.resolve(given).map((owner) => ({ owner, key })) ?? []),
    ...changingCallsAmong(calls)
      .filter((call) => countsAbort || call.callee?.key !== 'abort')
      .flatMap((call) => receiversOf(call, given).filter(isChangeable))
      .map((owner) => ({ owner, key: ANY_FIELD })),
  ]);
  return changes.flatMap(({ owner, key: step }): FieldChange | readonly FieldChange[] => {
    const key = typeof step === 'string' ? step : ANY_FIELD;
    if (!isData(owner)) return [];
    if (owner === context) return { field: key };
    // The getters and methods of a class, or of a list, can read any key. Those of a live object are opaque.
    const inner = isPlainObject(owner) || isLive(owner) ? key : ANY_FIELD;
    const isWithinLive = (field: string) => isLive(owner) || !dataIn(asRecord(context)[field] as object).has(owner);
    return fieldsHolding([owner], context).map((field) => ({ field, key: inner, isLive: isWithinLive(field) }));
  });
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
