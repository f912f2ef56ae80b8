import { forgetting, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { forgetsWithoutAsking } from '../../two-phase-commit/verify/app-requests.ts';
import * as coordinator from '../coordinator-rules.ts';
import * as participant from '../participant-rules.ts';
import { isQuorum } from '../quorum-votes.ts';

// Mutants for mistakes that the papers warn about, each in one guard or one list of fields.

const forgetsRefusal = {
  mistake: "A participant loses the app's refusal in a crash, and then votes yes.",
  source: 'A former bug in Synod',
  mutate: forgetting('willing'),
  violates: ['Refusal Stands'],
};

/** Whether a participant and `others` are at least half of all processes. */
const isHalf = (others: readonly string[], participants: readonly string[]): boolean =>
  2 * (others.length + 1) >= participants.length + 1;

export const commitMutants: readonly Mutant[] = [
  {
    name: 'aborts-though-committable',
    mistake:
      'An elected coordinator applies rule TR3 and aborts, although a process has reported that it is committable.',
    source: 'BHG §7.5, termination rules: TR3 needs all to be uncertain',
    role: 'participant',
    mutate: replacing({ areAllUncertain: () => true }),
    violates: ['Agreement', 'Nonblocking 1', 'No Reversal'],
    check: { model: 'crashes', nodes: 2 },
  },
  {
    name: 'commits-though-uncertain',
    mistake: 'An elected coordinator commits although all processes are uncertain.',
    source: 'BHG §7.5, termination rules: TR4 needs a committable one; the coordinator may have aborted',
    role: 'participant',
    mutate: replacing({ areAllUncertain: () => false }),
    violates: ['Agreement', 'Nonblocking 1', 'Nonblocking 2', 'Unanimity'],
    check: { model: 'crashes', nodes: 2 },
  },
  {
    name: 'one-vote-is-enough',
    mistake: 'The coordinator starts to commit after the first yes vote.',
    source: 'BHG §7.3, AC3',
    role: 'coordinator',
    mutate: replacing({ haveAllVoted: coordinator.guard(({ votes }) => votes.length > 0) }),
    violates: ['Unanimity', 'Agreement', 'Nonblocking 2', 'Nonblocking 1'],
    check: { model: 'crashes', nodes: 2 },
  },
  {
    name: 'forgets-its-vote',
    mistake: 'A participant loses its yes vote in a crash, and aborts on its own after recovery.',
    source: 'BHG §7.5, recovery: the yes record is forced before the vote is sent',
    role: 'participant',
    mutate: forgetting('voted'),
    violates: ['Agreement', 'Unanimity', 'Nonblocking 1', 'Nonblocking 2'],
    check: { model: 'recovery', nodes: 2 },
  },
  {
    name: 'forgets-that-it-was-committable',
    mistake: 'A coordinator that crashes after PreCommit considers itself uncertain after recovery, and aborts.',
    source: 'Skeen 1981: the state is written before the messages of a transition are sent',
    role: 'coordinator',
    mutate: forgetting('prepared'),
    violates: ['Agreement', 'Nonblocking 1', 'Recovery'],
    check: { model: 'recovery', nodes: 2 },
  },
  {
    name: 'commits-without-a-quorum',
    mistake: 'The coordinator commits after the first acknowledgement.',
    source: 'Skeen 1982: only a commit quorum that is prepared to commit may commit',
    role: 'quorumCoordinator',
    mutate: replacing({ hasCommitQuorum: coordinator.guard(({ acks }) => acks.length > 0) }),
    violates: ['Agreement'],
    check: { model: 'quorum-partition', nodes: 2 },
    simulate: { simulation: 'quorums', faults: ['all'], seeds: 50, seconds: 30 },
  },
  {
    name: 'quorums-that-do-not-meet',
    mistake:
      'A surrogate coordinator commits as soon as it is prepared itself, so its quorum need not intersect with one that aborts.',
    source: 'Skeen 1982: Vc + Va > V',
    role: 'quorumParticipant',
    mutate: replacing({ isCommitQuorumPrepared: participant.guard(({ prepared }) => prepared === 'preCommit') }),
    violates: ['Agreement'],
    check: { model: 'quorum-partition', nodes: 2 },
  },
  {
    name: 'forgets-what-it-is-prepared-for',
    mistake: 'A participant loses its acknowledgement of PreCommit in a crash, and may then agree to abort.',
    source: 'Skeen 1982: nobody is ever prepared for both outcomes',
    role: 'quorumParticipant',
    mutate: forgetting('prepared'),
    violates: ['Agreement'],
    check: { model: 'quorum-failures', nodes: 2 },
  },
  { ...forgetsRefusal, name: 'forgets-a-refusal', role: 'participant', check: { model: 'refusal', nodes: 2 } },
  {
    ...forgetsRefusal,
    name: 'forgets-a-refusal-with-quorums',
    role: 'quorumParticipant',
    check: { model: 'quorum-refusal', nodes: 2 },
  },
  {
    ...forgetsWithoutAsking,
    role: 'quorumParticipant',
    violates: ['Kept While Needed', 'Agreement'],
    check: { model: 'quorum-forgetting', nodes: 2 },
    simulate: { simulation: 'requests', faults: ['all'], seeds: 20, seconds: 20 },
  },
  {
    name: 'forgets-after-one-answer',
    mistake: 'The coordinator tells all to forget the transaction when the first participant has finished.',
    source: 'BHG §7.5, recovery: a process that restarts asks the others',
    role: 'coordinator',
    mutate: replacing({ haveAllFinished: () => true }),
    violates: ['Kept While Needed', 'Agreement'],
    check: { model: 'forgetting', nodes: 2 },
  },
  {
    name: 'never-asks-the-coordinator',
    mistake: 'A participant without a quorum waits, although the coordinator runs and knows the decision.',
    source: 'A former bug in Synod',
    role: 'quorumParticipant',
    mutate: replacing({ askCoordinator: participant.act(() => ({})) }),
    violates: ['Decided or No Quorum'],
    check: { model: 'quorum-lost-decision', nodes: 2 },
  },
  {
    name: 'coordinator-without-a-vote',
    mistake:
      'A participant does not count the vote of a lost coordinator, although its own PreCommit proves that vote.',
    source: 'Skeen 1982: every site has votes',
    role: 'quorumParticipant',
    mutate: replacing({
      mayPrepareCommit: participant.guard(
        (process) =>
          participant.knownStates(process).includes('preCommit') &&
          isQuorum(process, 'commitQuorum', [process.self, ...participant.uncertainParticipants(process)]),
      ),
    }),
    violates: ['Survivors Decide'],
    check: { model: 'node-loss', nodes: 1 },
  },
  {
    name: 'both-halves-win-a-tie',
    mistake: 'Half of the nodes abort without the coordinator, whose own half may commit.',
    source: 'Skeen 1982: Vc + Va > V',
    role: 'quorumParticipant',
    mutate: replacing({
      mayPrepareAbort: participant.guard(({ reports, participants }) => isHalf(Object.keys(reports), participants)),
      isAbortQuorumPrepared: participant.guard(({ acks, participants }) => isHalf(acks, participants)),
    }),
    violates: ['Agreement'],
    check: { model: 'node-partition', nodes: 1 },
  },
  {
    name: 'coordinator-votes-twice',
    mistake:
      'A coordinator that is prepared to commit answers a participant with an abort, although others count its vote.',
    source: 'Skeen 1982: nobody is ever prepared for both outcomes',
    role: 'quorumCoordinator',
    mutate: replacing({ replyPreCommitted: coordinator.actions.replyAbort }),
    violates: ['Agreement'],
    check: { model: 'node-partition', nodes: 2 },
  },
];
