import { fingerprintOf } from '../base/fingerprint.ts';
import { isMap, isPlainObject, isSet } from '../base/realms.ts';
import { isSame } from './context-parts.ts';
import { escapeNul, RESERVED } from './storable.ts';
import { itemsOf, traitsByKey, type ValueTraits } from './traits.ts';

/** Whether an odd mark fits a value: -0, a hole, or an object that can have a null prototype. */
function takesOddMark(value: unknown, traits: ValueTraits): boolean {
  if (value === 0 || value === undefined) return traits === 1;
  return isPlainObject(value) && !Object.keys(value).some((key) => RESERVED.has(key));
}

/**
 * Returns the traits that still fit an encoded value, which the app may have edited in its row. Places share an object
 * only if their values are equal. The result does not depend on the order of keys, so that results can be compared.
 */
export function fittingTraits(root: unknown, stored: ValueTraits | undefined): ValueTraits | undefined {
  if (!stored) return undefined;
  const shared = new Map<string, { readonly value: unknown; readonly mark: number }>();

  const evenMarkOf = (value: unknown, old: number): number => {
    const fingerprint = old > 1 && typeof value === 'object' && value !== null && fingerprintOf(value);
    if (!fingerprint) return 0;
    const key = `${old} ${fingerprint}`;
    const first = shared.get(key) ?? { value, mark: 2 * shared.size + 2 };
    shared.set(key, first);
    // A fingerprint ignores the order of a Map or a Set.
    return first.value === value || isSame(first.value, value) ? first.mark : 0;
  };

  const fit = (value: unknown, traits: ValueTraits): ValueTraits => {
    const old = typeof traits === 'number' ? traits : (traits[0] as number);
    const fitting: (string | ValueTraits)[] = [
      evenMarkOf(value, old) + (old % 2 && takesOddMark(value, traits) ? 1 : 0),
    ];
    const parts = Object(isMap(value) || isSet(value) ? itemsOf(value) : value);
    for (const [name, inner] of [...(traitsByKey(traits) ?? [])].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const key = typeof name === 'number' || Object.hasOwn(parts, name) ? name : escapeNul(name);
      const part = Object.hasOwn(parts, key) && fit(parts[key], inner);
      if (part) fitting.push(key, part);
    }
    return fitting.length > 1 ? fitting : (fitting[0] as number);
  };

  return fit(root, stored) || undefined;
}
