import { fromSql } from '@synod/entities';
import { deadline } from '@synod/protocol';
import { assign, fromPromise, setup } from 'xstate';
import { callService, DAY_MS, ship } from './app.ts';

type Context = { id: string; dueAt?: number; receipt?: string };

export const base = setup({
  types: { context: {} as Context, input: {} as Context, events: {} as { type: 'APPROVE'; approver: string } },
  actors: {
    call: fromPromise<string, string>(({ input }) => callService(input)),
    ship: fromSql<void, string>(({ client, input }) => ship(client, input)),
  },
  delays: { due: deadline(({ context }) => context.dueAt ?? 0) },
});
export const input = ({ context }: { context: Context }) => context.id;

export const orderMachine = base.createMachine({
  context: ({ input }) => input,
  initial: 'paying',
  states: {
    paying: {
      invoke: {
        src: 'call',
        input,
        onDone: { target: 'waiting', actions: assign({ receipt: ({ event }) => event.output }) },
      },
    },
    waiting: { on: { APPROVE: 'shipping' }, after: { [DAY_MS]: 'closed' } },
    shipping: { invoke: { src: 'ship', input, onDone: 'closed' } },
    closed: { type: 'final' },
  },
});
