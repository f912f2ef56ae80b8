import { sendToActor } from '@synod/protocol';
import { assign, emit, fromCallback, fromPromise, setup, waitFor } from 'xstate';

// An order with each kind of effect. `report` gets the kind, and the number of the payment that the effect belongs to.

const number = ({ context }) => context.payments;

const orderMachine = (report) =>
  setup({
    actors: {
      charge: fromPromise(async ({ input }) => report('promise', input)),
      track: fromCallback(({ input }) => void report('callback', input)),
    },
  }).createMachine({
    context: { payments: 0 },
    initial: 'cart',
    states: {
      cart: { on: { PAY: 'paying' } },
      paying: {
        entry: [
          assign({ payments: ({ context }) => context.payments + 1 }),
          (args) => report('action', number(args)),
          emit((args) => ({ type: 'paying', number: number(args) })),
          sendToActor('stock@a', (args) => ({ type: 'Ship', number: number(args) })),
        ],
        invoke: [
          { src: 'track', input: number },
          { src: 'charge', input: number, onDone: 'paid' },
        ],
      },
      paid: { after: { 1: 'cart' } },
    },
  });

/** Starts or restores the order, and pays until it has made `count` payments. */
export async function pay(system, count, report) {
  await system.spawn(
    'stock',
    setup({}).createMachine({ on: { Ship: { actions: ({ event }) => report('message', event.number) } } }),
  );
  const record = await system.storage.recover('order');
  report('restored', record ? record.actor.snapshot.context.payments : -1);
  const order = await system.spawn('order', orderMachine(report), { persist: true });
  report('spawned', 0);
  order.on('paying', (event) => report('emitted', event.number));
  order.subscribe(() => report('step', -1));
  while (number(await waitFor(order, ({ value }) => value === 'cart')) < count)
    report('dispatched', number(await order.dispatch({ type: 'PAY' })));
}
