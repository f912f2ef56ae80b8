import { TraceScan } from '../store/scan.ts';
import type { TraceStore } from '../store/trace-store.ts';
import { HueCache, topStateValue } from './hues.ts';
import { StateHistory } from './state-history.ts';

/**
 * Scans a trace for each actor's top-level state. Each top-level state is represented by the id of its first substate
 * seen.
 */
export class TopStateScan extends TraceScan {
  readonly history = new StateHistory((state) => this.#outer(state));
  readonly hues: HueCache;
  readonly #byState = new Map<number, number>();
  readonly #byKey = new Map<string, number>();
  readonly #keepsRegions: boolean;
  #first: number;

  /** With `keepsRegions`, the states of parallel regions are not merged. */
  constructor(trace: TraceStore, keepsRegions = false) {
    super(trace);
    this.#keepsRegions = keepsRegions;
    this.#first = trace.first;
    this.hues = new HueCache(trace, this.history);
    this.history.begin(trace);
  }

  protected visit(index: number): void {
    this.history.follow(this.trace, index, this.trace.number('kind', index));
  }

  protected override forget(): void {
    if (this.#first < this.trace.first) this.history.forget(this.trace.first);
    this.#first = this.trace.first;
  }

  #outer(state: number): number {
    const known = this.#byState.get(state);
    if (known !== undefined) return known;
    const text = this.trace.states.text(state);
    const key = this.#keepsRegions && text.includes(', ') ? text : JSON.stringify(topStateValue(text));
    const outer = this.#byKey.get(key) ?? state;
    this.#byKey.set(key, outer);
    this.#byState.set(state, outer);
    return outer;
  }
}
