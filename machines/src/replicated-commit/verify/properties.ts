import { type Evidence, inRole, type NodeView, type Property } from '@synod/protocol';
import { describeFirst, namesOf } from '../../_shared/evidence.ts';
import type { CoordinatorContext } from '../coordinator.ts';
import type { ParticipantContext } from '../participant.ts';

type Nodes = readonly NodeView[];

const coordinators = (nodes: Nodes) => inRole<CoordinatorContext>(nodes, 'coordinator');
const participants = (nodes: Nodes) => inRole<ParticipantContext>(nodes, 'participant');

/** Whether a condition holds for each participant and its coordinator. */
const forAll =
  (holds: (participant: NodeView<ParticipantContext>, coordinator: NodeView<CoordinatorContext>) => boolean) =>
  (nodes: Nodes): boolean =>
    coordinators(nodes).every((coordinator) =>
      participants(nodes).every((each) => each.context.coordinator !== coordinator.actor || holds(each, coordinator)),
    );

/** The first description of a participant and its coordinator. */
const describePair = (
  nodes: Nodes,
  describe: (
    participant: NodeView<ParticipantContext>,
    coordinator: NodeView<CoordinatorContext>,
  ) => Evidence | string | false,
) =>
  describeFirst(coordinators(nodes), (coordinator) =>
    describeFirst(
      participants(nodes),
      (each) => each.context.coordinator === coordinator.actor && describe(each, coordinator),
    ),
  );

export const holdsLocks = ({ value }: NodeView): boolean => value === 'prepared' || value === 'committing';

export const safety: readonly Property[] = [
  {
    name: 'Agreement',
    about: 'A participant commits only what its coordinator has decided.',
    source: 'AC1: BHG §7.3',
    kind: 'always',
    holds: forAll(
      ({ context }, coordinator) => context.branch === null || context.branch === coordinator.context.branch,
    ),
  },
  {
    name: 'Redo Record Kept',
    about: 'While a transaction commits, each participant keeps its locks and the record that it voted for.',
    source: 'R*: a participant that has voted yes can commit, whatever happens',
    kind: 'always',
    holds: forAll(
      (each, { value, context }) =>
        value !== 'committing' ||
        each.value === 'committed' ||
        (holdsLocks(each) && context.votes[each.actor]?.record === each.context.record),
    ),
  },
  {
    name: 'All Parts Done',
    about: 'A coordinator reports a commit only after every participant has applied its part.',
    source: 'R*: the coordinator ends a commit when all have acknowledged',
    kind: 'always',
    holds: forAll(({ actor }, { value, context }) => value !== 'committed' || actor in context.results),
    evidence: (nodes) =>
      describePair(
        nodes,
        (each, { actor, value, context }) =>
          value === 'committed' &&
          !(each.actor in context.results) &&
          `${actor} reports the commit without an acknowledgement from ${each.actor}.`,
      ),
  },
  {
    name: 'Once Only',
    about: 'A participant applies its part of a transaction only once.',
    source: 'Gray 1978: redo must not be done twice',
    kind: 'always',
    holds: forAll((each, { value }) => each.value !== 'committing' || value === 'committing'),
    evidence: (nodes) =>
      describePair(
        nodes,
        (each, { actor, value }) =>
          each.value === 'committing' &&
          value !== 'committing' && {
            summary: `${each.actor} applies its part again, after ${actor} has ended the transaction.`,
            facts: [
              { actor, label: 'has ended the transaction as', value },
              { actor: each.actor, label: 'is applying redo record', value: each.context.record, isWrong: true },
            ],
          },
      ),
  },
];

const outcome = (name: string, state: string, branch: string | null): Property => ({
  name,
  about: `In some run, a transaction is ${state}${branch ? ` with its ${branch} branch` : ''}.`,
  source: 'the model reaches this outcome',
  kind: 'sometimes',
  holds: (nodes) => coordinators(nodes).some(({ value, context }) => value === state && context.branch === branch),
});

export const outcomeProperties: readonly Property[] = [
  outcome('Success', 'committed', 'success'),
  outcome('Failure', 'committed', 'failure'),
  outcome('Abort', 'aborted', null),
];

export const termination: Property = {
  name: 'Termination',
  about: 'In the end, the coordinator forgets the transaction and all participants are idle.',
  source: 'AC5: BHG §7.3; Gray and Lamport',
  kind: 'eventually',
  holds: (nodes) => nodes.every(({ role, value }) => value === (role === 'coordinator' ? 'forgotten' : 'idle')),
};

export const noDeadlock: Property = {
  name: 'No Deadlock',
  about: 'Transactions that need the same locks all commit in the end.',
  source: 'Gray 1978: locks are requested in a fixed order',
  kind: 'eventually',
  holds: (nodes) => coordinators(nodes).every(({ value }) => value === 'committed'),
  evidence: (nodes) => ({
    summary: `The transactions of ${namesOf(coordinators(nodes).filter(({ value }) => value !== 'committed'))} never commit.`,
    waits: participants(nodes)
      .filter(({ value }) => value === 'waiting')
      .flatMap(({ node, context }) =>
        participants(nodes)
          .filter((other) => other.node === node && holdsLocks(other))
          .map((other) => ({
            actor: context.coordinator,
            on: other.context.coordinator,
            reason: `it holds the locks on ${node}`,
          })),
      ),
  }),
};
