import type { Chart } from '@synod/protocol';
import { chartOf } from '@synod/protocol';
import type { ChartState, ChartTransition, TransitionRef } from '@synod/protocol/internal';
import type { AnyStateMachine, StateValue } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';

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
  readonly states: ReadonlyMap<string, IndexedState>;
  readonly transitions: ReadonlyMap<TransitionRef, IndexedTransition>;

  constructor(chart: Chart) {
    const states = new Map<string, IndexedState>();
    const transitions = new Map<TransitionRef, IndexedTransition>();
    const add = (state: ChartState, parent: IndexedState | undefined): IndexedState => {
      const children: IndexedState[] = [];
      const indexed: IndexedState = { state, parent, children, order: states.size };
      states.set(state.id, indexed);
      for (const transition of state.transitions) transitions.set(transition.ref, { transition, source: indexed });
      for (const child of state.states) children.push(add(child, indexed));
      return indexed;
    };
    this.root = add(chart.root, undefined);
    this.states = states;
    this.transitions = transitions;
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
   * Returns the states that are certainly active after a transition. For a targetless one, these are its source and the source's ancestors.
   */
  entered(ref: TransitionRef): ReadonlySet<string> {
    const known = this.#entered.get(ref);
    if (known) return known;
    const found = new Set<string>();
    const indexed = this.transitions.get(ref);
    if (indexed) {
      const targets = indexed.transition.targets.flatMap((id) => this.states.get(id) ?? []);
      for (const at of targets.length > 0 ? targets : [indexed.source]) {
        for (const ancestor of selfAndAncestors(at)) found.add(ancestor.state.id);
        if (targets.length > 0) for (const inner of defaultEntryStates(at)) found.add(inner.state.id);
      }
    }
    this.#entered.set(ref, found);
    return found;
  }

  /** Returns the states that a transition may enter through history: everything under the parent of a history target. */
  remembered(ref: TransitionRef): ReadonlySet<string> {
    const targets = this.transitions.get(ref)?.transition.targets ?? [];
    const parents = targets.flatMap((id) => {
      const target = this.states.get(id);
      return target?.state.kind === 'history' && target.parent ? [target.parent] : [];
    });
    return new Set(parents.flatMap((parent) => selfAndDescendants(parent).map(({ state }) => state.id)));
  }

  readonly #entered = new Map<TransitionRef, ReadonlySet<string>>();
}

export const chartIndexOf = memoizeWeak((machine: AnyStateMachine) => new ChartIndex(chartOf(machine)));

/** Returns a state and its ancestors, innermost first. */
export function selfAndAncestors(state: IndexedState): readonly IndexedState[] {
  const found: IndexedState[] = [];
  for (let at: IndexedState | undefined = state; at; at = at.parent) found.push(at);
  return found;
}

/** Returns a state and its descendants in document order. */
export const selfAndDescendants = (state: IndexedState): readonly IndexedState[] => [
  state,
  ...state.children.flatMap(selfAndDescendants),
];

/** Returns a state and the descendants entered by default: initial children and all regions. For a history state, returns its parent. */
export function defaultEntryStates(at: IndexedState): readonly IndexedState[] {
  if (at.state.kind === 'history') return at.parent ? [at.parent] : [];
  if (at.state.kind === 'parallel')
    return [at, ...at.children.filter(({ state }) => state.kind !== 'history').flatMap(defaultEntryStates)];
  const initial = at.children.find(({ state }) => state.id === at.state.initial);
  return initial ? [at, ...defaultEntryStates(initial)] : [at];
}

/** Returns a state's path without the root: `leader.idle` for `raft.leader.idle`. The root has the chart's name. */
export function relativeStateName(state: IndexedState): string {
  const keys = selfAndAncestors(state)
    .slice(0, -1)
    .map((each) => each.state.key)
    .reverse();
  return keys.length > 0 ? keys.join('.') : state.state.key;
}
