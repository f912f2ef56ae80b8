import { inRole, type NodeView, type Property } from '@synod/protocol';
import type { StateProperty } from '@synod/protocol/internal/define';
import { matchesState } from 'xstate';
import { describeFirst, describeSplitDecision, namesOf } from '../../_shared/evidence.ts';
import type { CoordinatorContext, ParticipantContext } from '../context.ts';
import type { ResourceContext } from '../resource.ts';
import { keptWhileNeeded } from './app-requests.ts';

type Nodes = readonly NodeView[];

const coordinators = (nodes: Nodes) => inRole<CoordinatorContext>(nodes, 'coordinator');
const participants = (nodes: Nodes) => inRole<ParticipantContext>(nodes, 'participant');
const resources = (nodes: Nodes) => inRole<ResourceContext>(nodes, 'resource');

/** The decision recorded in a participant's log. */
const decisionOf = ({ record }: ParticipantContext): 'commit' | 'abort' | null =>
  record === 'prepared' ? null : record;

interface Decisions {
  readonly committed: ReadonlySet<string>;
  readonly aborted: ReadonlySet<string>;
}

/** The decisions found in any log, by transaction. A transaction is identified by its coordinator. */
function decisions(nodes: Nodes): Decisions {
  const committed = new Set<string>();
  const aborted = new Set<string>();
  for (const { actor, value, context } of coordinators(nodes)) {
    if (context.committed) committed.add(actor);
    if (value === 'aborted' || context.aborted) aborted.add(actor);
  }
  for (const { context } of participants(nodes)) {
    const decision = decisionOf(context);
    if (decision) (decision === 'commit' ? committed : aborted).add(context.coordinator);
  }
  return { committed, aborted };
}

const isInDoubt = ({ context }: NodeView<ParticipantContext>): boolean => context.record === 'prepared';

/** The sum of all balances and of the pending operations of decided transactions. */
function total(nodes: Nodes): number {
  const { committed } = decisions(nodes);
  let sum = 0;
  for (const { context } of resources(nodes)) {
    for (const balance of Object.values(context.balances)) sum += balance;
    for (const [transaction, operations] of Object.entries(context.held))
      if (committed.has(transaction)) for (const amount of Object.values(operations)) sum += amount;
  }
  return sum;
}

export const commitProperties: readonly Property[] = [
  {
    name: 'Agreement',
    about: 'No process commits a transaction that another aborts.',
    source: 'AC1: BHG §7.3',
    kind: 'always',
    holds: (nodes) => {
      const { committed, aborted } = decisions(nodes);
      for (const each of committed) if (aborted.has(each)) return false;
      return true;
    },
    evidence: (nodes) =>
      describeFirst(coordinators(nodes), ({ actor, up, value, context }) =>
        describeSplitDecision([
          {
            actor,
            up,
            decision: context.committed ? 'commit' : value === 'aborted' || context.aborted ? 'abort' : null,
          },
          ...participants(nodes)
            .filter((each) => each.context.coordinator === actor)
            .map((each) => ({ actor: each.actor, up: each.up, decision: decisionOf(each.context) })),
        ]),
      ),
  },
  {
    name: 'No Reversal',
    about: 'A process never changes its decision.',
    source: 'AC2: BHG §7.3',
    kind: 'step',
    holds: (before, after) => {
      if (after.role !== 'participant') return true;
      const was = decisionOf(before.context as ParticipantContext);
      return was === null || was === decisionOf(after.context as ParticipantContext);
    },
  },
  {
    name: 'Unanimity',
    about: 'A transaction commits only if every participant has voted yes.',
    source: 'AC3: BHG §7.3: commit only if all voted yes',
    kind: 'always',
    holds: (nodes) => {
      const { committed } = decisions(nodes);
      return participants(nodes).every(
        ({ context }) =>
          !committed.has(context.coordinator) || context.record === 'prepared' || context.record === 'commit',
      );
    },
  },
  {
    name: 'Locks to the End',
    about: 'A participant that has voted yes keeps its locks until it knows the decision.',
    source: 'Gray 1978: strict two-phase locking',
    kind: 'always',
    holds: (nodes) => {
      const held = new Map(resources(nodes).map(({ actor, context }) => [actor, context.held]));
      return participants(nodes)
        .filter(isInDoubt)
        .every(({ context }) => context.coordinator in (held.get(context.resource) ?? {}));
    },
  },
  {
    name: 'One Holder',
    about: 'No account is locked by two transactions at once.',
    source: 'Gray 1978: no account is locked by two transactions',
    kind: 'always',
    holds: (nodes) =>
      resources(nodes).every(({ context }) => {
        const accounts = Object.values(context.held).flatMap((operations) => Object.keys(operations));
        return new Set(accounts).size === accounts.length;
      }),
  },
];

