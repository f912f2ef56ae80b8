import { isObject } from '@synod/protocol/internal/values';
import { OMITTED_FIELDS_KEY, type OmittedValue } from '../../src/model/app/values.ts';
import { isGetter } from '../../src/model/values/markers.ts';
import { isOmitted, MAX_VALUE_DEPTH } from '../../src/model/values/shape.ts';

/** The omitted parts that were fetched from an app, by id. */
export type LoadedParts = ReadonlyMap<string, unknown>;

/** Puts the loaded parts into a value. Calls `onMissing` for each part that is still omitted. */
export function withLoadedParts(
  root: unknown,
  loaded: LoadedParts,
  onMissing?: (part: OmittedValue, depth: number) => void,
): unknown {
  const around = new Set<string>();
  const isRest = (value: unknown) => isOmitted(value) && value.count !== undefined && loaded.has(value.id);
  const visitPart = (part: OmittedValue, depth: number): unknown => {
    if (around.has(part.id)) return { $: 'cycle' };
    if (!loaded.has(part.id)) {
      onMissing?.(part, depth);
      return part;
    }
    around.add(part.id);
    const value = visit(loaded.get(part.id), depth);
    around.delete(part.id);
    return value;
  };
  const visit = (value: unknown, depth: number): unknown => {
    if (depth > MAX_VALUE_DEPTH) return value;
    if (isOmitted(value)) return visitPart(value, depth);
    if (Array.isArray(value))
      return value.flatMap((item) => (isRest(item) ? visit(item, depth) : [visit(item, depth + 1)]));
    if (!isObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).flatMap(([name, field]) =>
        name === OMITTED_FIELDS_KEY && isRest(field)
          ? Object.entries(Object(visit(field, depth)))
          : [[name, visit(field, depth + 1)]],
      ),
    );
  };
  return visit(root, 0);
}

/** Deeper parts are mostly the insides of a library's objects. Loading them makes the app forget other parts. */
const MAX_UNASKED_DEPTH = 8;

/** The parts of a value that are still omitted. Getters and deep parts load only if the user has asked. */
export function missingParts(root: unknown, loaded: LoadedParts, isAsked = true): readonly OmittedValue[] {
  const missing: OmittedValue[] = [];
  withLoadedParts(root, loaded, (part, depth) => {
    if (part.id === '') return;
    if (isAsked || (depth <= MAX_UNASKED_DEPTH && !isGetter(part))) missing.push(part);
  });
  return missing;
}
