import type { AnyActorLogic } from 'xstate';
import { describeChangedInput } from '../authoring/changed-in-place.ts';
import { unusedMessageError, watchMessages } from '../authoring/returned-action.ts';
import { catchRejection } from '../authoring/returned-promise.ts';
import { unlessThrown } from '../base/errors.ts';
import { fromCallback, fromPromise } from '../base/xstate.ts';
import { builtInStartOf, hasCallbackTransition } from '../chart/built-in-start.ts';
import type { TreeActor } from '../tree/actor.ts';
import { copyData, objectsIn } from '../values/copy-data.ts';
import { DataCopies } from '../values/data-copies.ts';
import { isObject } from '../values/watched-object.ts';

// XState does not see the errors of async callbacks and of abort listeners, so they would end the process.
// Promises and callbacks get a copy of their input, which may hold objects of the context.

/** The start of an actor of `fromPromise`. `create` is the app's function. */
export interface PromiseStart {
  readonly actor: TreeActor;
  readonly args: Parameters<Parameters<typeof fromPromise>[0]>[0];
  readonly create: (args: object) => PromiseLike<unknown>;
  /** Contains the errors of the listeners of a signal that replaces `args.signal`. */
  guard(signal: Target): void;
  /** During an abort: whether the host is ending the whole machine. */
  hasMachineEnded(): boolean;
}

export interface Container {
  readonly isMuted: boolean;
  /** Receives an error of an effect that XState does not see. With `isFatal`, the actor cannot go on. */
  onStrayError(actor: TreeActor, error: unknown, isFatal: boolean): void;
  /** Receives the text that reports a change of a copy, which no step stores. */
  onLateChange(text: string): void;
  onPromise(start: PromiseStart): PromiseLike<unknown>;
}

/** Whether the starts of this logic reach `onPromise`. */
export const isHostedPromise = (logic: AnyActorLogic): boolean => builtInStartOf(logic) === 'promise';

const contained = new WeakMap<AnyActorLogic, AnyActorLogic>();

/** The driver of a stored tree is its container. */
const of = (actor: TreeActor): Container => actor.system.driver as unknown as Container;

/**
 * Returns logic that reports to the container of its actor.
 * Only XState's own functions are replaced. A `start` or `transition` of the app stays as it is.
 */
export function containedLogic(logic: AnyActorLogic): AnyActorLogic {
  if (typeof logic.config !== 'function') return logic;
  let result = contained.get(logic);
  if (!result) {
    const kind = builtInStartOf(logic);
    if (kind === 'promise') result = containedPromise(logic);
    else if (kind === 'callback') result = containedCallback(logic);
    else result = logic;
    contained.set(logic, result);
  }
  return result;
}

/** Whether a change of an actor's input could have been meant for its parent's context. */
function sharesWithContext({ _snapshot, _parent, options }: TreeActor): boolean {
  const input: unknown = Object(_snapshot).input ?? options.input;
  return !objectsIn(input).isDisjointFrom(objectsIn(Object(_parent?._snapshot).context));
}

/** Calls the app's function. It fails if it makes a `sendToEntity`, and a change of its input may be reported. */
function checkedCall(actor: TreeActor, call: PromiseStart['create'], args: object, container: Container) {
  const name = typeof actor.src === 'string' ? actor.src : actor.id;
  const machine: string = Object(actor._parent?.logic).id;
  const { input } = args as PromiseStart['args'];
  const copies = new DataCopies();
  const before = copies.of(input);
  let hasMessage = false;
  const result = watchMessages(
    () => call(args),
    () => (hasMessage = true),
  );
  const refuse = () => Promise.reject(unusedMessageError(`The promise "${name}" of the machine "${machine}"`));
  const called = hasMessage ? Promise.resolve(result).then(refuse) : Promise.resolve(result);
  const reportsChange = () => {
    copies.outdate();
    const hasChanged = copies.of(input) !== before;
    if (hasChanged && sharesWithContext(actor)) container.onLateChange(describeChangedInput(name, machine));
    return hasChanged;
  };
  if (isObject(input) && !reportsChange()) called.then(reportsChange, reportsChange);
  return called;
}

function containedPromise(logic: AnyActorLogic): AnyActorLogic {
  const call = logic.config as PromiseStart['create'];
  const promise: AnyActorLogic = fromPromise((given) => {
    const actor = given.self as never;
    const args = { ...given, input: copyData(given.input) };
    const create = (each: object) => checkedCall(actor, call, each, of(actor));
    const guard = (signal: Target) => guardListeners(signal, (error) => of(actor).onStrayError(actor, error, false));
    guard(args.signal);
    return of(actor).onPromise({ actor, args, create, guard, hasMachineEnded: () => of(actor).isMuted });
  });
  const transition: AnyActorLogic['transition'] = (snapshot, event, scope) => {
    // The signal belongs to the copy of XState that has started the promise, so only that copy can abort it.
    if (event.type === 'xstate.stop') promise.transition(snapshot, event, scope);
    return logic.transition(snapshot, event, scope);
  };
  return { ...logic, start: promise.start, transition } as AnyActorLogic;
}

function containedCallback(logic: AnyActorLogic): AnyActorLogic {
  const create = logic.config as (args: object) => unknown;
  const { start, transition } = fromCallback((args) => {
    const actor = args.self as never;
    const report = (isFatal: boolean) => (error: unknown) => of(actor).onStrayError(actor, error, isFatal);
    const receive: typeof args.receive = (listener) =>
      args.receive((event) => catchRejection(listener(event), report(true)));
    const cleanup = create({ ...args, input: copyData(args.input), receive });
    catchRejection(cleanup, report(true));
    return typeof cleanup === 'function' ? () => catchRejection(cleanup(), report(false)) : undefined;
  });
  if (isOfOwnXState(logic)) return { ...logic, start } as AnyActorLogic;
  // Each copy of XState keeps the listeners of its callbacks, so both functions must come from one copy.
  return hasCallbackTransition(logic) ? ({ ...logic, start, transition } as AnyActorLogic) : logic;
}

/** Whether the `start` of a callback comes from the copy of XState that Synod imports. It runs no code of the app. */
function isOfOwnXState({ start }: AnyActorLogic): boolean {
  const scope = { self: {} } as never;
  // XState registers the actor before it reads the input for the app's function.
  const state = {
    get input(): never {
      throw new Error('This start is only a probe.');
    },
  };
  unlessThrown(() => start?.(state, scope));
  return !!unlessThrown(() => fromCallback(() => {}).transition({} as never, { type: 'probe' }, scope));
}

type Listener = ((event: unknown) => unknown) | { handleEvent(event: unknown): unknown };

type Target = Record<
  'addEventListener' | 'removeEventListener',
  (type: string, listener: never, options: never) => void
>;

function guardListeners(signal: Target, report: (error: unknown) => void): void {
  const guards = new WeakMap<Listener, Listener>();
  const guardOf = (listener: Listener) => {
    const guard = (event: unknown) => {
      const call = async () =>
        typeof listener === 'function' ? listener.call(signal, event) : listener.handleEvent(event);
      call().catch(report);
    };
    if (!guards.has(listener)) guards.set(listener, guard);
    return guards.get(listener);
  };
  for (const name of ['addEventListener', 'removeEventListener'] as const) {
    const method = signal[name];
    signal[name] = (type, listener, options) => method.call(signal, type, listener && guardOf(listener), options);
  }
}
