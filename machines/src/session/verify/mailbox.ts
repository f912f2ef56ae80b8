import { defineProtocol, type Protocol, rulesFor } from '@synod/protocol';
import type { ReceiverContext, SessionDelivery } from '@synod/protocol/internal/session';
import { createMachine } from 'xstate';

// The host of a receiver has mailboxes, from which the credits follow. Here it has one, and a message has one byte.
// With the input `isSlow`, a message waits there until the request `take`. Otherwise it is taken at once.

/** The actor that gets all messages. */
export const ACTOR = 'app@b';

/** The credit of an actor whose mailbox is empty. */
export const FULL_CREDIT = 2;

/** Lets the actor take a message, if one waits. */
export const take = { type: 'take' };

export interface Mailbox {
  readonly isSlow: boolean;
  /** The bytes in the mailbox. */
  readonly waiting: number;
}

const { act } = rulesFor<{
  context: Mailbox;
  event: { type: string };
  input: unknown;
  message: never;
  emitted: never;
}>();

const stated = (waiting: number) => ({
  type: 'session.credit',
  credits: waiting > 0 ? { [ACTOR]: { bytes: FULL_CREDIT - waiting, awaits: [] } } : {},
});

interface Deliver {
  rule(context: unknown, event: unknown): { change?: Partial<ReceiverContext>; emit?: SessionDelivery };
}

/** Adds the mailbox to a receiver, and states the credits whenever a message enters or leaves it. */
export function withMailbox(protocol: Protocol): Protocol {
  const { config, implementations } = protocol.machine;
  const { rule } = implementations.actions.deliver as unknown as Deliver;
  const deliver = act((mailbox, event) => {
    const effects = rule(mailbox, event);
    if (!effects.emit) return effects as never;
    const waiting = mailbox.isSlow ? mailbox.waiting + effects.emit.last - effects.emit.first + 1 : 0;
    return { ...effects, change: { ...effects.change, waiting }, raise: stated(waiting) } as never;
  });
  const takeOne = act(({ waiting }) =>
    waiting > 0 ? { change: { waiting: waiting - 1 }, raise: stated(waiting - 1) } : {},
  );
  const context = (given: { input: Partial<Mailbox> }) => ({
    ...config.context(given),
    isSlow: given.input.isSlow === true,
    waiting: 0,
  });
  const machine = createMachine(
    { ...config, context, on: { ...config.on, take: { actions: 'takeOne' } } } as never,
    { ...implementations, actions: { ...implementations.actions, deliver, takeOne } } as never,
  );
  return defineProtocol({ ...protocol, machine } as never);
}
