import type { Message } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { StateSpace, StateVector } from './state-space.ts';

/** The network of a state. It lists the messages only if they are read, so it is valid only until `row` changes. */
export class LazyNetworkView implements NetworkView {
  /** How often the messages or the partition were read. */
  reads = 0;
  readonly #space: StateSpace;
  readonly #row: StateVector;
  #inFlight: NetworkView['inFlight'] | undefined;
  readonly #variants: readonly Message[] | undefined;

  /** `variants` replace the messages in flight. */
  constructor(space: StateSpace, row: StateVector, variants?: readonly Message[]) {
    this.#variants = variants;
    this.#space = space;
    this.#row = row;
  }

  get inFlight(): NetworkView['inFlight'] {
    this.reads++;
    this.#inFlight ??= this.#space.inFlight(this.#row, this.#variants);
    return this.#inFlight;
  }

  get connected(): NetworkView['connected'] {
    this.reads++;
    this.#space.wasNetworkRead = true;
    return (a, b) => !this.#space.cut(this.#row, a, b);
  }
}
