import type { ResourceCall } from './types.ts';

/** The last argument of one call of a resource. Its signal is created at its first use, because that is slow in Node. */
export class Call implements ResourceCall {
  /** An own property, so that a spread copies it. All calls share the getter, which keeps their shape the same. */
  static readonly #SIGNAL = {
    enumerable: true,
    get(this: Call) {
      return this.#controller.signal;
    },
  };

  readonly owner: string;
  declare readonly signal: AbortSignal;
  readonly #controller = new AbortController();

  constructor(owner: string) {
    this.owner = owner;
    Object.defineProperty(this, 'signal', Call.#SIGNAL);
  }

  static interrupt(call: Call): void {
    call.#controller.abort();
  }
}
