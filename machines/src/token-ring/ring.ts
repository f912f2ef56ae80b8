import { act, guard, predecessor, successor } from './context.ts';

// The rules for passing the token.

const REQUEST = { type: 'Request' } as const;

export const ringGuards = {
  isFirst: guard(({ self, ring: [first] }) => self === first),
  isAsked: guard(({ isAsked }) => isAsked),
  /** Whether the token has already been replaced. */
  isOld: guard('Token', (member, { number }) => number < member.number),
};

export const ringActions = {
  /**
   * Requests the token for this member or its successor, unless the predecessor was already asked for the successor.
   */
  ask: act((member) => (member.isAsked ? {} : { send: { to: predecessor(member), message: REQUEST } })),
  /** Repeats the request, because the previous predecessor may be down. */
  askAgain: act((member) => ({ send: { to: predecessor(member), message: REQUEST } })),
  noteRequest: act(() => ({ change: { isAsked: true } })),
  take: act('Token', (_, { number }) => ({ change: { number, isFound: true } })),
  pass: act((member) => ({
    change: { isAsked: false },
    send: { to: successor(member), message: { type: 'Token', number: member.number } },
  })),
  tellGranted: act(({ number }) => ({ emit: { type: 'granted', token: number } })),
};
