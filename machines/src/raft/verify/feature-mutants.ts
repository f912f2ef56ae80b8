import { forgetting, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { keyValue, type StateMachine } from '../../_shared/replicated/index.ts';
import { isVoterIn, knownIdentityIn, latestConfiguration } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import { compactLog } from '../extensions/compaction.ts';
import { membershipActions, membershipGuards } from '../extensions/members.ts';
import { preVoteReplyTo, preVoteRequest } from '../extensions/pre-vote.ts';
import { isUpToDate } from '../log.ts';
import { act, actions, grantsVote, guard, leaderUnknownEvents } from '../rules.ts';
import { LATER_LEADER_PROPERTY } from './feature-models.ts';
import { PROGRESS_GOAL } from './simulation.ts';
import { MAJORITY_PROGRESS_GOAL } from './swarm.ts';

// Mutants whose mistakes show only when features interact. A mutant without a checker model is found by the swarm
// simulation.

const store = keyValue as unknown as StateMachine;

const READS = ['Reads Are Confirmed', 'Linearizability'];
export const LIVENESS_PROPERTIES = [MAJORITY_PROGRESS_GOAL, PROGRESS_GOAL, LATER_LEADER_PROPERTY];

export const featureMutant = (
  name: string,
  mistake: string,
  source: string,
  rest: Pick<Mutant, 'mutate' | 'violates' | 'check'>,
): Mutant => ({
  ...{ name, mistake, source, role: 'server', ...rest },
  ...(!rest.check && { simulate: { simulation: 'swarm', faults: ['all'], seeds: 500, seconds: 5 } }),
});

const knowsCluster = (server: RaftContext): boolean => Object.keys(latestConfiguration(server).voters).length > 0;

/** The checkpoint may be older than the entry that adds the learner, and is 0 without `preVote`. */
const isAtCheckpoint = ({ matchIndex, checkpoint }: RaftContext, learner: `${string}@${string}`): boolean =>
  (matchIndex[learner] ?? 0) >= Math.max(1, checkpoint);

export const featureMutants: readonly Mutant[] = [
  featureMutant(
    'counts-old-rounds',
    'A refusal repeats the round of a message of an earlier term, and the leader takes it for a confirmation.',
    'dissertation §6.4: the confirmation must follow the read',
    {
      mutate: replacing({
        refuseStale: actions.replyConflict,
        confirmRound: act('AppendEntriesReply', ({ confirmed }, { from, round = 0 }) => ({
          change: { confirmed: { ...confirmed, [from]: Math.max(round, confirmed[from] ?? 0) } },
        })),
      }),
      violates: READS,
    },
  ),
  featureMutant(
    'joins-snapshots',
    'A follower continues a snapshot with the parts of the next leader, which has cut it differently.',
    'figure 13: offsets are those of one snapshot file',
    {
      mutate: replacing({
        adoptTerm: act((server, event) => {
          const currentTerm = 'term' in event ? event.term : server.currentTerm;
          const change = { currentTerm, votedFor: null, leader: null, hearsLeader: false };
          return { change, emit: leaderUnknownEvents(server, currentTerm) };
        }),
      }),
      violates: ['Same Index, Same State', 'Linearizability', ...LIVENESS_PROPERTIES],
    },
  ),
  featureMutant(
    'snapshots-old-configuration',
    'A snapshot that a restarted server takes while it applies its log again has a configuration that is too old.',
    '§7: the snapshot includes the latest configuration as of its last included index',
    {
      mutate: replacing({ takeSnapshot: act((server) => ({ change: compactLog(store, server) })) }),
      violates: ['Snapshots Have Their Configuration'],
    },
  ),
  featureMutant(
    'removed-never-stands',
    'A leader that has removed itself never stands again, although the others need its vote and lack its log.',
    'dissertation §4.2.2 and figure 4.6',
    {
      mutate: replacing({ noteCandidate: act(() => ({})) }),
      violates: LIVENESS_PROPERTIES,
      check: { model: 'leader-leaves' },
    },
  ),
  featureMutant(
    'learner-never-stands',
    'A learner never stands, although a candidate for which it is a voter needs its vote and lacks its log.',
    'dissertation §4.2.1 and §4.2.2',
    {
      mutate: replacing({
        noteCandidate: act(['PreVote', 'RequestVote'], (server, { lastLogIndex, lastLogTerm }) => {
          const isRemoved =
            knowsCluster(server) && knownIdentityIn(latestConfiguration(server), server.self) === undefined;
          return { change: { isNeeded: isRemoved && !isUpToDate(server.log, lastLogIndex, lastLogTerm) } };
        }),
      }),
      violates: LIVENESS_PROPERTIES,
      check: { model: 'needed-learner' },
    },
  ),
  featureMutant(
    'hears-leader-for-ever',
    'A successor whose election fails goes on to refuse pre-votes, as if it still heard the leader.',
    'dissertation §4.2.3: only within the minimum election timeout of hearing from a leader',
    {
      mutate: replacing({
        startElection: act(({ self, currentTerm }) => ({
          change: {
            currentTerm: currentTerm + 1,
            votedFor: self,
            votesGranted: [self],
            leader: null,
            isNeeded: false,
            incoming: null,
            shown: {},
          },
        })),
        requestPreVotes: act((server) => ({
          change: { votesGranted: [server.self], leader: null },
          send: preVoteRequest(server),
        })),
      }),
      violates: LIVENESS_PROPERTIES,
      check: { model: 'failed-transfer' },
    },
  ),
  featureMutant(
    'asks-a-term-behind',
    'A pre-candidate that learns a higher term waits for another election timeout, while a removed server raises the term again.',
    'dissertation §4.2.3 and §9.6',
    {
      mutate: replacing({ askedInOldTerm: guard(() => false) }),
      violates: LIVENESS_PROPERTIES,
      check: { model: 'removed-server' },
    },
  ),
  featureMutant(
    'stands-a-term-behind',
    'A candidate without pre-vote that learns a higher term waits for another election timeout, while a server that does not know it raises the term again.',
    'dissertation §4.2.3',
    {
      mutate: replacing({ stoodInOldTerm: guard(() => false) }),
      violates: LIVENESS_PROPERTIES,
      check: { model: 'slow-candidate' },
    },
  ),
  featureMutant(
    'spoils-transfer',
    'A leader appends a configuration after it has asked its successor to take over, whose log is then behind.',
    'dissertation §3.10: the leader stops accepting requests',
    {
      mutate: replacing({
        mayReconfigure: ({ context, event }: { context: RaftContext; event: never }) =>
          membershipGuards().mayReconfigure({ context: { ...context, successor: null }, event }),
      }),
      violates: ['A Transfer Freezes The Log'],
    },
  ),
  featureMutant(
    'promotes-empty-voter',
    'A learner becomes a voter before it has any configuration, and grants no vote without one.',
    'dissertation §4.1: servers process requests without consulting their configurations',
    {
      mutate: replacing({
        mayReconfigure: membershipGuards(isAtCheckpoint).mayReconfigure,
        reconfigure: membershipActions(store, isAtCheckpoint).reconfigure,
        grantsVote: guard('RequestVote', (server, vote) => knowsCluster(server) && grantsVote(server, vote)),
        replyPreVote: act('PreVote', (server, question) =>
          knowsCluster(server) ? preVoteReplyTo(server, question) : {},
        ),
      }),
      violates: LIVENESS_PROPERTIES,
      check: { model: 'second-server' },
    },
  ),
  featureMutant(
    'leases-by-own-timeout',
    'A leader takes the length of its lease from its own settings, although followers promise for theirs.',
    'dissertation §6.4.1',
    {
      mutate: replacing({
        recordGrant: act('LeaseGranted', ({ lease, settings }, { from, round }) => {
          if (!settings.leases || lease === null || lease === 'givenUp' || round < lease.round) return {};
          const end = lease.begunAt + settings.electionTimeoutMs[0] / settings.leases.clockDriftBound;
          return { change: { lease: { ...lease, until: { ...lease.until, [from]: end } } } };
        }),
      }),
      violates: ['Leases End In Time', ...READS],
    },
  ),
  featureMutant(
    'forgets-promise',
    'A server that restarts with a shorter election timeout, or without leases, breaks the promise that it made before.',
    'dissertation §6.4.1',
    { mutate: forgetting('promisedMs'), violates: ['Promises Survive Restarts', ...READS] },
  ),
  featureMutant(
    'names-old-leader',
    'A server that was removed sends clients to its last leader for ever.',
    'dissertation §6.2: a follower must discard its leader, or clients are redirected in a loop',
    {
      mutate: replacing({
        abdicate: act((server) =>
          server.leader === server.self || isVoterIn(latestConfiguration(server), server.self)
            ? { change: { leader: null } }
            : {},
        ),
      }),
      violates: LIVENESS_PROPERTIES,
    },
  ),
];
