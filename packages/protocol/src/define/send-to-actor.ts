import { type Address, assert, type Message } from '@synod/statechart/internal';
import type { ActionFunction, EventObject, MachineContext } from 'xstate';
import * as xstate from 'xstate';
import { parseAddress } from './address.ts';
import type { Received } from './envelope.ts';

interface Arguments<TContext, TEvent extends EventObject> {
  readonly context: TContext;
  /** The event, with its sender if it came from another actor. */
  readonly event: Received<TEvent>;
}

type Expression<T, TContext, TEvent extends EventObject> = T | ((args: Arguments<TContext, TEvent>) => T);

/**
 * An action that sends a message to another actor of the system, on this or another node:
 * `sendToActor('stock@b', { type: 'Reserve' })`.
 * Both arguments may be functions of context and event; `({ event }) => senderOf(event)` answers.
 * The message leaves after the step, and, with `persist`, once the step is stored.
 */
export function sendToActor<
  TContext extends MachineContext,
  TExpressionEvent extends EventObject,
  TEvent extends EventObject,
  M extends Message,
>(
  to: Expression<Address | readonly Address[] | undefined, TContext, TExpressionEvent>,
  message: Expression<M, TContext, TExpressionEvent>,
): ActionFunction<TContext, TExpressionEvent, TEvent, undefined, never, never, never, never, never> {
  // Plain XState emits it as well, so that a test sees it with `actor.on('send', …)`.
  const action = xstate.emit((given: unknown) => {
    const args = given as Arguments<TContext, TExpressionEvent>;
    const receiver = typeof to === 'function' ? to(args) : to;
    assert(
      receiver,
      `sendToActor: "${args.event.type}" did not come from another actor, and there is no other address`,
    );
    if (typeof receiver === 'string' && !receiver.includes('@')) parseAddress(receiver);
    return { type: 'send', to: receiver, message: typeof message === 'function' ? message(args) : message };
  });
  // The runtime inspects these functions to choose an engine.
  Object.assign(action, { expressions: [to, message] });
  return action as unknown as ReturnType<typeof sendToActor<TContext, TExpressionEvent, TEvent, M>>;
}
