import type { Address } from '@synod/protocol';
import { applyCommand, type StateMachine } from '../../_shared/replicated/index.ts';
import { latestConfiguration, majorityValue } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import { type RaftEvent, timeOf } from '../events.ts';
import type { RaftExtension } from '../extend.ts';
import { firstIndexOfTerm, lastIndex, logMatchesAt, termAt } from '../log.ts';
import type { RaftMessage } from '../messages.ts';
import { identityFieldOf, isVoter } from '../recognition.ts';
import { act, guard, isCurrentTerm, isMajority } from '../rules.ts';
import { sendAppendEntries } from '../sending.ts';
import { answerSendOptions } from './parallel-writes.ts';
import type { PendingRead, ReadQuery } from './state.ts';

// Reads without a log entry (dissertation §6.4). The leader answers once a majority has confirmed its leadership in a
// round of AppendEntries. Reads that arrive during a round share the next one. Any other server can serve a read by
// fetching the read index from the leader and applying its log up to that index.

export const readExtension = (stateMachine: StateMachine) =>
  ({
    guards: readGuards(stateMachine),
    actions: readActions(stateMachine),
    prepend: {
      on: {
        ReadRequest: [
          { guard: 'knowsLeader', actions: 'askReadIndex', description: 'Any server serves reads (dissertation §6.4)' },
          { actions: 'refuseRead' },
        ],
        ReadIndex: { guard: 'seesNoHigherTerm', actions: 'redirectRead' },
        ReadIndexReply: { actions: 'awaitReadIndex' },
      },
      states: {
        leader: {
          on: {
            ClientRequest: {
              guard: 'isRead',
              actions: 'awaitRead',
              description: 'A read needs no log entry (§8, dissertation §6.4)',
            },
            ReadRequest: { actions: 'awaitRead' },
            ReadIndex: [
              {
                guard: 'isConfirmedBySender',
                actions: 'answerRead',
                description: 'A majority has confirmed it already',
              },
              { guard: 'seesNoHigherTerm', actions: 'awaitRead' },
            ],
          },
        },
      },
    },
    append: {
      always: {
        guard: 'canAnswerReads',
        actions: 'answerReads',
        description: 'It is up to date, and its leader confirmed',
      },
    },
    insert: [{ action: 'confirmRound', on: ['AppendEntriesReply'], before: ['recordMatch', 'goBack'] }],
  }) as const satisfies RaftExtension;

/** Maximum number of reads that a lagging follower keeps. The clients of older reads have given up. */
const MAX_READS = 1_024;

/** The last round that a majority has confirmed, this server included. */
export const confirmedRound = (server: RaftContext): number =>
  majorityValue(latestConfiguration(server), (each) =>
    each === server.self ? server.round : (server.confirmed[each] ?? 0),
  );

/**
 * The index that must be applied before a read is answered: the commit index,
 * but at least the first entry of the leader's term.
 */
export const readIndex = ({ commitIndex, log, currentTerm }: RaftContext): number =>
  Math.max(commitIndex, firstIndexOfTerm(log, currentTerm));

/** Steps 4 and 5 of dissertation §6.4: answers a read. */
export function answerRead(
  stateMachine: StateMachine,
  server: RaftContext,
  { from, asked }: Pick<PendingRead, 'from' | 'asked'>,
) {
  const { lastApplied: index, log, replicated } = server;
  const send = (message: RaftMessage) => ({ to: from, message, ...answerSendOptions(server) });
  if (asked.type === 'ReadRequest') return send({ type: 'ReadReply', status: 'OK', index });
  if (asked.type === 'ReadIndex')
    return send({ type: 'ReadIndexReply', client: asked.client, index, indexTerm: termAt(log, index) as number });
  const { sequenceNum, command } = asked;
  const [, response] = applyCommand(stateMachine, replicated.state, command, index);
  return send({ type: 'ClientReply', status: 'OK', sequenceNum, response });
}

const refused = { type: 'ReadReply', status: 'NOT_LEADER', leaderHint: null } as const;

/** The replies that redirect waiting reads when the leader steps down. */
export const redirectedReads = (reads: readonly PendingRead[]): { to: Address; message: RaftMessage }[] =>
  reads.map(({ from, asked }) => {
    if (asked.type === 'ClientRequest') {
      const { sequenceNum } = asked;
      return { to: from, message: { type: 'ClientReply', status: 'NOT_LEADER', sequenceNum, leaderHint: null } };
    }
    return { to: asked.type === 'ReadIndex' ? asked.client : from, message: refused };
  });

