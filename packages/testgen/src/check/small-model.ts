import type { App } from '../app/model/app.ts';
import { ChartReach } from '../app/model/reach.ts';
import type { AppState, AppTransition } from '../app/model/state.ts';
import { AppSearch, type SearchScope } from '../app/search/search.ts';
import { startsOf } from '../app/steps/transition.ts';
import { entryOf } from '../values/memoize.ts';
import { addWork, WORK } from '../world/work.ts';
import { PAUSES, type Quantities, type Quantity, type Sizes } from './quantities.ts';

/** How often a bound is raised: at least for a model that counts, usually, and at most without a reason. */
const RAISES = { least: 2, usual: 3, most: 32 };

/** A model whose states have all been searched. */
export interface CompleteModel {
  /** The bounds that some run has left. */
  readonly bounds: Sizes;
  readonly states: number;
  /** How many of the charts' transitions it has. */
  readonly transitions: number;
}

/**
 * Searches all states within bounds on their quantities. Each bound begins at the first value of its quantity.
 * Whenever the search is complete, some bounds rise to include the states that lie one step beyond them.
 * A bound allows at least two steps of growth, and usually three. While work remains, it rises until it passes the
 * numbers that the machine and its rules compare with.
 */
export class SmallModel implements SearchScope {
  readonly search: AppSearch;
  /** The largest model so far. */
  complete: CompleteModel | undefined;
  readonly #app: App;
  readonly #quantities: Quantities;
  readonly #possible: Sizes;
  /** The quantities that have grown since the model got its last pause. */
  #raisedWithPause: readonly Quantity[] = [];
  readonly #reach = new ChartReach();
  readonly #bounds = new Map<Quantity, { size: number; raises: number }>();
  /** The sizes that keep a state out of the model. */
  readonly #excess = new Map<AppState, readonly (readonly [Quantity, number])[]>();

  /** `possible` has the largest sizes in other runs. */
  constructor(app: App, quantities: Quantities, possible: Sizes) {
    this.#possible = possible;
    this.#app = app;
    this.#quantities = quantities;
    this.search = new AppSearch(app, startsOf(app), undefined, this);
  }

  /** Expands a state, or raises bounds. Returns false once the model is large enough. */
  advance(): boolean {
    if (this.search.depth !== undefined) {
      this.search.expand();
      return true;
    }
    const { machines, coverage } = this.#app;
    const exceeded = [...new Set([...this.#excess.values()].flat().map(([quantity]) => quantity))];
    const below = (raises: number) => exceeded.filter((each) => this.#boundOf(each).raises < raises);
    // One bound can keep another quantity small, as that on pauses does for a counter behind a cooldown.
    const canGrow = (each: Quantity) =>
      this.#boundOf(each).size < (this.#possible.get(each) ?? -Infinity) ||
      (exceeded.includes(PAUSES) && this.#raisedWithPause.includes(each) && this.#boundOf(each).raises >= RAISES.least);
    const limited = [...this.#bounds.keys()].filter(
      (each) => exceeded.length > 0 && canGrow(each) && this.#isShort(each),
    );
    const bounds = new Map([...exceeded, ...limited].map((each) => [each, this.#boundOf(each).size]));
    const transitions = this.#reach.countTaken(machines);
    const tooSmall = below(RAISES.least);
    if (tooSmall.length === 0) this.complete = { bounds, states: this.search.states, transitions };
    const wanted = [
      exceeded.filter((each) => this.#isShort(each)),
      transitions < coverage.chart.countTaken(machines) ? exceeded : [],
      below(RAISES.usual),
      // A quantity that may have an end needs no bound.
      below(RAISES.most).filter((each) => !this.#quantities.endless.has(each)),
    ].map((all) => all.filter((each) => each !== PAUSES));
    // Each pause multiplies the states, so more are tried only while they take a counter towards a comparison.
    const raised = [tooSmall, ...wanted, limited.length > 0 ? exceeded : []].find((all) => all.length > 0);
    if (raised) this.#raise(raised);
    return raised !== undefined;
  }

  /** Whether a bound misses a comparison. */
  #isShort(quantity: Quantity): boolean {
    return this.#quantities.missedAt(quantity, this.#boundOf(quantity).size).length > 0;
  }

  /** Raises the bounds that keep out the states in which one of these quantities is too large. */
  #raise(quantities: readonly Quantity[]): void {
    const raised = new Map<Quantity, number>();
    for (const excess of this.#excess.values())
      if (excess.some(([each]) => quantities.includes(each)))
        for (const [each, size] of excess) raised.set(each, Math.max(size, raised.get(each) ?? size));
    for (const [each, size] of raised) this.#bounds.set(each, { size, raises: this.#boundOf(each).raises + 1 });
    this.#raisedWithPause = [...new Set([...(raised.has(PAUSES) ? [] : this.#raisedWithPause), ...raised.keys()])];
    addWork(WORK.changedValue * this.#excess.size);
    this.search.widen();
  }

  keyOf(state: AppState): string {
    const { relevance } = this.#app;
    const { waits } = this.#app.time;
    const { timers, pauses, draws } = state.past;
    const time = waits?.length ? `${state.zone.nowMs},${timers},${pauses}` : '';
    return `${time}|${relevance.needsRandom ? draws : ''}|${this.#app.keyOf(state)}`;
  }

  includes(state: AppState): boolean {
    const sizes = this.#excess.get(state) ?? [...this.#quantities.sizesOf(state)];
    const excess = sizes.filter(([quantity, size]) => size > this.#boundOf(quantity, size).size);
    if (excess.length > 0) this.#excess.set(state, excess);
    else this.#excess.delete(state);
    return excess.length === 0;
  }

  onStep(before: AppState | undefined, { members }: AppTransition): void {
    this.#reach.add(before, members);
  }

  #boundOf(quantity: Quantity, size = 0) {
    return entryOf(this.#bounds, quantity, () => ({ size, raises: 0 }));
  }
}
