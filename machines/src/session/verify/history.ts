import { defineProtocol, type Protocol, rulesFor, upTo } from '@synod/protocol';
import {
  type ReceiverContext,
  receiver,
  type SenderContext,
  type SessionDelivery,
  sender,
} from '@synod/protocol/internal/session';
import { createMachine } from 'xstate';
import { withMailbox } from './mailbox.ts';

// The properties are about a whole run, which the charts do not remember. So the roles get a history variable. It
// survives crashes, and no rule reads it.

export interface History<TEntry> {
  readonly history: readonly TEntry[];
}

/** A message that the receiver's host has delivered. */
export interface Delivered {
  readonly ticket: number;
  readonly number: number;
}

interface Effects {
  readonly change?: { readonly ticket?: number };
  readonly emit?: SessionDelivery;
}

const { act } = rulesFor<{
  context: History<unknown>;
  event: { type: string };
  input: unknown;
  message: never;
  emitted: never;
}>();

/** Adds the field `history` to a protocol, to which each run of `action` appends its `entries`. */
function withHistory<TContext>(
  protocol: Protocol,
  action: string,
  entries: (before: TContext, effects: Effects) => readonly unknown[],
): Protocol {
  const { config, implementations } = protocol.machine;
  const { rule } = implementations.actions[action] as unknown as { rule(context: unknown, event: unknown): Effects };
  const recording = act((context, event) => {
    const effects = rule(context, event);
    const history = [...context.history, ...entries(context as TContext, effects)];
    return { ...effects, change: { ...effects.change, history } } as never;
  });
  const context = (given: { input: { recovered?: History<unknown> } }) => ({
    ...config.context(given),
    history: given.input.recovered?.history ?? [],
  });
  const actions = { ...implementations.actions, [action]: recording };
  const machine = createMachine({ ...config, context } as never, { ...implementations, actions } as never);
  return defineProtocol({ ...protocol, machine, durable: [...protocol.durable, 'history'] } as never);
}

/** The sender, with the tickets of all its sessions. */
export const watchedSender = (protocol: Protocol = sender): Protocol =>
  withHistory<SenderContext>(protocol, 'takeTicket', (_, { change }) => [change?.ticket]);

/** The receiver, with all its deliveries, and the part of its host that states the credits. */
export const watchedReceiver = (protocol: Protocol = receiver): Protocol =>
  withHistory<ReceiverContext>(withMailbox(protocol), 'deliver', ({ ticket }, { emit }): Delivered[] => {
    const { first = 1, last = 0 } = emit ?? {};
    return upTo(last - first + 1).map((nth) => ({ ticket, number: first + nth - 1 }));
  });
