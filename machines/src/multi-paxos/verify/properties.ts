import { type Evidence, inRole, type NodeView, type Property, Sequence, upTo } from '@synod/protocol';
import { formatCompact } from '@synod/protocol/internal/trace';
import { canonical } from '@synod/protocol/internal/values';
import { isQuorum, majority, type QuorumSystem } from '@synod/quorum';
import { namesOf } from '../../_shared/evidence.ts';
import { sameStateAtSameIndex } from '../../_shared/replicated/index.ts';
import { compareBallots, isHigherBallot, sameBallot } from '../../paxos/ballot.ts';
import type { ReplicaContext } from '../context.ts';
import { lastSlot, proposalInSlot } from '../log.ts';
import type { Entry, Proposal } from '../messages.ts';

// The safety properties of Paxos (*Paxos Made Simple* §2.1), slot by slot.
// A node that is down counts with its durable fields.

type Replica = NodeView<ReplicaContext>;

const replicas = (nodes: readonly NodeView[]): readonly Replica[] => inRole<ReplicaContext>(nodes, 'replica');

const pairs = <T>(items: readonly T[]): (readonly [T, T])[] =>
  items.flatMap((a, at) => items.slice(at + 1).map((b) => [a, b] as const));

const sameEntry = (a: Entry | undefined, b: Entry | undefined): boolean =>
  a === b || canonical(a ?? null) === canonical(b ?? null);

const entryIn = ({ log }: ReplicaContext, slot: number): Entry | undefined => proposalInSlot(log, slot)?.entry;

/** Every slot from `first` to `last`. */
const everySlot = (first: number, last: number, holds: (slot: number) => boolean): boolean => {
  for (let slot = first; slot <= last; slot++) if (!holds(slot)) return false;
  return true;
};

/** The value that a majority has accepted in `slot` within one ballot. */
function chosenIn(system: QuorumSystem, all: readonly Replica[], slot: number): Proposal[] {
  const accepted = all.flatMap(({ actor, context }) => {
    const proposal = proposalInSlot(context.log, slot);
    return proposal ? [{ actor, proposal }] : [];
  });
  const inBallotOf = (proposal: Proposal) =>
    accepted.filter((other) => sameBallot(other.proposal.ballot, proposal.ballot)).map(({ actor }) => actor);
  return accepted.map(({ proposal }) => proposal).filter((proposal) => isQuorum(system, inBallotOf(proposal)));
}

/**
 * Only a single value is chosen in a slot: no replica has learned a different value, and no majority has accepted
 * another in one ballot.
 */
function agreesIn(system: QuorumSystem, all: readonly Replica[], slot: number): boolean {
  const knowing = all.filter(({ context }) => slot <= context.chosenThrough);
  const [one, ...rest] = [
    ...knowing.map(({ context }) => entryIn(context, slot)),
    ...chosenIn(system, all, slot).map(({ entry }) => entry),
  ];
  return rest.every((entry) => sameEntry(entry, one));
}

function agreement(nodes: readonly NodeView[]): boolean {
  const all = replicas(nodes);
  const system = majority(all.map(({ actor }) => actor));
  const known = all.map(({ context }) => context.chosenThrough);
  const knownToAll = Math.min(...known);
  const last = Math.max(0, ...all.map(({ context }) => lastSlot(context.log)));
  const [first, ...others] = all;
  return (
    everySlot(1, knownToAll, (slot) =>
      others.every((other) => sameEntry(entryIn(other.context, slot), first && entryIn(first.context, slot))),
    ) && everySlot(knownToAll + 1, last, (slot) => agreesIn(system, all, slot))
  );
}

/** Agreement in the last chosen and the last accepted slot of each replica. Its cost does not grow with the log. */
function agreementAtEnds(nodes: readonly NodeView[]): boolean {
  const all = replicas(nodes);
  const system = majority(all.map(({ actor }) => actor));
  const slots = new Set(all.flatMap(({ context }) => [context.chosenThrough, lastSlot(context.log)]));
  return [...slots].every((slot) => slot === 0 || agreesIn(system, all, slot));
}

const describeEntry = (entry: Entry | undefined): string =>
  entry?.kind === 'command'
    ? `“${Object.values(Object(entry.command)).map(formatCompact).join(' ')}”`
    : (entry?.kind ?? 'nothing');

function describeDisagreement(nodes: readonly NodeView[]): Evidence | undefined {
  const all = replicas(nodes);
  const system = majority(all.map(({ actor }) => actor));
  const slot = upTo(Math.max(...all.map(({ context }) => lastSlot(context.log)))).find(
    (each) => !agreesIn(system, all, each),
  );
  if (slot === undefined) return undefined;
  const facts = all.map(({ actor, context }) => ({
    actor,
    label: `${slot <= context.chosenThrough ? 'knows as chosen' : 'has accepted'} in slot ${slot}`,
    value: describeEntry(entryIn(context, slot)),
    isWrong: entryIn(context, slot) !== undefined,
  }));
  const values = new Set(facts.flatMap(({ value, isWrong }) => (isWrong ? value : [])));
  const sides = [...values].map((value) => `${value} on ${namesOf(facts.filter((fact) => fact.value === value))}`);
  return { summary: `Two values are chosen for slot ${slot}: it holds ${sides.join(', but ')}.`, facts };
}

