import type { ClientRequest } from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import type { Entry } from '../messages.ts';
import { act, guard } from '../rules.ts';

// Retries within a client session (no paper): a command that is in the leader's log, but not applied yet, gets no
// second entry. The sessions themselves are part of the replicated state (§8).

export const retryExtension = () =>
  ({
    guards: retryGuards,
    actions: retryActions,
    prepend: {
      states: {
        leader: {
          on: {
            ClientRequest: {
              guard: 'isPending',
              actions: 'awaitPending',
              description: 'A retry of what is in the log already',
            },
          },
        },
      },
    },
  }) as const satisfies RaftExtension;

/** The key of a command in `pending`. */
export const pendingCommandKey = ({ clientId, sequenceNum }: Pick<ClientRequest, 'clientId' | 'sequenceNum'>) =>
  `${clientId}/${sequenceNum}`;

export const withoutAppliedCommands = (
  pending: RaftContext['pending'],
  applied: readonly Entry[],
): RaftContext['pending'] =>
  pending.isEmpty()
    ? pending
    : pending.deleteAll(applied.flatMap((entry) => (entry.kind === 'command' ? pendingCommandKey(entry) : [])));

const retryGuards = {
  /** A copy of the command is in the log and not applied yet. */
  isPending: guard('ClientRequest', ({ pending }, event) => pending.has(pendingCommandKey(event))),
};

const retryActions = {
  /**
   * Answers the sender of the latest retry, and appends nothing:
   * an entry for each retry would slow a slow cluster further.
   */
  awaitPending: act('ClientRequest', ({ waiting, pending }, event) => ({
    change: { waiting: waiting.set(pending.get(pendingCommandKey(event)) as number, event.from) },
  })),
};
