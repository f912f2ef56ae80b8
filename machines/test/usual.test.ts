import { type Chart, chartOf } from '@synod/protocol';
import { specifications } from '@synod/test-support/specifications';
import { describe, expect, it } from 'vitest';

type State = Chart['root'];

/** The chart of each role, and the further charts of each protocol, by `protocol/name`. */
const charts = new Map(
  specifications.flatMap(({ name, roles, charts = {} }) =>
    [...Object.entries(roles).map(([role, { machine }]) => [role, machine] as const), ...Object.entries(charts)].map(
      ([role, machine]) => [`${name}/${role}`, chartOf(machine)] as const,
    ),
  ),
);

const statesIn = (state: State): State[] => [state, ...state.states.flatMap(statesIn)];

/** The usual transitions, each as `from → to: trigger` between top-level states. Those inside one are left out. */
function usualArrows({ root }: Chart): string[] {
  const tops = new Map(root.states.flatMap((top) => statesIn(top).map(({ id }) => [id, top.key])));
  const arrows = statesIn(root).flatMap((state) =>
    state.transitions
      .filter(({ usual }) => usual)
      .flatMap(({ kind, event, guard, targets }) => {
        const from = tops.get(state.id) ?? 'any';
        const trigger = `${kind === 'always' ? kind : event}${guard ? ` [${guard}]` : ''}`;
        const isInside = (target: string) => tops.get(target) === from && target !== state.id;
        return targets.filter((target) => !isInside(target)).map((to) => `${from} → ${tops.get(to)}: ${trigger}`);
      }),
  );
  return [...new Set(arrows)].sort();
}

const threePhaseVoting = ['init → wait: coordinator.commit', 'wait → abort: Vote'];
const threePhaseParticipant = [
  'init → wait: VoteRequest [isWilling]',
  'init → abort: VoteRequest',
  'wait → abort: Abort',
  'preCommit → commit: Commit',
];
const raftFigure4 = [
  'follower → candidate: electionTimeout',
  'candidate → candidate: electionTimeout',
  'candidate → leader: always [hasMajority]',
  'candidate → follower: AppendEntries [isCurrent]',
  'any → follower: * [seesHigherTerm]',
];

const papers: Record<string, string[]> = {
  // Ongaro and Ousterhout (2014), figure 4, and the pre-vote of the dissertation's §9.6.
  'raft/figure2': raftFigure4,
  'raft/server': [
    ...raftFigure4,
    'follower → preCandidate: electionTimeout [asksFirst]',
    'preCandidate → candidate: always [hasMajority]',
    'preCandidate → follower: AppendEntries [isCurrent]',
    'candidate → preCandidate: electionTimeout [asksFirst]',
  ],

  // Mohan, Lindsay and Obermarck (1986), without failures.
  'two-phase-commit/coordinator': [
    'initial → preparing: coordinator.commit',
    'preparing → committing: always [haveAllVoted]',
    'preparing → aborted: Vote',
    'committing → ended: always [haveAllAcked]',
  ],
  'two-phase-commit/participant': [
    'initial → locking: Prepare',
    'locking → prepared: Locked',
    'locking → aborting: Refused',
    'prepared → committing: Commit',
    'prepared → aborting: Abort',
    'committing → committed: Done',
    'aborting → aborted: Done',
  ],

  // Skeen (1981), the central site protocol, and Skeen (1982) for quorums.
  'three-phase-commit/coordinator': [
    ...threePhaseVoting,
    'wait → preCommit: always [haveAllVoted]',
    'preCommit → commit: always [haveAllAcked]',
  ],
  'three-phase-commit/participant': [...threePhaseParticipant, 'wait → preCommit: PreCommit [isCoordinator]'],
  'three-phase-commit/quorumCoordinator': [
    ...threePhaseVoting,
    'wait → preCommit: always [haveAllVoted]',
    'preCommit → commit: always [hasCommitQuorum]',
  ],
  'three-phase-commit/quorumParticipant': [
    ...threePhaseParticipant,
    'wait → preCommit: PreCommit',
    'wait → preAbort: PreAbort',
    'preAbort → abort: Abort',
  ],

  // Lamport, Paxos Made Simple, §2.2 to §2.4.
  'paxos/proposer': [
    'idle → preparing: proposer.propose',
    'preparing → proposing: always [isPrepared]',
    'preparing → backingOff: Nack [isPreempted]',
    'proposing → backingOff: Nack [isPreempted]',
    'backingOff → preparing: backoff',
    'any → decided: Chosen',
  ],
  'paxos/learner': ['learning → learned: always [isChosen]'],

  // Das, Gupta and Motivala (2002), §3.2 and §4.2.
  'swim/member': [
    'joining → member: always [knowsOthers]',
    'member → leaving: member.leave',
    'leaving → left: leaving',
  ],
  'swim/status': [
    'unknown → alive: Alive',
    'alive → suspect: Suspect [overrides]',
    'suspect → alive: Alive [overrides]',
    'suspect → gone: suspicion.elapsed',
  ],

  // Demers et al. (1987), §1.4.
  'gossip/rumor': [
    'susceptible → infected: Rumor',
    'infected → judging: cycle',
    'judging → infected: always',
    'judging → removed: always [hasLostInterest]',
  ],
};

describe('the usual transitions', () => {
  it.each([...charts])('of %s give an arrow at most one name', (_, chart) => {
    const pairs = usualArrows(chart).map((arrow) => arrow.split(':')[0]);
    expect(pairs).toEqual([...new Set(pairs)]);
  });

  it.each(Object.entries(papers))('of %s are those of its paper', (name, arrows) => {
    expect(usualArrows(charts.get(name as `${string}/${string}`) as Chart)).toEqual([...arrows].sort());
  });
});
