import type { EventObject } from 'xstate';
import { assert } from './assert.ts';
import type { Address, Message } from './message.ts';

/** What a machine emits to send a message, so that a pure step shows it as data and the same chart works in plain XState (`actor.on('send', …)`). */
export interface SendEvent<M extends Message = Message> {
  readonly type: 'send';
  readonly to: Address | readonly Address[];
  readonly message: M;
  readonly early?: true;
}

/** What one step asks of the host, in the order in which the chart asked for it. */
export type Effect =
  | {
      readonly kind: 'send';
      readonly to: readonly Address[];
      readonly message: Message;
      readonly early?: true;
      /** The emitted event, if it lacks an address or a message. That is a mistake in a protocol, but an app may have its own event `send`. */
      readonly unfit?: EventObject;
    }
  | { readonly kind: 'emit'; readonly event: EventObject }
  | { readonly kind: 'setTimer'; readonly id: string; readonly delayMs: number; readonly event: EventObject }
  | { readonly kind: 'cancelTimer'; readonly id: string };

const hasNode = (to: unknown): boolean => typeof to === 'string' && to.includes('@');

/** What an emitted event asks of the host. */
export function emitted(event: EventObject): Effect {
  if (event.type !== 'send' || !('to' in event)) return { kind: 'emit', event };
  const { to: given, message, early } = event as SendEvent;
  const to = typeof given === 'string' ? [given] : given;
  const fits = typeof message?.type === 'string' && Array.isArray(to) && to.every(hasNode);
  if (!fits) return { kind: 'send', to, message, unfit: event };
  return early ? { kind: 'send', to, message, early } : { kind: 'send', to, message };
}

/** The parameters of a `raise`, once they are computed. */
export interface Raised {
  readonly event: EventObject;
  readonly id?: string | undefined;
  readonly delay?: unknown;
}

/** The timer of a `raise`, if it is delayed. A protocol's timer must have an id and a length. For an app, the id is then empty. */
export function timerOf(machineId: string, { event, id, delay }: Raised, isApp: boolean): Effect | undefined {
  if (isApp && typeof delay === 'number')
    return { kind: 'setTimer', id: id ?? '', delayMs: Math.max(0, delay || 0), event };
  if (isApp || delay === undefined) return undefined;
  assert(id !== undefined, `${machineId}: a delayed raise of "${event.type}" needs an id`);
  const isDelay = typeof delay === 'number' && delay >= 0 && Number.isFinite(delay);
  assert(isDelay, `${machineId}: the delay of timer "${id}" is ${delay}, not milliseconds`);
  return { kind: 'setTimer', id, delayMs: delay, event };
}
