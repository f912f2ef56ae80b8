/** Maps the items of an array or the fields of an object into a plain copy. Returns the value itself if none changes. */
export function mapFields(value: object, map: (part: unknown) => unknown): object {
  if (Array.isArray(value)) {
    const items = value.map((item) => map(item));
    return items.every((item, at) => Object.is(item, value[at])) ? value : items;
  }
  const entries = Object.entries(value);
  const changed = entries
    .map(([key, part]) => [key, map(part)])
    .filter(([, part], at) => !Object.is(part, entries[at]?.[1]));
  return changed.length === 0 ? value : { ...value, ...Object.fromEntries(changed) };
}
