import { TraceScan } from '../store/scan.ts';
import type { TraceStore } from '../store/trace-store.ts';
import { HueCache, topStateValue } from './hues.ts';
import { StateHistory } from './state-history.ts';

/**
 * Scans a trace for each actor's top-level state. Each top-level state is represented by the id of its first substate
 * seen. Substates of different colours stay apart.
 */
export class TopStateScan extends TraceScan {
  readonly history = new StateHistory((state, actor) => this.#outer(state, actor));
  readonly hues: HueCache;
  readonly #keys = new Map<number, string>();
  readonly #byKey = new Map<string, number>();
  readonly #keepsSubstates: boolean;
  #first: number;

  /** With `keepsSubstates`, no states are merged. A state's text does not show whether its machine is parallel. */
  constructor(trace: TraceStore, keepsSubstates = false) {
    super(trace);
    this.#keepsSubstates = keepsSubstates;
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

  #outer(state: number, actor: number): number {
    if (this.#keepsSubstates) return state;
    const hue = this.hues.hasMeanings(actor) ? this.hues.state(actor, state) : '';
    const key = this.#keyOf(state) + hue;
    const outer = this.#byKey.get(key) ?? state;
    this.#byKey.set(key, outer);
    return outer;
  }

  #keyOf(state: number): string {
    const known = this.#keys.get(state);
    if (known !== undefined) return known;
    const key = JSON.stringify(topStateValue(this.trace.states.text(state)));
    this.#keys.set(state, key);
    return key;
  }
}
