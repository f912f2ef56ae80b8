import { forgetting, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { applyEntries, type StateMachine } from '../../_shared/replicated/index.ts';
import { compareBallots } from '../../paxos/ballot.ts';
import * as acceptor from '../acceptor.ts';
import { lastSlot, proposalInSlot, proposalsAboveSlot } from '../log.ts';
import type { Proposal } from '../messages.ts';
import * as proposer from '../proposer.ts';
import { act, guard } from '../rules.ts';
import { progressAfterFaults } from './simulation.ts';
import { MAJORITY_PROGRESS } from './swarm.ts';

// Mutants: mistakes known from the literature and from real systems. Each changes one guard, action or list of fields.

/** Learns successive slots while `knows` returns true. */
const learning = (knows: (proposal: Proposal | null) => boolean) =>
  replacing({
    learnThrough: act(['Accept', 'Heartbeat'], ({ log, chosenThrough }, event) => {
      let slot = chosenThrough;
      while (slot < event.chosenThrough && knows(proposalInSlot(log, slot + 1))) slot++;
      return { change: { chosenThrough: slot } };
    }),
  });

/** Sends all that was accepted as if it were chosen. */
const sharesAccepted = replacing({
  replyChosen: act('CatchUpRequest', ({ log }, { chosenThrough: after }) => {
    const chosen = proposalsAboveSlot(log, after).map(({ ballot, entry }) => ({ ballot, entry }));
    return chosen.length === 0
      ? {}
      : { reply: { type: 'CatchUp', first: after + 1, chosen, chosenThrough: lastSlot(log) } };
  }),
});

/** Applies chosen commands without deduplicating them by session. */
const appliesAnew = (machine: StateMachine) =>
  replacing({
    applyChosen: act((replica) => {
      const { state, sessions } = replica.replicated;
      const forgetful = sessions.map(({ responses }) => ({ answeredBelow: 0, responses: responses.clear() }));
      // Apply one slot at a time, and clear the sessions' responses in between.
      const slot = replica.lastApplied + 1;
      const { entry } = proposalInSlot(replica.log, slot) as Proposal;
      const given = { ...replica, replicated: { state, sessions: forgetful } };
      const { change, send } = applyEntries(machine, given, [entry], slot);
      return { change: { ...change, lastApplied: slot }, send };
    }),
  });

const simple = 'Paxos Made Simple';
const live = 'Paxos Made Live';
const decided = ['Agreement', 'State Machine Safety', 'Chosen Stays'];

/** Specifies how a mutant is detected: by the checker in `model`, and by the simulator under `faults`. */
const found = (model: string | undefined, faults?: readonly string[]): Pick<Mutant, 'role' | 'check' | 'simulate'> => ({
  role: 'replica',
  ...(model && { check: { model } }),
  ...(faults && { simulate: { simulation: 'cluster', nodes: 3, faults, seeds: 60, seconds: 20 } }),
});

const phase1: readonly Mutant[] = [
  {
    name: 'skips-phase-1',
    mistake: 'A replica becomes the leader as soon as its leader timeout expires, without any promise.',
    source: `${simple} §3: a new leader executes phase 1 for the slots it does not know`,
    mutate: replacing({ isPrepared: guard(() => true) }),
    violates: decided,
    ...found('late-leader', ['partition', 'crash']),
  },
  {
    name: 'ignores-accepted',
    mistake: 'A leader counts promises but ignores the accepted values that they contain.',
    source: `${simple} §2.2, P2c`,
    mutate: replacing({
      countPromise: act('Promise', (replica, event) => ({
        change: proposer.countPromise(replica, { ...event, accepted: [] }),
      })),
    }),
    violates: decided,
    ...found('late-leader'),
  },
  {
    name: 'takes-lowest-ballot',
    mistake: 'A leader proposes the value that was accepted in the lowest ballot of a slot, instead of the highest.',
    source: `${simple} §2.2, P2c: the value of the highest-numbered proposal`,
    mutate: replacing({
      countPromise: act('Promise', (replica, event) => {
        const lowest = new Map([...event.accepted, ...replica.found].map((each) => [each.slot, each]));
        for (const each of event.accepted) {
          const known = lowest.get(each.slot) ?? each;
          if (compareBallots(each.ballot, known.ballot) < 0) lowest.set(each.slot, each);
        }
        const found = [...lowest.values()].sort((a, b) => a.slot - b.slot);
        return { change: { ...proposer.countPromise(replica, event), found } };
      }),
    }),
    violates: decided,
    ...found('late-leader'),
  },
  {
    name: 'leads-before-learning',
    mistake:
      'A replica becomes the leader although an acceptor of its majority knows chosen slots that it does not know itself.',
    source: `${simple} §3: the leader fills gaps with no-ops only where nothing can have been chosen`,
    mutate: replacing({
      isPrepared: guard((replica) => proposer.isPrepared({ ...replica, mustLearnThrough: 0 })),
    }),
    violates: decided,
    ...found('late-leader', ['partition', 'crash']),
  },
  {
    name: 'breaks-promise',
    mistake: 'An acceptor accepts every proposal, regardless of its promises.',
    source: `${simple} §2.2, P1a`,
    mutate: replacing({
      isCurrent: guard(
        ['Prepare', 'Accept', 'Heartbeat'],
        (replica, event) => event.type === 'Accept' || acceptor.isCurrentBallot(replica, event),
      ),
    }),
    violates: [...decided, 'Promise Kept'],
    ...found('recovery', ['partition']),
  },
];

const phase2: readonly Mutant[] = [
  {
    name: 'counts-late-answers',
    mistake: 'A Promise or Accepted message of an earlier ballot counts for the current one.',
    source: `${simple} §2.2: a majority answers one proposal, with one number`,
    mutate: replacing({
      isOurs: guard(['Promise', 'Accepted'], ({ peers }, { from }) => peers.includes(from)),
    }),
    violates: decided,
    ...found('second-try'),
  },
  {
    name: 'learns-any-ballot',
    mistake:
      'When the leader reports a slot as chosen, a replica uses its own value for it, even one accepted in an earlier ballot.',
    source: `${simple} §2.3: what is chosen is a proposal, not a slot`,
    mutate: learning((proposal) => proposal !== null),
    violates: decided,
    ...found('crash', ['partition', 'crash']),
  },
  {
    name: 'skips-gaps',
    mistake: 'When the leader reports slots as chosen, a replica treats all of them as known, even empty ones.',
    source: `${simple} §3: a command is executed after all those before it`,
    mutate: learning(() => true),
    violates: ['No Gap', ...decided],
    ...found('recovery', ['drop']),
  },
  {
    name: 'shares-accepted',
    mistake: 'A replica that helps another one to catch up sends accepted values as if they were chosen.',
    source: `${live} §4.2: lagging replicas catch up with what is chosen`,
    mutate: sharesAccepted,
    violates: decided,
    ...found('catch-up', ['partition', 'drop']),
  },
];

const disk: readonly Mutant[] = [
  {
    name: 'forgets-promise',
    mistake: 'An acceptor loses its promise in a crash.',
    source: `${simple} §2.5: stable storage preserves what an acceptor must remember; ${live} §5.1`,
    mutate: forgetting('promised'),
    violates: [...decided, 'One Value', 'Validity'],
    ...found('crash', ['crash']),
  },
  {
    name: 'forgets-accepted',
    mistake: 'An acceptor loses its accepted values in a crash.',
    source: `${simple} §2.5; ${live} §5.1`,
    mutate: forgetting('log', 'chosenThrough'),
    violates: decided,
    ...found('crash'),
  },
];

const connection: readonly Mutant[] = [
  {
    name: 'never-steps-down',
    mistake: 'A leader goes on although no majority answers it. Its heartbeats keep the others passive.',
    source: `${live} §5.2: a master whose lease is not renewed loses it`,
    mutate: replacing({ isCutOff: guard(() => false) }),
    violates: ['clients are answered although one replica hears no other'],
    role: 'replica',
    simulate: { simulation: 'deaf-leader', nodes: 3, faults: ['partition'], seeds: 10, seconds: 5 },
  },
  {
    name: 'stands-again-unheard',
    mistake:
      'After a Prepare or a Nack, a replica starts another ballot without hearing a majority. Two such replicas depose the leader for ever.',
    source: `${live} §5.2: a replica that is cut off must not raise the ballot again and again`,
    mutate: replacing({ hasStood: guard(() => false) }),
    violates: [MAJORITY_PROGRESS],
    role: 'replica',
    simulate: { simulation: 'swarm', nodes: 5, faults: ['crash:high'], seeds: 100, seconds: 1 },
  },
  {
    name: 'answers-rivals',
    mistake:
      'A replica that follows a leader answers every Ping. Two replicas that reach a majority, but not each other, depose each other for ever.',
    source: `${live} §5.2: replicas that have granted a lease ignore other proposers`,
    mutate: replacing({ followsAnother: guard(() => false) }),
    violates: [MAJORITY_PROGRESS],
    role: 'replica',
    simulate: { simulation: 'swarm', nodes: 3, faults: ['crash:high'], seeds: 400, seconds: 1 },
  },
];

/** The mistakes, in a cluster that replicates `machine`. */
export const mutantsOf = (machine: StateMachine): readonly Mutant[] => [
  ...phase1,
  ...phase2,
  ...disk,
  ...connection,
  {
    name: 'queues-retries',
    mistake:
      'Each retry of a waiting request takes a slot. Once a leader is slower than its clients retry, its queue only grows.',
    source: 'Ongaro, Consensus, §6.3: clients repeat a request until it is answered',
    mutate: replacing({ isPending: guard(() => false) }),
    violates: [MAJORITY_PROGRESS, progressAfterFaults.about],
    role: 'replica',
    simulate: { simulation: 'swarm', faults: ['all'], seeds: 300, seconds: 2 },
  },
  {
    name: 'applies-anew',
    mistake: 'A command that was chosen in two slots, because its client retried it, is applied twice.',
    source: 'Paxos Made Moderately Complex, replica: perform; Ongaro, Consensus, §6.3',
    mutate: appliesAnew(machine),
    violates: ['Linearizability'],
    role: 'replica',
    // Only a client with a session can notice that a command was applied twice.
    simulate: { simulation: 'store', nodes: 3, faults: ['drop:high', 'delay:high'], seeds: 60, seconds: 20 },
  },
];
