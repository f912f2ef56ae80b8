import type { Address, NodeView } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { ExternalRequest } from '@synod/protocol/internal/verify';
import { LazyNetworkView } from './network-view.ts';
import type { StateSpace, StateVector } from './state-space.ts';

/** The result for a timer takes two bits of a small integer. Both are 0 if the result is unknown. */
const FORBIDDEN = 1;
const ALLOWED = 2;
const BITS = 30;

/** Evaluates a model's `timerMayFire` and `requestMayCome`. */
export class Assumptions {
  readonly #space: StateSpace;
  /** By combination of the actors' states: the results for the first timers, unless they depend on the network. */
  readonly #ofTimers: number[] = [];
  #row: StateVector = new Int32Array();
  #combination = -1;
  #timers = 0;
  /** Built at most once per state. */
  #views: readonly NodeView[] | undefined;
  #network: LazyNetworkView | undefined;

  constructor(space: StateSpace) {
    this.#space = space;
  }

  /** Sets the current state. `combination` identifies the states of all its actors; with −1, nothing is cached. */
  enter(row: StateVector, combination: number): void {
    this.#row = row;
    this.#combination = combination;
    this.#timers = 0;
    this.#views = this.#network = undefined;
    while (this.#ofTimers.length <= combination) this.#ofTimers.push(0);
  }

  /** Call this once for each timer of the state, always in the same order. */
  allowsTimer(actor: Address, id: string): boolean {
    const may = this.#space.configuration.timerMayFire;
    if (!may) return true;
    const shift = 2 * this.#timers++;
    const isCached = this.#combination >= 0 && shift < BITS;
    const results = isCached ? (this.#ofTimers[this.#combination] as number) : 0;
    const known = (results >> shift) & (ALLOWED | FORBIDDEN);
    if (known !== 0) return known === ALLOWED;
    const reads = this.#network?.reads ?? 0;
    const isAllowed = this.#allows(may, { actor, id });
    if (isCached && this.#network?.reads === reads)
      this.#ofTimers[this.#combination] = results | ((isAllowed ? ALLOWED : FORBIDDEN) << shift);
    return isAllowed;
  }

  allowsRequest(index: number): boolean {
    const { requestMayCome, requests } = this.#space.configuration;
    return !requestMayCome || this.#allows(requestMayCome, requests?.[index] as ExternalRequest);
  }

  #allows<T>(may: (subject: T, nodes: readonly NodeView[], network: NetworkView) => boolean, subject: T): boolean {
    this.#views ??= this.#space.views(this.#row);
    this.#network ??= new LazyNetworkView(this.#space, this.#row);
    return may(subject, this.#views, this.#network);
  }
}
