import { NO_FAIRNESS } from '../space/action.ts';
import { ancestorStates } from './path.ts';
import type { StateSearch } from './search.ts';

/**
 * A liveness counterexample: a stem, then a cycle that repeats forever. With an empty cycle, the run stays in its last
 * state.
 */
export interface Lasso {
  readonly stem: readonly number[];
  /** The states after the stem. The last one equals the stem's last state. */
  readonly cycle: readonly number[];
}

export interface LassoOptions {
  /** Groups actions for fairness. By default each message, timer and request is a separate action. */
  readonly classOf?: ((fair: number) => number) | undefined;
  /** Include every fair action of the component in the cycle, even if fairness does not require it. */
  readonly thorough?: boolean;
}

/**
 * Looks for a weakly fair run on which the property at `index` never holds: from the start, or for `leadsTo` from a
 * state in which `when` is true. Among the states where it is false, this is a state with no fair action,
 * or a strongly connected component in which each fair action is taken or somewhere
 * disabled. An unfair component has no fair subset, so maximal components suffice. Returns `undecided` if such a state
 * is unexplored.
 */
export function findLasso(
  search: StateSearch,
  index: number,
  options: LassoOptions = {},
): Lasso | 'none' | 'undecided' {
  const graph = new AvoidingSubgraph(search, index, options);
  for (const [root, component] of graph.components()) {
    const cycle = graph.fairCycle(component);
    if (!cycle) continue;
    const rest = graph.pathFrom(root, (at) => at === cycle.start) as number[];
    return { stem: [...ancestorStates(search, root), ...rest.slice(1)], cycle: cycle.steps };
  }
  return graph.unexplored ? 'undecided' : 'none';
}

/** The subgraph of the states that are reachable from a root without the property ever holding. */
class AvoidingSubgraph {
  readonly #search: StateSearch;
  readonly #index: number;
  readonly #options: LassoOptions;
  unexplored = false;

  constructor(search: StateSearch, index: number, options: LassoOptions) {
    this.#search = search;
    this.#index = index;
    this.#options = options;
  }

  has(number: number): boolean {
    return !this.#search.evaluator.holds(this.#search.marks.at(number), this.#index);
  }

  isExplored(number: number): boolean {
    return this.#search.isExplored(number);
  }

  begin(number: number): number {
    return this.#search.edgeStarts.at(number);
  }

  end(number: number): number {
    const { edgeStarts, edgeTo } = this.#search;
    return number + 1 < edgeStarts.length ? edgeStarts.at(number + 1) : edgeTo.length;
  }

