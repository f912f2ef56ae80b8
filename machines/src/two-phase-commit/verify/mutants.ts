import { forgetting, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import * as coordinator from '../coordinator-rules.ts';
import * as participant from '../participant-rules.ts';
import { forgetsWithoutAsking } from './app-requests.ts';

// Mutants for mistakes that the papers warn about, each in one guard, one action or one list of records.

/** An abort, as if the coordinator had sent it. */
const abortAlone = participant.act(({ coordinator }) => ({ raise: { type: 'Abort', from: coordinator, at: 0 } }));

const bank = { simulation: 'bank', faults: ['all'], seeds: 100, seconds: 20 };

export const commitMutants: readonly Mutant[] = [
  {
    name: 'aborts-after-voting-yes',
    mistake: 'A participant in doubt aborts on its own after a timeout.',
    source: 'BHG §7.4: in its uncertainty period a process may neither commit nor abort by itself',
    role: 'participant',
    mutate: replacing({ askDecision: abortAlone }),
    violates: ['Agreement', 'Unanimity'],
    check: { model: 'recovery', nodes: 2 },
    simulate: bank,
  },
  {
    name: 'aborts-when-all-are-uncertain',
    mistake: 'Cooperative termination aborts if all other participants are in doubt as well.',
    source: 'BHG §7.4: if all are uncertain, all are blocked',
    role: 'participant',
    mutate: replacing({ tellBlocked: abortAlone }),
    violates: ['Agreement', 'Unanimity'],
    check: { model: 'recovery', nodes: 2 },
  },
  {
    name: 'votes-before-durable',
    mistake:
      'The prepare record is not forced to disk before the vote. After a crash, the participant does not know its vote, and aborts.',
    source: 'Gray 1978; R*: force-write a prepare record, then vote',
    role: 'participant',
    mutate: forgetting('record'),
    violates: ['Agreement', 'Unanimity', 'Locks to the End', 'Conservation', 'Recovery'],
    check: { model: 'recovery', nodes: 2 },
    simulate: bank,
  },
  {
    name: 'decides-before-durable',
    mistake:
      'The commit record is not forced to disk before Commit is sent. After a crash, the coordinator presumes an abort.',
    source: 'R*: the commit record is forced, since what has no record has aborted',
    role: 'coordinator',
    mutate: forgetting('committed'),
    violates: ['Agreement', 'Conservation', 'Unanimity', 'Recovery'],
    check: { model: 'recovery', nodes: 2 },
  },
  {
    name: 'commits-by-majority',
    mistake: 'The coordinator commits when half of the participants have voted yes.',
    source: 'BHG §7.3, AC3: all processes must vote yes',
    role: 'coordinator',
    mutate: replacing({
      haveAllVoted: coordinator.guard(({ votes, participants }) => votes.length * 2 >= participants.length),
    }),
    violates: ['Agreement', 'Unanimity', 'Conservation'],
    check: { model: 'loss', nodes: 2 },
    simulate: bank,
  },
  {
    name: 'presumes-commit',
    mistake: 'A coordinator without a record of a transaction replies that it has committed.',
    source: 'R*: presumed abort and presumed commit need different records, and cannot be mixed',
    role: 'coordinator',
    mutate: replacing({ replyAbort: coordinator.actions.replyCommit }),
    violates: ['Agreement', 'Unanimity', 'Conservation'],
    check: { model: 'recovery', nodes: 2 },
    simulate: bank,
  },
  {
    name: 'forgets-before-acks',
    mistake:
      'A coordinator writes its end record and forgets the transaction before all participants have acknowledged the commit.',
    source:
      'R*: the end record is written when all have acknowledged, since what is forgotten is presumed to have aborted',
    role: 'coordinator',
    mutate: replacing({ haveAllAcked: () => true }),
    violates: ['Agreement', 'Unanimity', 'Conservation'],
    check: { model: 'recovery', nodes: 2 },
    simulate: bank,
  },
  {
    name: 'asks-the-coordinator-alone',
    mistake:
      'A participant in doubt asks only the coordinator, and waits although another participant knows the decision.',
    source: 'BHG §7.4: a process that times out consults the other processes',
    role: 'participant',
    mutate: replacing({
      askDecision: participant.act(({ coordinator: to }) => ({ send: { to, message: { type: 'DecisionRequest' } } })),
    }),
    violates: ['Blocked or Decided'],
    check: { model: 'blocking', nodes: 2 },
  },
  {
    name: 'never-asks',
    mistake: 'A participant in doubt only waits. A coordinator that restarts without a record never tells it to abort.',
    source: 'R*: under presumed abort, a prepared subordinate must ask for the decision',
    role: 'participant',
    mutate: replacing({ askDecision: participant.act(() => ({})) }),
    violates: ['Recovery'],
    check: { model: 'repeated-commit', nodes: 1 },
  },
  {
    name: 'releases-locks-early',
    mistake: 'A participant releases its locks when it votes instead of when it knows the decision.',
    source: 'Gray 1978: locks are held to the end of the transaction',
    role: 'participant',
    mutate: replacing({
      voteYes: participant.act(({ coordinator, resource }) => ({
        change: { record: 'prepared' },
        send: [
          { to: resource, message: { type: 'Release', transaction: coordinator } },
          { to: coordinator, message: { type: 'Vote', vote: 'yes' } },
        ],
      })),
    }),
    violates: ['Locks to the End', 'Conservation'],
    check: { model: 'locks', nodes: 2 },
  },
  {
    name: 'shares-locks',
    mistake: 'A resource locks the same account for two transactions at once.',
    source: 'Gray 1978: an exclusive lock',
    role: 'resource',
    mutate: replacing({ canHold: () => true }),
    violates: ['One Holder', 'Conservation'],
    check: { model: 'locks', nodes: 2 },
    simulate: { simulation: 'bank', faults: [], seeds: 5, seconds: 20 },
  },
  {
    name: 'starts-again-after-abort',
    mistake: 'A coordinator loses its abort in a crash. The app asks again to commit, and a late vote counts.',
    source: 'A former bug in Synod',
    role: 'coordinator',
    mutate: forgetting('aborted'),
    violates: ['Agreement', 'Unanimity'],
    check: { model: 'repeated-commit', nodes: 1 },
  },
  {
    ...forgetsWithoutAsking,
    role: 'participant',
    check: { model: 'forgetting', nodes: 2 },
    simulate: { ...bank, simulation: 'requests', seeds: 20 },
  },
];
