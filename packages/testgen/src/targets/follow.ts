import type { TransitionRef } from '@synod/statechart/internal';
import { type ChartIndex, type IndexedTransition, idsOf, rememberedBy, selfAndDescendants } from './chart-index.ts';

/**
 * Maps each transition to those that can follow it for transition-pair coverage. These are the transitions of the
 * states that it enters or stays in, and of their ancestors. Transitions in other regions neither form nor interrupt
 * a pair.
 */
export function successorTransitions(index: ChartIndex): ReadonlyMap<TransitionRef, readonly TransitionRef[]> {
  const refsOf = (id: string) => index.states.get(id)?.state.transitions.map(({ ref }) => ref) ?? [];
  return new Map(
    [...index.transitions].map(([ref, indexed]) => [ref, [...sourcesAfter(index, ref, indexed)].flatMap(refsOf)]),
  );
}

function sourcesAfter(index: ChartIndex, ref: TransitionRef, { transition, source }: IndexedTransition): Set<string> {
  const entered = index.entered(ref);
  if (index.root.children.some((at) => index.endsIn(at) && entered.has(at.state.id))) return new Set();
  const inner =
    transition.targets.length === 0 ? selfAndDescendants(source) : index.targetsOf(ref).flatMap(rememberedBy);
  return new Set([...entered, ...idsOf(inner)]);
}
