import { type EntitiesOptions, entities } from 'synod/entities';
import { serveEntities } from 'synod/entities/http';
import * as v from 'valibot';
import { cards, products } from './catalog.ts';
import { centsOf, orderMachine } from './order.ts';
import { versions } from './order.versions.ts';
import { userOf } from './users.ts';

type Instance = Pick<EntitiesOptions, 'system' | 'store' | 'url'>;
type Actors = Parameters<typeof orderMachine.provide>[0]['actors'];

const TOO_EARLY_OR_LATE: Record<string, string> = {
  RETRY: 'Only a stalled payment can be retried.',
  REFUND: 'Only a paid order can be refunded.',
};

export function openOrders(instance: Instance, actors: Actors = {}) {
  return entities({
    ...instance,
    name: 'order',
    machine: orderMachine.provide({ actors }),
    // After a change of the machine, `npx synod shape` updates these, and drafts a migration if one is needed.
    ...versions,
    // A call that the bank does not answer in time fails, and takes the machine's `onError`.
    actors: { charge: { timeoutMs: 10_000 }, refund: { timeoutMs: 10_000 } },
    // Spawned children leave the snapshot when they have finished. Use 'keep' if the machine looks them up.
    finishedChildren: 'drop',
    // Lists filter by these fields. The operator's dashboard shows them and a week of steps, but no card.
    fields: ({ context }) => ({ customer: context.customer, cents: centsOf(context) }),
    historyMs: 7 * 86_400_000,
    redact: ['card'],
  });
}

export function createApi(orders: Awaited<ReturnType<typeof openOrders>>) {
  return serveEntities(orders, {
    caller: userOf,
    create: { input: (_body, user, id) => user.role === 'customer' && { id, customer: user.id } },
    events: {
      ADD: v.object({ item: v.picklist(products.map(({ id }) => id)) }),
      REMOVE: v.object({ item: v.string() }),
      PAY: v.object({ card: v.picklist(Object.values(cards)), cents: v.number() }),
      NOTE: v.object({ text: v.pipe(v.string(), v.maxLength(200)) }),
      RETRY: true,
      REFUND: true,
    },
    // A refused event gets the text of the guard that was false.
    reasons: {
      isCustomer: 'Only the customer can change or pay this order.',
      isManager: 'Only a manager can do that.',
      isInCart: 'That item is not in the cart.',
      isPayable: ({ context }) => (context.items.length > 0 ? 'An item is no longer sold.' : 'The cart is empty.'),
      isTotalSeen: 'The total has changed, and nothing was charged. Please check it, and pay again.',
      ENTITY_CHANGED: 'The order has just changed. Please look at it again.',
      ENTITY_NOT_FOUND: 'There is no such order.',
      ENTITY_DONE: 'The order is closed.',
      EVENT_NOT_TAKEN: (_order, _user, { type }) => TOO_EARLY_OR_LATE[type] ?? 'The order has already left the cart.',
    },
    lists: {
      mine: (user) => ({
        where: user.role === 'manager' ? {} : { customer: user.id },
        orderBy: 'createdAt',
        descending: true,
      }),
    },
    // Only this value leaves the server, also for each item of a list.
    view: ({ value, status, context }, user) => {
      const { customer, items, receipt, declines, obstacle, card, note } = context;
      const shared = { state: value, status, customer, items, cents: centsOf(context), receipt, declines, obstacle };
      if (user.role === 'manager') return { ...shared, note, card: undefined };
      return user.id === customer && { ...shared, card, note: undefined };
    },
  });
}
