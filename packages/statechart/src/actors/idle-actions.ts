import type { AnyActorRef, AnyActorScope, AnyMachineSnapshot, AnyStateMachine, AnyStateNode } from 'xstate';
import { effectOf, timersOf } from './inspection.ts';
import { isProcessingEvents } from './stand-ins.ts';

/** An action of an app that found nothing to act on. `given` is the id or the reference that it got. */
export type IdleAction =
  | { readonly action: 'stopChild'; readonly given: unknown; readonly running: readonly AnyActorRef[] }
  | { readonly action: 'cancel'; readonly given: unknown };

interface BuiltInAction {
  readonly type: string;
  readonly actorRef?: unknown;
  resolve(
    scope: AnyActorScope,
    snapshot: AnyMachineSnapshot,
    args: unknown,
    params: unknown,
    action: BuiltInAction,
    extra: unknown,
  ): readonly [snapshot: unknown, params: unknown, enqueued?: readonly unknown[]];
}

const watches = new WeakMap<object, IdleActionWatch>();
const wrapped = new WeakSet<object>();
/** The ids of the timers of `after`, by the root of each prepared machine. */
const afterIds = new WeakMap<AnyStateNode, ReadonlySet<string>>();

const statesOf = (state: AnyStateNode): AnyStateNode[] => [state, ...Object.values(state.states).flatMap(statesOf)];

function actionsOf({ entry, exit, initial, transitions, always = [] }: AnyStateNode): readonly unknown[] {
  return [...entry, ...exit, ...[initial, ...transitions.values(), always].flat().flatMap(({ actions }) => actions)];
}

/**
 * Makes a `stopChild` report to the watch of its actor, because XState's inspection events omit the id that it got.
 * XState makes its own stops during a step, so they are never wrapped.
 */
function wrap(candidate: unknown): void {
  if (typeof candidate !== 'function' || !('resolve' in candidate) || wrapped.has(candidate)) return;
  const { type, resolve } = candidate as unknown as BuiltInAction;
  if (type !== 'xstate.stopChild' && type !== 'xstate.enqueueActions') return;
  wrapped.add(candidate);
  const watched: BuiltInAction['resolve'] = (scope, snapshot, args, params, action, extra) => {
    const watch = watches.get(scope?.self);
    if (watch && type === 'xstate.stopChild') {
      const given = typeof action.actorRef === 'function' ? action.actorRef(args, params) : action.actorRef;
      watch.stops(given, snapshot.children);
      return resolve(scope, snapshot, args, params, { ...action, actorRef: () => given }, extra);
    }
    const result = resolve(scope, snapshot, args, params, action, extra);
    watch?.enqueues(result[2] ?? []);
    return result;
  };
  Reflect.set(candidate, 'resolve', watched);
}

/** Finds the `stopChild` and `cancel` actions of a running machine that have no effect, and the enqueued actions. */
export class IdleActionWatch {
  readonly #actor: AnyActorRef;
  readonly #machine: AnyStateMachine;
  readonly #afterIds: ReadonlySet<string>;
  #found: IdleAction[] = [];
  #enqueued: (readonly unknown[])[] = [];
  /** Whether a timer is pending, for each id that this step sets or cancels. XState does both at the step's end. */
  readonly #timers = new Map<string, boolean>();
  #isForgetting = false;
  /** Whether the latest action is a `cancel` without a timer. */
  cancelsNothing = false;

  /** Starts to watch an actor, unless it is watched already. Its initial step counts if it is still to come. */
  static start(actor: AnyActorRef, machine: AnyStateMachine): void {
    if (!watches.has(actor)) watches.set(actor, new IdleActionWatch(actor, machine));
  }

  static of(actor: object): IdleActionWatch | undefined {
    return watches.get(actor);
  }

  private constructor(actor: AnyActorRef, machine: AnyStateMachine) {
    const { root } = machine;
    this.#actor = actor;
    const known = afterIds.get(root);
    const states = known ? [] : statesOf(root);
    this.#afterIds = known ?? new Set(states.flatMap(({ after }) => after.map(({ eventType }) => eventType)));
    afterIds.set(root, this.#afterIds);
    for (const action of states.flatMap(actionsOf)) wrap(action);
    this.#machine = machine;
    this.receives();
  }

  /** Call before each event, because React's hooks replace a machine's implementations at each render. */
  receives(): void {
    for (const action of Object.values(this.#machine.implementations.actions)) wrap(action);
  }

  enqueues(actions: readonly unknown[]): void {
    for (const action of actions) wrap(action);
    this.#enqueued.push(actions);
    this.#forgetSoon();
  }

  /** Returns a list of actions for each `enqueueActions` that ran since the last call, an outer one first. */
  takeEnqueued(): (readonly unknown[])[] {
    return this.#enqueued.splice(0);
  }

  stops(given: unknown, children: Readonly<Record<string, AnyActorRef | undefined>>): void {
    const all = Object.values(children).filter((child) => child !== undefined);
    const target = (typeof given === 'string' ? children[given] : given) as AnyActorRef | undefined;
    if (target && (all.includes(target) || isProcessingEvents(target))) return;
    const running = all.filter((child) => (child.getSnapshot()?.status ?? 'active') === 'active');
    this.#found.push({ action: 'stopChild', given, running });
    this.#forgetSoon();
  }

  /** Call with the action of each `@xstate.action` event. */
  executes(action: { readonly type: string; readonly params: unknown }): void {
    const effect = effectOf(action);
    this.cancelsNothing = false;
    if (!effect || effect.kind === 'emit' || this.#afterIds.has(effect.id ?? '')) return;
    const { kind, id = '' } = effect;
    if (kind === 'cancelTimer') {
      this.cancelsNothing = !(this.#timers.get(id) ?? timersOf(this.#actor).some((timer) => timer.id === id));
      if (this.cancelsNothing) this.#found.push({ action: 'cancel', given: effect.id });
    }
    if (effect.id !== undefined) this.#timers.set(id, kind === 'setTimer');
  }

  /** Returns the actions that were found since the last call. */
  take(): readonly IdleAction[] {
    return this.#found.splice(0);
  }

  endStep(): void {
    this.#found = [];
    this.#enqueued = [];
    this.#timers.clear();
  }

  /** Nobody calls `endStep` once the inspector is detached. Only the initial step outlasts a microtask. */
  #forgetSoon(): void {
    if (this.#isForgetting || !isProcessingEvents(this.#actor)) return;
    this.#isForgetting = true;
    void Promise.resolve().then(() => {
      this.#isForgetting = false;
      this.endStep();
    });
  }
}
