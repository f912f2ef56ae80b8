import { isError, isMap, isSet } from '@synod/statechart/internal';
import { encodeLeafObject } from './leaf-values.ts';
import { itemsOf, ownValue, readable } from './quiet-reads.ts';

/**
 * The strings and numbers in the first `maxObjects` objects of a value, as texts. Those of errors count only with
 * `readsErrors`, and a stack never does.
 */
export function leavesOf(root: unknown, { maxObjects = 20_000, readsErrors = false } = {}): Set<string> {
  const texts = new Set<string>();
  const objects = new Set<object>();
  const visit = (value: unknown): void => {
    if (typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint') texts.add(String(value));
    else if (typeof value === 'object' && value && objects.size < maxObjects) objects.add(value);
  };
  visit(root);
  for (const each of objects) {
    const value = readable(each, false);
    if (!value || ArrayBuffer.isView(value) || encodeLeafObject(value)) continue;
    if (!readsErrors && (isError(value) || ownValue(value, '$') === 'error')) continue;
    if (isMap(value)) for (const entry of itemsOf(value)) for (const part of entry as unknown[]) visit(part);
    if (isSet(value)) for (const item of itemsOf(value)) visit(item);
    const keys = isError(value) ? Object.getOwnPropertyNames(value) : Object.keys(value);
    for (const key of keys) if (key !== 'stack') visit(ownValue(value, key));
  }
  texts.delete('');
  return texts;
}
