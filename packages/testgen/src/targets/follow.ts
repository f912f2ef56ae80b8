import type { TransitionRef } from '@synod/protocol/internal';
import { type ChartIndex, type IndexedTransition, selfAndDescendants } from './chart-index.ts';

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
  // A machine that is done takes no further transition.
  const isOver = [...entered].some((id) => {
    const at = index.states.get(id);
    return at?.state.kind === 'final' && at.parent === index.root && index.root.state.kind === 'compound';
  });
  if (isOver) return new Set();
  const inner = transition.targets.length === 0 ? selfAndDescendants(source).map(({ state }) => state.id) : [];
  return new Set([...entered, ...index.remembered(ref), ...inner]);
}
