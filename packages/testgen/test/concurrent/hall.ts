import { assign, setup } from 'xstate';
import type { Implementation } from '../../src/steps/implementation.ts';

type HallEvent = { type: 'BOOK'; seat: string } | { type: 'CANCEL'; id: number } | { type: 'TIP' } | { type: 'CLOSE' };

/** A hall that sells each seat once, and two seats in all. */
export const hall = setup({
  types: {} as { context: { bookings: { id: number; seat: string }[]; made: number; tips: number }; events: HallEvent },
}).createMachine({
  id: 'hall',
  context: { bookings: [], made: 0, tips: 0 },
  initial: 'open',
  states: {
    open: {
      on: {
        BOOK: {
          guard: ({ context: { bookings, made }, event }) =>
            made < 4 && bookings.length < 2 && !bookings.some(({ seat }) => seat === event.seat),
          actions: assign(({ context: { bookings, made }, event: { seat } }) => ({
            bookings: [...bookings, { id: made + 1, seat }],
            made: made + 1,
          })),
        },
        CANCEL: {
          guard: ({ context, event }) => context.bookings.some(({ id }) => id === event.id),
          actions: assign({ bookings: ({ context, event }) => context.bookings.filter(({ id }) => id !== event.id) }),
        },
        TIP: { guard: ({ context }) => context.tips < 2, actions: assign({ tips: ({ context }) => context.tips + 1 }) },
        CLOSE: { guard: ({ context }) => context.bookings.length === 0, target: 'closed' },
      },
    },
    closed: {},
  },
});

export const values = {
  events: { BOOK: ['a', 'b', 'c'].map((seat) => ({ seat })), CANCEL: [1, 2, 3].map((id) => ({ id })) },
};

/** Commands of the type `unlocked` let others run between their check and their change. */
export function hallSystem(unlocked?: HallEvent['type']) {
  const data = { bookings: [] as { id: number; seat: string }[], made: 0, tips: 0 };
  let state = 'open';
  const prepare = (event: HallEvent): false | (() => unknown) => {
    const { bookings, tips, made } = data;
    if (state !== 'open') return false;
    if (event.type === 'TIP') return tips < 2 && (() => Object.assign(data, { tips: tips + 1 }));
    if (event.type === 'CLOSE') return bookings.length === 0 && (() => (state = 'closed'));
    if (event.type === 'CANCEL') {
      const remove = () => Object.assign(data, { bookings: data.bookings.filter(({ id }) => id !== event.id) });
      return bookings.some(({ id }) => id === event.id) && remove;
    }
    const isFree = made < 4 && bookings.length < 2 && bookings.every(({ seat }) => seat !== event.seat);
    return isFree && (() => data.bookings.push({ id: 900 - ++data.made, seat: event.seat }));
  };
  return {
    idFields: ['id'],
    deadlineMs: 0,
    start: () => {},
    async send(event, client = 0) {
      for (let left = 3 - client; left > 0; left--) await undefined;
      const change = prepare(event as HallEvent);
      if (event.type === unlocked) for (let left = 4; left > 0; left--) await undefined;
      if (change) change();
      return change !== false;
    },
    expectedResult: ({ accepted }) => accepted,
    observe: () => ({ state, context: structuredClone(data) }),
  } satisfies Implementation;
}
