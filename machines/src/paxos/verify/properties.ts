import { type Evidence, inRole, type NodeView, type Property } from '@synod/protocol';
import type { StateProperty } from '@synod/protocol/internal/define';
import { isQuorum } from '@synod/quorum';
import { describeFirst, listOf, namesOf } from '../../_shared/evidence.ts';
import { type Ballot, compareBallots, isHigherBallot, sameBallot } from '../ballot.ts';
import type { AcceptorContext, LearnerContext, ProposerContext } from '../context.ts';
import type { Proposal, Value } from '../messages.ts';
import { currentBallotOf } from '../proposer.ts';

// Sections refer to *Paxos Made Simple*. A crashed process counts with its durable fields.

type Nodes = readonly NodeView[];

const proposers = (nodes: Nodes) => inRole<ProposerContext>(nodes, 'proposer');
const acceptors = (nodes: Nodes) => inRole<AcceptorContext>(nodes, 'acceptor');
const learners = (nodes: Nodes) => inRole<LearnerContext>(nodes, 'learner');

/** The current accepted proposal of each acceptor. */
const accepted = (nodes: Nodes): readonly Proposal[] =>
  acceptors(nodes).flatMap(({ context }) => (context.accepted ? [context.accepted] : []));

/** The values that any process knows to be chosen. */
const known = (nodes: Nodes): readonly Value[] =>
  [...proposers(nodes), ...learners(nodes)].flatMap(({ context: { chosen } }) => (chosen === null ? [] : [chosen]));

/** Finds a proposal that is the currently accepted proposal of a write quorum of acceptors. */
function chosenNow(nodes: Nodes): Proposal | undefined {
  const quorums = learners(nodes)[0]?.context.quorums;
  if (!quorums) return undefined;
  return accepted(nodes).find(({ ballot }) => {
    const those = acceptors(nodes).filter(({ context }) => sameBallot(context.accepted?.ballot ?? null, ballot));
    return isQuorum(
      quorums.write,
      those.map(({ actor }) => actor),
    );
  });
}

/** Proposals of the ballots that are in phase 2. */
const proposed = (nodes: Nodes): readonly Proposal[] =>
  proposers(nodes).flatMap(({ up, context }) =>
    up && context.proposed !== null ? [{ ballot: currentBallotOf(context), value: context.proposed }] : [],
  );

const isAbove = (ballot: Ballot, other: Ballot): boolean => isHigherBallot(ballot, other);

/** Lists what is accepted, proposed and known. A value is wrong if a majority has accepted another. */
function describeValues(nodes: Nodes, summary: string): Evidence {
  const isWrong = (value: Value) => value !== chosenNow(nodes)?.value;
  const describe = ({ ballot, value }: Proposal) => ({
    value: `${value} in ballot ${ballot.round} of ${ballot.proposer}`,
    isWrong: isWrong(value),
  });
  const facts = nodes.flatMap((node) =>
    [
      ...accepted([node]).map((each) => ({ label: 'has accepted', ...describe(each) })),
      ...proposed([node]).map((each) => ({ label: 'proposes', ...describe(each) })),
      ...known([node]).map((value) => ({ label: 'knows as chosen', value, isWrong: isWrong(value) })),
    ].map((fact) => ({ actor: node.actor, ...fact })),
  );
  return { summary, facts };
}

