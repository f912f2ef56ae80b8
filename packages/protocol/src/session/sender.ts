import { type Address, rulesFor } from '@synod/statechart/internal';
import { setup } from 'xstate';
import type { Received } from '../define/envelope.ts';
import { defineProtocol, type HostInput } from '../define/protocol.ts';
import * as messages from './messages.ts';

/** A sender that waits probes after this many milliseconds, and then less often, down to the second interval. */
const FIRST_PROBE_MS = 200;
const LAST_PROBE_MS = 1_000;

/** The state of the sending end. Invariant: acked ≤ offered, and sent ≤ offered. */
export interface SenderContext {
  readonly peer: Address;
  readonly timeoutMs: number;
  /** Names the last Open. No value is used twice, also across restarts. */
  readonly attempt: number;
  readonly ticket: number;
  /** The last message that the host has handed over. */
  readonly offered: number;
  /** The last message that has left in this round. */
  readonly sent: number;
  /** The last message that is known to be delivered. */
  readonly acked: number;
  /** The last message for which the receiver has room. */
  readonly limit: number;
  /** How many messages may be on their way. A loss halves it, because a full queue may be the cause. */
  readonly window: number;
  readonly maxWindow: number;
  readonly round: number;
  /** For how long the receiver has neither confirmed a message nor said that it lacks room. */
  readonly stalledMs: number;
  /** The host lets the senders of an actor wait while more than its credit is unconfirmed. Empty while closed. */
  readonly credits: messages.Credits;
  /** The edition of `credits`. */
  readonly edition: number;
}

export interface SenderInput extends HostInput<Pick<SenderContext, 'attempt'>> {
  readonly peer: Address;
  /** The session ends when it has been stalled for this long. */
  readonly timeoutMs: number;
  readonly window: number;
  /** Without a disk: a random number from which the attempts count. */
  readonly origin?: number;
}

/**
 * The host's requests: to send `count` more messages, to ask for an Ack now, to be patient because the Acks may be
 * behind the peer's own messages, and to end the session.
 */
export type SenderRequest =
  | { readonly type: 'session.send'; readonly count: number }
  | { readonly type: 'session.probe' }
  | { readonly type: 'session.extend' }
  | { readonly type: 'session.end' };

/** Emitted when a session ends. The messages after `acked` may or may not have been delivered. */
export interface SessionEnded {
  readonly type: 'ended';
  readonly by: 'host' | 'receiver' | 'timeout';
}

export const senderRules = rulesFor<{
  context: SenderContext;
  event: Received<messages.ToSender> | SenderRequest;
  input: SenderInput;
  message: messages.ToReceiver;
  emitted: SessionEnded;
}>();
const { types, guard, act, delay } = senderRules;

const pauseOf = ({ stalledMs }: SenderContext) => Math.min(Math.max(stalledMs, FIRST_PROBE_MS), LAST_PROBE_MS);

const guards = {
  answersAttempt: guard('session.Accept', ({ attempt }, accept) => accept.attempt === attempt),
  isOfSession: guard(['session.Ack', 'session.Reset'], ({ ticket }, message) => message.ticket === ticket),
  awaitsNothing: guard(({ acked, offered, credits }) => acked === offered && Object.keys(credits).length === 0),
  knowsOfLag: guard(({ credits }) => Object.keys(credits).length > 0),
  hasWaitedEnough: guard((sender) => sender.stalledMs + pauseOf(sender) >= sender.timeoutMs),
};

