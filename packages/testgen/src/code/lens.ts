import { isDate } from '@synod/statechart/internal';

/** Returns the context's values at a path. `*` matches every element of an array, map or object. */
export type ContextLookup = (path: readonly string[]) => readonly unknown[];

/** An operation on a field. `forth` applies it; `back` returns field values that give a wanted result. */
export interface FieldLens {
  forth(value: unknown): unknown;
  back(value: unknown, look: ContextLookup): readonly unknown[];
}

const isNumber = (value: unknown): value is number => typeof value === 'number';

/** Maximum length of a string or array generated to satisfy a guard. */
export const MAX_LENGTH = 1_000;
/** Only the boundaries of a check get longer texts. */
const MAX_TEXT_LENGTH = 50_000;

/** The identity lens, for operations that do not affect which values to try: `trim`, `toLowerCase`, `Math.round`. */
export const IDENTITY_LENS: FieldLens = { forth: (value) => value, back: (value) => [value] };

export const LENGTH_LENS: FieldLens = {
  forth: (value) => (value as { readonly length?: unknown } | null | undefined)?.length,
  back: (value) => {
    if (!isNumber(value) || !Number.isInteger(value) || value < 0 || value > MAX_TEXT_LENGTH) return [];
    return ['a'.repeat(value), ...(value > MAX_LENGTH ? [] : [Array.from({ length: value }, () => 'a')])];
  },
};

export const SIZE_LENS: FieldLens = {
  forth: (value) => (value as { readonly size?: unknown } | null | undefined)?.size,
  back: (value) => {
    if (!isNumber(value) || !Number.isInteger(value) || value < 0 || value > MAX_LENGTH) return [];
    const items = Array.from({ length: value }, (_, index) => `a${index}`);
    return [new Set(items), new Map(items.map((item) => [item, true]))];
  },
};

/** The lens for `Number(x)`. User input is usually a string, so strings are tried first. */
export const NUMBER_LENS: FieldLens = {
  forth: (value) => Number(value),
  back: (value) => (isNumber(value) ? [String(value), value] : typeof value === 'bigint' ? [String(value)] : [value]),
};

export const STRING_LENS: FieldLens = { forth: String, back: (value) => [value] };

export const TIME_LENS: FieldLens = {
  forth: (value) => (isDate(value) ? value.getTime() : value),
  back: (value) => (isNumber(value) && Number.isFinite(value) ? [new Date(value)] : []),
};

export const DATE_LENS: FieldLens = {
  forth: (value) => (isNumber(value) || typeof value === 'string' ? new Date(value) : value),
  back(value) {
    if (!isDate(value)) return [value];
    return Number.isNaN(value.getTime()) ? [] : [value.getTime(), value, value.toISOString()];
  },
};

export const KEYS_LENS: FieldLens = {
  forth: (value) => (typeof value === 'object' && value !== null ? Object.keys(value) : []),
  back: (value) =>
    Array.isArray(value)
      ? [Object.fromEntries(value.map((item, index) => [`${String(item)}${index || ''}`, item]))]
      : [],
};

export const splitLens = (separator: string): FieldLens => ({
  forth: (value) => (typeof value === 'string' ? value.split(separator) : value),
  back: (value) => (Array.isArray(value) ? [value.join(separator)] : [value]),
});

/** The lens for arithmetic on a field. The other operand may come from the context. */
export function arithmeticLens(
  operator: string,
  others: (look: ContextLookup) => readonly unknown[],
  fieldFirst: boolean,
): FieldLens {
  return {
    forth: (value) => {
      const [other] = others(() => []);
      if (!isNumber(value) || !isNumber(other)) return value;
      return applyArithmetic(operator, fieldFirst ? value : other, fieldFirst ? other : value);
    },
    back: (value, look) => {
      const found = others(look).flatMap((other) => solveFor(operator, value, other, fieldFirst));
      return found.length > 0 ? found : [value];
    },
  };
}

/** Computes `a operator b`. Returns undefined for unsupported operators. */
export function applyArithmetic(operator: string, a: number, b: number): number | undefined {
  if (operator === '+') return a + b;
  if (operator === '-') return a - b;
  if (operator === '*') return a * b;
  if (operator === '/') return a / b;
  if (operator === '%') return a % b;
  return operator === '**' ? a ** b : undefined;
}

/** Solves `x operator other = value` for x, or `other operator x = value` if the field comes second. */
function solveFor(operator: string, value: unknown, other: unknown, fieldFirst: boolean): readonly unknown[] {
  if (typeof value === 'string' && typeof other === 'string' && operator === '+') {
    if (fieldFirst) return value.endsWith(other) ? [value.slice(0, value.length - other.length)] : [];
    return value.startsWith(other) ? [value.slice(other.length)] : [];
  }
  if (!isNumber(value) || !isNumber(other)) return [];
  if (operator === '+') return [value - other];
  if (operator === '-') return [fieldFirst ? value + other : other - value];
  if (operator === '*') return other === 0 ? [value] : [value / other];
  if (operator === '/') return [fieldFirst ? value * other : other / value].filter(Number.isFinite);
  return operator === '%' && fieldFirst ? [value, value + other] : [value];
}
