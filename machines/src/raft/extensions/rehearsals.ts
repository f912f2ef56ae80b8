import type { Received } from '@synod/protocol';
import * as v from 'valibot';
import {
  type ApplyResult,
  type ClientRequest,
  type ClientRequests,
  type CommandCheck,
  EntryApplier,
  type StateMachine,
} from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import { cannotApply, requiredVersion } from '../group.ts';
import { lastIndex, termAt } from '../log.ts';
import type { Entry } from '../messages.ts';
import { act, guard } from '../rules.ts';
import { maxAppliedOf } from '../settings.ts';
import { foreignHashIn } from './hashes.ts';
import type { Rehearsal } from './safeguard-state.ts';

// Raft assumes that all servers run the same state machine, which is not so during a deployment (no paper). The leader
// therefore rehearses each command as it appends it, and records in the entry whether `apply` threw. A command that
// threw there has no effect on any server. A server on which another command throws stops before that entry.
// hashes.ts finds the commands that have another result without throwing.

export const rehearsalExtension = (stateMachine: StateMachine) =>
  ({
    guards: rehearsalGuards,
    actions: rehearsalActions(stateMachine),
    prepend: {
      states: {
        leader: {
          always: [
            {
              guard: 'cannotApply',
              target: 'follower',
              actions: 'abdicate',
              description: 'Its code cannot apply a committed entry: step down',
            },
            { guard: 'mayBeginRehearsal', actions: 'beginRehearsal' },
          ],
        },
      },
    },
    append: { states: { leader: { exit: 'endRehearsal' } } },
    insert: [
      { action: 'rehearse', on: ['ClientRequest', 'ClientRequests'], after: ['appendRequest', 'appendRequests'] },
    ],
  }) as const satisfies RaftExtension;

/** Longer messages of errors are cut, because they become part of the log. */
const MAX_ERROR_CHARACTERS = 4_096;

/** Whether a leader cannot take commands, because it does not know the state at the end of its log, or hashes it. */
export const lacksRehearsal = (server: RaftContext): boolean =>
  server.rehearsal === null || server.rehearsal === 'failed' || !!server.rehearsal?.isHashing || cannotApply(server);

/** Adds the checks of a request to its entries, which are the last of `entries`. */
function withChecks({ checks }: Received<ClientRequest | ClientRequests>, entries: Entry[]): Entry[] {
  if (!checks) return entries;
  const first = entries.length - checks.length;
  return entries.map((entry, at) => (at < first ? entry : { ...entry, check: checks[at - first] as CommandCheck }));
}

const errorIn = (outcome: ApplyResult | undefined): string | undefined =>
  outcome && 'error' in outcome ? outcome.error?.slice(0, MAX_ERROR_CHARACTERS).toWellFormed() : undefined;

/**
 * Records in the log which of the entries after `lastApplied` have thrown, if they have no outcome, as those that
 * 0.4.0 and earlier have stored. Newer code would otherwise apply them after a restart.
 */
export function recordedFailures({ rehearsal, log, lastApplied }: RaftContext, outcomes: readonly ApplyResult[]) {
  if (rehearsal === undefined) return undefined;
  const isUnrecorded = (at: number) =>
    errorIn(outcomes[at]) !== undefined && !('error' in (log.at(lastApplied + at) as Entry));
  const first = outcomes.findIndex((_, at) => isUnrecorded(at));
  if (first < 0) return undefined;
  const rest = log
    .slice(lastApplied + first)
    .map((entry, at) =>
      isUnrecorded(first + at) ? { ...entry, error: errorIn(outcomes[first + at]) as string } : entry,
    );
  return { log: log.take(lastApplied + first).append(rest) };
}

const rehearsalGuards = {
  /** The leader first commits an entry of its term. A majority then has its log, so another server can be elected. */
  cannotApply: guard((server) => cannotApply(server) && termAt(server.log, server.commitIndex) === server.currentTerm),
  /**
   * A long backlog is applied in slices first, so that it does not block the server. So are entries with hashes, or the
   * leader could store hashes of a wrong state.
   */
  mayBeginRehearsal: guard((server) => {
    const { rehearsal, log, lastApplied, settings } = server;
    if (rehearsal !== null || lastIndex(log) - lastApplied > maxAppliedOf(settings)) return false;
    return log.slice(lastApplied).every((entry) => foreignHashIn(server, entry) === undefined);
  }),
};

function rehearsalActions(stateMachine: StateMachine) {
  const rehearse: NonNullable<StateMachine['rehearse']> = stateMachine.rehearse ?? stateMachine.apply;
  const forStored: StateMachine = { ...stateMachine, apply: rehearse };
  const forNew: StateMachine = {
    ...forStored,
    apply: (state, command, index) => rehearse(state, command, index, true),
  };

  /** Applies `entries` to the state at `index`, without an effect on the server. */
  function run(ahead: StateMachine, { settings, schemas }: RaftContext, start: Rehearsal, entries: readonly Entry[]) {
    const { index, replicated } = start;
    const applier = new EntryApplier(ahead, replicated, settings.maxSessions, schemas);
    const outcomes = entries.map((entry, at) => applier.apply(entry, index + 1 + at));
    return { outcomes, rehearsal: { index: index + entries.length, replicated: applier.finish() } };
  }

  /**
   * Adds the leader's version.
   * A node with older code passes on a new command without waiting for its version, so that command fails.
   */
  function checkVersion(server: RaftContext, entry: Entry): Entry {
    if (entry.kind !== 'command') return entry;
    const since = stateMachine.since?.(entry.command) ?? 1;
    const version = server.group?.version ?? 1;
    if (since <= requiredVersion(server)) return version > 1 ? { ...entry, version } : entry;
    return { ...entry, error: `it needs version ${since}, which the node that has sent it does not have` };
  }

  /**
   * Adds the outcome. A server compares a command that has succeeded without a check with its schema. So such a command
   * gets no outcome if the schema refuses its own output.
   */
  function withOutcome(entry: Entry, outcome: ApplyResult | undefined): Entry {
    if (entry.kind !== 'command') return entry;
    const error = errorIn(outcome) ?? entry.error ?? null;
    return error !== null || entry.check || v.is(stateMachine.command, entry.command) ? { ...entry, error } : entry;
  }

  return {
    /** If an entry of an earlier term cannot be applied, the leader commits it and then steps down. */
    beginRehearsal: act((server) => {
      const { log, lastApplied: index, replicated } = server;
      const { outcomes, rehearsal } = run(forStored, server, { index, replicated }, log.slice(index));
      return { change: { rehearsal: outcomes.some(({ status }) => status === 'UNAPPLIED') ? 'failed' : rehearsal } };
    }),
    rehearse: act(['ClientRequest', 'ClientRequests'], (server, request) => {
      const { rehearsal: before, lastApplied, replicated, log } = server;
      if (typeof before !== 'object' || before === null) return {};
      const start = before.index > lastApplied ? before : { index: lastApplied, replicated };
      const entries = withChecks(request, log.slice(start.index)).map((entry) => checkVersion(server, entry));
      const { outcomes, rehearsal } = run(forNew, server, start, entries);
      const marked = entries.map((entry, at) => withOutcome(entry, outcomes[at]));
      const hash = stateMachine.hash?.(rehearsal.replicated.state);
      if (hash !== undefined) marked.push({ ...marked.pop(), hash } as Entry);
      return { change: { rehearsal, log: log.take(start.index).append(marked) } };
    }),
    endRehearsal: act(({ rehearsal }) => {
      if (!rehearsal) return {};
      stateMachine.endRehearsal?.();
      return { change: { rehearsal: null } };
    }),
  };
}
