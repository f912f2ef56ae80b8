import { assign } from 'xstate';

// biome-ignore lint/suspicious/noExplicitAny: each kind has its own context
type Args = { readonly context: any };

/** The context of a random machine, with the actions `a` and `b` that change it. */
export interface DataKind {
  context(): object;
  readonly a: unknown;
  readonly b: unknown;
  /** The condition that guards and properties test. */
  readonly test: (args: Args) => boolean;
  /** Everything that the actions and `test` can observe. There are finitely many descriptions. */
  describe(args: Args): unknown;
  /** What the actions need in the machine. */
  readonly actions?: object;
  readonly on?: object;
  readonly invoke?: object;
}

/** A `DataKind` with one field. */
interface Field<T> {
  initial(): T;
  write(value: T, item: 'a' | 'b'): T;
  test(value: T): boolean;
  describe(value: T): unknown;
}

class Account {
  readonly #balance: number;

  constructor(balance: number) {
    this.#balance = balance;
  }

  balance(): number {
    return this.#balance;
  }
}

export const PAUSE_MS = 2;

const kind = <T>({ initial, write, test, describe }: Field<T>): DataKind => ({
  context: () => ({ data: initial() }),
  a: assign(({ context }) => ({ data: write(context.data, 'a') })),
  b: assign(({ context }) => ({ data: write(context.data, 'b') })),
  test: ({ context }) => test(context.data),
  describe: ({ context }) => describe(context.data),
});
const httpError = (status: number) => Object.assign(new Error('Request failed'), { status });
const counter = (count: number) => () => count;

export const DATA = {
  number: kind<number>({
    initial: () => 0,
    write: (count, item) => (item === 'a' ? (count + 1) % 3 : 0),
    test: (count) => count === 2,
    describe: (count) => count,
  }),
  Set: kind({
    initial: () => new Set<string>(),
    write: (set, item) => new Set([...set, item]),
    test: (set) => [...set][1] === 'a',
    describe: (set) => [...set],
  }),
  Map: kind({
    initial: () => new Map<string, boolean>(),
    write: (map, item) => new Map(map).set(item, true),
    test: (map) => [...map.keys()][1] === 'a',
    describe: (map) => [...map.keys()],
  }),
  'order of keys': kind<object>({
    initial: () => ({}),
    write: (record, item) => ({ ...record, [item]: true }),
    test: (record) => Object.keys(record)[1] === 'a',
    describe: (record) => Object.keys(record),
  }),
  'field of an error': kind({
    initial: () => httpError(500),
    write: (_, item) => httpError(item === 'a' ? 401 : 500),
    test: (error) => error.status === 401,
    describe: (error) => error.status,
  }),
  'class instance': kind({
    initial: () => new Account(0),
    write: (account, item) => new Account(item === 'a' ? Math.min(account.balance() + 1, 2) : 0),
    test: (account) => account.balance() === 2,
    describe: (account) => account.balance(),
  }),
  identity: kind({
    initial: () => {
      const saved = { text: '' };
      return { saved, draft: saved };
    },
    write: ({ saved }, item) => ({ saved, draft: item === 'a' ? { ...saved } : saved }),
    test: ({ saved, draft }) => draft !== saved,
    describe: ({ saved, draft }) => draft !== saved,
  }),
  'function from a factory': kind({
    initial: () => counter(0),
    write: (count, item) => counter(item === 'a' ? Math.min(count() + 1, 2) : 0),
    test: (count) => count() === 2,
    describe: (count) => count(),
  }),
  'compared ids': kind({
    initial: () => ({ latest: '', saved: '' }),
    write: ({ latest, saved }, item) =>
      item === 'a' ? { latest: Math.random().toString(36), saved } : { latest, saved: latest },
    test: ({ latest, saved }) => saved !== '' && latest !== saved,
    describe: ({ latest, saved }) => [saved === '', latest === saved],
  }),
  clock: kind({
    initial: () => ({ since: Date.now(), isLate: false }),
    write: ({ since }, item) =>
      item === 'a' ? { since, isLate: Date.now() - since >= PAUSE_MS } : { since: Date.now(), isLate: false },
    test: ({ isLate }) => isLate,
    describe: ({ since, isLate }) => [Math.min(Date.now() - since, PAUSE_MS), isLate],
  }),
};
