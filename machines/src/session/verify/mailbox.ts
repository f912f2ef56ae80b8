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

const holding = (waiting: number) => ({ change: { waiting }, raise: stated(waiting) });

interface Deliver {
  rule(context: unknown, event: unknown): { change?: Partial<ReceiverContext>; emit?: SessionDelivery };
}

/** Adds the mailbox to a receiver. Its rule `deliver` then moves messages in and out, and states the credits. */
export function withMailbox(protocol: Protocol): Protocol {
  const { config, implementations } = protocol.machine;
  const { rule } = implementations.actions.deliver as unknown as Deliver;
  const deliver = act((mailbox, event) => {
    if (event.type === take.type) return (mailbox.waiting > 0 ? holding(mailbox.waiting - 1) : {}) as never;
    const effects = rule(mailbox, event);
    if (!effects.emit) return effects as never;
    const waiting = mailbox.isSlow ? mailbox.waiting + effects.emit.last - effects.emit.first + 1 : 0;
    return { ...effects, change: { ...effects.change, waiting }, raise: stated(waiting) } as never;
  });
  const context = (given: { input: Partial<Mailbox> }) => ({
    ...config.context(given),
    isSlow: given.input.isSlow === true,
    waiting: 0,
  });
  const machine = createMachine(
    { ...config, context, on: { ...config.on, take: { actions: 'deliver' } } } as never,
    { ...implementations, actions: { ...implementations.actions, deliver } } as never,
  );
  return defineProtocol({ ...protocol, machine } as never);
}
