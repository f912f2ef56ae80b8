import { type Address, rulesFor } from '@synod/statechart/internal';
import { setup } from 'xstate';
import type { Received } from '../define/envelope.ts';
import { defineProtocol, type HostInput } from '../define/protocol.ts';
import * as messages from './messages.ts';

/** An Ack waits for this many milliseconds, so that it covers many messages. */
const ACK_MS = 20;

/** The state of the receiving end. Invariant: ticket ≤ issued, and acked ≤ received ≤ limit. */
export interface ReceiverContext {
  readonly peer: Address;
  readonly window: number;
  /** The last ticket that was issued. No value is used twice, also across restarts. */
  readonly issued: number;
  /** The ticket of the current or the last session. Lower ones are void. */
  readonly ticket: number;
  /** The last message that was delivered. */
  readonly received: number;
  /** The value of `received` in the last Ack. */
  readonly acked: number;
  /** The last message for which there is room. */
  readonly limit: number;
  /** The last round whose gap was reported without a Probe, or -1. */
  readonly reported: number;
  /** Whether the host lacks room for any message. Invariant: the limit is then `received`. */
  readonly isFull: boolean;
  /** Invariant: no Ack leaves before these count the messages up to `received`. */
  readonly credits: messages.Credits;
  /** Counts the changes of `credits`. */
  readonly edition: number;
}

export interface ReceiverInput extends HostInput<Pick<ReceiverContext, 'issued'>> {
  readonly peer: Address;
  /** How many messages the sender may be ahead. */
  readonly window: number;
  /** Without a disk: a random number from which the tickets count. */
  readonly origin?: number;
}

/**
 * The host's requests: it states the credits, it lacks room, it has room again, and to end the session. The host states
 * the credits after each delivery, and when an actor has caught up.
 */
export type ReceiverRequest =
  | { readonly type: 'session.credit'; readonly credits: messages.Credits }
  | { readonly type: 'session.pause' }
  | { readonly type: 'session.resume' }
  | { readonly type: 'session.end' };

/** Tells the host to deliver the messages `first` to `last`. */
export interface SessionDelivery {
  readonly type: 'deliver';
  readonly first: number;
  readonly last: number;
}

export const receiverRules = rulesFor<{
  context: ReceiverContext;
  event: Received<messages.ToReceiver> | ReceiverRequest;
  input: ReceiverInput;
  message: messages.ToSender;
  emitted: SessionDelivery;
}>();
const { types, guard, act } = receiverRules;

const TICKETED = ['session.Data', 'session.Probe', 'session.Close'] as const;

function acknowledge(receiver: ReceiverContext, gapIn?: number) {
  const { peer, ticket, received, window, isFull, edition, credits } = receiver;
  const limit = isFull ? received : received + window;
  // A message that is sent again while the host lacks room would be turned away again.
  const gap = gapIn !== undefined && !isFull && { gapIn };
  const message = {
    type: 'session.Ack',
    ticket,
    received,
    limit,
    ...gap,
    ...(edition > 0 && { edition, credits }),
  } as const;
  return { change: { acked: received, limit }, send: { to: peer, message } };
}

const guards = {
  isOfSession: guard(TICKETED, ({ ticket }, message) => message.ticket === ticket),
  hasNewTicket: guard(TICKETED, ({ ticket, issued }, message) => message.ticket > ticket && message.ticket <= issued),
  followsGap: guard(
    'session.Data',
    ({ ticket, received }, data) => data.ticket === ticket && data.first > received + 1,
  ),
  owesAck: guard(({ acked, received }) => acked < received),
  owesNoAck: guard(({ acked, received }) => acked === received),
  owesAckNow: guard(
    'session.credit',
    ({ acked, received, window, credits }, next) =>
      received - acked > window / 4 || Object.keys(credits).some((actor) => !(actor in next.credits)),
  ),
};

