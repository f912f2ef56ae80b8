import { defineSpecification, forgetting, type NodeView, type Property, replacing, upTo } from '@synod/protocol';
import { receiver, receiverRules, sender, senderRules } from '@synod/protocol/internal/session';
import { ends, RECEIVER, SENDER, send } from './cluster.ts';
import { watchedReceiver, watchedSender } from './history.ts';
import { lesson } from './lesson.ts';
import { take } from './mailbox.ts';
import { hasConfirmed, hasDueCredit, isSettled, properties } from './properties.ts';

const TWO = { default: 2, min: 2, max: 2 };

/** Requests that differ in `nth`, so that each occurs once. */
const sends = (count: number) => upTo(count).map((nth) => ({ to: SENDER, event: { ...send, nth } }) as const);

const delivery = (count: number): Property => ({
  name: 'Delivery',
  about: 'While both ends live, each message is confirmed in the end, however slow its actor is.',
  source: 'rule 4',
  kind: 'eventually',
  holds: (nodes) => hasConfirmed(nodes, count),
});

const creditReturns: Property = {
  name: 'Credit Returns',
  about: 'The sender gets the full credit back once the actor has taken its messages.',
  source: 'rule 6',
  kind: 'eventually',
  holds: (nodes) => hasDueCredit(nodes) && hasConfirmed(nodes, 2),
};

