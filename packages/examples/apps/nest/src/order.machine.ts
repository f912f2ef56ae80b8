import { assign, setup } from 'xstate';

/** An order takes items until it is paid, and expires if that takes too long. */
export const orderMachine = setup({
  types: {
    input: {} as { id: string; payWithinMs: number },
    context: {} as { id: string; payWithinMs: number; items: string[] },
    events: {} as { type: 'ADD'; item: string } | { type: 'PAY' },
  },
  // The service provides this action.
  actions: { sendReceipt: () => {} },
  delays: { timeToPay: ({ context }) => context.payWithinMs },
}).createMachine({
  id: 'order',
  context: ({ input }) => ({ ...input, items: [] }),
  initial: 'open',
  states: {
    open: {
      on: {
        ADD: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) },
        PAY: { target: 'paid', actions: 'sendReceipt' },
      },
      after: { timeToPay: 'expired' },
    },
    paid: {},
    expired: {},
  },
});
