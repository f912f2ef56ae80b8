import { canonical, isObject, isPlain } from '@synod/protocol/internal/values';
import { isError, isMap, isSet, unlessThrown } from '@synod/statechart/internal';
import { mapFields } from './map-fields.ts';
import { internFunction } from './refs.ts';

/**
 * Like `canonical`, but accepts class instances that refer to themselves, such as a sound or a socket.
 * @throws SynodError `STATE_CYCLIC` when plain data outside any instance contains itself.
 */
export const valueText = (value: unknown): string =>
  unlessThrown(() => canonical(value)) ?? canonical(withGraphs(value, []));

function withGraphs(value: unknown, around: readonly unknown[]): unknown {
  if (!isObject(value) || around.includes(value)) return value;
  const inner = (part: unknown) => withGraphs(part, [...around, value]);
  if (isMap(value)) return new Map([...value].map(([key, item]) => [inner(key), inner(item)]));
  if (isSet(value)) return new Set([...value].map(inner));
  if (isPlain(value)) return mapFields(value, inner);
  return unlessThrown(() => canonical(value)) === undefined ? new ObjectGraph(value) : value;
}

/** The objects within an instance. They refer to each other by position, so each is read once. */
class ObjectGraph {
  readonly objects: unknown[] = [];

  constructor(root: object) {
    const positions = new Map([[root, 0]]);
    const referTo = (part: unknown) => {
      if (typeof part === 'function') return internFunction(part as () => unknown);
      if (!isObject(part)) return part;
      if (!positions.has(part)) positions.set(part, positions.size);
      return [positions.get(part)];
    };
    for (const each of positions.keys()) this.objects.push([each.constructor?.name, partsOf(each).map(referTo)]);
  }
}

function partsOf(value: object): readonly unknown[] {
  if (value === globalThis) return [];
  if (isMap(value) || isSet(value)) return [...value.entries()].flat();
  const hasOwnText = 'toJSON' in value || value instanceof RegExp || isError(value) || ArrayBuffer.isView(value);
  const text = hasOwnText && unlessThrown(() => canonical(value));
  return text ? [text] : Object.entries(value).flat();
}
