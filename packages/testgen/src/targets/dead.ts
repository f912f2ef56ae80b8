import type { TransitionRef } from '@synod/protocol/internal';
import {
  type ChartIndex,
  defaultEntryStates,
  type IndexedState,
  type IndexedTransition,
  relativeStateName,
  selfAndAncestors,
  selfAndDescendants,
} from './chart-index.ts';
import type { CoverageTarget } from './target.ts';
import { triggerTitle } from './titles.ts';

/** The parts of a chart that are unreachable, regardless of guards, events and context. */
export interface DeadChartParts {
  /** States that no path of the chart leads to. */
  readonly states: ReadonlySet<string>;
  /** Transitions that can never be taken, and why. */
  readonly transitions: ReadonlyMap<TransitionRef, string>;
}

/** Finds the unreachable parts of a chart. The analysis is conservative: it never reports a reachable part. `known` lists states that are reached. */
export function findDeadChartParts(index: ChartIndex, known: readonly string[] = []): DeadChartParts {
  const dead = new Map<TransitionRef, string>();
  for (const [ref, indexed] of index.transitions) {
    const reason = shadowed(index, indexed);
    if (reason !== undefined) dead.set(ref, reason);
  }
  const reachable = reachableStates(index, dead, known);
  for (const [ref, { source, transition }] of index.transitions) {
    if (dead.has(ref)) continue;
    if (!reachable.has(source.state.id)) dead.set(ref, `no path of the chart leads to ${relativeStateName(source)}`);
    else if (!canFinish(index, transition.event, reachable))
      dead.set(ref, `${triggerTitle(transition)} never comes: no final state in it can be reached`);
  }
  const states = [...index.states.keys()].filter((id) => !reachable.has(id));
  return { states: new Set(states), transitions: dead };
}

/** Whether the chart proves a target unreachable. */
export function isDeadTarget(target: CoverageTarget, { states, transitions }: DeadChartParts): boolean {
  switch (target.kind) {
    case 'states':
      return states.has(target.state);
    case 'transitions':
    case 'delays':
    case 'guards':
      return transitions.has(target.transition);
    case 'pairs':
      return transitions.has(target.first) || transitions.has(target.second);
    case 'regions':
      return target.states.some((state) => states.has(state));
    default:
      return false;
  }
}

function reachableStates(
  index: ChartIndex,
  dead: ReadonlyMap<TransitionRef, string>,
  known: readonly string[],
): ReadonlySet<string> {
  const reached = new Set([...defaultEntryStates(index.root).map(({ state }) => state.id), ...known]);
  for (let before = -1; before < reached.size; ) {
    before = reached.size;
    for (const [ref, { transition, source }] of index.transitions) {
      if (dead.has(ref) || !reached.has(source.state.id) || !canFinish(index, transition.event, reached)) continue;
      for (const id of transition.targets) for (const state of enteredBy(index, id)) reached.add(state.state.id);
    }
  }
  return reached;
}

/** Returns all states that may be entered along with a target. History may enter any descendant of its parent. */
function enteredBy(index: ChartIndex, id: string): readonly IndexedState[] {
  const target = index.states.get(id);
  if (!target) return [];
  const inner =
    target.state.kind === 'history' && target.parent ? selfAndDescendants(target.parent) : defaultEntryStates(target);
  const above = selfAndAncestors(target);
  // Entering one region of a parallel state enters the others.
  const beside = above
    .filter(({ state }) => state.kind === 'parallel')
    .flatMap((parallel) => defaultEntryStates(parallel));
  return [...above, ...inner, ...beside];
}

/** For a `done.state` event, whether that state can finish. True for all other events. */
function canFinish(index: ChartIndex, event: string, reached: ReadonlySet<string>): boolean {
  const of = event.startsWith('xstate.done.state.')
    ? index.states.get(event.slice('xstate.done.state.'.length))
    : undefined;
  return of === undefined || finishes(of, reached);
}

function finishes({ state, children }: IndexedState, reached: ReadonlySet<string>): boolean {
  const real = children.filter((child) => child.state.kind !== 'history');
  if (state.kind === 'parallel') return real.every((region) => finishes(region, reached));
  if (state.kind === 'compound')
    return real.some((child) => child.state.kind === 'final' && reached.has(child.state.id));
  return state.kind === 'final';
}

/** Explains why a transition is never selected: the machine has ended, or another transition always wins. */
function shadowed(index: ChartIndex, { transition, source }: IndexedTransition): string | undefined {
  if (source.state.kind === 'final' && source.parent === index.root && index.root.state.kind === 'compound')
    return `the machine ends in ${relativeStateName(source)}, and takes no more events`;
  const earlier = source.state.transitions.slice(0, source.state.transitions.indexOf(transition));
  if (
    earlier.some(
      ({ kind, event, guard }) => kind === transition.kind && event === transition.event && guard === undefined,
    )
  )
    return `an earlier candidate without a guard ${transition.kind === 'always' ? 'is always taken' : `always takes ${triggerTitle(transition)}`} in ${relativeStateName(source)}`;
  const leaver = transition.kind === 'always' ? undefined : transientAncestor(index, source);
  if (leaver) return `${relativeStateName(leaver)} is left at once, by an always without a guard`;
  if (transition.kind === 'event' && !transition.event.includes('*') && childrenTake(index, source, transition.event))
    return `inside ${relativeStateName(source)}, ${triggerTitle(transition)} is always taken without a guard`;
  return undefined;
}

/** Returns this state or an ancestor if an unguarded `always` leaves it immediately. */
export function transientAncestor(index: ChartIndex, source: IndexedState): IndexedState | undefined {
  return selfAndAncestors(source).find((state) => {
    const inside = new Set(selfAndDescendants(state));
    if ([...inside].some((each) => each !== state && (each.state.kind === 'parallel' || hasAlways(each)))) return false;
    const first = state.state.transitions.find(({ kind, guard }) => kind === 'always' && guard === undefined);
    return (
      first !== undefined &&
      first.targets.length > 0 &&
      first.targets.every((id) => {
        const target = index.states.get(id);
        return target !== undefined && !inside.has(target);
      })
    );
  });
}

const hasAlways = ({ state }: IndexedState): boolean => state.transitions.some(({ kind }) => kind === 'always');

/** Whether a descendant always handles the event, whichever descendants are active. */
function childrenTake(index: ChartIndex, { state, children }: IndexedState, event: string): boolean {
  const real = children.filter((child) => child.state.kind !== 'history');
  if (real.length === 0) return false;
  const takes = (child: IndexedState): boolean =>
    child.state.transitions.some(
      ({ kind, event: own, guard }) => kind === 'event' && guard === undefined && own === event,
    ) || childrenTake(index, child, event);
  return state.kind === 'parallel' ? real.some(takes) : real.every(takes);
}
