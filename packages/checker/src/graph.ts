import { SynodError } from '@synod/protocol';
import { describeAction } from './describe.ts';
import { PropertyEvaluator } from './search/evaluator.ts';
import { type ModelAction, type ModelPath, modelActionOf, successorState } from './search/path.ts';
import type { ActionKind } from './space/action.ts';
import { StateExpansion } from './space/expansion.ts';
import type { StateSpace, StateVector } from './space/state-space.ts';

/** A state of a model. Its number is its index in the list. */
export interface GraphState {
  /** Number of steps of the shortest run to this state. */
  readonly depth: number;
  /**
   * Names of the safety properties that this state violates. Also lists the assertions and step properties that an
   * incoming step violates.
   */
  readonly broken: readonly string[];
  /** Whether the state is outside the model's bounds, so its successors are not explored. */
  readonly outside: boolean;
}

/** A possible step. Two states can have several edges between them. */
export interface GraphEdge {
  readonly from: number;
  readonly to: number;
  readonly action: ActionKind;
  readonly text: string;
}

/** All states of a model, starting with the initial state and ordered by depth. */
export interface StateGraph {
  readonly states: readonly GraphState[];
  readonly edges: readonly GraphEdge[];
}

interface Found {
  readonly row: StateVector;
  readonly depth: number;
  readonly by?: { readonly state: number; readonly action: ModelAction };
  readonly broken: Set<string>;
  readonly outside: boolean;
}

/** Builds and caches a model's state graph, and looks up states in it. */
export class StateGraphCache {
  readonly #space: StateSpace;
  readonly #evaluator: PropertyEvaluator;
  readonly #numbers = new Map<string, number>();
  readonly #found: Found[] = [];
  #graph: StateGraph | undefined;

  constructor(space: StateSpace) {
    this.#space = space;
    this.#evaluator = new PropertyEvaluator(space);
  }

  /** @throws SynodError `GRAPH_TOO_LARGE`. */
  graph(limit: number): StateGraph {
    if (!this.#graph) this.#graph = this.#explore(limit);
    if (this.#graph.states.length > limit) throw tooLarge(limit);
    return this.#graph;
  }

  stateOf(row: StateVector): number | undefined {
    return this.#graph && this.#numbers.get(keyOf(row));
  }

  /** @throws SynodError `STATE_UNKNOWN`. */
  pathTo(state: number): ModelPath {
    const last = this.#graph && this.#found[state];
    if (!last)
      throw new SynodError(
        'STATE_UNKNOWN',
        `The graph has no state ${state}; call graph() first, and use a number from it.`,
      );
    const rows: StateVector[] = [last.row];
    const actions: ModelAction[] = [];
    for (let at = last; at.by; at = this.#found[at.by.state] as Found) {
      actions.push(at.by.action);
      rows.push((this.#found[at.by.state] as Found).row);
    }
    return { rows: rows.reverse(), actions: actions.reverse() };
  }

  #explore(limit: number): StateGraph {
    const expansion = new StateExpansion(this.#space);
    this.#numbers.clear();
    this.#found.length = 0;
    this.#add(this.#space.initial(), 0);
    const edges: GraphEdge[] = [];
    for (let from = 0; from < this.#found.length; from++) {
      const { row, depth, outside } = this.#found[from] as Found;
      if (outside) continue;
      expansion.each(row, () => {
        const action = modelActionOf(expansion);
        const next = successorState(row, expansion);
        const to = this.#numbers.get(keyOf(next)) ?? this.#add(next, depth + 1, { state: from, action });
        if (this.#found.length > limit) throw tooLarge(limit);
        const broken = (this.#found[to] as Found).broken;
        for (const { name } of action.outcome?.broken ?? []) broken.add(name);
        if (action.outcome?.failure !== undefined) broken.add(action.outcome.failure);
        const { action: kind, text } = describeAction(this.#space, action);
        edges.push({ from, to, action: kind, text });
      });
    }
    const states = this.#found.map(({ depth, broken, outside }) => ({ depth, broken: [...broken], outside }));
    return { states, edges };
  }

  #add(row: StateVector, depth: number, by?: Found['by']): number {
    const mark = this.#evaluator.of(row);
    const names = new Set<string>();
    this.#evaluator.findings(mark, ({ name, kind }) => kind !== 'sometimes' && names.add(name));
    this.#found.push({ row, depth, ...(by && { by }), broken: names, outside: !PropertyEvaluator.isWithin(mark) });
    this.#numbers.set(keyOf(row), this.#found.length - 1);
    return this.#found.length - 1;
  }
}

const keyOf = (row: StateVector): string => row.join();

const tooLarge = (limit: number): SynodError =>
  new SynodError(
    'GRAPH_TOO_LARGE',
    `The model has more than ${limit} states, which is too many to draw; browse it step by step, or use a smaller model or fewer nodes.`,
  );
