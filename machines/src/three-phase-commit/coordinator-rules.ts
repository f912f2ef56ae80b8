import { rulesFor } from '@synod/protocol';
import { votingActions, votingGuards } from '../two-phase-commit/atomic-commitment.ts';
import type { CoordinatorContext, CoordinatorInput } from './context.ts';
import * as rules from './rules.ts';

// The rules of both coordinators, with quorums and without. BHG is Bernstein, Hadzilacos and Goodman (1987).

export const { types, guard, act, delay } = rulesFor<rules.CommitRuleTypes<CoordinatorContext, CoordinatorInput>>();

export const delays = {
  ...rules.delays,
  voteTimeout: delay(({ settings }) => 3 * settings.maxDelayMs),
};

export const guards = {
  ...rules.guards,
  ...votingGuards,
  hasStarted: guard(({ started }) => started),
  /** Skeen 1982: a commit quorum has acknowledged PreCommit. */
  hasCommitQuorum: guard(({ acks, settings }) => acks.length >= settings.commitQuorum),
};

export const actions = {
  ...rules.actions,
  ...votingActions,
  /** BHG §7.5: write a start-3PC record, send VOTE-REQ. */
  requestVotes: act(({ participants }) => ({
    change: { started: true },
    send: { to: participants, message: { type: 'VoteRequest' } },
  })),
  /** Skeen 1981: the state is written before the messages of a transition are sent. */
  sendPreCommit: act(({ participants }) => ({
    change: { prepared: 'preCommit', votes: [] },
    send: { to: participants, message: { type: 'PreCommit' } },
  })),
  logCommit: act(() => ({ change: { decision: 'commit', acks: [], reports: {} } })),
  logAbort: act(() => ({ change: { decision: 'abort', votes: [], reports: {} } })),
};
