import { assign, setup } from 'xstate';

export const WEEK = 7 * 86_400_000;

export type Ticket = { owner: string; text: string };

export const ticketMachine = setup({
  types: {
    input: {} as { owner: string },
    context: {} as Ticket,
    events: {} as { type: 'EDIT'; text: string } | { type: 'CLOSE' } | { type: 'REOPEN' },
  },
}).createMachine({
  id: 'ticket',
  context: ({ input }) => ({ owner: input.owner, text: '' }),
  initial: 'open',
  states: {
    open: { on: { EDIT: { actions: assign({ text: ({ event }) => event.text }) }, CLOSE: 'closed' } },
    closed: { on: { REOPEN: 'open' }, after: { [WEEK]: 'archived' } },
    archived: { type: 'final' },
  },
});
