import { defineProtocol, type HostInput, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { putRow, type StoreTable, tableFromJournal } from '../_shared/store/table.ts';
import {
  isLaterVersion,
  propagate,
  query,
  type ToCoordinator,
  type ToReplica,
  unwrittenRow,
  type VersionedRow,
} from './messages.ts';
import { replicaStory } from './story.ts';

export type ReplicaContext = StoreTable<VersionedRow>;

const { types, guard, act } = rulesFor<{
  context: ReplicaContext;
  event: Received<ToReplica>;
  input: HostInput<ReplicaContext>;
  message: ToCoordinator;
  emitted: never;
}>();

export const rowAt = ({ rows }: ReplicaContext, key: string): VersionedRow => rows.get(key) ?? unwrittenRow(key);

const machine = setup({
  types,
  guards: { isNews: guard('Propagate', (table, { row }) => isLaterVersion(row, rowAt(table, row.key))) },
  actions: {
    tell: act('Query', (table, { tag, key }) => ({ reply: { type: 'QueryReply', tag, row: rowAt(table, key) } })),
    adopt: act('Propagate', (table, { row }) => ({ change: putRow(table, row) })),
    acknowledge: act('Propagate', (_, { tag }) => ({ reply: { type: 'PropagateReply', tag } })),
  },
}).createMachine({
  id: 'quorumReplica',
  context: ({ input }) => tableFromJournal(input.recovered?.journal),
  initial: 'serving',
  states: {
    serving: {
      on: {
        Query: { actions: 'tell' },
        Propagate: [
          { guard: 'isNews', actions: ['adopt', 'acknowledge'], description: 'The later version wins' },
          { actions: 'acknowledge' },
        ],
      },
    },
  },
});

/** One of the N copies. It only answers, and knows no other replica. */
export const replica = defineProtocol({
  name: 'quorum-replica',
  channels: 'lossy',
  machine,
  messages: { Query: query, Propagate: propagate },
  durable: ['journal'],
  view: { facts: { x: 'rows.x.value', version: 'rows.x.version.timestamp' }, story: replicaStory },
});
