import { assign, setup } from 'xstate';

export const CACHE_SIZE = 4;

type Entry = { key: string; value: number };

const without = (entries: Entry[], key: string) => entries.filter((entry) => entry.key !== key);

/** An LRU cache. The most recently used entry is last. */
export const cache = setup({
  types: {
    context: {} as { items: Entry[] },
    events: {} as
      | { type: 'set'; key: string; value: number }
      | { type: 'get'; key: string }
      | { type: 'delete'; key: string }
      | { type: 'clear' },
  },
}).createMachine({
  id: 'cache',
  context: { items: [] },
  on: {
    set: [
      {
        guard: ({ context, event }) =>
          context.items.length >= CACHE_SIZE && !context.items.some(({ key }) => key === event.key),
        actions: assign(({ context, event }) => ({
          items: [...context.items.slice(1), { key: event.key, value: event.value }],
        })),
      },
      {
        actions: assign(({ context, event }) => ({
          items: [...without(context.items, event.key), { key: event.key, value: event.value }],
        })),
      },
    ],
    get: {
      guard: ({ context, event }) => context.items.some(({ key }) => key === event.key),
      actions: assign(({ context, event }) => ({
        items: [...without(context.items, event.key), ...context.items.filter(({ key }) => key === event.key)],
      })),
    },
    delete: { actions: assign(({ context, event }) => ({ items: without(context.items, event.key) })) },
    clear: { actions: assign({ items: [] }) },
  },
});

export const deque = setup({
  types: {
    context: {} as { items: number[] },
    events: {} as
      | { type: 'push'; value: number }
      | { type: 'unshift'; value: number }
      | { type: 'pop' }
      | { type: 'shift' },
  },
  guards: { hasItems: ({ context }) => context.items.length > 0 },
}).createMachine({
  id: 'deque',
  context: { items: [] },
  on: {
    push: { actions: assign(({ context, event }) => ({ items: [...context.items, event.value] })) },
    unshift: { actions: assign(({ context, event }) => ({ items: [event.value, ...context.items] })) },
    pop: { guard: 'hasItems', actions: assign(({ context }) => ({ items: context.items.slice(0, -1) })) },
    shift: { guard: 'hasItems', actions: assign(({ context }) => ({ items: context.items.slice(1) })) },
  },
});

/** A priority queue. The smallest item is first. */
export const heap = setup({
  types: { context: {} as { items: number[] }, events: {} as { type: 'push'; value: number } | { type: 'pop' } },
}).createMachine({
  id: 'heap',
  context: { items: [] },
  on: {
    push: {
      actions: assign(({ context, event }) => ({ items: [...context.items, event.value].sort((a, b) => a - b) })),
    },
    pop: {
      guard: ({ context }) => context.items.length > 0,
      actions: assign(({ context }) => ({ items: context.items.slice(1) })),
    },
  },
});
