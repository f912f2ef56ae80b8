import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition, TransitionRef } from '@synod/statechart/internal';
import { activeStates } from './active.ts';

/** A transition and the state that has it. */
export interface PlacedTransition {
  readonly state: ChartState;
  readonly transition: ChartTransition;
}

interface ChartIndex {
  readonly transitions: Map<TransitionRef, PlacedTransition>;
  readonly paths: Map<string, readonly ChartState[]>;
  /** How many states' dotted paths have each ending. */
  readonly endings: Map<string, number>;
}

const indexes = new WeakMap<Chart, ChartIndex>();

/** The endings of a dotted path without the root, shortest first: `review`, `checkout.review`. */
function endingsOf(path: readonly ChartState[]): readonly string[] {
  const endings: string[] = [];
  for (const { key } of path.slice(1).reverse()) endings.push(endings.length > 0 ? `${key}.${endings.at(-1)}` : key);
  return endings;
}

function indexOf(chart: Chart): ChartIndex {
  const known = indexes.get(chart);
  if (known) return known;
  const index: ChartIndex = { transitions: new Map(), paths: new Map(), endings: new Map() };
  const visit = (state: ChartState, ancestors: readonly ChartState[]): void => {
    const path = [...ancestors, state];
    index.paths.set(state.id, path);
    for (const ending of endingsOf(path)) index.endings.set(ending, (index.endings.get(ending) ?? 0) + 1);
    for (const transition of state.transitions) index.transitions.set(transition.ref, { state, transition });
    for (const child of state.states) visit(child, path);
  };
  visit(chart.root, []);
  indexes.set(chart, index);
  return index;
}

export const transitionsByRef = (chart: Chart): ReadonlyMap<TransitionRef, PlacedTransition> =>
  indexOf(chart).transitions;

/** The states from the root down to the state `id`. */
export const pathToState = (chart: Chart, id: string): readonly ChartState[] => indexOf(chart).paths.get(id) ?? [];

/** The shortest ending of a state's path that is unique, with at least `least` keys: `review`, `guest.idle`. */
export function shortStateName(chart: Chart, id: string, least = 1): string {
  const { endings } = indexOf(chart);
  if (id === chart.root.id) return endings.has(chart.root.key) ? 'the root state' : chart.root.key;
  const own = endingsOf(pathToState(chart, id));
  return own.find((ending, at) => at + 1 >= least && endings.get(ending) === 1) ?? own.at(-1) ?? id;
}

/** A state's dotted path without the root: `checkout.review`. It names a root region only to tell states apart. */
export const stateLabel = (chart: Chart, id: string): string =>
  shortStateName(chart, id, pathToState(chart, id).length - (chart.root.kind === 'parallel' ? 2 : 1));

/** The ids of the innermost states of a state value. */
export const activeLeaves = (chart: Chart, value: unknown): readonly string[] =>
  activeStates(chart, value).filter((id) => pathToState(chart, id).at(-1)?.states.length === 0);

/** The ids of the innermost active states that share the most ancestors with the state `near`. */
export function nearestActiveLeaves(chart: Chart, value: unknown, near = ''): readonly string[] {
  const path = pathToState(chart, near);
  const shared = (id: string): number => pathToState(chart, id).filter((state) => path.includes(state)).length;
  const leaves = activeLeaves(chart, value);
  const most = Math.max(...leaves.map(shared));
  return leaves.filter((id) => shared(id) === most);
}

/** The id of the active leaf nearest to the state `near`, or of the parallel state whose regions are equally near. */
export function nearestActiveState(chart: Chart, value: unknown, near?: string): string {
  const paths = nearestActiveLeaves(chart, value, near).map((id) => pathToState(chart, id));
  return (paths[0]?.findLast((state) => paths.every((path) => path.includes(state))) ?? chart.root).id;
}

/** The transitions for an event type, including those with a wildcard. */
export const handlersOf = (chart: Chart, type: string): readonly PlacedTransition[] =>
  [...transitionsByRef(chart).values()].filter(({ transition: { kind, event, ref } }) =>
    kind === 'after'
      ? ref.includes(`#${type}[`)
      : event === type || (event.endsWith('*') && `${type}.`.startsWith(event.slice(0, -1))),
  );

/** Splits an event's handlers into those that were taken, those of their ancestors, and the rest. */
export function handlersByRole(chart: Chart, type: string, refs: readonly string[]) {
  const all = handlersOf(chart, type);
  const taken = all.filter(({ transition }) => refs.includes(transition.ref));
  const ancestors = taken.flatMap(({ state }) => pathToState(chart, state.id).slice(0, -1));
  const rest = all.filter((handler) => !taken.includes(handler));
  const overridden = rest.filter(({ state }) => ancestors.includes(state));
  return { taken, overridden, others: rest.filter((handler) => !overridden.includes(handler)) };
}

/** The event types in a chart, excluding XState's built-in events and wildcards. */
export function eventTypesOf(chart: Chart): readonly string[] {
  const all = [...transitionsByRef(chart).values()].flatMap(({ transition: { kind, event } }) =>
    kind === 'event' ? event : [],
  );
  return [...new Set(all)].filter((event) => !event.startsWith('xstate.') && !event.endsWith('*')).sort();
}

/** The state with this path of keys from the root, such as `leader.idle`. */
export const stateAtPath = ({ root }: Chart, path: string): ChartState | undefined =>
  path.split('.').reduce<ChartState | undefined>((state, key) => state?.states.find((each) => each.key === key), root);