const actions = {
  // The current session goes on until the ticket is used, because this Open may be an old copy.
  issueTicket: act('session.Open', ({ issued, window }, { attempt }) => ({
    change: { issued: issued + 1 },
    reply: { type: 'session.Accept', attempt, ticket: issued + 1, limit: window },
  })),
  begin: act(TICKETED, ({ window, isFull }, message) => ({
    change: { ticket: message.ticket, received: 0, acked: 0, limit: isFull ? 0 : window, reported: -1 },
    raise: message,
  })),
  deliver: act('session.Data', ({ received, limit }, data) => {
    const last = Math.min(data.last, limit);
    return last > received ? { change: { received: last }, emit: { type: 'deliver', first: received + 1, last } } : {};
  }),
  reportGap: act('session.Data', (receiver, { round }) => {
    if (round <= receiver.reported) return {};
    const { change, send } = acknowledge(receiver, round);
    return { change: { ...change, reported: round }, send };
  }),
  answerProbe: act('session.Probe', (receiver, { round, sent }) =>
    acknowledge(receiver, sent > receiver.received ? round : undefined),
  ),
  sendAck: act((receiver) => acknowledge(receiver)),
  refuse: act(['session.Data', 'session.Probe'], (receiver, message) => ({
    reply: {
      type: 'session.Reset',
      ticket: message.ticket,
      received: message.ticket === receiver.ticket ? receiver.received : 0,
      refused: message.type === 'session.Data' ? message.first : message.sent + 1,
    },
  })),
  sendReset: act(({ peer, ticket, received }) => ({
    send: { to: peer, message: { type: 'session.Reset', ticket, received } },
  })),
  noteCredits: act('session.credit', ({ credits, edition }, next) =>
    Object.keys({ ...credits, ...next.credits }).length === 0
      ? {}
      : { change: { credits: next.credits, edition: edition + 1 } },
  ),
  pause: act(({ received }) => ({ change: { isFull: true, limit: received } })),
  resume: act(() => ({ change: { isFull: false } })),
};

const begin = {
  guard: 'hasNewTicket',
  target: '.open',
  actions: 'begin',
  description: 'The first use of a ticket begins its session',
} as const;

const machine = setup({ types, guards, actions }).createMachine({
  id: 'receiver',
  context: ({ input: { peer, window, origin = 0, recovered } }) => {
    const issued = recovered?.issued ?? origin;
    const room = { limit: 0, isFull: false, credits: {}, edition: 0 };
    return { peer, window, issued, ticket: issued, received: 0, acked: 0, reported: -1, ...room };
  },
  on: {
    'session.Open': { actions: 'issueTicket' },
    'session.Data': [begin, { actions: 'refuse' }],
    'session.Probe': [begin, { actions: 'refuse' }],
    'session.Close': begin,
    'session.credit': { actions: 'noteCredits' },
    'session.pause': { actions: 'pause' },
    'session.resume': { actions: 'resume' },
  },
  initial: 'closed',
  states: {
    closed: {},
    open: {
      on: {
        'session.Data': [
          { guard: 'followsGap', actions: 'reportGap', description: 'Deliver nothing that follows a gap' },
          { guard: 'isOfSession', actions: 'deliver', description: 'Deliver the messages that are new' },
        ],
        'session.Probe': { guard: 'isOfSession', actions: 'answerProbe' },
        'session.Close': { guard: 'isOfSession', target: 'closed' },
        'session.credit': {
          guard: 'owesAckNow',
          actions: ['noteCredits', 'sendAck'],
          description: 'Much is unconfirmed, or an actor has caught up, so the sender may be waiting',
        },
        'session.resume': { actions: ['resume', 'sendAck'] },
        'session.end': { target: 'closed', actions: 'sendReset' },
      },
      initial: 'idle',
      states: {
        idle: { always: { guard: 'owesAck', target: 'owing' } },
        owing: {
          always: { guard: 'owesNoAck', target: 'idle' },
          after: { [ACK_MS]: { target: 'idle', actions: 'sendAck' } },
        },
      },
    },
  },
});

/** The receiving end of a session. */
export const receiver = defineProtocol({
  name: 'session-receiver',
  machine,
  messages: {
    'session.Open': messages.open,
    'session.Data': messages.data,
    'session.Probe': messages.probe,
    'session.Close': messages.close,
  },
  durable: ['issued'],
  channels: 'lossy',
  view: { facts: { ticket: 'ticket', delivered: 'received' } },
});
