import type { Resource, ResourceCall } from './types.ts';

/** A transaction that a database holds prepared. */
export interface Prepared {
  readonly id: string;
  readonly owner: string;
  readonly ageMs: number;
}

/** The internal fields of a call, which only Synod's own resources read. */
export interface CallDetails {
  readonly resource: string;
  readonly key?: string | undefined;
  readonly keyTtlMs: number;
  readonly prepareTimeoutMs: number;
  /** The resources of this node that prepare after this one. */
  readonly later?: readonly Resource[];
  warn(code: string, text: string): void;
  /** `prepare` may set this function. It returns the cause of a late vote, if it knows one. */
  explainDelay?(): string | undefined;
  /** `prepared` adds the transactions of other owners to this list. */
  readonly others?: Prepared[];
}

/** The details are part of the call, so that they pass through an app's wrapper of a resource. */
const DETAILS = Symbol.for('synod.transactions.call');

export const detailsOf = (call: ResourceCall): CallDetails | undefined => (call as Partial<Call>)[DETAILS];

/** The last argument of a resource's call. Its signal is created at its first use, because that is slow in Node. */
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
  declare readonly [DETAILS]: CallDetails;
  readonly #controller = new AbortController();

  constructor(owner: string, details: CallDetails) {
    this.owner = owner;
    this[DETAILS] = details;
    Object.defineProperty(this, 'signal', Call.#SIGNAL);
  }

  static interrupt(call: Call): void {
    call.#controller.abort();
  }
}
