import { type AnyActorRef, type AnyEventObject, assign, createMachine, sendParent, sendTo, stopChild } from 'xstate';

const row = createMachine({
  id: 'row',
  initial: 'open',
  states: {
    open: { on: { PING: { actions: sendParent({ type: 'AMOUNT_OF_THE_ROW_CHANGED' }) }, FINISH: 'closed' } },
    closed: { type: 'final' },
  },
});

/** A list that spawns its rows without ids. */
export const rowList = createMachine({
  id: 'list',
  types: { events: {} as AnyEventObject },
  context: { rows: [] as AnyActorRef[] },
  on: {
    ADD: { actions: assign({ rows: ({ context, spawn }) => [...context.rows, spawn(row)] }) },
    TELL: {
      actions: sendTo(
        ({ context, event }) => context.rows[event.at] as AnyActorRef,
        ({ event }) => ({ type: event.what }),
      ),
    },
    STOP: { actions: stopChild(({ context, event }) => event.id ?? context.rows[event.at]) },
    AMOUNT_OF_THE_ROW_CHANGED: {},
  },
});
