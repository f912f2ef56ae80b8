import type { StepProperty } from '@synod/protocol/internal/define';
import { StateExpansion } from '../space/expansion.ts';
import type { ModelProperty, StateSpace, StateVector } from '../space/state-space.ts';
import { PropertyEvaluator } from './evaluator.ts';
import { fingerprint, hashSlotHigh, hashSlotLow } from './fingerprint.ts';
import { IntList } from './int-list.ts';
import { StepCounts } from './step-counts.ts';
import { VisitedStates } from './visited.ts';

/** Replaces a state by its normal form, in place. `parent` is the previous state, if any. */
export type NormaliseState = (row: StateVector, parent?: StateVector) => void;

/** The state or step in which a property was first violated or, for `sometimes`, first satisfied. */
export interface PropertyFinding {
  /** The number of the state; for a step, of the state before it. */
  readonly at: number;
  /** For a violating step: the step property or the failure that identifies it. */
  readonly step?: { readonly property?: StepProperty; readonly failure?: string };
}

/** The subject of a finding: a property, or the assertions of the machines. Two properties may have the same name. */
export type SearchTarget = ModelProperty | 'assertions';

export interface StateSearchOptions {
  /** Default `breadth`. */
  readonly order?: 'breadth' | 'depth';
  readonly exact?: boolean;
  /** Keep the state graph, which liveness properties need. */
  readonly graph?: boolean;
  readonly normalise?: NormaliseState | undefined;
  /** Lose a message only when its place in an inbox is needed. */
  readonly losesLazily?: boolean;
  /** Default: no bound. */
  readonly maxDepth?: number | undefined;
  /** The state to start from. Default: the model's initial state. */
  readonly first?: StateVector;
  /** Called for each step before it is checked. `at` is the number of the state before the step. */
  readonly watch?: (at: number, step: StateExpansion) => void;
  /** Called for each new state. `hasNewActors`: no earlier state had the same states of all actors. */
  readonly onState?: (row: StateVector, hasNewActors: boolean) => void;
}

/** Searches all reachable states. Each call of `advance` expands one, so the caller can pause and report progress. */
export class StateSearch {
  readonly space: StateSpace;
  /** The state that the search began with. */
  readonly first: StateVector;
  readonly evaluator: PropertyEvaluator;
  readonly visited: VisitedStates;
  readonly parents = new IntList();
  /** With `graph`: each state's property results and first edge, and each edge's target and fair action. */
  readonly marks = new IntList();
  readonly edgeStarts = new IntList();
  readonly edgeTo = new IntList();
  readonly edgeFair = new IntList();
  /** For each property: where it was first violated or, for `sometimes`, reached. */
  readonly findings = new Map<SearchTarget, PropertyFinding>();
  readonly counts = new StepCounts();
  #states = 1;
  /** The number of states found outside the model's `within`. */
  outside = 0;
  /** The number of states on the longest path of the search tree. */
  depth = 1;
  /** Whether states were left unexplored because of `maxDepth`. */
  cutByDepth = false;
  /**
   * With `graph`: the number of the first state that `maxDepth` left unexplored. The search is breadth first, so all
   * later ones are too.
   */
  #firstCut = Number.POSITIVE_INFINITY;
  readonly #options: StateSearchOptions;
  readonly #expansion: StateExpansion;
  readonly #rows = new IntList();
  readonly #numbers = new IntList();
  /**
   * The depth of each frontier state, shifted left. The lowest bit is set if the state is within the model's bounds.
   */
  readonly #depths = new IntList();
  /** With `timerMayFire`: the evaluator's combination of each frontier state. */
  readonly #combinations: IntList | undefined;
  /** The start of the frontier in `#numbers`. Breadth-first search pops here; depth-first search pops from the end. */
  #head = 0;
  readonly #row: StateVector;
  readonly #child: StateVector;
  readonly #seenMarks: boolean[] = [];
  #current = 0;
  #currentDepth = 1;
  readonly #visit = () => this.#successor();
  readonly #foundInLast = (property: ModelProperty) => this.#find(property, { at: this.distinct - 1 });

