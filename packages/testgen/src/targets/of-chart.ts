import { guardConditions, invocationsOf, isMachine, type TransitionRef } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { ActorPath } from '../steps/test-case.ts';
import { type ChartIndex, type IndexedState, idsOf, relativeStateName, substatesOf } from './chart-index.ts';
import { transientAncestor } from './dead.ts';
import { successorTransitions } from './follow.ts';
import type { CoverageKind, CoverageTarget } from './target.ts';
import { titleOfRef, transitionTitle } from './titles.ts';

/** If a parallel state has more combinations than this, its regions are covered pairwise. */
const MAX_COMBINATIONS = 256;

type GuardConditions = ReadonlyMap<TransitionRef, readonly string[]>;

const ofActor = (actor: ActorPath, title: string): string => (actor === '' ? title : `${actor}: ${title}`);

/** Returns a chart's targets of one kind, in document order. */
export function chartTargets(
  kind: CoverageKind,
  actor: ActorPath,
  index: ChartIndex,
  conditions: GuardConditions = new Map(),
): readonly CoverageTarget[] {
  const common = (id: string, title: string) => ({ id: `${kind}|${actor}|${id}`, title: ofActor(actor, title), actor });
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
            ...common(idsOf(states).join('+'), states.map(relativeStateName).join(' with ')),
            kind,
            states: idsOf(states),
          })),
        );
    default:
      return [];
  }
}

/** Returns the conditions of each composed guard of the machine at `path`, if a machine is invoked there. */
export function guardConditionsAt(machine: AnyStateMachine, path: ActorPath): GuardConditions | undefined {
  if (path === '') return guardConditions(machine);
  // The id of an actor may hold a slash.
  const child = invocationsOf(machine).find(({ id }) => path === id || path.startsWith(`${id}/`));
  return child && isMachine(child.logic) ? guardConditionsAt(child.logic, path.slice(child.id.length + 1)) : undefined;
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
    title: ofActor(actor, `${condition === '' ? 'guard' : `condition ${condition}`} ${outcome} of ${title}`),
    actor,
    kind: 'guards',
    transition,
    condition,
    outcome,
  }));
}

/** Returns all combinations of one state per region, or pairwise combinations if there are too many. */
function combinations(index: ChartIndex, parallel: IndexedState): readonly (readonly IndexedState[])[] {
  const regions = substatesOf(parallel).map((region) =>
    leaves(region).filter((state) => !transientAncestor(index, state)),
  );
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
const leaves = (region: IndexedState): readonly IndexedState[] =>
  region.state.kind === 'compound' ? substatesOf(region).flatMap(leaves) : [region];
