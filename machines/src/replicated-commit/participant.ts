import { type Address, defineProtocol, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { participantFigure } from './figure.ts';
import { type Branch, type ParticipantEvent, type ToCoordinator, toParticipant, type Vote } from './messages.ts';
import { participantStory } from './story.ts';
import { RETRY_MS } from './timing.ts';

export interface ParticipantInput {
  readonly coordinator: Address;
  /** No earlier redo record of this transaction on this shard has a higher number. Default 0. */
  readonly record?: number;
}

export interface ParticipantContext {
  readonly coordinator: Address;
  /** The number of the redo record. */
  readonly record: number;
  /** The redo record: what the transaction asks of this shard. */
  readonly part: unknown;
  readonly vote: Omit<Vote, 'record'> | null;
  /** The branch to execute, once the decision is known. */
  readonly branch: Branch | null;
  readonly result: unknown;
}

export const { types, guard, act } = rulesFor<{
  context: ParticipantContext;
  event: ParticipantEvent;
  input: ParticipantInput;
  message: ToCoordinator;
  emitted: never;
}>();

const NOTHING = { part: null, vote: null, branch: null, result: null } as const;

const guards = {
  isForThisRecord: guard('Commit', ({ record }, commit) => commit.record === record),
};

const actions = {
  logPart: act('Prepare', ({ record }, { part }) => ({ change: { record: record + 1, part } })),
  logVote: act('locks.granted', (_, { holds, success, failure }) => ({
    change: { vote: { holds, success, failure } },
  })),
  voteYes: act(({ coordinator, record, vote }) => ({
    send: { to: coordinator, message: { type: 'Prepared', record, ...(vote as Omit<Vote, 'record'>) } },
  })),
  voteNo: act('locks.refused', ({ coordinator }, { reason }) => ({
    send: { to: coordinator, message: { type: 'Refused', reason } },
  })),
  logBranch: act('Commit', (_, { branch }) => ({ change: { branch } })),
  logResult: act('redo.done', (_, { result }) => ({ change: { part: null, vote: null, result } })),
  sendAck: act(({ coordinator, result }) => ({ send: { to: coordinator, message: { type: 'Ack', result } } })),
  dropRecord: act(() => ({ change: NOTHING })),
};

/**
 * One shard's participant in one transaction. Each of its steps is an entry in the shard's log, so the redo record is
 * on a majority of disks before the vote leaves. It holds its locks in `prepared` and `committing`.
 */
export const participantMachine = setup({ types, guards, actions, delays: { retry: RETRY_MS } }).createMachine({
  id: 'participant',
  context: ({ input: { coordinator, record = 0 } }) => ({ coordinator, record, ...NOTHING }),
  initial: 'idle',
  states: {
    idle: {
      entry: 'dropRecord',
      on: {
        Prepare: {
          target: 'waiting',
          actions: 'logPart',
          description: 'Write the redo record, and queue for the locks',
          ...usual,
        },
      },
    },
    waiting: {
      on: {
        'locks.granted': {
          target: 'prepared',
          actions: 'logVote',
          description: 'It has its locks: vote yes',
          ...usual,
        },
        'locks.refused': { target: 'idle', actions: 'voteNo', description: 'Too many wait: vote no', ...usual },
        Abort: { target: 'idle' },
      },
    },
    prepared: {
      entry: 'voteYes',
      after: {
        retry: { target: 'prepared', reenter: true, description: 'In doubt: vote again, which asks for the decision' },
      },
      on: {
        Prepare: { actions: 'voteYes', description: 'Its vote was lost' },
        Commit: {
          guard: 'isForThisRecord',
          target: 'committing',
          actions: 'logBranch',
          description: 'Do what the redo record says',
          ...usual,
        },
        Abort: { target: 'idle', description: 'Release the locks', ...usual },
      },
    },
    committing: {
      on: {
        'redo.done': {
          target: 'committed',
          actions: 'logResult',
          description: 'Release the locks, and acknowledge',
          ...usual,
        },
      },
    },
    committed: {
      entry: 'sendAck',
      after: { retry: { target: 'committed', reenter: true, description: 'Acknowledge again' } },
      on: {
        Commit: { actions: 'sendAck', description: 'Its Ack was lost' },
        Forget: { target: 'idle', ...usual },
      },
    },
  },
});

/** The role that prepares its part of a transaction, votes, and applies the decision. */
export const participant = defineProtocol({
  name: 'replicated-commit-participant',
  channels: 'lossy',
  machine: participantMachine,
  messages: toParticipant,
  view: { story: participantStory, ...participantFigure },
});
