// The rules that `npm run check` verifies for each order of the events, also with a crash.
import type { AppOptions, AppProperty } from 'synod/testgen';
import type { Ticket } from '../ticket.ts';

export { ticketMachine } from '../ticket.ts';

export const cases = { events: { EDIT: [{ text: 'Hello' }] } };

export const check: AppOptions<Ticket> = {
  deploy: [{ entity: 'ticket', id: '1', input: { owner: 'ann' } }],
  crashes: 1,
  // A closed ticket takes no edit, and the API tells the caller so.
  ignore: ['dropped'],
};

export const properties: AppProperty<Ticket>[] = [
  {
    name: 'Only an open ticket changes its text',
    kind: 'step',
    holds: (before, after) => before.matches('open') || before.context.text === after.context.text,
  },
];