const isReady = (server: RaftContext) => {
  const confirmed = confirmedRound(server);
  return ({ index, round }: PendingRead): boolean => index <= server.lastApplied && round <= confirmed;
};

const readGuards = (stateMachine: StateMachine) => ({
  isRead: guard('ClientRequest', (_, { command }) => stateMachine.isRead?.(command) ?? false),
  canAnswerReads: guard((server) => server.reads.length > 0 && server.reads.some(isReady(server))),
  knowsLeader: guard(({ leader }) => leader !== null),
  /** The request itself shows that its sender follows this leader. With three servers, these two are a majority. */
  isConfirmedBySender: guard('ReadIndex', (server, question) => {
    const { self, lastApplied } = server;
    const { from } = question;
    const isEnough = isMajority(server, (each) => each === self || each === from);
    return isCurrentTerm(server, question) && isVoter(server, question) && isEnough && lastApplied >= readIndex(server);
  }),
});

const read = ['ClientRequest', 'ReadRequest', 'ReadIndex'] as const;
type Question = Extract<RaftEvent, { readonly type: (typeof read)[number] }>;

/** The fields of a read request that its answer needs. */
function askedIn(question: Question): ReadQuery {
  const { type } = question;
  if (type === 'ReadRequest') return { type };
  return type === 'ReadIndex'
    ? { type, client: question.client }
    : { type, sequenceNum: question.sequenceNum, command: question.command };
}

const readActions = (stateMachine: StateMachine) => {
  const beginRound = (server: RaftContext, at: number) => {
    const { change, send } = sendAppendEntries(stateMachine, { ...server, round: server.round + 1 }, server.peers, at);
    return { change: { ...change, round: server.round + 1 }, send };
  };

  return {
    /** Steps 1 to 3 of dissertation §6.4: records the read index, and waits for a majority to confirm the leader. */
    awaitRead: act(read, (server, question) => {
      const { reads, round } = server;
      const change = {
        reads: [
          ...reads,
          { from: question.from, asked: askedIn(question), index: readIndex(server), round: round + 1 },
        ],
      };
      if (reads.some((each) => each.round > 0)) return { change };
      const begun = beginRound(server, question.at);
      return { change: { ...begun.change, ...change }, send: begun.send };
    }),
    answerRead: act(read, (server, question) => ({
      send: answerRead(stateMachine, server, { from: question.from, asked: askedIn(question) }),
    })),
    /** Only a successful reply confirms a round. */
    confirmRound: act('AppendEntriesReply', ({ confirmed }, { from, success, round = 0 }) =>
      success && round > (confirmed[from] ?? 0) ? { change: { confirmed: { ...confirmed, [from]: round } } } : {},
    ),
    answerReads: act((server, event) => {
      const ready = isReady(server);
      const reads = server.reads.filter((each) => !ready(each));
      const answers = server.reads.filter(ready).map((each) => answerRead(stateMachine, server, each));
      if (!reads.some(({ round }) => round > server.round)) return { change: { reads }, send: answers };
      const begun = beginRound(server, timeOf(event));
      return { change: { ...begun.change, reads }, send: [...answers, ...begun.send] };
    }),

    // Actions for servers other than the leader.
    askReadIndex: act('ReadRequest', (server, { from: client }) => {
      const { leader, currentTerm: term } = server;
      const message = { type: 'ReadIndex', term, client, ...identityFieldOf(server) } as const;
      return { send: { to: leader as Address, message, ...answerSendOptions(server) } };
    }),
    refuseRead: act('ReadRequest', () => ({ reply: refused })),
    redirectRead: act('ReadIndex', (_, { client }) => ({ send: { to: client, message: refused } })),
    /**
     * The leader has committed up to the read index.
     * By Log Matching, the logs agree up to there if they agree on that entry.
     */
    awaitReadIndex: act('ReadIndexReply', ({ reads, log, commitIndex }, { client: from, index, indexTerm }) => {
      const hasIt = index <= lastIndex(log) && logMatchesAt(log, index, indexTerm);
      const read = { from, asked: { type: 'ReadRequest' }, index, round: 0 } as const;
      const waiting = reads.length < MAX_READS ? reads : reads.slice(1);
      return { change: { reads: [...waiting, read], commitIndex: hasIt ? Math.max(commitIndex, index) : commitIndex } };
    }),
  };
};
