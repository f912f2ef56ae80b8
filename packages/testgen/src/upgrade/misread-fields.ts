import { fingerprintOf, misspeltName, unlessThrown } from '@synod/statechart/internal';
import { copyData, type Migration, migratedValue } from '@synod/statechart/internal/host';

/**
 * Describes a misspelt name that the last migration reads: with the value of the closest field, the result differs.
 * `known` has the fields that the old machine has been seen to set.
 */
export function describeMisread(
  stored: unknown,
  migrations: readonly Migration[],
  known: ReadonlySet<string> | undefined,
): string | undefined {
  const last = migrations.at(-1);
  if (!last?.context || !known) return undefined;
  const before = Object(unlessThrown(() => migratedValue(copyData(stored), 'context', migrations.slice(0, -1))));
  const convert = (context: object) => Object(unlessThrown(() => migratedValue(context, 'context', [last])));
  const unknown = new Set<string>();
  const get = (context: object, key: string | symbol): unknown => {
    if (typeof key === 'string' && !(key in context) && !known.has(key)) unknown.add(key);
    return Reflect.get(context, key);
  };
  const after = convert(new Proxy(copyData(before), { get }));
  for (const key of unknown) {
    const meant = misspeltName(key, Object.keys(before));
    if (!meant) continue;
    const again = convert(copyData(before));
    const other = convert(copyData({ ...before, [key]: before[meant] }));
    const differs = (context: typeof after, field: string) =>
      fingerprintOf([context[field]]) !== fingerprintOf([after[field]]);
    // A field may also differ because it has the time, or a random value.
    const field = Object.keys(after).find((each) => each !== key && differs(other, each) && !differs(again, each));
    if (field)
      return `"context" of a migration sets "${field}" from "${key}", which no old context has; the closest name is "${meant}"`;
  }
  return undefined;
}
