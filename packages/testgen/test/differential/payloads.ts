import { assign } from 'xstate';

// biome-ignore lint/suspicious/noExplicitAny: the tools get no types, and may send any value
type Args = { readonly event: any; readonly context: any };

/** Guards for the event `REPORT`, of which at most one is true. */
export interface PayloadKind {
  readonly guards: readonly ((args: Args) => boolean)[];
  /** A payload for each guard, and one for none. */
  readonly values: readonly object[];
  /** If set, the event `SET` has the payload, and this action keeps it in the context for the guards. */
  readonly store?: unknown;
}

const STATUSES = ['paid', 'declined', 'pending', 'refunded', 'disputed'];
const ROLES = new Set(['owner']);
const isBetween = (value: number, low: number, high: number) => value > low && value < high;
const checksum = (text: unknown) => [...String(text)].reduce((sum, letter) => sum * 31 + letter.charCodeAt(0), 0);
const valuesOf = (field: string, values: readonly unknown[]) => values.map((value) => ({ [field]: value }));

export const PAYLOADS = {
  statuses: {
    guards: STATUSES.map(
      (status) =>
        ({ event }) =>
          event.status === status,
    ),
    values: valuesOf('status', [...STATUSES, 'other']),
  },
  ranges: {
    guards: [
      ({ event }) => event.total < -40,
      ({ event }) => isBetween(event.total, 700, 703),
      ({ event }) => event.total * 2 === 9000,
    ],
    values: valuesOf('total', [-41, 701, 4500, 0]),
  },
  'two fields': {
    guards: [
      ({ event }) => ROLES.has(event.user?.role) && event.level === 7,
      ({ event }) => event.level === 8 && !event.user,
    ],
    values: [{ user: { role: 'owner' }, level: 7 }, { level: 8 }, { level: 0 }],
  },
  texts: {
    guards: [({ event }) => String(event.code).startsWith('EU-'), ({ event }) => /^\d{5}$/.test(event.code)],
    values: valuesOf('code', ['EU-1', '12345', '']),
  },
  checksum: { guards: [({ event }) => checksum(event.code) === 120_864], values: valuesOf('code', ['zqw', '']) },
  'stored value': {
    store: assign({ amount: ({ event }) => event.amount }),
    guards: [({ context }) => context.amount === 250, ({ context }) => context.amount > 9000],
    values: valuesOf('amount', [250, 9001, 0]),
  },
} satisfies Record<string, PayloadKind>;

/** Returns the index of the guard that a payload or a context satisfies. Values with one index have equal effects. */
export const classOf = ({ guards }: PayloadKind, value: object): number =>
  guards.findIndex((guard) => guard({ event: value, context: value }));
