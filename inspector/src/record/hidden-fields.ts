import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { decodeFieldName } from '../model/app/values.ts';
import { ownValue, readable } from './quiet-reads.ts';

/**
 * Returns the name and value of each field that an encoding hides, as one text.
 * Any other hidden or omitted part, such as an item of a list or a whole object, gives `undefined`.
 */
export function hiddenFieldsOf(value: unknown, encoded: unknown, name = ''): readonly (string | undefined)[] {
  if (typeof encoded === 'string') {
    if (!encoded.includes(SECRET_PLACEHOLDER)) return [];
    const isField = /^\D/.test(name) && (typeof value === 'string' || typeof value === 'number');
    return [isField ? JSON.stringify([name, value]) : undefined];
  }
  if (typeof encoded !== 'object' || encoded === null) return [];
  if (Object(encoded).$ === 'more') return [undefined];
  const holder = (typeof value === 'object' && value && readable(value, false)) || {};
  return Object.entries(encoded).flatMap(([key, inner]) =>
    key.includes(SECRET_PLACEHOLDER) ? [undefined] : hiddenFieldsOf(ownValue(holder, decodeFieldName(key)), inner, key),
  );
}
