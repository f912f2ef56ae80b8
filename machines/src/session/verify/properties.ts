import type { NodeView, Property } from '@synod/protocol';
import type { ReceiverContext, SenderContext } from '@synod/protocol/internal/session';
import { matchesState } from 'xstate';
import type { Delivered, History } from './history.ts';
import { ACTOR, FULL_CREDIT, type Mailbox } from './mailbox.ts';

const senderIn = (nodes: readonly NodeView[]) =>
  nodes.find(({ role }) => role === 'sender') as NodeView<SenderContext & History<number>>;

const receiverIn = (nodes: readonly NodeView[]) =>
  nodes.find(({ role }) => role === 'receiver') as NodeView<ReceiverContext & History<Delivered> & Mailbox>;

const deliveries = (nodes: readonly NodeView[]) => receiverIn(nodes).context.history;

const creditIn = (nodes: readonly NodeView[]) => senderIn(nodes).context.credits[ACTOR]?.bytes ?? FULL_CREDIT;

/** The bytes in the mailbox that the sender knows to be delivered. The mailbox holds the last deliveries. */
function confirmedAndWaiting(nodes: readonly NodeView[]): number {
  const { ticket, acked } = senderIn(nodes).context;
  const all = deliveries(nodes);
  const waiting = all.slice(all.length - receiverIn(nodes).context.waiting);
  return waiting.filter((each) => each.ticket === ticket && each.number <= acked).length;
}

/** The first delivery that does not follow the one before it in its session. */
function misplaced(nodes: readonly NodeView[]): Delivered | undefined {
  const last = new Map<number, number>();
  return deliveries(nodes).find(({ ticket, number }) => {
    const expected = (last.get(ticket) ?? 0) + 1;
    last.set(ticket, number);
    return number !== expected;
  });
}

const deliveredCount = (nodes: readonly NodeView[]) => {
  const { ticket } = senderIn(nodes).context;
  return deliveries(nodes).filter((each) => each.ticket === ticket).length;
};

export const properties: readonly Property[] = [
  {
    name: 'Once And In Order',
    about: 'The messages of a session are delivered as 1, 2, 3 …, also across a restart of the receiver.',
    source: 'rules 1 and 2',
    kind: 'always',
    holds: (nodes) => misplaced(nodes) === undefined,
    evidence: (nodes) => `Message ${misplaced(nodes)?.number} is delivered twice, or after a gap.`,
  },
  {
    name: 'Confirmed Means Delivered',
    about: 'The sender forgets only messages that have been delivered.',
    source: 'rule 3',
    kind: 'always',
    holds: (nodes) => senderIn(nodes).context.acked <= deliveredCount(nodes),
    evidence: (nodes) =>
      `${senderIn(nodes).context.acked} messages are confirmed, but only ${deliveredCount(nodes)} are delivered.`,
  },
  {
    name: 'Own Ticket',
    about: 'No two sessions of the sender have the same ticket.',
    source: 'rule 1',
    kind: 'always',
    holds: (nodes) => new Set(senderIn(nodes).context.history).size === senderIn(nodes).context.history.length,
    evidence: (nodes) => `The sender has used the tickets ${senderIn(nodes).context.history.join(', ')}.`,
  },
  {
    name: 'Covered Credit',
    about: 'The credit of an actor is never more than the confirmed messages in its mailbox leave.',
    source: 'rule 6',
    kind: 'always',
    holds: (nodes) =>
      !matchesState('open', senderIn(nodes).value) || creditIn(nodes) + confirmedAndWaiting(nodes) <= FULL_CREDIT,
    evidence: (nodes) =>
      `The sender has a credit of ${creditIn(nodes)} of ${FULL_CREDIT}, but ${confirmedAndWaiting(nodes)} confirmed messages wait.`,
  },
];

/** Whether the sender has `count` confirmations, and has sent no more. */
export function hasConfirmed(nodes: readonly NodeView[], count: number): boolean {
  const { acked, offered } = senderIn(nodes).context;
  return acked === count && offered === count;
}

/** Whether the sender has the full credit, unless messages wait in the mailbox. */
export const hasDueCredit = (nodes: readonly NodeView[]): boolean =>
  receiverIn(nodes).context.waiting > 0 || creditIn(nodes) === FULL_CREDIT;

/** Whether each message has been confirmed, or given up with its session. */
export function isSettled(nodes: readonly NodeView[]): boolean {
  const { value, context } = senderIn(nodes);
  return matchesState('closed', value) || context.acked === context.offered;
}
