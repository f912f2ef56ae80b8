import type { PlannedHistory } from './history.ts';
import {
  childStatesOf,
  isDescendant,
  isHistory,
  properAncestors,
  type StateNode,
  type TransitionNode,
} from './nodes.ts';

// Computes exit and entry sets with the SCXML algorithm as XState implements it.

/** Returns a transition's domain: the innermost state that contains it. Undefined if it re-enters the whole chart. */
function domainOf(transition: TransitionNode, history: PlannedHistory | undefined): StateNode | undefined {
  const { source, target: written = [], reenter } = transition;
  const target = history?.resolve(written) ?? written;
  if (!reenter && target.every((state) => state === source || isDescendant(state, source))) return source;
  const [head = source, ...others] = target;
  const tail = [...others, source];
  const common = properAncestors(head, undefined).find((ancestor) =>
    tail.every((state) => isDescendant(state, ancestor)),
  );
  if (common) return common;
  if (reenter) return undefined;
  let root = source;
  while (root.parent) root = root.parent;
  return root;
}

/** The active states that `transitions` leave. */
export function exitSet(
  transitions: readonly TransitionNode[],
  active: Iterable<StateNode>,
  history: PlannedHistory | undefined,
): Set<StateNode> {
  const left = new Set<StateNode>();
  for (const transition of transitions) {
    if (!transition.target?.length) continue;
    const domain = domainOf(transition, history);
    if (domain && transition.reenter && transition.source === domain) left.add(domain);
    for (const state of active) if (isDescendant(state, domain)) left.add(state);
  }
  return left;
}

/**
 * Resolves conflicts between transitions of parallel regions that would exit the same states.
 * Without `history`, a history state counts as an ordinary target.
 */
export function removeConflictingTransitions(
  transitions: readonly TransitionNode[],
  active: readonly StateNode[],
  history?: PlannedHistory,
): TransitionNode[] {
  const kept = new Set<TransitionNode>();
  for (const transition of transitions) {
    const left = exitSet([transition], active, history);
    const preempted: TransitionNode[] = [];
    let isPreempted = false;
    for (const other of kept) {
      if (![...exitSet([other], active, history)].some((state) => left.has(state))) continue;
      if (!isDescendant(transition.source, other.source)) {
        isPreempted = true;
        break;
      }
      preempted.push(other);
    }
    if (isPreempted) continue;
    for (const other of preempted) kept.delete(other);
    kept.add(transition);
  }
  return [...kept];
}

/** The states that transitions enter. */
export class EntrySet {
  readonly states = new Set<StateNode>();
  /** The states whose initial transition is taken, and whose initial actions therefore run. */
  readonly byDefault = new Set<StateNode>();
  readonly #history: PlannedHistory;

  constructor(transitions: readonly TransitionNode[], history: PlannedHistory) {
    this.#history = history;
    for (const transition of transitions) this.#add(transition);
  }

  #add(transition: TransitionNode): void {
    const { source, target = [], reenter } = transition;
    const domain = domainOf(transition, this.#history);
    for (const state of target) {
      if (state !== source || domain !== source || reenter) this.#enter(state);
      this.#addDescendants(state);
    }
    for (const state of this.#history.resolve(target)) {
      const ancestors = properAncestors(state, domain);
      if (domain?.type === 'parallel') ancestors.push(domain);
      this.#addAncestors(ancestors, !source.parent && reenter ? undefined : domain);
    }
  }

  #enter(state: StateNode): void {
    if (isHistory(state)) return;
    this.states.add(state);
    this.byDefault.add(state);
  }

  #addDescendants(state: StateNode): void {
    if (isHistory(state)) {
      const parent = state.parent as StateNode;
      const targets = this.#history.statesOf(state);
      if (targets === parent.initial.target) this.byDefault.add(parent);
      for (const target of targets) {
        this.states.add(target);
        this.#addDescendants(target);
      }
      for (const target of targets) this.#addAncestors(properAncestors(target, parent), undefined);
    } else if (state.type === 'compound') {
      const initial = state.initial.target?.[0] as StateNode;
      this.#enter(initial);
      this.#addDescendants(initial);
      this.#addAncestors(properAncestors(initial, state), undefined);
    } else if (state.type === 'parallel') {
      for (const region of childStatesOf(state)) {
        if (this.#isEntered(region)) continue;
        this.#enter(region);
        this.#addDescendants(region);
      }
    }
  }

  #addAncestors(ancestors: readonly StateNode[], within: StateNode | undefined): void {
    for (const ancestor of ancestors) {
      if (!within || isDescendant(ancestor, within)) this.states.add(ancestor);
      if (ancestor.type !== 'parallel') continue;
      for (const region of childStatesOf(ancestor)) {
        if (this.#isEntered(region)) continue;
        this.states.add(region);
        this.#addDescendants(region);
      }
    }
  }

  /** Whether a descendant of the region is already in the set. */
  #isEntered(region: StateNode): boolean {
    return [...this.states].some((state) => isDescendant(state, region));
  }
}
