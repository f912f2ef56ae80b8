import type { TransitionRef } from '@synod/protocol/internal';
import type { ActorPath } from '../steps/test-case.ts';
import { type ChartIndex, type IndexedState, relativeStateName } from './chart-index.ts';
import { transientAncestor } from './dead.ts';
import { successorTransitions } from './follow.ts';
import type { CoverageKind, CoverageTarget } from './target.ts';
import { titleOfRef, transitionTitle } from './titles.ts';

/** If a parallel state has more combinations than this, its regions are covered pairwise. */
const MAX_COMBINATIONS = 256;

/** Returns a chart's targets of one kind, in document order. */
export function chartTargets(
  kind: CoverageKind,
  actor: ActorPath,
  index: ChartIndex,
  conditions: ReadonlyMap<TransitionRef, readonly string[]> = new Map(),
): readonly CoverageTarget[] {
  const named = (title: string) => (actor === '' ? title : `${actor}: ${title}`);
  const common = (id: string, title: string) => ({ id: `${kind}|${actor}|${id}`, title: named(title), actor });
  switch (kind) {
    case 'states':
      return [...index.states.values()]
        .filter(({ state, parent }) => state.kind !== 'history' && (parent !== undefined || state.states.length === 0))
        .map((state) => ({ ...common(state.state.id, relativeStateName(state)), kind, state: state.state.id }));
    case 'transitions':
    case 'delays':
      return [...index.transitions.values()]
        .filter(({ transition }) => kind === 'transitions' || transition.kind === 'after')
        .map((each) => {
          const { ref } = each.transition;
          return { ...common(ref, transitionTitle(index, each)), kind, transition: ref };
        });
    case 'pairs':
      return [...successorTransitions(index)].flatMap(([first, seconds]) =>
        seconds.map((second) => {
          const titles = [first, second].map((ref) => titleOfRef(index, ref));
          return { ...common(`${first}>${second}`, titles.join(', then ')), kind, first, second };
        }),
      );
    case 'guards':
      return [...index.transitions.values()]
        .filter(({ transition }) => transition.guard !== undefined)
        .flatMap(({ transition: { ref } }) =>
          ['', ...(conditions.get(ref) ?? [])].flatMap((condition) => guardTargets(actor, index, ref, condition)),
        );
    case 'regions':
      return [...index.states.values()]
        .filter(({ state }) => state.kind === 'parallel')
        .flatMap((parallel) =>
          combinations(index, parallel).map((states) => ({
            ...common(states.map(({ state }) => state.id).join('+'), states.map(relativeStateName).join(' with ')),
            kind,
            states: states.map(({ state }) => state.id),
          })),
        );
    default:
      return [];
  }
}

/** Returns the two targets, true and false, of a guard or condition. */
export function guardTargets(
  actor: ActorPath,
  index: ChartIndex,
  transition: string,
  condition: string,
): CoverageTarget[] {
  const title = titleOfRef(index, transition);
  return [true, false].map((outcome) => ({
    id: `guards|${actor}|${transition}|${condition}|${outcome}`,
    title: `${actor === '' ? '' : `${actor}: `}${condition === '' ? 'guard' : `condition ${condition}`} ${outcome} of ${title}`,
    actor,
    kind: 'guards',
    transition,
    condition,
    outcome,
  }));
}

/** Returns all combinations of one state per region, or pairwise combinations if there are too many. */
function combinations(index: ChartIndex, parallel: IndexedState): readonly (readonly IndexedState[])[] {
  const regions = parallel.children
    .filter(({ state }) => state.kind !== 'history')
    .map((region) => leaves(region).filter((state) => !transientAncestor(index, state)));
  const all = regions.reduce((product, region) => product * region.length, 1);
  if (regions.length < 2) return [];
  if (all <= MAX_COMBINATIONS) return product(regions);
  return regions.flatMap((one, at) => regions.slice(at + 1).flatMap((other) => product([one, other])));
}

const product = (regions: readonly (readonly IndexedState[])[]): readonly (readonly IndexedState[])[] =>
  regions.reduce<readonly (readonly IndexedState[])[]>(
    (so, region) => so.flatMap((states) => region.map((state) => [...states, state])),
    [[]],
  );

/** Returns the leaf states of a region. A nested parallel state counts as one leaf. */
function leaves(region: IndexedState): readonly IndexedState[] {
  if (region.state.kind === 'history') return [];
  return region.state.kind === 'compound' ? region.children.flatMap(leaves) : [region];
}