/** Only decided transactions change the accounts, and each does so once. */
export const balancesConserved = (sum: number): Property => ({
  name: 'Conservation',
  about: 'Transactions move money between accounts, but never change the total.',
  source: 'AC1 and AC2, seen from the accounts',
  kind: 'always',
  holds: (nodes) => total(nodes) === sum,
  evidence: (nodes) => `The accounts hold ${total(nodes)} in all, instead of ${sum}.`,
});

/**
 * BHG §7.4: a participant is in doubt, its coordinator crashed before deciding, and no running process knows more.
 * Only the coordinator's restart resolves this.
 */
export const blocked: StateProperty = {
  name: 'Blocked',
  about: 'In some run, the coordinator is down and no running participant can decide.',
  source: 'BHG §7.4; Skeen 1981',
  kind: 'sometimes',
  holds: (nodes) => {
    const down = new Set(coordinators(nodes).flatMap(({ up, actor }) => (up ? [] : [actor as string])));
    const { committed, aborted } = decisions(nodes);
    return participants(nodes).some(
      (one) =>
        one.up &&
        isInDoubt(one) &&
        down.has(one.context.coordinator) &&
        !committed.has(one.context.coordinator) &&
        !aborted.has(one.context.coordinator) &&
        participants(nodes).every(
          (other) => other.context.coordinator !== one.context.coordinator || !other.up || isInDoubt(other),
        ),
    );
  },
};

/**
 * The guarantee of cooperative termination: even if the coordinator stays down, all that are up decide, or one finds
 * all others in doubt as well.
 */
export const blockedOrDecided: StateProperty = {
  name: 'Blocked or Decided',
  about: 'In the end, all running participants decide, or one finds that nobody knows the decision.',
  source: 'BHG §7.4, cooperative termination',
  kind: 'eventually',
  holds: (nodes) =>
    termination.holds(nodes) ||
    (participants(nodes).every((each) => !each.up || isInDoubt(each)) &&
      participants(nodes).some(({ up, value }) => up && matchesState({ prepared: 'blocked' }, value))),
};

const outcome = (name: string, decision: 'commit' | 'abort'): StateProperty => ({
  name,
  about: `In some run, all participants ${decision}.`,
  source: 'BHG §7.3',
  kind: 'sometimes',
  holds: (nodes) => participants(nodes).every(({ context }) => context.record === decision),
});

/** Both commit and abort are reachable. */
export const outcomeProperties: readonly StateProperty[] = [
  outcome('Commit is possible', 'commit'),
  outcome('Abort is possible', 'abort'),
];

/** AC5: all running processes decide. Each model specifies the failures. */
export const termination: StateProperty = {
  name: 'Termination',
  about: 'Every running participant decides in the end.',
  source: 'AC5: BHG §7.3',
  kind: 'eventually',
  holds: (nodes) => participants(nodes).every(({ up, context }) => !up || decisionOf(context) !== null),
  evidence: (nodes) => {
    const undecided = participants(nodes).filter(({ up, context }) => up && decisionOf(context) === null);
    return {
      summary: `No decision ever reaches ${namesOf(undecided)}.`,
      waits: undecided
        .filter((each) => isInDoubt(each) && nodes.some(({ actor, up }) => actor === each.context.coordinator && !up))
        .map(({ actor, context: { coordinator: on } }) => ({ actor, on, reason: `${on} is down` })),
    };
  },
};

/** Once all failures are repaired, all processes decide and release their locks. */
export const recovery: StateProperty = {
  name: 'Recovery',
  about: 'Once all failures are repaired, every participant decides and releases its locks.',
  source: 'AC5: BHG §7.3, with all failures repaired',
  // The condition holds before the transaction begins, so `eventually` would check nothing.
  kind: 'leadsTo',
  when: () => true,
  holds: (nodes) => areAllTransactionsDone(nodes),
};

/** Whether no transaction that was begun is in doubt anywhere, and no lock is held. */
export const areAllTransactionsDone = (nodes: Nodes): boolean =>
  nodes.every(({ up }) => up) &&
  participants(nodes).every((each) => !isInDoubt(each) && each.value !== 'locking') &&
  resources(nodes).every(({ context }) => Object.keys(context.held).length === 0);

export const recordsKept = keptWhileNeeded((nodes) => [
  ...coordinators(nodes).filter(({ context }) => !context.committed && !context.aborted),
  ...participants(nodes).filter(({ context }) => decisionOf(context) === null),
]);