  constructor(space: StateSpace, options: StateSearchOptions = {}) {
    this.space = space;
    this.#options = options;
    this.evaluator = new PropertyEvaluator(space);
    this.visited = new VisitedStates(space.width, options.exact);
    this.#expansion = new StateExpansion(space, options.losesLazily);
    this.#combinations = space.configuration.timerMayFire && new IntList();
    this.#row = new Int32Array(space.width);
    this.first = options.first ?? space.initial();
    this.#child = this.first.slice();
    options.normalise?.(this.#child);
    this.#add(-1, ...fingerprint(this.#child), 1);
  }

  /** The number of steps taken, including those to known states. */
  get states(): number {
    return this.#states + this.#expansion.idle;
  }

  get distinct(): number {
    return this.visited.size;
  }

  get bytes(): number {
    const lists = [
      this.parents,
      this.marks,
      this.edgeStarts,
      this.edgeTo,
      this.edgeFair,
      this.#rows,
      this.#numbers,
      this.#depths,
      this.#combinations,
    ];
    return this.visited.bytes + lists.reduce((sum, list) => sum + (list?.bytes ?? 0), 0);
  }

  /** How many states wait to be expanded. */
  get waiting(): number {
    return this.#numbers.length - this.#head;
  }

  /** Expands one state. Returns false if none is left. */
  advance(): boolean {
    if (this.waiting === 0) return false;
    const isBreadth = this.#options.order !== 'depth';
    const at = isBreadth ? this.#head++ : this.#numbers.length - 1;
    this.#current = this.#numbers.at(at);
    const depth = this.#depths.at(at);
    this.#currentDepth = depth >> 1;
    const combination = this.#combinations?.at(at) ?? -1;
    this.#rows.copyTo(this.#row, at * this.space.width);
    if (isBreadth) this.#compact();
    else this.#truncate(at);
    if (this.#options.graph) this.edgeStarts.push(this.edgeTo.length);
    if ((depth & 1) === 0) return true;
    if (this.#currentDepth >= (this.#options.maxDepth ?? Number.POSITIVE_INFINITY)) {
      this.cutByDepth = true;
      this.#firstCut = Math.min(this.#firstCut, this.#current);
      return true;
    }
    this.#expansion.each(this.#row, this.#visit, combination);
    return true;
  }

  /** With `graph`: whether the edges of a state are known. */
  isExplored(number: number): boolean {
    return (
      number < Math.min(this.edgeStarts.length, this.#firstCut) && PropertyEvaluator.isWithin(this.marks.at(number))
    );
  }

  #successor(): void {
    this.#states++;
    this.counts.add(this.#expansion);
    this.#options.watch?.(this.#current, this.#expansion);
    const { outcome, count, slots, values } = this.#expansion;
    if (outcome) {
      if (outcome.failure !== undefined)
        return this.#find('assertions', { at: this.#current, step: { failure: outcome.failure } });
      if (outcome.broken.length > 0)
        for (const property of outcome.broken) this.#find(property, { at: this.#current, step: { property } });
    }
    const row = this.#row;
    const child = this.#child;
    if (!this.#expansion.changesState) return;
    const { normalise, exact, graph } = this.#options;
    if (normalise || exact) this.#makeChild();
    normalise?.(child, row);
    let low = this.visited.low(this.#current);
    let high = this.visited.high(this.#current);
    // A normal form may differ from the current state in any slot.
    for (let at = 0, end = normalise ? row.length : count; at < end; at++) {
      const slot = normalise ? at : (slots[at] as number);
      const before = row[slot] as number;
      const after = (normalise ? child : values)[at] as number;
      if (before === after) continue;
      low = (low + hashSlotLow(slot, after) - hashSlotLow(slot, before)) | 0;
      high = (high + hashSlotHigh(slot, after) - hashSlotHigh(slot, before)) | 0;
    }
    let number = this.visited.find(low, high, exact ? child : undefined);
    if (number < 0) {
      if (!normalise && !exact) this.#makeChild();
      number = this.#add(this.#current, low, high, this.#currentDepth + 1);
    }
    if (!graph) return;
    this.edgeTo.push(number);
    this.edgeFair.push(this.#expansion.fair);
  }

  #makeChild(): void {
    const { count, slots, values } = this.#expansion;
    const row = this.#row;
    const child = this.#child;
    for (let slot = 0; slot < row.length; slot++) child[slot] = row[slot] as number;
    for (let at = 0; at < count; at++) child[slots[at] as number] = values[at] as number;
  }

  /** Adds a new state, and returns its number. */
  #add(parent: number, low: number, high: number, depth: number): number {
    const number = this.visited.add(low, high, this.#child);
    this.parents.push(parent);
    this.#rows.pushAll(this.#child);
    this.#numbers.push(number);
    this.depth = Math.max(this.depth, depth);
    const { combinations } = this.evaluator;
    const combination = this.evaluator.combinationOf(this.#child);
    this.#combinations?.push(combination);
    const mark = this.evaluator.of(this.#child, combination);
    this.#options.onState?.(this.#child, this.evaluator.combinations > combinations);
    const isWithin = PropertyEvaluator.isWithin(mark);
    if (!isWithin) this.outside++;
    this.#depths.push((depth << 1) | (isWithin ? 1 : 0));
    if (this.#options.graph) this.marks.push(mark);
    if (!this.#seenMarks[mark]) this.evaluator.findings(mark, this.#foundInLast);
    this.#seenMarks[mark] = true;
    return number;
  }

  #find(property: SearchTarget, finding: PropertyFinding): void {
    if (!this.findings.has(property)) this.findings.set(property, finding);
  }

  /** Frees the expanded states once they fill half of the queue. */
  #compact(): void {
    if (this.#head < 4_096 || this.#head * 2 < this.#numbers.length) return;
    this.#rows.dropFirst(this.#head * this.space.width);
    this.#numbers.dropFirst(this.#head);
    this.#depths.dropFirst(this.#head);
    this.#combinations?.dropFirst(this.#head);
    this.#head = 0;
  }

  #truncate(length: number): void {
    this.#rows.length = length * this.space.width;
    this.#numbers.length = length;
    this.#depths.length = length;
    if (this.#combinations) this.#combinations.length = length;
  }
}
