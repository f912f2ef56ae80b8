import { entities } from '@synod/entities';
import { createSystem, createVirtualClock } from '@synod/runtime';
import { createMachine, fromPromise, setup } from 'xstate';

// Bookings with parallel regions, whose payment provider can fail. Their kind is not the dashboard's first.

export const MINUTE = 60_000;

const bookingMachineOf = (provider: { isDown: boolean }) =>
  setup({
    types: { context: {} as { password: string } },
    actors: {
      charge: fromPromise<void, string>(async ({ input }) => {
        if (provider.isDown)
          throw new Error(`provider answered 503 for ${input}`, { cause: new Error(`refused ${input}`) });
      }),
    },
  }).createMachine({
    id: 'booking',
    context: { password: 'hunter2-hunter2' },
    initial: 'open',
    states: {
      open: {
        type: 'parallel',
        on: { CANCEL: 'cancelled' },
        states: {
          payment: {
            initial: 'unpaid',
            states: {
              unpaid: { on: { PAY: 'charging' } },
              charging: {
                initial: 'card',
                states: { card: {} },
                invoke: { id: 'charge', src: 'charge', input: ({ context }) => context.password, onDone: 'paid' },
              },
              paid: {},
            },
          },
          slot: {
            initial: 'requested',
            states: { requested: { on: { HOLD: 'held' } }, held: { on: { PAY: 'confirmed' } }, confirmed: {} },
          },
          reminder: { initial: 'scheduled', states: { scheduled: { after: { [20 * MINUTE]: 'sent' } }, sent: {} } },
        },
      },
      cancelled: {},
    },
  });

/** Opens the bookings. Their virtual time runs until the system shuts down. */
export async function openBookings() {
  const clock = createVirtualClock(Date.now());
  const system = await createSystem({ node: 'desk', clock, log: false });
  let running = Promise.resolve();
  const pass = (ms: number) => (running = running.then(async () => void (await clock.advance(ms))));
  const ticking = setInterval(pass, 5, 5);
  void system.closed.then(() => clearInterval(ticking));
  const provider = { isDown: false };
  const accounts = await entities({ system, name: 'account', machine: createMachine({}) });
  await accounts.get('ann').create();
  const bookings = await entities({
    system,
    name: 'booking',
    machine: bookingMachineOf(provider),
    historyMs: 1_000 * MINUTE,
    actors: { charge: { attempts: 1_000 } },
  });
  const book = async (id: string, ...types: string[]) => {
    await bookings.get(id).create();
    for (const type of types) await bookings.get(id).send({ type });
  };
  return { system, bookings, provider, pass, book };
}
