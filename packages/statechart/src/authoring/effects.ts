import type { EventObject } from 'xstate';
import { assert } from '../base/assert.ts';
import type { Address, Message } from './message.ts';

/**
 * The event that a machine emits to send a message.
 * A pure step returns it as data, and plain XState can handle it with `actor.on('send', …)`.
 */
export interface SendEvent<M extends Message = Message> {
  readonly type: 'send';
  readonly to: Address | readonly Address[];
  readonly message: M;
  readonly early?: true;
}

/** An effect that a step requests from the runtime. Effects are listed in the order of the chart's actions. */
export type Effect =
  | {
      readonly kind: 'send';
      readonly to: readonly Address[];
      readonly message: Message;
      readonly early?: true;
      /**
       * The original `send` event, set only if it lacks an address or a message. In a protocol that is a bug, but an
       * app may emit an unrelated event named `send`.
       */
      readonly unfit?: EventObject;
    }
  | { readonly kind: 'emit'; readonly event: EventObject }
  | { readonly kind: 'setTimer'; readonly id: string; readonly delayMs: number; readonly event: EventObject }
  | { readonly kind: 'cancelTimer'; readonly id: string };

const hasNode = (to: unknown): boolean => typeof to === 'string' && to.includes('@');

/** Converts an emitted event to an effect. */
export function toEmitEffect(event: EventObject): Effect {
  if (event.type !== 'send' || !('to' in event)) return { kind: 'emit', event };
  const { to: given, message, early } = event as SendEvent;
  const to = typeof given === 'string' ? [given] : given;
  const fits = typeof message?.type === 'string' && Array.isArray(to) && to.every(hasNode);
  if (!fits) return { kind: 'send', to, message, unfit: event };
  return early ? { kind: 'send', to, message, early } : { kind: 'send', to, message };
}

/** The resolved params of a `raise`. */
export interface RaiseParams {
  readonly event: EventObject;
  readonly id?: string | undefined;
  readonly delay?: unknown;
}

/**
 * Returns the timer of a delayed `raise`. A protocol's timer needs an id and a valid delay.
 * An app's timer without an id gets an empty one.
 */
export function timerEffectOf(
  machineId: string,
  { event, id, delay }: RaiseParams,
  isApp: boolean,
): Effect | undefined {
  if (isApp && typeof delay === 'number')
    return { kind: 'setTimer', id: id ?? '', delayMs: Math.max(0, delay || 0), event };
  if (isApp || delay === undefined) return undefined;
  assert(id !== undefined, `${machineId}: a delayed raise of "${event.type}" needs an id`);
  const isDelay = typeof delay === 'number' && delay >= 0 && Number.isFinite(delay);
  assert(isDelay, `${machineId}: the delay of timer "${id}" is ${delay}, not milliseconds`);
  return { kind: 'setTimer', id, delayMs: delay, event };
}
