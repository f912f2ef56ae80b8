import { isObject } from '@synod/protocol/internal/values';

/**
 * Divides the limit on values among the fields of a context or an event. Each field may use what the earlier ones have
 * left. Beyond the limit, the remaining objects share a reserve equally, so that a large field does not displace small
 * ones.
 */
export class FieldBudget {
  #left: number;
  #reserve: number;
  #objects: number;

  constructor(values: readonly unknown[], limit: number, reserve: number) {
    this.#left = limit;
    this.#reserve = reserve;
    this.#objects = values.filter(isObject).length;
  }

  /** The number of values that the next field may use. */
  get allowance(): number {
    return Math.max(this.#left, Math.floor(this.#reserve / Math.max(this.#objects, 1)));
  }

  /** Charges a field that has used its allowance except for `unused`. */
  charge(value: unknown, unused: number): void {
    const used = this.allowance - Math.max(unused, 0);
    this.#reserve -= Math.max(used - this.#left, 0);
    this.#left = Math.max(this.#left - used, 0);
    if (isObject(value)) this.#objects--;
  }
}
