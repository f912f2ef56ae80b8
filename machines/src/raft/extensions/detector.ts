import { nextRandom, nodeOf } from '@synod/protocol';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import { act, guard } from '../rules.ts';

// A failure detector (no paper): a follower whose leader is suspected starts an election before its election timeout
// expires.

export const detectorExtension = () =>
  ({
    guards: detectorGuards,
    actions: detectorActions,
    prepend: {
      states: {
        follower: {
          on: {
            'detector.suspected': {
              guard: 'isItsLeader',
              actions: 'hastenElection',
              description: 'The failure detector suspects the leader: do not wait for the whole election timeout',
            },
            'election.due': [
              { guard: 'mayNotStand' },
              { guard: 'isHastyAndAsksFirst', target: 'preCandidate' },
              {
                guard: 'isHasty',
                target: 'candidate',
                description: 'No message from the leader meanwhile, and no vote granted',
              },
            ],
          },
        },
      },
    },
  }) as const satisfies RaftExtension;

/** The timer of an election that was brought forward. */
const HASTE = 'haste';

/**
 * Draws the wait of a follower whose leader is suspected: up to a third of the shortest election timeout, in
 * milliseconds. Detectors suspect at about the same time, so followers that started elections at once would split the
 * votes.
 */
function drawHaste({ random, settings }: RaftContext) {
  const [value, next] = nextRandom(random);
  return { delayMs: Math.round((value * settings.electionTimeoutMs[0]) / 3), change: { random: next, hasty: true } };
}

const detectorGuards = {
  isItsLeader: guard(
    'detector.suspected',
    ({ leader, settings, announcedMs }, { node }) =>
      settings.leases === null && announcedMs === 0 && leader !== null && nodeOf(leader) === node,
  ),
  isHasty: guard(({ hasty }) => hasty),
  isHastyAndAsksFirst: guard(({ hasty, settings }) => hasty && settings.preVote),
};

const detectorActions = {
  hastenElection: act((server) => {
    const { delayMs, change } = drawHaste(server);
    return {
      change: { ...change, hearsLeader: false },
      cancel: HASTE,
      set: { id: HASTE, delayMs, event: { type: 'election.due' } },
    };
  }),
};
