import type { EntitySummary, RowFilter, RowOrder, RowPlace } from './store.ts';

// The meaning of an order: missing, null, false, true, numbers, and then text by its bytes in UTF-8. Ties go by id.

/** Only this many bytes of a text decide its place, because an entry of an index has a limited size. */
export const SORTED_TEXT_BYTES = 512;

export function placeOf({ id, details }: Pick<EntitySummary, 'id' | 'details'>, by: RowOrder['by']): RowPlace {
  if (typeof by === 'string') return { id, value: details?.[by] };
  const fields = details?.fields ?? {};
  return { id, value: Object.hasOwn(fields, by.field) ? fields[by.field] : undefined };
}

/** The bits of a number, changed so that they sort like the numbers. */
function sortableBits(number: number): string {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeDoubleBE(-Math.abs(number));
  if (number < 0) for (const [at, byte] of bytes.entries()) bytes[at] = ~byte;
  return bytes.toString('hex');
}

/** A text in ASCII that sorts like the value. Its only space is its last character. */
export function sortKeyOf(value: RowPlace['value']): string {
  if (typeof value === 'string') return `5${Buffer.from(value).toString('hex', 0, SORTED_TEXT_BYTES)} `;
  if (typeof value === 'number') return `4${sortableBits(value)} `;
  return `${[undefined, null, false, true].indexOf(value)} `;
}

export const compareIds = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

function compareValues(a: RowPlace['value'], b: RowPlace['value']): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  const first = sortKeyOf(a);
  const second = sortKeyOf(b);
  return first < second ? -1 : Number(first > second);
}

export const comparePlaces = ({ isDescending }: RowOrder, a: RowPlace, b: RowPlace): number =>
  (isDescending ? -1 : 1) * (compareValues(a.value, b.value) || compareIds(a.id, b.id));

/** Lists with the same shape can share an index. */
export const shapeOf = ({ where = {}, state, status }: RowFilter, { by }: RowOrder) => ({
  by,
  fields: Object.keys(where).sort(),
  hasState: state !== undefined,
  hasStatus: status !== undefined,
});
export type ListShape = ReturnType<typeof shapeOf>;
