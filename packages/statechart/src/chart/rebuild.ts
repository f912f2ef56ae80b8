import type { AnyStateMachine } from 'xstate';
import type { TransitionRef } from './chart.ts';
import { machineClassOf } from './dialect.ts';

/** The kind of a transition's trigger. */
export type TransitionKind =
  | 'event'
  | 'after'
  | 'always'
  /** `onDone` of a state. */
  | 'stateDone'
  /** `onDone`, `onError` and `onSnapshot` of an invoked actor. */
  | 'actorDone'
  | 'actorError'
  | 'actorSnapshot'
  /** `route` of a state with an id, which becomes a transition of the root. */
  | 'route';

/** The location of a transition in the original machine. */
export interface TransitionLocation {
  /** The transition's name in the original chart, even if earlier transitions were dropped. */
  readonly ref: TransitionRef;
  /** XState's id of the state that the transition is written in. */
  readonly state: string;
  readonly kind: TransitionKind;
  /** The event descriptor, delay key or actor id; otherwise empty. */
  readonly event: string;
}

export interface InvokeLocation {
  /** XState's id of the state. */
  readonly state: string;
  /** The actor's id within its parent. */
  readonly id: string;
  readonly index: number;
}

/** A transition's config. The shorthand forms, a string and `undefined`, are normalised to `{ target }`. */
export interface TransitionConfig {
  readonly target?: unknown;
  readonly guard?: unknown;
  readonly actions?: unknown;
  readonly reenter?: boolean;
  readonly [key: string]: unknown;
}

/** The XState config of a state or an invocation. */
export type PartConfig = Readonly<Record<string, unknown>>;

/**
 * Callbacks that transform a machine's config, in document order.
 * To keep a part, omit the callback or return its argument. To drop a transition or an invocation, return `undefined`.
 */
export interface MachineTransform {
  /** Transforms a state before its parts. Use it for fields such as `initial`, `type` or a history state's `target`. */
  state?(config: PartConfig, state: string): PartConfig;
  transition?(config: TransitionConfig, place: TransitionLocation): TransitionConfig | undefined;
  /** Transforms a key of `after`: milliseconds, or the name of a delay. */
  delay?(delay: string, state: string): string | number;
  /** Transforms the entry or exit actions. The list may be empty. */
  actions?(
    actions: readonly unknown[],
    place: { readonly state: string; readonly of: 'entry' | 'exit' },
  ): readonly unknown[];
  /** Transforms an invocation before its transitions. */
  invoke?(config: PartConfig, place: InvokeLocation): PartConfig | undefined;
}

/**
 * Creates a machine from a transformed config, without changing the original. Functions, implementations and ids are
 * preserved, including generated actor ids. Throws XState's error if the new config is invalid.
 */
export const rebuildMachine = (machine: AnyStateMachine, transform: MachineTransform): AnyStateMachine => {
  const config = new Rebuilding(machine.id, transform).state(machine.config as PartConfig, []);
  return new (machineClassOf(machine))(config, machine.implementations);
};

const listOf = (value: unknown): readonly unknown[] =>
  value === undefined ? [] : Array.isArray(value) ? value : [value];
const isSame = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((item, at) => item === b[at]);

type PartialLocation = Omit<TransitionLocation, 'ref'>;

class Rebuilding {
  readonly #machine: string;
  readonly #transform: MachineTransform;
  #routes = 0;

  constructor(machine: string, transform: MachineTransform) {
    this.#machine = machine;
    this.#transform = transform;
  }

  state(written: PartConfig, path: readonly string[]): PartConfig {
    const id = (written.id as string | undefined) || [this.#machine, ...path].join('.');
    const config = this.#transform.state?.(written, id) ?? written;
    const parts: Record<string, unknown> = {
      ...this.#actions(config, id, 'entry'),
      ...this.#actions(config, id, 'exit'),
      on: this.#on(config.on as PartConfig | undefined, id),
      onDone: this.#transitions(config.onDone, `xstate.done.state.${id}`, { state: id, kind: 'stateDone', event: '' }),
      invoke: this.#invokes(config.invoke, id),
      after: this.#after(config.after as PartConfig | undefined, id),
      always: this.#transitions(config.always, 'always', { state: id, kind: 'always', event: '' }),
      route: this.#route(config.route, config.id, id, path),
      states: this.#states(config.states as PartConfig | undefined, path),
    };
    return changed(config, parts);
  }

  #states(states: PartConfig | undefined, path: readonly string[]): PartConfig | undefined {
    if (!states) return undefined;
    const entries = Object.entries(states).map(([key, state]) => [
      key,
      this.state(state as PartConfig, [...path, key]),
    ]);
    return Object.fromEntries(entries);
  }

