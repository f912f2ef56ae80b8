import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition, TransitionRef } from '@synod/protocol/internal';
import { activeStates } from './active.ts';

/** A transition and the state that has it. */
export interface PlacedTransition {
  readonly state: ChartState;
  readonly transition: ChartTransition;
}

interface ChartIndex {
  readonly transitions: Map<TransitionRef, PlacedTransition>;
  readonly paths: Map<string, readonly ChartState[]>;
}

const indexes = new WeakMap<Chart, ChartIndex>();

function indexOf(chart: Chart): ChartIndex {
  const known = indexes.get(chart);
  if (known) return known;
  const index: ChartIndex = { transitions: new Map(), paths: new Map() };
  const visit = (state: ChartState, ancestors: readonly ChartState[]): void => {
    const path = [...ancestors, state];
    index.paths.set(state.id, path);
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

/** A state's dotted path, without the root and its parallel regions: `checkout.review`. */
export function stateLabel(chart: Chart, id: string): string {
  const keys = pathToState(chart, id).map(({ key }) => key);
  return keys.slice(chart.root.kind === 'parallel' ? 2 : 1).join('.') || (keys.at(-1) ?? id);
}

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
