import type { Address } from '@synod/protocol';
import type { ApplyResult, ClientReplies, StateMachine } from '../../_shared/replicated/index.ts';
import type { RaftExtension } from '../extend.ts';
import { lastIndex } from '../log.ts';
import type { Entry } from '../messages.ts';
import { act, guard } from '../rules.ts';
import { logEntryBytes } from './compaction.ts';
import { lacksDiskSpace } from './full-disks.ts';
import type { CommandBatch } from './state.ts';

// Batches of client commands (no paper). Each command gets a separate log entry, but the batch takes one message per
// hop and one disk write. A leader answers either all commands of a batch or none. If it answers none, the client
// resends them individually.

export const batchExtension = (stateMachine: StateMachine) =>
  ({
    guards: batchGuards(stateMachine),
    actions: batchActions(stateMachine),
    prepend: {
      on: { ClientRequests: { actions: 'refuseBatch' } },
      states: {
        leader: {
          on: {
            ClientRequests: [
              { guard: 'refusesRequests', actions: 'refuseBatch' },
              { guard: 'refusesBatch', actions: 'refuseBatch' },
              {
                target: '.idle',
                actions: ['appendRequests', 'replicate', 'advanceCommitIndex'],
                description: 'Several commands at once',
              },
            ],
          },
        },
      },
    },
  }) as const satisfies RaftExtension;

/** The replies that redirect waiting batches when the leader steps down. */
export const redirectedBatches = (batches: readonly CommandBatch[]) =>
  batches.map(({ from, sequenceNum }) => ({
    to: from,
    message: { type: 'ClientReplies', status: 'NOT_LEADER', sequenceNum } as const,
  }));

/**
 * The answers to batches after the entries from `first` on were applied with these outcomes,
 * and the batches that still wait.
 */
export function answerBatches(batches: readonly CommandBatch[], outcomes: readonly ApplyResult[], first: number) {
  const end = first + outcomes.length;
  const waiting: CommandBatch[] = [];
  const send: { to: Address; message: ClientReplies }[] = [];
  for (const batch of batches) {
    const { from, sequenceNum, last } = batch;
    const own = outcomes.slice(Math.max(0, batch.first - first), Math.max(0, last + 1 - first));
    // The entries are consecutive, so the session is valid for all of them or for none.
    const isExpired = own.some(({ status }) => status !== 'OK');
    const responses = [
      ...batch.responses,
      ...own.map((outcome) => (outcome.status === 'OK' ? outcome.response : null)),
    ];
    if (last >= end) waiting.push(own.length > 0 ? { ...batch, responses } : batch);
    else if (isExpired)
      send.push({ to: from, message: { type: 'ClientReplies', status: 'SESSION_EXPIRED', sequenceNum } });
    else send.push({ to: from, message: { type: 'ClientReplies', status: 'OK', sequenceNum, responses } });
  }
  return { batches: waiting, send };
}

const batchGuards = (stateMachine: StateMachine) => ({
  /** Whether the commands must be handled individually. */
  refusesBatch: guard(
    'ClientRequests',
    (server, { commands }) =>
      lacksDiskSpace(stateMachine, server) || commands.some((command) => stateMachine.isRead?.(command)),
  ),
});

const batchActions = (stateMachine: StateMachine) => ({
  refuseBatch: act('ClientRequests', (_, { sequenceNum }) => ({
    reply: { type: 'ClientReplies', status: 'NOT_TAKEN', sequenceNum },
  })),
  /** §5.3: append the entries to the local log. */
  appendRequests: act('ClientRequests', (server, { from, clientId, sequenceNum, answeredBelow, commands }) => {
    const { log, currentTerm: term, batches } = server;
    let { uncommitted } = server;
    const entries = commands.map((command, at): Entry => {
      const entry = { kind: 'command', term, clientId, sequenceNum: sequenceNum + at, answeredBelow, command } as const;
      uncommitted += logEntryBytes(stateMachine, entry);
      return entry;
    });
    const first = lastIndex(log) + 1;
    const batch = { from, sequenceNum, first, last: first + commands.length - 1, responses: [] };
    return { change: { log: log.append(entries), batches: [...batches, batch], uncommitted } };
  }),
});
