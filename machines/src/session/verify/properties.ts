import type { NodeView, Property } from '@synod/protocol';
import type { ReceiverContext, SenderContext } from '@synod/protocol/internal/session';
import { matchesState } from 'xstate';
import type { Delivered, History } from './history.ts';

const senderIn = (nodes: readonly NodeView[]) =>
  nodes.find(({ role }) => role === 'sender') as NodeView<SenderContext & History<number>>;

const deliveries = (nodes: readonly NodeView[]) =>
  (nodes.find(({ role }) => role === 'receiver') as NodeView<ReceiverContext & History<Delivered>>).context.history;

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
];

/** Whether the sender has `count` confirmations, and waits for no more. */
export const hasConfirmed = (nodes: readonly NodeView[], count: number): boolean =>
  senderIn(nodes).context.acked === count && isQuiet(nodes);

/** Whether each message has been confirmed, or given up with its session. */
export const isQuiet = (nodes: readonly NodeView[]): boolean =>
  ['closed', 'open.idle'].some((state) => matchesState(state, senderIn(nodes).value));
