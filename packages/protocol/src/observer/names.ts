import type { Address } from '@synod/statechart/internal';
import { address } from '../define/address.ts';

const MAX_NAME = 100;

/** Assigns valid, unique addresses to an app's actors. The name of a stopped actor can be reused. */
export class ActorAddresses {
  readonly #node: string;
  readonly #taken = new Map<Address, { readonly name: string; readonly count: number }>();
  /** For each name, the lowest numeric suffix that may be free. */
  readonly #least = new Map<string, number>();

  constructor(node: string) {
    this.#node = node;
  }

  /** Reserves an address based on `preferred`, adding a number if needed. With `isExact`, the name is already valid. */
  take(preferred: string, isExact = false): Address {
    const name = isExact ? preferred : asName(preferred);
    for (let count = this.#least.get(name) ?? 1; ; count++) {
      const free = address(count === 1 ? name : `${name}-${count}`, this.#node);
      if (this.#taken.has(free)) continue;
      this.#taken.set(free, { name, count });
      this.#least.set(name, count + 1);
      return free;
    }
  }

  free(taken: Address): void {
    const { name, count } = this.#taken.get(taken) ?? {};
    if (name === undefined || count === undefined) return;
    this.#taken.delete(taken);
    this.#least.set(name, Math.min(count, this.#least.get(name) ?? 1));
  }
}

/** Converts text to a valid name by replacing invalid characters with dashes. */
export function asName(text: string, otherwise = 'actor'): string {
  const name = text.replace(/[^A-Za-z0-9._-]+/g, '-').replace(/^[^A-Za-z0-9]+|[^A-Za-z0-9]+$/g, '');
  return name.slice(0, MAX_NAME) || otherwise;
}

/** Whether XState generated the id, as for a root (`x:0`) or an invocation (`0.checkout.paying`). */
export const isGeneratedId = (id: string, sessionId: string): boolean => id === sessionId || /^\d+\./.test(id);
