import { type Address, inRole, type Member, type NodeView, type Property, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import type { LearnerContext } from '../context.ts';
import { paxosProperties } from './properties.ts';

/** Decrees of a run, each an instance of the algorithm. */
const DECREES = 15;

/** The decree that an actor belongs to: `3` of `acceptor-3@n1`. */
const decreeOf = (actor: Address): string => actor.slice(actor.indexOf('-') + 1, actor.indexOf('@'));

/** Applies a property of one Paxos instance to every instance. */
function ofEach(property: Property): Property {
  if (property.kind === 'step') return property;
  const violating = (nodes: readonly NodeView[]): readonly NodeView[] | undefined => {
    const decrees = new Map<string, NodeView[]>();
    for (const node of nodes) {
      const own = decrees.get(decreeOf(node.actor));
      if (own) own.push(node);
      else decrees.set(decreeOf(node.actor), [node]);
    }
    for (const own of decrees.values()) if (!property.holds(own)) return own;
    return undefined;
  };
  return {
    ...property,
    holds: (nodes: readonly NodeView[]) => !violating(nodes),
    evidence: (nodes: readonly NodeView[]) => property.evidence?.(violating(nodes) ?? []),
  };
}

const properties = paxosProperties.map(ofEach);

/**
 * Builds one Paxos instance with an acceptor on every node, two learners, and `count` proposers with different
 * values.
 */
function decree(number: number, nodes: number, count: number, atMs: number) {
  const at = (role: string, node: number): Address => `${role}-${number}@n${((node - 1) % nodes) + 1}`;
  const acceptors = upTo(nodes).map((node) => at('acceptor', node));
  const proposers = upTo(count).map((index) => at('proposer', number + index));
  const learners = upTo(2).map((index) => at('learner', number + count + index));
  const members: Member[] = [
    ...acceptors.map((address) => ({ address, role: 'acceptor', input: { learners } })),
    ...proposers.map((address) => ({ address, role: 'proposer', input: { acceptors } })),
    ...learners.map((address) => ({ address, role: 'learner', input: { acceptors, proposers, learners } })),
  ];
  const requests = proposers.map((to, index) => ({
    to,
    atMs: atMs + index * 3,
    event: { type: 'proposer.propose', value: `v${number}-${index + 1}` },
  }));
  return { members, requests };
}

/** Whether all learners know the value of each decree whose request was not lost. */
const areAllLearned = (nodes: readonly NodeView[]): boolean => {
  const learners = inRole<LearnerContext>(nodes, 'learner');
  const asked = new Set(
    inRole<{ readonly value: string | null }>(nodes, 'proposer').flatMap(({ actor, context }) =>
      context.value === null ? [] : [decreeOf(actor)],
    ),
  );
  return learners.every(({ actor, context }) => context.chosen !== null || !asked.has(decreeOf(actor)));
};

/** `everyMs`: the time between the beginnings of two decrees. */
const decrees = (everyMs: number): Omit<Simulation, 'name' | 'about'> => ({
  nodes: { default: 5, min: 3, max: 9 },
  clients: { default: 2, min: 1, max: 3 },
  configure: ({ nodes, clients }) => {
    const all = upTo(DECREES).map((number) => decree(number, nodes, clients, number * everyMs));
    return {
      members: all.flatMap(({ members }) => members),
      requests: all.flatMap(({ requests }) => requests),
      properties,
      progress: {
        about: 'every learner knows every decree that a proposer was asked for',
        withinMs: 60_000,
        holds: areAllLearned,
      },
    };
  },
});

export const paxosSimulations: readonly Simulation[] = [
  {
    name: 'decrees',
    about: 'A series of decrees. For each one, several proposers propose different values.',
    ...decrees(1_000),
  },
  {
    name: 'slow',
    about: 'Like decrees, but with a decree every six seconds, to watch with `synod run`.',
    live: true,
    ...decrees(6_000),
  },
];
