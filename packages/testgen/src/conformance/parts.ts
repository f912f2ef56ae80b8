import { isPlainObject } from '@synod/protocol/internal/values';
import type { Stimulus } from '../steps/test-case.ts';
import { memoizeWeak } from '../values/memoize.ts';

/** An array or a simple value inside a payload or a context. */
export interface ValuePart {
  readonly keys: readonly (string | number)[];
  /** The keys as text, with `*` for each index. */
  readonly field: string;
  /** The last key that is not an index. */
  readonly name: string;
  readonly value: unknown;
}

const MAX_PARTS = 60;
const MAX_DEPTH = 5;

/** The fields of a stimulus that hold its payload. */
export const PAYLOAD_KEYS: readonly unknown[] = ['send', 'output', 'event', 'value'];

/** Lists the parts of a value, outermost first. */
export const partsOfValue = memoizeWeak(listParts);

function listParts(root: object): readonly ValuePart[] {
  const parts: ValuePart[] = [{ keys: [], field: '', name: '', value: root }];
  for (const { keys, field, name, value } of parts) {
    const entries = Array.isArray(value) ? value.entries() : isPlainObject(value) ? Object.entries(value) : [];
    for (const [key, part] of entries) {
      if (parts.length > MAX_PARTS || keys.length === MAX_DEPTH) break;
      const isIndex = typeof key === 'number';
      parts.push({
        keys: [...keys, key],
        field: `${field}.${isIndex ? '*' : key}`,
        name: isIndex ? name : key,
        value: part,
      });
    }
  }
  return parts.filter(({ value }) => !isPlainObject(value));
}

/** Lists the parts of a stimulus's payload. Their fields begin with the event's type or the actor's path. */
export const partsOfPayload = memoizeWeak((stimulus: Stimulus): readonly ValuePart[] => {
  const all = listParts(stimulus).filter(
    ({ keys }) => keys[0] !== 'guards' && keys[0] !== 'by' && keys[0] !== 'sender',
  );
  const isPayload = ({ keys }: ValuePart) => PAYLOAD_KEYS.includes(keys[0]) && keys[1] !== 'type';
  const owner = all.flatMap((part) => (!isPayload(part) && typeof part.value === 'string' ? part.value : [])).join();
  return all.filter(isPayload).map(({ keys, field, name, value }) => ({ keys, field: owner + field, name, value }));
});

/** Returns a copy of `root` in which the part at `keys` is replaced. */
export function withPart<T>(root: T, [key, ...rest]: ValuePart['keys'], value: unknown): T {
  if (key === undefined) return value as T;
  const part: unknown = withPart(Reflect.get(root as object, key), rest, value);
  return (Array.isArray(root) ? root.with(key as number, part) : { ...root, [key]: part }) as T;
}