/** Timers fire only on a quiet network, and the receiver's comes first. */
const isTimerDue = (actor: string, nodes: readonly NodeView[], inFlight: readonly unknown[]) =>
  inFlight.length === 0 && (actor === RECEIVER || !JSON.stringify(nodes[1]?.value).includes('owing'));

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'session',
  title: 'Sessions',
  roles: { sender: watchedSender(), receiver: watchedReceiver() },
  properties,
  lesson,
  models: [
    {
      name: 'losses',
      about: 'Three messages cross a network that reorders, and loses two. All of them arrive.',
      nodes: TWO,
      configure: () => ({
        members: ends({ timeoutMs: 60_000, window: 2 }, true),
        requests: sends(3),
        properties: [...properties, delivery(3)],
        faults: { drops: 2 },
        timerMayFire: ({ actor }, nodes, { inFlight }) => isTimerDue(actor, nodes, inFlight),
      }),
      expected: [{ nodes: 2, distinct: 4_739, depth: 25 }],
    },
    {
      name: 'restarts',
      about: 'Two messages, one duplicate and one crash of either end. The sender may end its session once.',
      nodes: TWO,
      configure: () => ({
        members: ends({ timeoutMs: 400, window: 2 }),
        requests: [...sends(2), { to: SENDER, event: { type: 'session.end' } }],
        properties,
        faults: { duplicates: 1, crashes: 1 },
        timerMayFire: (_name, _members, { inFlight }) => inFlight.length === 0,
      }),
      expected: [{ nodes: 2, distinct: 37_831, depth: 19 }],
    },
    {
      name: 'credit',
      about: 'Two messages for an actor that takes them late or never. The network reorders, and loses one.',
      nodes: TWO,
      configure: () => ({
        members: ends({ timeoutMs: 60_000, window: 1, isSlow: true }, true),
        requests: [...sends(2), ...upTo(2).map((nth) => ({ to: RECEIVER, event: { ...take, nth } }) as const)],
        properties: [...properties, delivery(2), creditReturns],
        faults: { drops: 1 },
        timerMayFire: ({ actor }, nodes, { inFlight }) => isTimerDue(actor, nodes, inFlight),
      }),
      expected: [{ nodes: 2, distinct: 2_405, depth: 18 }],
    },
  ],
  simulations: [
    {
      name: 'stream',
      about: 'The sender sends ten messages a second, which the receiver takes in bursts. It sometimes lacks room.',
      nodes: TWO,
      configure: ({ seconds = 10 }) => ({
        members: ends({ timeoutMs: 3_000, window: 8, isSlow: true }),
        requests: upTo(Math.floor(seconds)).flatMap((second) => [
          ...upTo(10).map((tenth) => ({ to: SENDER, event: send, atMs: second * 1_000 - 1_000 + tenth * 90 }) as const),
          { to: RECEIVER, event: { type: 'session.pause' }, atMs: second * 1_000 - 800 },
          { to: RECEIVER, event: { type: 'session.resume' }, atMs: second * 1_000 - 500 },
          ...upTo(10).map((nth) => ({ to: RECEIVER, event: take, atMs: second * 1_000 - 50 + nth }) as const),
        ]),
        progress: {
          about: 'each message is confirmed or its session has ended, and an empty mailbox has its credit',
          withinMs: 30_000,
          holds: (nodes) => isSettled(nodes) && hasDueCredit(nodes),
        },
      }),
    },
  ],
  mutants: [
    {
      name: 'skips-gaps',
      mistake:
        'The receiver delivers each message that is newer than the last one, also if one between them is missing.',
      source: 'rule 2',
      role: 'receiver',
      mutate: () => {
        const { act, guard } = receiverRules;
        const deliver = act('session.Data', ({ received }, { first, last }) =>
          first > received ? { change: { received: last }, emit: { type: 'deliver', first, last } } : {},
        );
        return watchedReceiver(replacing({ followsGap: guard(() => false), deliver })(receiver));
      },
      violates: ['Once And In Order', 'Confirmed Means Delivered'],
      check: { model: 'losses' },
    },
    {
      name: 'delivers-copies',
      mistake: 'The receiver delivers a message again when a copy of it arrives.',
      source: 'rule 2',
      role: 'receiver',
      mutate: () => {
        const deliver = receiverRules.act('session.Data', ({ received }, { first, last }) => ({
          change: { received: Math.max(received, last) },
          emit: { type: 'deliver', first, last },
        }));
        return watchedReceiver(replacing({ deliver })(receiver));
      },
      violates: ['Once And In Order'],
      check: { model: 'restarts' },
    },
    {
      name: 'reuses-tickets',
      mistake: 'After a restart, the receiver counts its tickets from the same number again.',
      source: 'rule 1',
      role: 'receiver',
      mutate: forgetting('issued'),
      violates: ['Once And In Order', 'Own Ticket'],
      check: { model: 'restarts' },
    },
    {
      name: 'takes-any-ticket',
      mistake: 'The sender takes an Accept that answers an earlier Open.',
      source: 'rule 1',
      role: 'sender',
      mutate: () => watchedSender(replacing({ answersAttempt: senderRules.guard(() => true) })(sender)),
      violates: ['Own Ticket'],
      check: { model: 'restarts' },
    },
    {
      name: 'takes-any-ack',
      mistake: 'The sender takes an Ack of an earlier session for one of the current session.',
      source: 'rule 3',
      role: 'sender',
      mutate: () => watchedSender(replacing({ isOfSession: senderRules.guard(() => true) })(sender)),
      violates: ['Confirmed Means Delivered'],
      check: { model: 'restarts' },
    },
    {
      name: 'never-asks',
      mistake:
        'The sender waits for the receiver to report a gap, but no message follows the last one to reveal its loss.',
      source: 'rule 4',
      role: 'sender',
      mutate: () => watchedSender(replacing({ sendProbe: senderRules.act(() => ({})) })(sender)),
      violates: ['Delivery'],
      check: { model: 'losses' },
    },
    {
      name: 'takes-old-credit',
      mistake: 'The sender takes the credits of each Ack, also of one that a later Ack has overtaken.',
      source: 'rule 6',
      role: 'sender',
      mutate: () => {
        const takeCredits = senderRules.act('session.Ack', (_, { edition = 0, credits = {} }) => ({
          change: { edition, credits },
        }));
        return watchedSender(replacing({ takeCredits })(sender));
      },
      violates: ['Covered Credit'],
      check: { model: 'credit' },
    },
    {
      name: 'confirms-before-counting',
      mistake: 'The receiver confirms a message with the credits from before its delivery.',
      source: 'rule 6',
      role: 'receiver',
      mutate: () => {
        const deliver = receiverRules.act('session.Data', (before, { last }) => {
          const { peer, ticket, received, window, edition, credits } = before;
          if (last <= received) return {};
          const ack = { type: 'session.Ack', ticket, received: last, limit: last + window, edition, credits } as const;
          const emit = { type: 'deliver', first: received + 1, last } as const;
          return { change: { received: last }, emit, send: { to: peer, message: ack } };
        });
        return watchedReceiver(replacing({ deliver })(receiver));
      },
      violates: ['Covered Credit'],
      check: { model: 'credit' },
    },
    {
      name: 'never-asks-for-credit',
      mistake: 'Once all is confirmed, the sender waits for the Ack that returns its credit, which may get lost.',
      source: 'rule 6',
      role: 'sender',
      mutate: () => {
        const { guard } = senderRules;
        const awaitsNothing = guard(({ acked, offered }) => acked === offered);
        return watchedSender(replacing({ awaitsNothing, knowsOfLag: guard(() => false) })(sender));
      },
      violates: ['Credit Returns'],
      check: { model: 'credit' },
    },
    {
      name: 'stops-for-one-actor',
      mistake: 'The receiver stops the whole session while one actor lags behind.',
      source: 'rule 6',
      role: 'receiver',
      mutate: () => {
        const noteCredits = receiverRules.act('session.credit', ({ edition }, { credits }) => ({
          change: { credits, edition: edition + 1, isFull: Object.keys(credits).length > 0 },
        }));
        return watchedReceiver(replacing({ noteCredits })(receiver));
      },
      violates: ['Delivery', 'Credit Returns'],
      check: { model: 'credit' },
    },
  ],
});
