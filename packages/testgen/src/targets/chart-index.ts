import type { Chart } from '@synod/protocol';
import { chartOf } from '@synod/protocol';
import type { ChartState, ChartTransition, TransitionRef } from '@synod/statechart/internal';
import type { AnyStateMachine, StateValue } from 'xstate';
import { entryOf, memoizeWeak } from '../values/memoize.ts';

/** A state with links to its parent and children. */
export interface IndexedState {
  readonly state: ChartState;
  readonly parent: IndexedState | undefined;
  readonly children: readonly IndexedState[];
  /** The position in document order. */
  readonly order: number;
}

/** A transition of a chart and the state that it belongs to. */
export interface IndexedTransition {
  readonly transition: ChartTransition;
  readonly source: IndexedState;
}

/** Returns a state and its descendants in document order. */
export const flattenStates = (state: ChartState): readonly ChartState[] => [
  state,
  ...state.states.flatMap(flattenStates),
];

/** Indexes the states and transitions of a chart for fast lookup. */
export class ChartIndex {
  readonly root: IndexedState;
  readonly states = new Map<string, IndexedState>();
  readonly transitions = new Map<TransitionRef, IndexedTransition>();
  readonly #entered = new Map<TransitionRef, ReadonlySet<string>>();

  constructor(chart: Chart) {
    const { states, transitions } = this;
    const add = (state: ChartState, parent: IndexedState | undefined): IndexedState => {
      const children: IndexedState[] = [];
      const indexed: IndexedState = { state, parent, children, order: states.size };
      states.set(state.id, indexed);
      for (const transition of state.transitions) transitions.set(transition.ref, { transition, source: indexed });
      for (const child of state.states) children.push(add(child, indexed));
      return indexed;
    };
    this.root = add(chart.root, undefined);
  }

  /** The ids of all states that are active in a state value. */
  active(value: StateValue): ReadonlySet<string> {
    const found = new Set<string>();
    const visit = (at: IndexedState, inside: StateValue | undefined): void => {
      found.add(at.state.id);
      if (inside === undefined) return;
      const parts = typeof inside === 'string' ? [[inside, undefined] as const] : Object.entries(inside);
      for (const [key, deeper] of parts) {
        const child = at.children.find(({ state }) => state.key === key);
        if (child) visit(child, deeper);
      }
    };
    visit(this.root, value);
    return found;
  }

  /**
   * Returns the states that are certainly active after a transition.
   * For a targetless one, these are its source and the source's ancestors.
   */
  entered(ref: TransitionRef): ReadonlySet<string> {
    return entryOf(this.#entered, ref, () => {
      const indexed = this.transitions.get(ref);
      const states = this.targetsOf(ref).flatMap((at) => [...selfAndAncestors(at), ...defaultEntryStates(at)]);
      return new Set(idsOf(states.length === 0 && indexed ? selfAndAncestors(indexed.source) : states));
    });
  }

  targetsOf(ref: TransitionRef): readonly IndexedState[] {
    return this.transitions.get(ref)?.transition.targets.flatMap((id) => this.states.get(id) ?? []) ?? [];
  }

  /** Whether the machine is done in a state. */
  endsIn({ state, parent }: IndexedState): boolean {
    return state.kind === 'final' && parent === this.root && parent.state.kind === 'compound';
  }
}

export const chartIndexOf = memoizeWeak((machine: AnyStateMachine) => new ChartIndex(chartOf(machine)));

export const idsOf = (states: readonly IndexedState[]): readonly string[] => states.map(({ state }) => state.id);

/** Returns the children of a state that can be active. */
export const substatesOf = ({ children }: IndexedState): readonly IndexedState[] =>
  children.filter(({ state }) => state.kind !== 'history');

/** Returns the states that a history state may lead to: everything under its parent. Other states have none. */
export const rememberedBy = ({ state, parent }: IndexedState): readonly IndexedState[] =>
  state.kind === 'history' && parent ? selfAndDescendants(parent) : [];

/** Returns a state and its ancestors, innermost first. */
export const selfAndAncestors = (state: IndexedState): readonly IndexedState[] =>
  state.parent ? [state, ...selfAndAncestors(state.parent)] : [state];

/** Returns a state and its descendants in document order. */
export const selfAndDescendants = (state: IndexedState): readonly IndexedState[] => [
  state,
  ...state.children.flatMap(selfAndDescendants),
];

/**
 * Returns a state and the descendants entered by default: initial children and all regions.
 * For a history state, returns its parent.
 */
export function defaultEntryStates(at: IndexedState): readonly IndexedState[] {
  if (at.state.kind === 'history') return at.parent ? [at.parent] : [];
  if (at.state.kind === 'parallel') return [at, ...substatesOf(at).flatMap(defaultEntryStates)];
  const initial = at.children.find(({ state }) => state.id === at.state.initial);
  return initial ? [at, ...defaultEntryStates(initial)] : [at];
}

/** Returns a state's path without the root: `leader.idle` for `raft.leader.idle`. The root has the chart's name. */
export const relativeStateName = ({ parent, state }: IndexedState): string =>
  parent?.parent ? `${relativeStateName(parent)}.${state.key}` : state.key;

/** Returns the leaf states below a state, except those that an `always` without a guard leaves at once. */
export function restingLeaves(at: IndexedState): readonly IndexedState[] {
  const always = at.state.transitions.filter(({ kind }) => kind === 'always');
  if (always.some(({ guard, targets }) => guard === undefined && targets.length > 0)) return [];
  return at.children.length === 0 ? [at] : substatesOf(at).flatMap(restingLeaves);
}
