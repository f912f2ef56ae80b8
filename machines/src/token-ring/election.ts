import type { Received } from '@synod/protocol';
import { act, guard, type MutexContext, predecessor, successor } from './context.ts';
import type { MutexMessage } from './messages.ts';

// Crash handling: the ring skips a crashed member, and a lost token is replaced exactly once.

/** The member becomes a candidate. Its message follows the token's path, and can neither overtake nor miss it. */
function stand(member: MutexContext, isFound: boolean) {
  const { self: candidate, number } = member;
  const round = member.round + 1;
  return {
    change: { round, isFound },
    send: { to: successor(member), message: { type: 'Election', candidate, round, number, isFound } },
  } as const;
}

type Election = Extract<Received<MutexMessage>, { readonly type: 'Election' }>;

const forwarded = (member: MutexContext, { candidate, round, number, isFound }: Election, hasToken: boolean) => ({
  to: successor(member),
  message: {
    ...{ type: 'Election' as const, candidate, round },
    ...{ number: Math.max(number, member.number), isFound: isFound || hasToken },
  },
});

/** Each member uses its own token numbers, so two members that consider each other down never create the same one. */
const numberAbove = ({ place, size }: MutexContext, number: number): number =>
  place + size * (Math.floor((number - place) / size) + 1);

/**
 * A predecessor that is a candidate may just have learned of a crash. It may have answered an earlier request by
 * passing the token to the crashed member, so the request is sent again.
 */
const reminder = ({ candidate, from }: Election) =>
  candidate === from ? ({ reply: { type: 'Request' } } as const) : {};

const about = 'Election';

export const electionGuards = {
  /** The sender skipped a member whose crash is not yet known here, so the token may still arrive from that member. */
  isEarly: guard(about, (member, { from }) => from !== predecessor(member)),
  /** The candidate is down, or has started a newer election. */
  isPast: guard(
    about,
    ({ self, ring, round }, election) =>
      !ring.includes(election.candidate) || (election.candidate === self && election.round < round),
  ),
  isAhead: guard(about, ({ self }, { candidate }) => candidate > self),
  isBehind: guard(about, ({ self }, { candidate }) => candidate < self),
  /** The candidate's message has come back, and nobody has seen the token. */
  isLost: guard(about, ({ isFound }, election) => !isFound && !election.isFound),
};

export const electionActions = {
  passOver: act('mutex.down', ({ ring }, { peer }) => ({ change: { ring: ring.filter((member) => member !== peer) } })),
  stand: act((member) => stand(member, false)),
  standWithToken: act((member) => stand(member, true)),
  forward: act(about, (member, election) => ({ send: forwarded(member, election, false) })),
  forwardWithToken: act(about, (member, election) => ({ send: forwarded(member, election, true) })),
  remind: act(about, (_, election) => reminder(election)),
  remindIfAsked: act(about, ({ isAsked }, election) => (isAsked ? reminder(election) : {})),
  replace: act(about, (member, { from, at, number }) => ({
    raise: { type: 'Token', from, at, number: numberAbove(member, number) },
  })),
};
