import { assign, setup } from 'xstate';

type Guest = 'ann' | 'bob';
type Seat = 'A' | 'B' | 'C' | 'D';

export type BoxOfficeEvent =
  | { type: 'DEPOSIT'; guest: Guest; amount: 10 | 30 }
  | { type: 'TRANSFER'; from: Guest; to: Guest; amount: 10 | 30 }
  | { type: 'BOOK'; guest: Guest; seat: Seat }
  | { type: 'MOVE'; id: number; seat: Seat }
  | { type: 'CANCEL'; id: number }
  | { type: 'LIST' };

export interface BoxOfficeContext {
  credit: Record<Guest, number>;
  bookings: { id: number; guest: Guest; seat: Seat }[];
  nextId: number;
}

const PRICE = 10;
const QUOTA = 2;

const isFree = ({ bookings }: BoxOfficeContext, seat: Seat) => bookings.every((each) => each.seat !== seat);
const find = ({ bookings }: BoxOfficeContext, id: number) => bookings.find((each) => each.id === id);
const bySeat = (a: { seat: Seat }, b: { seat: Seat }) => a.seat.localeCompare(b.seat);
const add = (credit: Record<Guest, number>, guest: Guest, amount: number) => ({
  ...credit,
  [guest]: credit[guest] + amount,
});

/** Guests pay for seats from their credit. */
export const boxOffice = setup({
  types: { context: {} as BoxOfficeContext, events: {} as BoxOfficeEvent },
}).createMachine({
  id: 'boxOffice',
  context: { credit: { ann: 0, bob: 0 }, bookings: [], nextId: 1 },
  on: {
    DEPOSIT: { actions: assign({ credit: ({ context, event }) => add(context.credit, event.guest, event.amount) }) },
    TRANSFER: {
      guard: ({ context, event }) => event.from !== event.to && context.credit[event.from] >= event.amount,
      actions: assign({
        credit: ({ context, event }) => add(add(context.credit, event.from, -event.amount), event.to, event.amount),
      }),
    },
    BOOK: {
      guard: ({ context, event }) =>
        isFree(context, event.seat) &&
        context.credit[event.guest] >= PRICE &&
        context.bookings.filter(({ guest }) => guest === event.guest).length < QUOTA,
      actions: assign(({ context, event: { guest, seat } }) => ({
        credit: add(context.credit, guest, -PRICE),
        bookings: [...context.bookings, { id: context.nextId, guest, seat }].sort(bySeat),
        nextId: context.nextId + 1,
      })),
    },
    MOVE: {
      guard: ({ context, event }) => find(context, event.id) !== undefined && isFree(context, event.seat),
      actions: assign({
        bookings: ({ context, event: { id, seat } }) =>
          context.bookings.map((each) => (each.id === id ? { ...each, seat } : each)).sort(bySeat),
      }),
    },
    CANCEL: {
      guard: ({ context, event }) => find(context, event.id) !== undefined,
      actions: assign(({ context, event }) => ({
        credit: add(context.credit, find(context, event.id)?.guest as Guest, PRICE),
        bookings: context.bookings.filter(({ id }) => id !== event.id),
      })),
    },
    LIST: {},
  },
});
