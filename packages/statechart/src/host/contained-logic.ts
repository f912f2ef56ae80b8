import type { AnyActorLogic } from 'xstate';
import { fromCallback, fromPromise } from '../xstate.ts';
import type { InternalActor } from './internals.ts';

// XState does not see the errors of async callbacks and of abort listeners, so they would end the process.

/** The start of an actor of `fromPromise`. `create` is the app's function. */
export interface PromiseStart {
  readonly actor: InternalActor;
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
  onStrayError(actor: InternalActor, error: unknown, isFatal: boolean): void;
  onPromise(start: PromiseStart): PromiseLike<unknown>;
}

const sourceOf = ({ start, transition }: AnyActorLogic) => `${start}${transition}`;

/** Whether the starts of this logic reach `onPromise`. */
export const isHostedPromise = (logic: AnyActorLogic): boolean =>
  typeof logic.config === 'function' && sourceOf(logic) === sourceOf(fromPromise(logic.config as never));

/** Calls `report` if `result` is a promise that rejects. */
export function catchRejection(result: unknown, report: (error: unknown) => void): void {
  if (result instanceof Promise) result.catch(report);
}

const contained = new WeakMap<AnyActorLogic, AnyActorLogic>();

/**
 * Returns logic that reports to the container of its actor. `of` must be the same in each call.
 * Custom logic stays as it is.
 */
export function containedLogic(logic: AnyActorLogic, of: (actor: InternalActor) => Container): AnyActorLogic {
  if (typeof logic.config !== 'function') return logic;
  const known = contained.get(logic);
  if (known) return known;
  const create = logic.config as (args: object) => never;
  const onError: Container['onStrayError'] = (actor, ...rest) => of(actor).onStrayError(actor, ...rest);
  const callback = fromCallback((args) => {
    const report = (isFatal: boolean) => (error: unknown) => onError(args.self as never, error, isFatal);
    const receive: typeof args.receive = (listener) =>
      args.receive((event) => catchRejection(listener(event), report(true)));
    const cleanup: unknown = create({ ...args, receive });
    catchRejection(cleanup, report(true));
    return typeof cleanup === 'function' ? () => catchRejection(cleanup(), report(false)) : undefined;
  });
  const promise = fromPromise((args) => {
    const actor = args.self as never;
    const guard = (signal: Target) => guardListeners(signal, (error) => onError(actor, error, false));
    guard(args.signal);
    return of(actor).onPromise({ actor, args, create, guard, hasMachineEnded: () => of(actor).isMuted });
  });
  const same = [callback, promise].find((each) => sourceOf(each) === sourceOf(logic));
  const result = same ? ({ ...logic, start: same.start, transition: same.transition } as AnyActorLogic) : logic;
  contained.set(logic, result);
  return result;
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