const actions = {
  begin: act(({ attempt, maxWindow }) => ({
    change: { attempt: attempt + 1, offered: 0, sent: 0, acked: 0, round: 0, stalledMs: 0, window: maxWindow },
  })),
  offer: act('session.send', ({ offered }, { count }) => ({ change: { offered: offered + count } })),
  sendOpen: act(({ peer, attempt }) => ({ send: { to: peer, message: { type: 'session.Open', attempt } } })),
  takeTicket: act('session.Accept', (_, { ticket, limit }) => ({ change: { ticket, limit, stalledMs: 0 } })),
  transmit: act(({ peer, ticket, round, offered, sent, acked, limit, window }) => {
    const last = Math.min(offered, limit, acked + window);
    if (last <= sent) return {};
    const message = { type: 'session.Data', ticket, round, first: sent + 1, last } as const;
    return { change: { sent: last }, send: { to: peer, message } };
  }),
  confirm: act('session.Ack', (sender, { received, limit }) => {
    const acked = Math.min(Math.max(sender.acked, received), sender.offered);
    return {
      change: {
        acked,
        sent: Math.max(sender.sent, acked),
        limit: Math.max(sender.limit, limit),
        window: Math.min(sender.maxWindow, sender.window + Math.ceil((acked - sender.acked) / 4)),
        stalledMs: acked > sender.acked || limit === acked || acked === sender.offered ? 0 : sender.stalledMs,
      },
    };
  }),
  takeCredits: act('session.Ack', (sender, { edition = 0, credits = {} }) =>
    edition > sender.edition ? { change: { edition, credits } } : {},
  ),
  forgetCredits: act(() => ({ change: { edition: 0, credits: {} } })),
  // Each round is repeated only once, however many Acks report its gap.
  goBack: act('session.Ack', ({ round, sent, acked }, { gapIn }) =>
    gapIn === round && sent > acked
      ? { change: { round: round + 1, sent: acked, window: Math.ceil((sent - acked) / 2) } }
      : {},
  ),
  sendProbe: act(({ peer, ticket, round, sent }) => ({
    send: { to: peer, message: { type: 'session.Probe', ticket, round, sent } },
  })),
  // Pauses are added up and not read from a clock, so that a process that was stopped does not blame its peer.
  wait: act((sender) => ({ change: { stalledMs: sender.stalledMs + pauseOf(sender) } })),
  // A window of one means that the same message is lost again and again, which patience does not cure.
  extend: act(({ window }) => (window > 1 ? { change: { stalledMs: 0 } } : {})),
  sendClose: act(({ peer, ticket }) => ({ send: { to: peer, message: { type: 'session.Close', ticket } } })),
  tellEnded: act(() => ({ emit: { type: 'ended', by: 'host' } })),
  tellTimedOut: act(() => ({ emit: { type: 'ended', by: 'timeout' } })),
  tellReset: act('session.Reset', ({ acked, offered }, { received }) => ({
    change: { acked: Math.min(Math.max(acked, received), offered) },
    emit: { type: 'ended', by: 'receiver' },
  })),
};

const machine = setup({ types, guards, actions, delays: { pause: delay(pauseOf) } }).createMachine({
  id: 'sender',
  context: ({ input: { peer, timeoutMs, window, origin = 0, recovered } }) => ({
    peer,
    timeoutMs,
    attempt: recovered?.attempt ?? origin,
    ticket: 0,
    offered: 0,
    sent: 0,
    acked: 0,
    limit: 0,
    window,
    maxWindow: window,
    round: 0,
    stalledMs: 0,
    credits: {},
    edition: 0,
  }),
  initial: 'closed',
  states: {
    closed: {
      on: {
        'session.send': { target: 'opening', actions: ['begin', 'offer'], description: 'A message needs a session' },
      },
    },
    opening: {
      entry: 'sendOpen',
      after: {
        pause: [
          { guard: 'hasWaitedEnough', target: 'closed', actions: 'tellTimedOut' },
          { target: 'opening', reenter: true, actions: 'wait', description: 'Ask again' },
        ],
      },
      on: {
        'session.send': { actions: 'offer' },
        'session.Accept': {
          guard: 'answersAttempt',
          target: 'open',
          actions: ['takeTicket', 'transmit'],
          description: 'Only the process that has issued the ticket accepts it',
        },
        'session.end': { target: 'closed', actions: 'tellEnded' },
      },
    },
    open: {
      exit: 'forgetCredits',
      on: {
        'session.Ack': { guard: 'isOfSession', actions: ['confirm', 'takeCredits', 'goBack', 'transmit'] },
        'session.Reset': { guard: 'isOfSession', target: 'closed', actions: 'tellReset' },
        'session.probe': { actions: 'sendProbe' },
        'session.extend': { actions: 'extend' },
        'session.end': { target: 'closed', actions: ['sendClose', 'tellEnded'] },
      },
      initial: 'waiting',
      states: {
        waiting: {
          always: { guard: 'awaitsNothing', target: 'idle' },
          after: {
            pause: [
              { guard: 'hasWaitedEnough', target: '#sender.closed', actions: ['sendClose', 'tellTimedOut'] },
              {
                target: 'waiting',
                reenter: true,
                actions: ['wait', 'sendProbe'],
                description:
                  'Ask what has arrived, and for credit. The messages may only be slow, so do not repeat them yet',
              },
            ],
          },
          on: { 'session.send': { actions: ['offer', 'transmit'] } },
        },
        idle: {
          always: { guard: 'knowsOfLag', target: 'waiting' },
          on: { 'session.send': { target: 'waiting', actions: ['offer', 'transmit'] } },
        },
      },
    },
  },
});

/** The sending end of a session. */
export const sender = defineProtocol({
  name: 'session-sender',
  machine,
  messages: { 'session.Accept': messages.accept, 'session.Ack': messages.ack, 'session.Reset': messages.reset },
  durable: ['attempt'],
  channels: 'lossy',
  view: { facts: { ticket: 'ticket', offered: 'offered', sent: 'sent', confirmed: 'acked' } },
});
