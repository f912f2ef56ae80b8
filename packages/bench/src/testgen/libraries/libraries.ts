import fc from 'fast-check';
import TinyQueue from 'tinyqueue';
import type { AnyEventObject, AnyStateMachine } from 'xstate';
import { CACHE_SIZE, cache, deque, heap } from './models.ts';

/** An in-memory collection, with what each tool needs to test it. */
export interface Library<Item = unknown> {
  readonly machine: AnyStateMachine;
  create(): { send(event: AnyEventObject): void; items(): Item[] };
  /** The events for fast-check. Synod derives its own from the machine's types. */
  readonly events: readonly fc.Arbitrary<AnyEventObject>[];
  /** The same model as a plain function. */
  next(items: Item[], event: AnyEventObject): Item[];
}

const event = (type: string, fields = {}) => fc.record({ type: fc.constant(type), ...fields });
const key = fc.constantFrom(...'abcdefgh');
const value = fc.integer();
const ascending = (items: number[]) => items.toSorted((a, b) => a - b);

const mapCache: Library<{ key: string; value: number }> = {
  machine: cache,
  create() {
    const map = new Map<string, number>();
    return {
      send({ type, key, value }) {
        if (type === 'clear') return map.clear();
        const kept = type === 'get' ? map.get(key) : value;
        map.delete(key);
        if (kept !== undefined) map.set(key, kept);
        if (map.size > CACHE_SIZE) map.delete(map.keys().next().value as string);
      },
      items: () => Array.from(map, ([key, value]) => ({ key, value })),
    };
  },
  events: [event('set', { key, value }), event('get', { key }), event('delete', { key }), event('clear')],
  next(items, { type, key, value }) {
    const others = items.filter((item) => item.key !== key);
    if (type === 'set') return [...others, { key, value }].slice(-CACHE_SIZE);
    if (type === 'get') return [...others, ...items.filter((item) => item.key === key)];
    return type === 'delete' ? others : [];
  },
};

const indexedDeque: Library<number> = {
  machine: deque,
  create() {
    const slots = new Map<number, number>();
    let head = 0;
    let tail = 0;
    return {
      send({ type, value }) {
        if (type === 'push' || type === 'unshift') slots.set(type === 'push' ? tail++ : --head, value);
        else if (head < tail) slots.delete(type === 'pop' ? --tail : head++);
      },
      items: () => Array.from({ length: tail - head }, (_, at) => slots.get(head + at) as number),
    };
  },
  events: [event('push', { value }), event('unshift', { value }), event('pop'), event('shift')],
  next(items, { type, value }) {
    if (type === 'push') return [...items, value];
    if (type === 'unshift') return [value, ...items];
    return type === 'pop' ? items.slice(0, -1) : items.slice(1);
  },
};

const binaryHeap: Library<number> = {
  machine: heap,
  create() {
    const queue = new TinyQueue<number>();
    return {
      send: ({ type, value }) => void (type === 'push' ? queue.push(value) : queue.pop()),
      items: () => ascending(queue.data),
    };
  },
  events: [event('push', { value }), event('pop')],
  next: (items, { type, value }) => (type === 'push' ? ascending([...items, value]) : items.slice(1)),
};

/** The libraries, by the names of their machines in models.ts. */
export const LIBRARIES: Readonly<Record<string, Library>> = { cache: mapCache, deque: indexedDeque, heap: binaryHeap };
