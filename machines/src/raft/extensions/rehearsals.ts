import type { Address, Received } from '@synod/protocol';
import * as v from 'valibot';
import {
  type ApplyResult,
  type ClientRequest,
  type ClientRequests,
  EntryApplier,
  type StateMachine,
} from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import { cannotApply, profileQuestion, requiredVersion } from '../group.ts';
import { lastIndex, termAt } from '../log.ts';
import type { Entry } from '../messages.ts';
import { act, guard } from '../rules.ts';
import { maxAppliedOf } from '../settings.ts';
import { checkedCommands, predatesChecks } from './checks.ts';
import type { Rehearsal } from './safeguard-state.ts';

// Raft assumes that all servers run the same state machine, which is not so during a deployment (no paper). The leader
// therefore rehearses each command as it appends it, and records in the entry whether `apply` threw. A command that
// threw there has no effect on any server. A server on which another command throws stops before that entry.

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
      { action: 'askForRelease', on: ['AppendEntriesReply'], after: ['goBack'] },
    ],
  }) as const satisfies RaftExtension;

/** Longer messages of errors are cut, because they become part of the log. */
const MAX_ERROR_CHARACTERS = 4_096;

/** Whether a leader cannot take commands, because it does not know the state at the end of its log. */
export const lacksRehearsal = (server: RaftContext): boolean =>
  server.rehearsal === null || server.rehearsal === 'failed' || cannotApply(server);

type CommandEntry = Extract<Entry, { readonly kind: 'command' }>;

/**
 * An entry without the record of its check. A server compares such a command with its schema, if `error` is null.
 * That is no test if the schema refuses its own output.
 */
function withoutCheck(stateMachine: StateMachine, { check, ...entry }: CommandEntry): CommandEntry {
  const { error, ...untested } = entry;
  const isUnchanged = check !== undefined && !check.changed;
  return error !== null || isUnchanged || v.is(stateMachine.command, entry.command) ? entry : untested;
}

/** The entries as `peer` accepts them. Servers of earlier releases refuse unknown fields. */
export function entriesFor(stateMachine: StateMachine, server: RaftContext, peer: Address, entries: Entry[]): Entry[] {
  if (server.rehearsal === undefined) return entries;
  const isPartial = server.group?.profiles[peer]?.isPartial;
  if (!isPartial && !predatesChecks(server, peer)) return entries;
  return entries.map((entry) => {
    if (entry.kind !== 'command') return entry;
    if (!isPartial) return entry.check ? withoutCheck(stateMachine, entry) : entry;
    const { error: _, version: __, check: ___, ...plain } = entry;
    return plain;
  });
}

/** Adds the checks of a request to its entries, which are the last of `entries`. */
function withChecks(server: RaftContext, request: Received<ClientRequest | ClientRequests>, entries: Entry[]): Entry[] {
  if (!request.checks) return entries;
  const { commands, checks } = checkedCommands(server, request);
  const first = entries.length - commands.length;
  return entries.map((entry, at) => {
    const check = checks?.[at - first];
    return at < first ? entry : { ...entry, command: commands[at - first], ...(check && { check }) };
  });
}

const errorIn = (outcome: ApplyResult | undefined): string | undefined =>
  outcome && 'error' in outcome ? outcome.error?.slice(0, MAX_ERROR_CHARACTERS).toWellFormed() : undefined;

/**
 * Records in the log which of the entries after `lastApplied` have thrown, if a leader of an earlier release has
 * appended them. Newer code would otherwise apply them after a restart.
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
  /** A long backlog is applied in slices first, so that it does not block the server. */
  mayBeginRehearsal: guard(
    ({ rehearsal, log, lastApplied, settings }) =>
      rehearsal === null && lastIndex(log) - lastApplied <= maxAppliedOf(settings),
  ),
};

function rehearsalActions(stateMachine: StateMachine) {
  const ahead = { ...stateMachine, apply: stateMachine.rehearse ?? stateMachine.apply };

  /** Applies `entries` to the state at `index`, without an effect on the server. */
  function run({ settings, schemas }: RaftContext, { index, replicated }: Rehearsal, entries: readonly Entry[]) {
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

  /** The log gets no checks while a member runs an earlier release, so that the others can still be rolled back. */
  function withOutcome(server: RaftContext, entry: Entry, outcome: ApplyResult | undefined): Entry {
    if (entry.kind !== 'command') return entry;
    const rehearsed = { ...entry, error: errorIn(outcome) ?? entry.error ?? null };
    const keepsCheck = entry.check && !server.peers.some((peer) => predatesChecks(server, peer));
    return keepsCheck ? rehearsed : withoutCheck(stateMachine, rehearsed);
  }

  return {
    /** If an entry of an earlier term cannot be applied, the leader commits it and then steps down. */
    beginRehearsal: act((server) => {
      const { log, lastApplied: index, replicated } = server;
      const { outcomes, rehearsal } = run(server, { index, replicated }, log.slice(index));
      return { change: { rehearsal: outcomes.some(({ status }) => status === 'UNAPPLIED') ? 'failed' : rehearsal } };
    }),
    rehearse: act(['ClientRequest', 'ClientRequests'], (server, request) => {
      const { rehearsal: before, lastApplied, replicated, log } = server;
      if (typeof before !== 'object' || before === null) return {};
      const start = before.index > lastApplied ? before : { index: lastApplied, replicated };
      const entries = withChecks(server, request, log.slice(start.index)).map((entry) => checkVersion(server, entry));
      const { outcomes, rehearsal } = run(server, start, entries);
      const marked = entries.map((entry, at) => withOutcome(server, entry, outcomes[at]));
      return { change: { rehearsal, log: log.take(start.index).append(marked) } };
    }),
    endRehearsal: act(({ rehearsal }) => {
      if (!rehearsal) return {};
      stateMachine.endRehearsal?.();
      return { change: { rehearsal: null } };
    }),
    /**
     * A follower that was rolled back to an earlier release drops the entries with outcomes,
     * and then refuses the next heartbeat.
     */
    askForRelease: act('AppendEntriesReply', (server) =>
      server.rehearsal === undefined ? {} : { reply: profileQuestion(server) },
    ),
  };
}
