import { memoizeWeak } from '../../values/memoize.ts';
import { matchesType } from './fits.ts';
import { fillUnknownParts, samplesOfType } from './samples.ts';
import type { TypeShape } from './shape.ts';

/**
 * Repairs a value so that it matches a type. For example, the solver may produce an array of the right length with
 * elements of the wrong type. `name` is the field's name.
 */
export function coerceToType(value: unknown, shape: TypeShape, name = ''): unknown {
  if (matchesType(value, shape)) return value;
  if (shape.kind === 'union') {
    const mended = shape.members.map((member) => coerceToType(value, member, name));
    return mended.find((each, index) => each !== undefined && matchesType(each, shape.members[index] as TypeShape));
  }
  if (shape.kind === 'list' && Array.isArray(value))
    return Array.from(value, (item, index) => (matchesType(item, shape.item) ? item : elementOf(shape.item, index)));
  if (shape.kind === 'actor') return samplesOfType(shape, undefined, [name])?.plain;
  if (shape.kind !== 'object' || typeof value !== 'object' || value === null) return plainOf(shape);
  const own = value as Readonly<Record<string, unknown>>;
  const fields = [...shape.fields].map(([key, field]) => [
    key,
    own[key] === undefined && field.optional ? undefined : coerceToType(own[key], field.shape, key),
  ]);
  return Object.fromEntries(fields.filter(([, part]) => part !== undefined));
}

/** Returns the simplest value of a type. */
const plainOf = memoizeWeak((shape: TypeShape): unknown =>
  fillUnknownParts(samplesOfType(shape, () => undefined)?.plain),
);

/**
 * Returns a distinct array element for each index by numbering its strings: `id-1` and `Ada`, then `id-2` and `Ada2`.
 */
const elementOf = (item: TypeShape, index: number): unknown => numbered(plainOf(item), item, index);

function numbered(value: unknown, shape: TypeShape, index: number): unknown {
  if (index === 0) return value;
  if (shape.kind === 'number' && typeof value === 'number') return value + index;
  if (shape.kind === 'string' && typeof value === 'string')
    return value.replace(/^[^@]*/, (text) =>
      /\d$/.test(text) ? text.replace(/\d+$/, (digits) => String(Number(digits) + index)) : `${text}${index + 1}`,
    );
  if (shape.kind !== 'object' || typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, numbered(part, shape.fields.get(key)?.shape ?? shape, index)]),
  );
}
