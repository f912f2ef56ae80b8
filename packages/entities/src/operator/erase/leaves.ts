import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { isBytes, isDate, type TemporalType, temporalOn } from '@synod/statechart/internal';
import { ACTOR, CHILD, ERASED, TEMPORAL } from '@synod/statechart/internal/host';

// A leaf is a stored value without parts: a text, a number, a flag, a date, a Temporal value or bytes.

export const isLink = (value: object): boolean => ACTOR in value || CHILD in value;

export const isLeaf = (value: unknown): boolean =>
  typeof value !== 'object' || value === null || isBytes(value) || isDate(value) || TEMPORAL in value;

const temporalOf = (leaf: unknown) => Object(leaf)[TEMPORAL] as [TemporalType, string] | undefined;

export function textOf(leaf: unknown): string {
  if (isBytes(leaf)) return Buffer.from(leaf).toString('base64');
  return isDate(leaf) ? String(leaf.toJSON()) : (temporalOf(leaf)?.[1] ?? String(leaf));
}

/** The machine may make its idempotency keys from the entity's id, and these must stay distinct. */
export const isOwnId = (leaf: unknown, id: string): boolean =>
  ['string', 'number', 'bigint'].includes(typeof leaf) && String(leaf) === id;

/** Returns the empty value of a leaf's type, or the leaf itself if it has nothing to erase. */
export function emptied(leaf: unknown): unknown {
  if (!leaf || leaf === SECRET_PLACEHOLDER) return leaf;
  if (typeof leaf === 'string') return ERASED;
  if (typeof leaf === 'boolean') return false;
  if (isBytes(leaf)) return leaf.length === 0 ? leaf : new Uint8Array();
  if (isDate(leaf)) return Number(leaf) === 0 ? leaf : new Date(0);
  const [type, text] = temporalOf(leaf) ?? [];
  if (!type) return typeof leaf === 'bigint' ? 0n : 0;
  const empty = String(temporalOn(type, '1970-01-01', 0));
  return text === empty ? leaf : { [TEMPORAL]: [type, empty] };
}