  /** The states from which the property is awaited, nearest first. */
  *#roots(): Generator<number> {
    const { evaluator, marks } = this.#search;
    if (evaluator.properties[this.#index]?.kind !== 'leadsTo') return yield 0;
    for (let at = 0; at < marks.length; at++) if (evaluator.triggers(marks.at(at), this.#index)) yield at;
  }

  /** Strongly connected components, each with a root that reaches it, by Tarjan's algorithm without recursion. */
  *components(): Generator<readonly [root: number, component: readonly number[]]> {
    const { edgeTo, distinct } = this.#search;
    const index = new Int32Array(distinct);
    const low = new Int32Array(distinct);
    const onStack = new Uint8Array(distinct);
    const stack: number[] = [];
    const work: { readonly at: number; edge: number }[] = [];
    let counter = 0;
    const enter = (at: number): void => {
      index[at] = low[at] = ++counter;
      stack.push(at);
      onStack[at] = 1;
      if (!this.isExplored(at)) this.unexplored = true;
      work.push({ at, edge: this.isExplored(at) ? this.begin(at) : this.end(at) });
    };
    for (const root of this.#roots()) {
      if (index[root] === 0 && this.has(root)) enter(root);
      while (work.length > 0) {
        const top = work.at(-1) as { readonly at: number; edge: number };
        if (top.edge < this.end(top.at) && this.isExplored(top.at)) {
          const to = edgeTo.at(top.edge++);
          if (!this.has(to)) continue;
          if (index[to] === 0) enter(to);
          else if (onStack[to]) low[top.at] = Math.min(low[top.at] as number, index[to] as number);
          continue;
        }
        work.pop();
        const parent = work.at(-1);
        if (parent) low[parent.at] = Math.min(low[parent.at] as number, low[top.at] as number);
        if (low[top.at] !== index[top.at]) continue;
        const component = stack.splice(stack.lastIndexOf(top.at));
        for (const at of component) onStack[at] = 0;
        yield [root, component];
      }
    }
  }

  /** Returns a fair cycle through a component, or undefined if every run within it starves some action. */
  fairCycle(component: readonly number[]): { readonly start: number; readonly steps: readonly number[] } | undefined {
    const start = component[0] as number;
    if (!component.every((at) => this.isExplored(at))) return undefined;
    if (component.length === 1 && this.#mustLeave(start)) return undefined;
    const inside = new Set(component);
    const needs = this.#needs(component, inside);
    if (needs === undefined) return undefined;
    // A single state has a step to itself only under a reduction.
    if (component.length === 1 && needs.length === 0) return { start, steps: [] };
    const steps: number[] = [];
    let at = start;
    const walk = (reached: (number: number) => boolean): void => {
      for (const next of this.pathFrom(at, reached, inside)?.slice(1) ?? []) {
        steps.push(next);
        at = next;
      }
    };
    for (const { from, to } of needs) {
      walk((number) => number === from);
      if (to === undefined) continue;
      steps.push(to);
      at = to;
    }
    if (steps.length === 0) {
      at = this.#insideEdge(start, inside);
      steps.push(at);
    }
    walk((number) => number === start);
    return { start, steps };
  }

  /** Whether a state has a fair action, and no step to itself. */
  #mustLeave(number: number): boolean {
    const { edgeTo, edgeFair } = this.#search;
    let hasFair = false;
    for (let edge = this.begin(number); edge < this.end(number); edge++) {
      if (edgeTo.at(edge) === number) return false;
      hasFair ||= edgeFair.at(edge) !== NO_FAIRNESS;
    }
    return hasFair;
  }

  #insideEdge(from: number, inside: ReadonlySet<number>): number {
    for (let edge = this.begin(from); edge < this.end(from); edge++) {
      const to = this.#search.edgeTo.at(edge);
      if (inside.has(to)) return to;
    }
    return from;
  }

  /**
   * Returns the waypoints of a fair cycle: for each fair action of the component, a step that takes it or a state that
   * disables it. Returns undefined if an action has neither.
   */
  #needs(component: readonly number[], inside: ReadonlySet<number>): { from: number; to?: number }[] | undefined {
    const { edgeTo, edgeFair } = this.#search;
    const extra = new Map<number, { from: number; to: number }>();
    const possible = new Map<number, number>();
    const taken = new Map<number, { from: number; to: number }>();
    for (const from of component) {
      const here = new Set<number>();
      for (let edge = this.begin(from); edge < this.end(from); edge++) {
        const single = edgeFair.at(edge);
        if (single === NO_FAIRNESS) continue;
        const fair = this.#class(single);
        here.add(fair);
        const to = edgeTo.at(edge);
        if (this.#options.thorough && inside.has(to)) extra.set(single, { from, to });
        if (inside.has(to) && !taken.has(fair)) taken.set(fair, { from, to });
      }
      for (const fair of here) possible.set(fair, (possible.get(fair) ?? 0) + 1);
    }
    const needs: { from: number; to?: number }[] = [...extra.values()];
    for (const [fair, states] of possible) {
      const step = taken.get(fair);
      if (step) needs.push(step);
      else if (states === component.length) return undefined;
      else needs.push({ from: component.find((at) => !this.#allows(at, fair)) as number });
    }
    return needs;
  }

  #allows(number: number, fair: number): boolean {
    for (let edge = this.begin(number); edge < this.end(number); edge++)
      if (this.#class(this.#search.edgeFair.at(edge)) === fair) return true;
    return false;
  }

  #class(fair: number): number {
    return this.#options.classOf && fair !== NO_FAIRNESS ? this.#options.classOf(fair) : fair;
  }

  /** Returns a shortest path within the subgraph to a state that satisfies `reached`, including both ends. */
  pathFrom(from: number, reached: (number: number) => boolean, inside?: ReadonlySet<number>): number[] | undefined {
    const before = new Map<number, number>([[from, -1]]);
    const queue = [from];
    for (const at of queue) {
      if (reached(at)) {
        const path: number[] = [];
        for (let step = at; step >= 0; step = before.get(step) as number) path.push(step);
        return path.reverse();
      }
      if (!this.isExplored(at)) continue;
      for (let edge = this.begin(at); edge < this.end(at); edge++) {
        const to = this.#search.edgeTo.at(edge);
        if (before.has(to) || !this.has(to) || (inside && !inside.has(to))) continue;
        before.set(to, at);
        queue.push(to);
      }
    }
    return undefined;
  }
}
