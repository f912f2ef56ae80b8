import { unlessThrown } from '@synod/statechart/internal';
import { copyData, type Migration, migratedValue } from '@synod/statechart/internal/host';

const MARK = Symbol('the value of a field that no context has');

/**
 * Describes a field into which the last migration copies one that the old machine never has, as a misspelling does.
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
  const unset = Object.keys(after).filter((field) => after[field] === undefined);
  for (const key of unset.length > 0 ? unknown : []) {
    const marked = convert({ ...copyData(before), [key]: MARK });
    const field = unset.find((each) => each !== key && marked[each] === MARK);
    if (field)
      return `"context" of a migration sets "${field}" from "${key}", which no old context has; check its spelling`;
  }
  return undefined;
}
