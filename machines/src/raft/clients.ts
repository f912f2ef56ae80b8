import { Map as immutableMap } from 'immutable';
import {
  applyEntries,
  entryForRequest,
  notLeaderReply,
  type ReplicatedState,
  type StateMachine,
} from '../_shared/replicated/index.ts';
import { answerBatches, redirectedBatches } from './extensions/batches.ts';
import { logEntryBytes } from './extensions/compaction.ts';
import { untilLastHash } from './extensions/hashes.ts';
import { answerSendOptions } from './extensions/parallel-writes.ts';
import { redirectedReads } from './extensions/reads.ts';
import { recordedFailures } from './extensions/rehearsals.ts';
import { pendingCommandKey, withoutAppliedCommands } from './extensions/retries.ts';
import { differenceAt } from './extensions/safeguard-state.ts';
import { lastIndex } from './log.ts';
import type { Entry } from './messages.ts';
import { act } from './rules.ts';
import { maxAppliedOf } from './settings.ts';

// Clients (§8 of the paper, chapter 6 of the dissertation).

const request = ['RegisterClient', 'ClientRequest'] as const;

const APPLY_LATER = { id: 'apply', delayMs: 0, event: { type: 'apply.due' } } as const;

export const clientActions = (stateMachine: StateMachine) => ({
  /** Dissertation §6.2: a server that is not leader refuses, with a leader hint. */
  redirect: act(request, ({ leader }, event) => ({ reply: notLeaderReply(entryForRequest(event), leader) })),

  /** §5.3: append entry to local log. The client waits until it is applied. */
  appendRequest: act(request, (server, event) => {
    const { log, waiting, pending, currentTerm: term } = server;
    // Keep the keys in schema order, so that the entry serialises to the same bytes on every server.
    const { kind, ...asked } = entryForRequest(event);
    const entry = { kind, term, ...asked } as Entry;
    const uncommitted = server.uncommitted + logEntryBytes(stateMachine, entry);
    const index = lastIndex(log) + 1;
    return {
      change: {
        log: log.append([entry]),
        waiting: waiting.set(index, event.from),
        pending: event.type === 'ClientRequest' ? pending.set(pendingCommandKey(event), index) : pending,
        uncommitted,
      },
    };
  }),

  /** A leader that steps down redirects waiting clients; their sessions make it safe to ask again. */
  redirectWaiting: act(({ waiting, batches, log, reads }) => ({
    change: { waiting: waiting.clear(), pending: immutableMap(), batches: [], reads: [], uncommitted: 0 },
    send: [
      ...Array.from(waiting.sortBy((_, index) => index)).map(([index, to]) => ({
        to,
        message: notLeaderReply(log.at(index - 1) as Entry, null),
      })),
      ...redirectedBatches(batches),
      ...redirectedReads(reads),
    ],
  })),

  /** Many committed entries are applied in slices, one in each step. */
  applyMore: act(() => ({ change: { appliesLater: false } })),

  /** Figure 2, all servers: while commitIndex > lastApplied, apply log[lastApplied] to the state machine (§5.3). */
  applyCommitted: act((server) => {
    const { log, lastApplied, commitIndex } = server;
    const slice = log.slice(lastApplied, Math.min(commitIndex, lastApplied + maxAppliedOf(server.settings)));
    const { due, hash } = untilLastHash(server, slice);
    const { change, send, applied: entries, outcomes } = applyEntries(stateMachine, server, due, lastApplied + 1);
    const committed = outcomes.length < due.length ? due.slice(0, outcomes.length) : due;
    const last = lastApplied + committed.length;
    if (hash !== undefined && committed === due && stateMachine.hasHash) {
      const matches = stateMachine.hasHash(change.replicated.state, hash, last, due.at(-1)?.kind === 'noop');
      if (matches === undefined) return { change: { appliesLater: true }, set: APPLY_LATER };
      if (!matches) return { change: { unapplied: differenceAt(last) } };
    }
    const answered = server.batches.length > 0 ? answerBatches(server.batches, outcomes, lastApplied + 1) : undefined;
    const leave = answerSendOptions(server);
    const bytes = committed.reduce((sum, entry) => sum + logEntryBytes(stateMachine, entry), 0);
    const sizeOf = ({ state }: ReplicatedState) => stateMachine.size?.(state) ?? 0;
    const growth = sizeOf(change.replicated) - sizeOf(server.replicated);
    return {
      change: {
        lastApplied: last,
        ...change,
        sinceSnapshot: server.sinceSnapshot + bytes,
        garbage: Math.max(0, server.garbage + bytes - growth),
        appliesLater: last < commitIndex,
        pending: withoutAppliedCommands(server.pending, committed),
        ...(answered && { batches: answered.batches }),
        ...recordedFailures(server, outcomes),
      },
      send: [...send, ...(answered?.send ?? [])].map(({ to, message }) => ({ to, message, ...leave })),
      set: last < commitIndex ? APPLY_LATER : [],
      emit: entries.length > 0 ? { type: 'applied', entries } : [],
    };
  }),
});