  #actions(config: PartConfig, state: string, of: 'entry' | 'exit'): PartConfig {
    const written = listOf(config[of]);
    const actions = this.#transform.actions?.(written, { state, of }) ?? written;
    return isSame(actions, written) ? {} : { [of]: actions };
  }

  #on(on: PartConfig | undefined, state: string): PartConfig | undefined {
    if (!on) return undefined;
    const kept = Object.entries(on).map(
      ([event, candidates]) => [event, this.#transitions(candidates, event, { state, kind: 'event', event })] as const,
    );
    return Object.fromEntries(kept.filter(([, candidates]) => !isEmpty(candidates)));
  }

  #after(after: PartConfig | undefined, state: string): PartConfig | undefined {
    if (!after) return undefined;
    const kept: Record<string, unknown> = {};
    for (const [delay, candidates] of Object.entries(after)) {
      const event = `xstate.after.${Number.isNaN(Number(delay)) ? delay : Number(delay)}.${state}`;
      const transitions = this.#transitions(candidates, event, { state, kind: 'after', event: delay });
      if (isEmpty(transitions)) continue;
      const key = String(this.#transform.delay?.(delay, state) ?? delay);
      kept[key] = key in kept ? [...listOf(kept[key]), ...listOf(transitions)] : transitions;
    }
    return kept;
  }

  #invokes(invoke: unknown, state: string): unknown {
    const written = listOf(invoke) as readonly PartConfig[];
    const kept: PartConfig[] = [];
    for (const [index, each] of written.entries()) {
      const id = (each.id as string | undefined) ?? `${index}.${state}`;
      const actor = this.#transform.invoke ? this.#transform.invoke(each, { state, id, index }) : each;
      if (actor === undefined) continue;
      const parts = {
        onDone: this.#transitions(actor.onDone, `xstate.done.actor.${id}`, { state, kind: 'actorDone', event: id }),
        onError: this.#transitions(actor.onError, `xstate.error.actor.${id}`, { state, kind: 'actorError', event: id }),
        onSnapshot: this.#transitions(actor.onSnapshot, `xstate.snapshot.${id}`, {
          state,
          kind: 'actorSnapshot',
          event: id,
        }),
      };
      // XState derives default ids from the index, so pin the id if an earlier invocation was dropped.
      kept.push(changed(kept.length === index ? actor : { ...actor, id }, parts));
    }
    return isSame(kept, written) ? invoke : kept;
  }

  #route(route: unknown, hasId: unknown, state: string, path: readonly string[]): unknown {
    if (!route || !hasId || path.length === 0 || !this.#transform.transition) return route;
    const ref = `${this.#machine}#xstate.route[${this.#routes++}]`;
    return this.#transform.transition(route as TransitionConfig, { ref, state, kind: 'route', event: '' });
  }

  /** Transforms the candidates for one event. Returns an empty list if all are dropped. */
  #transitions(candidates: unknown, event: string, place: PartialLocation): unknown {
    const { transition } = this.#transform;
    // An empty value means no transition, except under `on`, where it forbids the event.
    if (!transition || (place.kind !== 'event' && !candidates)) return candidates;
    const written = Array.isArray(candidates) ? candidates : [candidates];
    const kept: unknown[] = [];
    for (const [index, each] of written.entries()) {
      const config = (typeof each === 'object' ? each : { target: each }) as TransitionConfig;
      const made = transition(config, { ...place, ref: `${place.state}#${event}[${index}]` });
      if (made !== undefined) kept.push(made === config ? each : made);
    }
    return isSame(kept, written) ? candidates : kept;
  }
}

const isEmpty = (value: unknown): boolean => Array.isArray(value) && value.length === 0;

/** Merges `parts` into `config`, and removes the empty ones. */
function changed(config: PartConfig, parts: Readonly<Record<string, unknown>>): PartConfig {
  const made: Record<string, unknown> = { ...config, ...parts };
  for (const key of Object.keys(parts)) if (made[key] === undefined || isEmpty(made[key])) delete made[key];
  return made;
}
