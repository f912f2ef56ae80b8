import { entities, sendToEntity } from '@synod/entities';
import { createSystem, createVirtualClock } from '@synod/runtime';
import { assign, createMachine, fromPromise, setup } from 'xstate';

// A shop with orders that are stuck for different reasons. The manual's picture shows it too.

const MINUTE = 60_000;
const DAY = 86_400_000;

interface Order {
  readonly id: number;
  readonly country: string;
  readonly total: number;
  readonly zip: string | null;
}

const orderMachineOf = (gateway: { isDown: boolean }) =>
  setup({
    types: { context: {} as Order, input: {} as Order },
    guards: { canPay: ({ context }) => context.zip !== null },
    actors: {
      charge: fromPromise<void, number>(async ({ input }) => {
        if (gateway.isDown) throw new Error(`gateway answered 503 for payment ${input}`);
      }),
      printLabel: fromPromise(() => new Promise(() => {})),
    },
  }).createMachine({
    id: 'order',
    context: ({ input }) => ({ ...input, phone: '555-0100' }),
    initial: 'cart',
    states: {
      cart: {
        on: {
          ADD_ITEM: { actions: assign({ total: ({ context }) => context.total + 20 }) },
          PAY: { guard: 'canPay', target: 'paying' },
          HOLD: 'held',
        },
      },
      held: { after: { [300 * DAY]: 'cart' } },
      paying: { invoke: { src: 'charge', input: ({ context }) => context.id, onDone: 'paid' } },
      paid: {
        on: { SHIP: 'shipped', PRINT: 'printing', BILL: { actions: sendToEntity('invoice', 'may', { type: 'ADD' }) } },
      },
      printing: { invoke: { src: 'printLabel', onDone: 'shipped' } },
      shipped: { type: 'final' },
    },
  });

/** Opens the shop with `healthy` further orders. Its virtual time runs until the system shuts down. */
export async function openStuckOrders(healthy: number) {
  const clock = createVirtualClock(Date.now() - 42 * MINUTE);
  const system = await createSystem({ node: 'shop', clock, log: false });
  let running = Promise.resolve();
  const pass = (ms: number) => (running = running.then(async () => void (await clock.advance(ms))));
  const ticking = setInterval(pass, 5, 5);
  void system.closed.then(() => clearInterval(ticking));
  const gateway = { isDown: false };
  const common = { system, name: 'order', historyMs: 90 * DAY, handOverMs: 0 };

  const first = await entities({
    ...common,
    machine: createMachine({ id: 'order', initial: 'basket', states: { basket: {} } }),
  });
  await first.get('1001').create();
  await first.close();
  const orders = await entities({
    ...common,
    machine: orderMachineOf(gateway),
    version: 2,
    redact: ['phone'],
    migrate: { 1: {} },
    fields: ({ context }) => ({ country: context.country, total: context.total }),
  });
  await orders.migrateAll();

  const place = async (id: number, types: readonly string[], zip: string | null = 'LS1 4AP') => {
    const order = orders.get(String(id));
    const by = `user ${id % 400}`;
    await order.create({ id, zip, country: ['UK', 'IE', 'FR'][id % 3] ?? '', total: (id * 37) % 200 }, { by });
    for (const [index, type] of types.entries()) {
      if (zip && types[index - 1] === 'PAY') await order.waitFor((snapshot) => snapshot.matches('paid'));
      await order.send({ type }, { by });
    }
  };
  await place(1002, ['PAY', 'PAY', 'PAY'], null);
  await place(1003, ['PAY', 'PRINT']);
  await place(1004, ['PAY', 'BILL']);
  await place(1005, ['HOLD']);
  await pass(12 * MINUTE);
  gateway.isDown = true;
  await Promise.all(Array.from({ length: 30 }, (_, index) => place(4817 + index, ['ADD_ITEM', 'PAY'])));
  await pass(30 * MINUTE);
  gateway.isDown = false;
  const ids = Array.from({ length: healthy }, (_, index) => 10_000 + index);
  while (ids.length > 0) await Promise.all(ids.splice(0, 500).map((id) => place(id, ['PAY', 'SHIP'].slice(0, id % 7))));
  return { system, orders };
}
