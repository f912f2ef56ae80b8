import { isDate } from '@synod/statechart/internal';

/** A placeholder for a field's default value, which is present and truthy. */
export const USE_DEFAULT_VALUE: unique symbol = Symbol('plain');

/**
 * Numbers to try when the other operand of a comparison is unknown.
 * All are small, because code may use them as array lengths.
 */
export const SAMPLE_NUMBERS: readonly number[] = [1, 0, 2, -1, 10, 100, 1_000, 3];

/** Returns values that are close to `value` but not equal to it. */
export function nearbyValues(value: unknown): readonly unknown[] {
  switch (typeof value) {
    case 'string':
      return value === '' ? [USE_DEFAULT_VALUE, 'a'] : [`${value}a`, ''];
    case 'number':
      return [value + 1, value - 1];
    case 'bigint':
      return [value + 1n, value - 1n];
    case 'boolean':
      return [!value];
    default:
      if (isDate(value)) return [new Date(value.getTime() + 1)];
      return [USE_DEFAULT_VALUE, 'a', 1];
  }
}

/** Returns values just below and just above `value`. */
function around(value: unknown): { readonly below: readonly unknown[]; readonly above: readonly unknown[] } {
  if (typeof value === 'number') return { below: [value - 1], above: [value + 1] };
  if (typeof value === 'bigint') return { below: [value - 1n], above: [value + 1n] };
  if (isDate(value)) return { below: [new Date(value.getTime() - 1)], above: [new Date(value.getTime() + 1)] };
  if (typeof value === 'string') return { below: ['', value.slice(0, -1)], above: [`${value}a`] };
  return { below: [], above: [] };
}

/** Returns values of `x` for which `x operator value` equals `want`, boundary values first. */
export function boundaryValues(operator: string, value: unknown, want: boolean): readonly unknown[] {
  if (/^[!=]==?$/.test(operator)) return operator.startsWith('=') === want ? [value] : nearbyValues(value);
  if (!/^[<>]=?$/.test(operator)) return [];
  const beside = around(value)[operator.startsWith('<') === want ? 'below' : 'above'];
  return operator.endsWith('=') === want ? [value, ...beside] : beside;
}

/** Compares two constants. Returns undefined for unsupported operators or types. */
export function compareConstants(operator: string, a: unknown, b: unknown): boolean | undefined {
  if (operator === '===' || operator === '==') return a === b;
  if (operator === '!==' || operator === '!=') return a !== b;
  if (typeof a !== typeof b || (typeof a !== 'number' && typeof a !== 'string')) return undefined;
  const x = a as number;
  const y = b as number;
  return { '<': x < y, '<=': x <= y, '>': x > y, '>=': x >= y }[operator];
}

/** Mirrors an operator for swapped operands: `a < b` becomes `b > a`. */
export const mirrorOperator = (operator: string): string =>
  ({ '<': '>', '>': '<', '<=': '>=', '>=': '<=' })[operator] ?? operator;

/** Sample instances of built-in classes. */
export const SAMPLE_INSTANCES: Readonly<Record<string, () => unknown>> = {
  Date: () => new Date(0),
  Error: () => new Error('failed'),
  TypeError: () => new TypeError('failed'),
  RangeError: () => new RangeError('failed'),
  Map: () => new Map(),
  Set: () => new Set(),
  Array: () => ['a'],
  Object: () => ({}),
  RegExp: () => /a/,
  Uint8Array: () => new Uint8Array([1]),
};
