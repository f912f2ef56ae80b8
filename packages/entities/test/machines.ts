import { assign, emit, fromPromise, raise, setup } from 'xstate';
import { type EntityUndelivered, sendToEntity } from '../src/index.ts';

const fail = (): never => {
  throw new Error('planted');
};

export const orderMachine = setup({
  types: {
    input: {} as { items: unknown[] },
    context: {} as { items: unknown[] },
    events: {} as { type: 'ADD'; item: unknown } | { type: 'PAY' | 'SHIP' | 'THROW' | 'NOTIFY' },
  },
  actors: { charge: fromPromise(async () => {}) },
  actions: { notify: () => {} },
}).createMachine({
  id: 'order',
  context: ({ input }) => ({ items: [...input.items] }),
  initial: 'open',
  states: {
    open: {
      tags: 'editable',
      after: { 120000: 'expired' },
      on: {
        ADD: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) },
        THROW: { actions: assign(fail) },
        NOTIFY: {
          target: 'paid',
          actions: [sendToEntity('journal', 'mail', { type: 'NOTE', note: 'sent' }, { input: null }), 'notify'],
        },
        PAY: 'paying',
      },
    },
    paying: { initial: 'card', states: { card: {} }, invoke: { src: 'charge', onDone: 'paid' } },
    paid: { entry: emit({ type: 'paid' }), on: { SHIP: 'shipped' } },
    shipped: { type: 'final' },
    expired: {},
  },
  output: 'done',
});

/**
 * Keeps the notes that it gets.
 * `FORWARD` also sends the note to another journal, and `LATER` notes it again after a second.
 */
export const journalMachine = setup({
  types: {
    context: {} as { notes: string[] },
    events: {} as
      | { type: 'NOTE' | 'LATER'; note: string }
      | { type: 'FORWARD'; note: string; to: string }
      | EntityUndelivered,
  },
  actions: {
    note: assign({
      notes: ({ context, event }) => [...context.notes, 'note' in event ? event.note : `${event.code} ${event.id}`],
    }),
  },
}).createMachine({
  id: 'journal',
  context: { notes: [] },
  on: {
    NOTE: { guard: ({ event }) => event.note !== 'got poison' || fail(), actions: 'note' },
    FORWARD: {
      actions: [
        'note',
        sendToEntity(
          'journal',
          ({ event }) => event.to,
          ({ event }) => ({ type: 'NOTE', note: `got ${event.note}` }),
        ),
      ],
    },
    LATER: {
      actions: ['note', raise(({ event }) => ({ type: 'NOTE' as const, note: `got ${event.note}` }), { delay: 1_000 })],
    },
    'entity.undelivered': { actions: 'note' },
  },
});