/** The premise of P2: a proposer proposes one value for a slot in a ballot. */
const oneValue = (nodes: readonly NodeView[]): boolean =>
  pairs(replicas(nodes)).every(([{ context: a }, { context: b }]) =>
    everySlot(1, Math.min(lastSlot(a.log), lastSlot(b.log)), (slot) => {
      const ours = proposalInSlot(a.log, slot);
      const theirs = proposalInSlot(b.log, slot);
      return !ours || !theirs || !sameBallot(ours.ballot, theirs.ballot) || sameEntry(ours.entry, theirs.entry);
    }),
  );

/** Only proposed values are accepted. Checks that no accepted ballot exceeds its proposer's own `promised`. */
function validity(nodes: readonly NodeView[]): boolean {
  const promised = new Map(replicas(nodes).map(({ actor, context }) => [actor, context.promised]));
  return replicas(nodes).every(({ context: { log } }) =>
    everySlot(1, lastSlot(log), (slot) => {
      const proposal = proposalInSlot(log, slot);
      return !proposal || !isHigherBallot(proposal.ballot, promised.get(proposal.ballot.proposer) ?? null);
    }),
  );
}

/**
 * A replica never learns that a value is chosen unless it is: its chosen slots form a prefix of the log without gaps.
 */
const noGap = (nodes: readonly NodeView[]): boolean =>
  replicas(nodes).every(({ context }) =>
    everySlot(1, context.chosenThrough, (slot) => proposalInSlot(context.log, slot) !== null),
  );

const texts = new WeakMap<object, string>();
const textOf = (value: object): string => {
  const text = texts.get(value) ?? canonical(value);
  texts.set(value, text);
  return text;
};

/** Replicas that have applied the same slots are in the same state, and none is ahead of what is chosen. */
const stateMachineSafety = (nodes: readonly NodeView[]): boolean => {
  const up = replicas(nodes).filter((node) => node.up);
  return (
    up.every(({ context }) => context.lastApplied <= context.chosenThrough) &&
    pairs(up).every(
      ([{ context: a }, { context: b }]) =>
        a.lastApplied !== b.lastApplied ||
        a.replicated === b.replicated ||
        textOf(a.replicated) === textOf(b.replicated),
    )
  );
};

/** P1a: the promised ballot never decreases. */
const promiseKept = (before: Replica, after: Replica): boolean =>
  before.role !== 'replica' || compareBallots(before.context.promised, after.context.promised) <= 0;

/** A learned value never changes. */
function chosenStays(before: Replica, after: Replica): boolean {
  if (before.role !== 'replica') return true;
  const was = before.context;
  const is = after.context;
  if (is.chosenThrough < was.chosenThrough) return false;
  const same = Sequence.shared(was.log, is.log);
  return everySlot(same + 1, was.chosenThrough, (slot) => sameEntry(entryIn(was, slot), entryIn(is, slot)));
}

export const multiPaxosProperties: readonly Property<ReplicaContext>[] = [
  {
    name: 'Agreement',
    about: 'Only one value is ever chosen for a slot of the log.',
    source: 'Paxos Made Simple §2.1, §3',
    kind: 'always',
    holds: agreement,
    evidence: describeDisagreement,
  },
  {
    name: 'One Value',
    about: 'All proposals for one slot in one ballot have the same value.',
    source: 'Paxos Made Simple §2.2',
    kind: 'always',
    holds: oneValue,
  },
  {
    name: 'Validity',
    about: 'A replica accepts only proposals of a ballot that its proposer has begun.',
    source: 'Paxos Made Simple §2.1',
    kind: 'always',
    holds: validity,
  },
  {
    name: 'No Gap',
    about: 'A replica has a value for every slot that it considers chosen.',
    source: 'Paxos Made Simple §3',
    kind: 'always',
    holds: noGap,
  },
  {
    name: 'State Machine Safety',
    about: 'Replicas apply only chosen slots, and the same slots lead to the same state.',
    source: 'Paxos Made Simple §3',
    kind: 'always',
    holds: stateMachineSafety,
  },
  {
    name: 'Promise Kept',
    about: 'The ballot that a replica has promised never decreases.',
    source: 'Paxos Made Simple §2.2, P1a',
    kind: 'step',
    holds: promiseKept,
  },
  {
    name: 'Chosen Stays',
    about: 'A value that a replica knows as chosen never changes.',
    source: 'Paxos Made Simple §2.1',
    kind: 'step',
    holds: chosenStays,
  },
  {
    name: 'Command Applied',
    about: "In some run, a replica applies a client's command.",
    source: 'Paxos Made Simple §3',
    kind: 'sometimes',
    holds: (nodes) =>
      replicas(nodes).some(({ context }) =>
        [...context.log.slice(0, context.lastApplied)].some((proposal) => proposal?.entry.kind === 'command'),
      ),
  },
];

/** Properties for long logs of the key-value store. A difference in an earlier slot shows as a difference of states. */
export const swarmProperties: readonly Property<ReplicaContext>[] = [
  {
    name: 'Agreement',
    about: 'Only one value is ever chosen for a slot of the log.',
    source: 'Paxos Made Simple §2.1, §3',
    kind: 'always',
    holds: agreementAtEnds,
    evidence: describeDisagreement,
  },
  {
    name: 'State Machine Safety',
    about: 'Replicas apply only chosen slots, and the same slots lead to the same state.',
    source: 'Paxos Made Simple §3',
    kind: 'always',
    holds: (nodes) => sameStateAtSameIndex(replicas(nodes)),
  },
  ...multiPaxosProperties.filter(({ kind }) => kind !== 'always'),
];
