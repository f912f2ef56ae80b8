type Fields = Readonly<Record<string, unknown>>;

/** Returns the fields of `after` that differ from `before`. */
export function changedFields(before: unknown, after: unknown, same: (a: unknown, b: unknown) => boolean): Fields {
  const old = fields(before);
  const now = fields(after);
  return Object.fromEntries(
    Object.keys(now)
      .filter((key) => !Object.hasOwn(old, key) || !same(old[key], now[key]))
      .map((key) => [key, now[key]]),
  );
}

const fields = (value: unknown): Fields => (typeof value === 'object' && value !== null ? (value as Fields) : {});
