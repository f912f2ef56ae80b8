import { assign, setup } from 'xstate';

type Seat = 'A' | 'B' | 'C';

export type BookingEvent = { type: 'BOOK'; seat: Seat } | { type: 'CANCEL'; id: number } | { type: 'CLOSE' };

export interface BookingContext {
  /** Ordered by seat. */
  bookings: { id: number; seat: Seat }[];
  nextId: number;
}

/** The seats of one show. The model handles one request at a time, and says nothing about concurrency. */
export const booking = setup({
  types: { context: {} as BookingContext, events: {} as BookingEvent },
}).createMachine({
  id: 'booking',
  context: { bookings: [], nextId: 1 },
  initial: 'open',
  states: {
    open: {
      on: {
        BOOK: {
          guard: ({ context, event }) => context.bookings.every(({ seat }) => seat !== event.seat),
          actions: assign(({ context: { bookings, nextId }, event: { seat } }) => ({
            bookings: [...bookings, { id: nextId, seat }].sort((a, b) => a.seat.localeCompare(b.seat)),
            nextId: nextId + 1,
          })),
        },
        CANCEL: {
          guard: ({ context, event }) => context.bookings.some(({ id }) => id === event.id),
          actions: assign({ bookings: ({ context, event }) => context.bookings.filter(({ id }) => id !== event.id) }),
        },
        CLOSE: 'closed',
      },
    },
    closed: { type: 'final' },
  },
});
