import type { ChartTransition, TransitionRef } from '@synod/statechart/internal';
import {
  type ChartIndex,
  defaultEntryStates,
  type IndexedState,
  type IndexedTransition,
  idsOf,
  relativeStateName,
  rememberedBy,
  selfAndAncestors,
  selfAndDescendants,
  substatesOf,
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

/**
 * Finds the unreachable parts of a chart.
 * The analysis is conservative: it never reports a reachable part. `known` lists states that are reached.
 */
export function findDeadChartParts(index: ChartIndex, known: readonly string[] = []): DeadChartParts {
  const dead = new Map<TransitionRef, string>();
  for (const [ref, indexed] of index.transitions) {
    const reason = shadowed(index, indexed);
    if (reason !== undefined) dead.set(ref, reason);
  }
  const reachable = new Set([...idsOf(defaultEntryStates(index.root)), ...known]);
  for (let before = -1; before < reachable.size;) {
    before = reachable.size;
    for (const [ref, { transition, source }] of index.transitions)
      if (!dead.has(ref) && reachable.has(source.state.id) && canFinish(index, transition.event, reachable))
        for (const id of idsOf(index.targetsOf(ref).flatMap(enteredWith))) reachable.add(id);
  }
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
  if ('transition' in target) return transitions.has(target.transition);
  if (target.kind === 'pairs') return transitions.has(target.first) || transitions.has(target.second);
  if (target.kind === 'regions') return target.states.some((state) => states.has(state));
  return target.kind === 'states' && states.has(target.state);
}

/** Returns all states that may be entered along with a target. */
export function enteredWith(target: IndexedState): readonly IndexedState[] {
  const above = selfAndAncestors(target);
  // Entering one region of a parallel state enters the others.
  const parallel = above.filter(({ state }) => state.kind === 'parallel');
  return [...above, ...rememberedBy(target), ...[target, ...parallel].flatMap(defaultEntryStates)];
}

/** For a `done.state` event, whether that state can finish. True for all other events. */
function canFinish(index: ChartIndex, event: string, reached: ReadonlySet<string>): boolean {
  const of = index.states.get(/^xstate\.done\.state\.(.*)/s.exec(event)?.[1] ?? '');
  return of === undefined || finishes(of, reached);
}

function finishes(at: IndexedState, reached: ReadonlySet<string>): boolean {
  if (at.state.kind === 'parallel') return substatesOf(at).every((region) => finishes(region, reached));
  return at.state.kind === 'final' || at.children.some(({ state }) => state.kind === 'final' && reached.has(state.id));
}

/** Explains why a transition is never selected: the machine has ended, or another transition always wins. */
export function shadowed(index: ChartIndex, indexed: IndexedTransition): string | undefined {
  const { source } = indexed;
  if (index.endsIn(source)) return `the machine ends in ${relativeStateName(source)}, and takes no more events`;
  return winnerOver(indexed) ?? leftBefore(index, indexed) ?? innerWinnerOver(indexed);
}

/** Explains which transition always wins. One without a target may be a fallback for substates that lack a handler. */
export const overriddenBy = (indexed: IndexedTransition): string | undefined =>
  winnerOver(indexed) ?? (indexed.transition.targets.length > 0 ? innerWinnerOver(indexed) : undefined);

function winnerOver({ transition, source }: IndexedTransition): string | undefined {
  const unguarded = source.state.transitions.find(
    (each) => each === transition || (isRival(each, transition) && each.guard === undefined),
  );
  if (unguarded !== transition)
    return `an earlier candidate without a guard is always taken in ${relativeStateName(source)}`;
  return undefined;
}

function leftBefore(index: ChartIndex, { transition, source }: IndexedTransition): string | undefined {
  const leaver = transition.kind === 'always' ? undefined : transientAncestor(index, source);
  return leaver && `${relativeStateName(leaver)} is left at once, by an always without a guard`;
}

function innerWinnerOver({ transition, source }: IndexedTransition): string | undefined {
  if (transition.kind === 'event' && !transition.event.includes('*') && childrenTake(source, transition.event))
    return `inside ${relativeStateName(source)}, ${triggerTitle(transition)} is always taken without a guard`;
  return undefined;
}

/** Returns this state or an ancestor if an unguarded `always` leaves it immediately. */
export function transientAncestor(index: ChartIndex, source: IndexedState): IndexedState | undefined {
  return selfAndAncestors(source).find((state) => {
    const first = state.state.transitions.find(({ kind, guard }) => kind === 'always' && guard === undefined);
    const targets = first ? index.targetsOf(first.ref) : [];
    if (targets.length === 0) return false;
    const inside = new Set(selfAndDescendants(state));
    if ([...inside].some((each) => each !== state && (each.state.kind === 'parallel' || hasAlways(each)))) return false;
    return !targets.some((target) => inside.has(target));
  });
}

const hasAlways = ({ state }: IndexedState): boolean => state.transitions.some(({ kind }) => kind === 'always');

/** Whether a descendant always handles the event, whichever descendants are active. */
function childrenTake(parent: IndexedState, event: string): boolean {
  const children = substatesOf(parent);
  const takes = (child: IndexedState): boolean =>
    child.state.transitions.some((each) => each.kind === 'event' && each.event === event && each.guard === undefined) ||
    childrenTake(child, event);
  return parent.state.kind === 'parallel' ? children.some(takes) : children.length > 0 && children.every(takes);
}

/** Whether two transitions of a state are candidates for the same trigger. */
export const isRival = (a: ChartTransition, b: ChartTransition): boolean => a.kind === b.kind && a.event === b.event;
