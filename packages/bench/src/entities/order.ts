import { assign, setup } from 'xstate';

/** The states of an order and the events that leave them, in the order in which the clients cycle through them. */
export const ORDER_STATES = ['cart', 'address', 'review'] as const;
export const ORDER_EVENTS = ['CHECKOUT', 'CONFIRM', 'EDIT'] as const;

/** It has no timers or promises, because the baseline could not run them. */
export const benchOrderMachine = setup({
  types: {
    context: {} as { items: { sku: string; count: number; cents: number }[]; steps: number },
    events: {} as { type: (typeof ORDER_EVENTS)[number] },
  },
  guards: { hasItems: ({ context }) => context.items.length > 0 },
  actions: { count: assign({ steps: ({ context }) => context.steps + 1 }) },
}).createMachine({
  id: 'order',
  context: { items: ['tea', 'cup'].map((sku) => ({ sku, count: 2, cents: 450 })), steps: 0 },
  initial: 'cart',
  states: {
    cart: { on: { CHECKOUT: { target: 'address', guard: 'hasItems', actions: 'count' } } },
    address: { on: { CONFIRM: { target: 'review', actions: 'count' } } },
    review: { on: { EDIT: { target: 'cart', actions: 'count' } } },
  },
});

export const ORDERS_PER_CUSTOMER = 20;

export const customerOf = (id: string): number => Math.floor(Number(id) / ORDERS_PER_CUSTOMER);
