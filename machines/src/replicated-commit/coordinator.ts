import { type Address, defineProtocol, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { coordinatorFigure } from './figure.ts';
import { type Branch, type CoordinatorEvent, type ToParticipant, toCoordinator, type Vote } from './messages.ts';
import { coordinatorStory } from './story.ts';
import { KEEP_MS, MAX_VOTE_RETRIES, RETRY_MS } from './timing.ts';

export interface CoordinatorInput {
  /** The participants in locking order. All transactions must use the same order. */
  readonly participants: readonly Address[];
  /** Each participant's part of the transaction. */
  readonly parts?: readonly unknown[];
  /** How often the coordinator asks again for a vote before it aborts. */
  readonly maxTimeouts?: number;
  /** Limit on the sum of all participants' `reads`, because the coordinator stores their results. Default 0. */
  readonly maxReads?: number;
}

export interface CoordinatorContext {
  readonly participants: readonly Address[];
  /** Empty after the decision. */
  readonly parts: readonly unknown[];
  readonly timeoutsLeft: number;
  readonly maxReads: number;
  readonly votes: Readonly<Record<Address, Vote>>;
  /** The commit record: the branch of the transaction that all participants must execute. Null unless committed. */
  readonly branch: Branch | null;
  readonly results: Readonly<Record<Address, unknown>>;
  /** A participant's reason for the abort; null if a vote was missing. */
  readonly reason: unknown;
}

export const { types, guard, act } = rulesFor<{
  context: CoordinatorContext;
  event: CoordinatorEvent;
  input: CoordinatorInput;
  message: ToParticipant;
  emitted: never;
}>();

/** The index of the first participant that has not voted; -1 if all have. */
const nextOf = ({ participants, votes }: CoordinatorContext): number => participants.findIndex((each) => !votes[each]);

const branchOf = ({ votes }: CoordinatorContext): Branch =>
  Object.values(votes).every(({ holds }) => holds) ? 'success' : 'failure';

/** Returns why the branch selected by the votes cannot be executed, or undefined if it can. */
function refusalOf(context: CoordinatorContext): unknown {
  const outlooks = Object.values(context.votes).map((vote) => vote[branchOf(context)]);
  const reads = outlooks.reduce((sum, each) => sum + each.reads, 0);
  if (reads > context.maxReads) return { type: 'readsTooMuch' };
  return outlooks.find(({ refusal }) => refusal !== undefined)?.refusal;
}

const commitFor = ({ votes, branch }: CoordinatorContext, to: Address) =>
  ({ to, message: { type: 'Commit', record: (votes[to] as Vote).record, branch: branch as Branch } }) as const;

const guards = {
  isFirstVote: guard('Prepared', ({ votes }, { from }) => !votes[from]),
  haveAllVoted: guard((context) => nextOf(context) < 0),
  isBranchRefused: guard((context) => refusalOf(context) !== undefined),
  hasPatience: guard(({ timeoutsLeft }) => timeoutsLeft > 0),
  haveAllAcked: guard(({ participants, results }) => participants.every((each) => each in results)),
};

const actions = {
  askNext: act((context) => {
    const next = nextOf(context);
    const to = context.participants[next];
    return to ? { send: { to, message: { type: 'Prepare', part: context.parts[next] ?? null } } } : {};
  }),
  countVote: act('Prepared', ({ votes }, { from, record, holds, success, failure }) => ({
    change: { votes: { ...votes, [from]: { record, holds, success, failure } } },
  })),
  countTimeout: act(({ timeoutsLeft }) => ({ change: { timeoutsLeft: timeoutsLeft - 1 } })),
  noteVoteNo: act('Refused', (_, { reason }) => ({ change: { reason } })),
  noteRefusal: act((context) => ({ change: { reason: refusalOf(context) } })),
  logCommit: act((context) => ({ change: { branch: branchOf(context), parts: [], timeoutsLeft: 0 } })),
  sendCommit: act((context) => ({
    send: context.participants.filter((each) => !(each in context.results)).map((to) => commitFor(context, to)),
  })),
  replyCommit: act('Prepared', (context, { from }) => ({ send: commitFor(context, from) })),
  countAck: act('Ack', ({ results }, { from, result }) => ({ change: { results: { ...results, [from]: result } } })),
  sendForget: act(({ participants }) => ({
    change: { votes: {} },
    send: { to: participants, message: { type: 'Forget' } },
  })),
  sendAbort: act(({ participants }) => ({
    change: { votes: {}, parts: [], timeoutsLeft: 0 },
    send: { to: participants, message: { type: 'Abort' } },
  })),
  replyAbort: act(() => ({ reply: { type: 'Abort' } })),
  replyForget: act(() => ({ reply: { type: 'Forget' } })),
};

/**
 * The coordinator of one transaction. Each of its steps is an entry in the log of a shard, so its state survives
 * crashes.
 */
export const coordinatorMachine = setup({
  types,
  guards,
  actions,
  delays: { retry: RETRY_MS, keep: KEEP_MS },
}).createMachine({
  id: 'coordinator',
  context: ({ input: { participants, parts = [], maxTimeouts = MAX_VOTE_RETRIES, maxReads = 0 } }) => ({
    participants,
    parts,
    timeoutsLeft: maxTimeouts,
    maxReads,
    votes: {},
    branch: null,
    results: {},
    reason: null,
  }),
  initial: 'initial',
  states: {
    initial: {
      on: {
        'transaction.begin': {
          target: 'preparing',
          description: 'Phase 1: ask one participant after the other',
          ...usual,
        },
      },
    },
    preparing: {
      entry: 'askNext',
      always: { guard: 'haveAllVoted', target: 'deciding', ...usual },
      after: {
        retry: [
          {
            guard: 'hasPatience',
            target: 'preparing',
            reenter: true,
            actions: 'countTimeout',
            description: 'Ask again',
          },
          { target: 'aborted', description: 'A vote is missing: abort, so that the other shards release their locks' },
        ],
      },
      on: {
        Prepared: {
          guard: 'isFirstVote',
          target: 'preparing',
          reenter: true,
          actions: 'countVote',
          description: 'A vote is yes: ask the next participant',
        },
        Refused: { target: 'aborted', actions: 'noteVoteNo', description: 'A vote is no: abort', ...usual },
      },
    },
    deciding: {
      always: [
        {
          guard: 'isBranchRefused',
          target: 'aborted',
          actions: 'noteRefusal',
          description: 'A participant cannot do the branch that the comparisons choose: abort',
        },
        {
          target: 'committing',
          actions: 'logCommit',
          description: 'Phase 2: all votes are yes, write the commit record',
          ...usual,
        },
      ],
    },
    committing: {
      entry: 'sendCommit',
      always: {
        guard: 'haveAllAcked',
        target: 'committed',
        description: 'All have acknowledged: the client gets its answer',
        ...usual,
      },
      after: {
        retry: { target: 'committing', reenter: true, description: 'Tell those again that have not acknowledged' },
      },
      on: {
        Ack: { actions: 'countAck' },
        Prepared: { actions: 'replyCommit', description: 'The participant has missed the decision' },
      },
    },
    committed: {
      entry: 'sendForget',
      after: { keep: { target: 'forgotten', description: 'The client has had time to ask for the outcome' } },
      on: {
        Prepared: { actions: 'replyAbort', description: 'A late copy of Prepare has made a second redo record' },
        Ack: { actions: 'replyForget' },
      },
    },
    aborted: {
      entry: 'sendAbort',
      after: { keep: { target: 'forgotten', description: 'The client has had time to ask for the outcome' } },
      on: { Prepared: { actions: 'replyAbort' } },
    },
    forgotten: {
      on: {
        Prepared: { actions: 'replyAbort', description: 'No record of the transaction: presume abort' },
        Ack: { actions: 'replyForget' },
      },
    },
  },
});

/** The role that collects the votes on a transaction and decides its outcome. */
export const coordinator = defineProtocol({
  name: 'replicated-commit-coordinator',
  channels: 'lossy',
  machine: coordinatorMachine,
  messages: toCoordinator,
  view: { story: coordinatorStory, ...coordinatorFigure },
});
