import type { EventObject, MachineContext } from 'xstate';
import { assert } from '../base/assert.ts';
import { enqueueActions } from '../base/xstate.ts';
import type { SendEvent } from './effects.ts';
import type { Address, Message } from './message.ts';
import { senderOf } from './sender.ts';

// Defines a protocol's guards and actions as rules, each bound to the event types that it handles.

/** The types that the rules of a machine use. */
export interface RuleTypes {
  readonly context: MachineContext;
  readonly event: EventObject;
  readonly input: unknown;
  /** The messages that the machine sends. */
  readonly message: Message;
  /** The events that the machine emits to the app. */
  readonly emitted: EventObject;
}

type OneOrMore<T> = T | readonly T[];

/** An outgoing message. */
interface Sent<M extends Message> {
  readonly to: OneOrMore<Address>;
  readonly message: M;
  /**
   * Sends the message immediately, without waiting until this and all earlier steps are durable.
   * Use it only if the message stays valid when the sender crashes and loses these steps.
   */
  readonly early?: true;
}

/** The effects of an action. They are executed in this order. */
export interface Effects<V extends RuleTypes> {
  /** Changed fields of the context. */
  readonly change?: Partial<V['context']>;
  /** A message to the sender of the event. */
  readonly reply?: V['message'];
  readonly send?: OneOrMore<Sent<V['message']>>;
  readonly emit?: OneOrMore<V['emitted']>;
  /** Ids of timers to cancel. */
  readonly cancel?: OneOrMore<string>;
  /** Timers to set. When one fires, the machine receives its event. */
  readonly set?: OneOrMore<{ readonly id: string; readonly delayMs: number; readonly event: V['event'] | Untimed<V> }>;
  /** An event that the machine processes next, within the same step. */
  readonly raise?: V['event'];
}

/** The event of a timer, without `at`, which the runtime adds when the timer fires. */
type Untimed<V extends RuleTypes> = V['event'] extends infer E ? (E extends unknown ? Omit<E, 'at'> : never) : never;

type Type<V extends RuleTypes> = V['event']['type'];
type About<V extends RuleTypes, T extends Type<V>> = Extract<V['event'], { readonly type: T }>;

type Emitted<V extends RuleTypes> = SendEvent<V['message']> | V['emitted'];
type Guard<V extends RuleTypes> = (args: { readonly context: V['context']; readonly event: V['event'] }) => boolean;
/** The XState action for a rule. It depends only on the types in `V`, so several machines can share it. */
type Action<V extends RuleTypes> = {
  (args: { readonly context: V['context']; readonly event: V['event'] }, params: undefined): void;
  /** XState infers the types of emitted events from this field. */
  readonly _out_TEmitted?: Emitted<V>;
};

/** The helpers that define the guards, actions and delays of a chart. */
export interface RuleSet<V extends RuleTypes> {
  /** For `setup({ types })`. */
  readonly types: {
    readonly context: V['context'];
    readonly events: V['event'];
    readonly input: V['input'];
    readonly emitted: Emitted<V>;
  };
  /** Defines a guard for the given event types, or for all events. */
  guard<T extends Type<V>>(
    about: OneOrMore<T>,
    holds: (context: V['context'], event: About<V, T>) => boolean,
  ): Guard<V>;
  guard(holds: (context: V['context'], event: V['event']) => boolean): Guard<V>;
  /** Defines an action for the given event types, or for all events. */
  act<T extends Type<V>>(
    about: OneOrMore<T>,
    rule: (context: V['context'], event: About<V, T>) => Effects<V>,
  ): Action<V>;
  act(rule: (context: V['context'], event: V['event']) => Effects<V>): Action<V>;
  /** Defines a delay in milliseconds for `after`. `event` is the event that entered the state. */
  delay(
    milliseconds: (context: V['context'], event: V['event']) => number,
  ): (args: { readonly context: V['context'] }) => number;
}

/** Binds a rule to its event types. For other events it throws, because the chart uses the rule in the wrong place. */
function bind(given: readonly unknown[]) {
  const rule = given.at(-1) as (context: unknown, event: EventObject) => unknown;
  if (given.length === 1) return rule;
  const about = ([] as unknown[]).concat(given[0]);
  return (context: unknown, event: EventObject) => {
    // Build the assertion message only on failure, because this check runs in every step.
    if (!about.includes(event.type))
      assert(false, `a rule about ${about.join(', ')} is named where "${event.type}" arrives`);
    return rule(context, event);
  };
}

const listOf = <T>(given: OneOrMore<T>): readonly T[] => (Array.isArray(given) ? given : [given as T]);

const sent = (to: OneOrMore<Address>, message: Message, early?: true): SendEvent =>
  early ? { type: 'send', to, message, early } : { type: 'send', to, message };

/** Executes effects: XState's `enqueue`, or a compiled machine. */
export interface EffectExecutor {
  assign(change: object): void;
  emit(event: EventObject): void;
  cancel(id: string): void;
  raise(event: EventObject, options?: { readonly id: string; readonly delay: number }): void;
}

/**
 * Applies a rule's effects. Keep this out of `act`: the test generator analyses that function's source, and would
 * invent a sender for every event if it read `from`.
 */
export function applyRuleEffects(enactor: EffectExecutor, about: EventObject, effects: Effects<RuleTypes>): void {
  const { change, reply, send, emit, cancel, set, raise } = effects;
  if (change) enactor.assign(change);
  if (reply) {
    const from = senderOf(about) ?? (about as { readonly from?: Address }).from;
    if (from === undefined) assert(false, `"${about.type}" is no message, so nobody waits for an answer`);
    enactor.emit(sent(from, reply));
  }
  if (send) for (const { to, message, early } of listOf(send)) enactor.emit(sent(to, message, early));
  if (emit) for (const told of listOf(emit)) enactor.emit(told);
  if (cancel) for (const id of listOf(cancel)) enactor.cancel(id);
  if (set) for (const { id, delayMs, event } of listOf(set)) enactor.raise(event, { id, delay: delayMs });
  if (raise) enactor.raise(raise);
}

/** The rule of an action, which a compiled machine calls directly. */
export type ActionRule = (context: unknown, event: EventObject) => Effects<RuleTypes>;

function act(...given: readonly unknown[]) {
  const rule = bind(given) as ActionRule;
  const action = enqueueActions(({ context, event, enqueue }) =>
    applyRuleEffects(enqueue as EffectExecutor, event, rule(context, event)),
  );
  return Object.assign(action, { rule });
}

function guard(...given: readonly unknown[]) {
  const holds = bind(given);
  return ({ context, event }: { readonly context: unknown; readonly event: EventObject }) => holds(context, event);
}

const delay =
  (milliseconds: (context: never, event: never) => number) =>
  ({ context, event }: { readonly context: never; readonly event: never }) =>
    milliseconds(context, event);

const RULES = { types: {}, guard, act, delay };

/** Returns the helpers to define the rules of a machine: `const { guard, act } = rulesFor<Raft>()`. */
export const rulesFor = <V extends RuleTypes>(): RuleSet<V> => RULES as unknown as RuleSet<V>;
