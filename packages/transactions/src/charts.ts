// The differences between the two protocols, as far as the host sees them.

import { quorumCoordinator, quorumParticipant } from '@synod/machines/internal/three-phase-commit';
import { coordinator, participant } from '@synod/machines/internal/two-phase-commit';
import { type DurableState, Stepper } from '@synod/protocol/internal/host';
import type { StateValue } from 'xstate';
import type { CommitProtocol } from './types.ts';

/** The address of the resource in the chart of two-phase commit. The host answers in its place. */
export const RESOURCE = '_resource@host';

export const pathOf = (value: StateValue = ''): string =>
  typeof value === 'string'
    ? value
    : Object.entries(value)
        .map(([name, child]) => `${name}.${pathOf(child)}`)
        .join();

interface Charts {
  readonly coordinator: Stepper;
  readonly participant: Stepper;
  /** The message that asks for a vote. */
  readonly request: string;
  /** The events that tell a participant's chart of its resource's progress. */
  readonly events: Readonly<Record<'preparing' | 'prepared' | 'refused' | 'applied', readonly string[]>>;
  /** The coordinator's state while it collects votes, and the states in which it has nothing left to do. */
  readonly voting: string;
  readonly finished: readonly string[];
  hasVoted(row: { readonly chart?: DurableState }): boolean;
  /** A participant must not ask its peers within `prepareTimeoutMs`, because a peer that still prepares would abort. */
  input(prepareTimeoutMs: number, isCoordinator: boolean): object;
}

export const CHARTS: Readonly<Record<CommitProtocol, Charts>> = {
  'two-phase': {
    coordinator: new Stepper(coordinator),
    participant: new Stepper(participant),
    request: 'Prepare',
    events: { preparing: ['Prepare'], prepared: ['Locked'], refused: ['Refused'], applied: ['Done'] },
    voting: 'preparing',
    finished: ['ended', 'aborted'],
    hasVoted: ({ chart }) => chart?.record === 'prepared',
    input: (ms) => ({
      resource: RESOURCE,
      operations: {},
      voteTimeoutMs: ms,
      prepareTimeoutMs: ms,
      decisionTimeoutMs: 1.1 * ms,
      retryMs: ms / 4,
    }),
  },
  'three-phase': {
    coordinator: new Stepper(quorumCoordinator),
    participant: new Stepper(quorumParticipant),
    request: 'VoteRequest',
    events: { preparing: [], prepared: ['VoteRequest'], refused: ['participant.abort', 'VoteRequest'], applied: [] },
    voting: 'wait',
    finished: ['commit', 'abort'],
    hasVoted: ({ chart }) => chart?.voted === true || chart?.prepared === 'preCommit',
    // The coordinator waits three delays for votes. The first participant takes over after eight.
    input: (ms, isCoordinator) => ({ maxDelayMs: ms / (isCoordinator ? 3 : 6), voteRequestTimeoutMs: 2 * ms }),
  },
};

/** The messages that a process without a record must handle. */
export const OPENING_MESSAGES: ReadonlySet<string> = new Set([
  'Prepare',
  'VoteRequest',
  'Abort',
  'DecisionRequest',
  'StateRequest',
  'FinishedRequest',
]);
