import type { TourStage } from '@synod/inspector';
import { createSynodInspector } from '@synod/inspector/xstate';
import { assign, createActor, createMachine } from 'xstate';

/** A plain XState machine like a user's, without protocol or view. */
const checkout = createMachine({
  id: 'checkout',
  context: { items: 0, attempts: 0 },
  initial: 'cart',
  states: {
    cart: {
      on: {
        ADD: { actions: assign({ items: ({ context }) => context.items + 1 }) },
        PAY: { guard: ({ context }) => context.items > 0, target: 'paying' },
      },
    },
    paying: {
      entry: assign({ attempts: ({ context }) => context.attempts + 1 }),
      after: {
        1500: [
          { guard: ({ context }) => context.attempts > 1, target: 'paid', description: 'The bank accepts the card' },
          { target: 'declined', description: 'The bank declines the first attempt' },
        ],
      },
    },
    declined: { on: { PAY: 'paying', BACK: 'cart' } },
    paid: { on: { AGAIN: { target: 'cart', actions: assign({ items: 0, attempts: 0 }) } } },
  },
});

/** An app that accepts events from the page. */
export function appStage(): TourStage {
  let stop = async (): Promise<void> => {};
  return {
    async start({ appUrl }) {
      const inspect = createSynodInspector({ url: appUrl, name: 'shop', acceptEvents: true });
      const actor = createActor(checkout, { inspect }).start();
      stop = () => {
        actor.stop();
        return inspect.stop();
      };
    },
    stop: () => stop(),
  };
}