export const paxosProperties: readonly Property[] = [
  {
    name: 'Agreement',
    about: 'Only one value is ever chosen.',
    source: '§2.1: only a single value is chosen',
    kind: 'always',
    holds: (nodes) => {
      const now = chosenNow(nodes);
      return new Set([...known(nodes), ...(now ? [now.value] : [])]).size <= 1;
    },
    evidence: (nodes) =>
      describeValues(
        nodes,
        `Two values are chosen: ${listOf([...new Set([...known(nodes), chosenNow(nodes)?.value ?? []].flat())])}.`,
      ),
  },
  {
    name: 'Validity',
    about: 'Only a value that a proposer was asked to propose is accepted or chosen.',
    source: '§2.1: only a value that has been proposed may be chosen',
    kind: 'always',
    holds: (nodes) => {
      const asked = new Set(proposers(nodes).map(({ context }) => context.value));
      return [...accepted(nodes).map(({ value }) => value), ...known(nodes)].every((value) => asked.has(value));
    },
  },
  {
    name: 'One Value',
    about: 'All proposals of one ballot have the same value.',
    source: '§2.2: different proposals have different numbers',
    kind: 'always',
    holds: (nodes) => {
      const all = [...accepted(nodes), ...proposed(nodes)];
      return all.every((a) => all.every((b) => !sameBallot(a.ballot, b.ballot) || a.value === b.value));
    },
  },
  {
    name: 'Majority Overlap',
    about: 'Once a majority has accepted a value, every higher ballot proposes that value.',
    source: '§2.2, P2b: if v is chosen, every higher-numbered proposal that is issued has value v',
    kind: 'always',
    holds: (nodes) => {
      const chosen = chosenNow(nodes);
      if (!chosen) return true;
      return [...accepted(nodes), ...proposed(nodes)].every(
        ({ ballot, value }) => !isAbove(ballot, chosen.ballot) || value === chosen.value,
      );
    },
    evidence: (nodes) => {
      const chosen = chosenNow(nodes);
      return describeFirst(
        [...accepted(nodes), ...proposed(nodes)],
        ({ ballot, value }) =>
          chosen &&
          isAbove(ballot, chosen.ballot) &&
          value !== chosen.value &&
          describeValues(
            nodes,
            `A majority has accepted ${chosen.value}, but ${ballot.proposer} proposes ${value} in a higher ballot${ballot.round === chosen.ballot.round ? ' (names break the tie)' : ''}.`,
          ),
      );
    },
  },
  {
    name: 'Promise Kept',
    about: 'An acceptor never promises or accepts a ballot below one that it has promised.',
    source: '§2.2, P1a: an acceptor accepts n only if it has not promised a higher one',
    kind: 'step',
    holds: (before, after) => {
      if (after.role !== 'acceptor') return true;
      const was = before.context as AcceptorContext;
      const is = after.context as AcceptorContext;
      const isKept = compareBallots(is.promised, was.promised) >= 0;
      const earlier = was.accepted?.ballot ?? null;
      const later = is.accepted?.ballot ?? null;
      return isKept && (sameBallot(earlier, later) || compareBallots(later, was.promised) >= 0);
    },
  },
  {
    name: 'Chosen Stays',
    about: 'A value that a process knows as chosen never changes.',
    source: '§2.1: a process never learns that a value has been chosen unless it has been',
    kind: 'step',
    holds: (before, after) => {
      if (after.role === 'acceptor') return true;
      const was = (before.context as LearnerContext).chosen;
      return was === null || was === (after.context as LearnerContext).chosen;
    },
  },
];

const learned = (value: Value): StateProperty => ({
  name: `${value} can be chosen`,
  about: `In some run, all learners learn that ${value} is chosen.`,
  source: '§2.1',
  kind: 'sometimes',
  holds: (nodes) => learners(nodes).every(({ context }) => context.chosen === value),
});

/** Either proposed value can be chosen. */
export const outcomeProperties = (values: readonly Value[]): readonly StateProperty[] => values.map(learned);

/** §2.4: a value is eventually chosen. The algorithm alone does not guarantee this. */
export const progress: StateProperty = {
  name: 'Progress',
  about: 'In the end, all learners know a chosen value.',
  source: '§2.4',
  kind: 'eventually',
  holds: (nodes) => learners(nodes).every(({ context }) => context.chosen !== null),
  evidence: (nodes) =>
    `No chosen value ever reaches ${namesOf(learners(nodes).filter(({ context }) => context.chosen === null))}.`,
};
