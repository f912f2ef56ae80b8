import type { ContextLookup } from '../code/lens.ts';
import { encodeFieldPath } from '../code/term.ts';
import type { FieldValues } from './compose.ts';
import type { PayloadModel } from './infer/model.ts';
import { collectionKeys } from './lookup.ts';

/** Maximum combinations to try. */
const MAX_COMBINATIONS = 24;

/**
 * Combines existing ids from the context for payloads with several id fields, such as the voter and the candidate of a
 * vote. Each round uses all ids for the first field, and shifts the other fields by one.
 */
export function combineContextIds({ ways }: PayloadModel, look: ContextLookup): readonly FieldValues[] {
  const pools = new Map<string, Set<unknown>>();
  const held = new Set<unknown>();
  const recordingLookup: ContextLookup = (path) => {
    const values = look(path);
    for (const value of values)
      for (const part of [value, ...(Array.isArray(value) ? value : collectionKeys(value))])
        if (isId(part)) held.add(part);
    return values;
  };
  for (const constraint of ways.flat(2)) {
    held.clear();
    const found = constraint.draw(recordingLookup).filter((value) => held.has(value));
    if (found.length === 0) continue;
    const key = encodeFieldPath(constraint.path);
    pools.set(key, new Set([...(pools.get(key) ?? []), ...found]));
  }
  const chosen = [...pools].filter(([, values]) => values.size > 1).map(([key, values]) => [key, [...values]] as const);
  if (chosen.length < 2) return [];
  const longest = Math.max(...chosen.map(([, values]) => values.length));
  return Array.from(
    { length: Math.min(MAX_COMBINATIONS, longest ** 2) },
    (_, turn) =>
      new Map(
        chosen.map(([key, values], field) => {
          const shift = field === 0 ? 0 : Math.floor(turn / longest);
          return [key, values[(turn + shift) % values.length]];
        }),
      ),
  );
}

const isId = (value: unknown): boolean => (typeof value === 'string' && value !== '') || typeof value === 'number';
