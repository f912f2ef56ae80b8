import type { Received } from '@synod/protocol';
import type { RaftContext } from '../context.ts';
import { timeOf } from '../events.ts';
import type { RaftExtension } from '../extend.ts';
import type { RequestVoteReply } from '../messages.ts';
import { act, guard } from '../rules.ts';

// Timeouts on slow links (no paper). §5.6 requires that messages take much less than an election timeout.
// Where they do not, servers wait longer.

const uncountedVote = {
  guard: 'isSlowestVote',
  actions: 'measureRoundTrip',
  description: 'A late or refused vote still shows how long the next election needs',
} as const;

const newLeader = { on: { Notice: { guard: 'isCurrent', target: 'follower', actions: 'handleAgain' } } } as const;

export const slowLinkExtension = () =>
  ({
    guards: slowLinkGuards,
    actions: slowLinkActions,
    prepend: {
      states: {
        follower: {
          on: {
            Notice: {
              guard: 'isCurrent',
              target: 'follower',
              reenter: true,
              actions: 'followSender',
              description: 'A large message follows: wait for it',
            },
          },
        },
        preCandidate: newLeader,
        candidate: newLeader,
      },
    },
    append: {
      states: {
        follower: { on: { RequestVoteReply: uncountedVote } },
        preCandidate: { on: { RequestVoteReply: uncountedVote } },
        candidate: { entry: 'recordCampaign', on: { RequestVoteReply: uncountedVote } },
      },
    },
    insert: [{ action: 'measureRoundTrip', on: ['RequestVoteReply'], before: ['countVote', 'challengeVoter'] }],
  }) as const satisfies RaftExtension;

/** Without `preVote`, a server may begin this many elections before the first reply arrives. */
const MAX_CAMPAIGNS = 16;

const isSlowestVote = ({ leader, campaigns }: RaftContext, reply: Received<RequestVoteReply>): boolean =>
  leader === null &&
  campaigns.some(({ term, begunAt, roundTripMs }) => term === reply.term && reply.at - begunAt > roundTripMs);

const slowLinkGuards = {
  isSlowestVote: guard('RequestVoteReply', isSlowestVote),
};

const slowLinkActions = {
  recordCampaign: act(({ campaigns, currentTerm: term }, event) => ({
    change: { campaigns: [...campaigns, { term, begunAt: timeOf(event), roundTripMs: 0 }].slice(-MAX_CAMPAIGNS) },
  })),
  measureRoundTrip: act('RequestVoteReply', (server, reply) => {
    if (!isSlowestVote(server, reply)) return {};
    const campaigns = server.campaigns.map((each) =>
      each.term === reply.term ? { ...each, roundTripMs: Math.ceil(reply.at - each.begunAt) } : each,
    );
    return { change: { campaigns } };
  }),
};
