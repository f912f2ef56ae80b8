import { type Address, AssertionError, type Message, type Self } from '@synod/statechart/internal';
import type { ActionFunction, EventObject, MachineContext } from 'xstate';
import * as xstate from 'xstate';
import { invalidAddress } from './address.ts';
import type { MessageFor } from './typed-address.ts';

interface Arguments<TContext, TEvent extends EventObject> {
  readonly context: TContext;
  readonly event: TEvent;
  readonly self: Self;
}

type Expression<T, TContext, TEvent extends EventObject> = T | ((args: Arguments<TContext, TEvent>) => T);

type Receivers = Address | readonly Address[] | undefined;

/** Refuses what is neither an address nor a list. A list loses its invalid addresses when it is sent. */
function checkedReceivers(to: Receivers, { type }: EventObject): Receivers {
  if (typeof to === 'string' && !to.includes('@')) throw invalidAddress(to);
  if (to) return to;
  throw new AssertionError(
    `sendToActor has no address on "${type}"; to answer, use senderOf(event), which is set if the event came from another actor`,
  );
}

/**
 * An action that sends a message to another actor of the system, on this or another node:
 * `sendToActor('stock@b', { type: 'Reserve' })`.
 * Both arguments may be functions of context and event; `({ event }) => senderOf(event)` answers.
 * With an `AddressOf`, TypeScript checks the message against the receiver's events.
 * The message leaves after the step, and, with `persist`, once the step is stored.
 */
export function sendToActor<
  TContext extends MachineContext,
  TExpressionEvent extends EventObject,
  TEvent extends EventObject,
  M extends Message,
  TTo extends Receivers = Address,
>(
  to: Expression<TTo, TContext, TExpressionEvent>,
  message: [MessageFor<TTo>] extends [never]
    ? Expression<M, TContext, TExpressionEvent>
    : Expression<MessageFor<TTo>, TContext, TExpressionEvent>,
): ActionFunction<TContext, TExpressionEvent, TEvent, undefined, never, never, never, never, never> {
  // Plain XState emits it as well, so that a test sees it with `actor.on('send', …)`.
  const action = xstate.emit((given: unknown) => {
    const args = given as Arguments<TContext, TExpressionEvent>;
    return {
      type: 'send',
      to: checkedReceivers((typeof to === 'function' ? to(args) : to) as Receivers, args.event),
      message: typeof message === 'function' ? (message as (args: unknown) => unknown)(args) : message,
    };
  });
  // The runtime inspects these functions to choose an engine.
  Object.assign(action, { expressions: [to, message] });
  return action as unknown as ReturnType<typeof sendToActor<TContext, TExpressionEvent, TEvent, M>>;
}
