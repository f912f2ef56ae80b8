/** A kind of value that a random machine keeps in its context. Each kind has finitely many descriptions. */
export interface DataKind<T = unknown> {
  initial(): T;
  write(value: T, item: 'a' | 'b'): T;
  /** The condition that guards and properties test. */
  test(value: T): boolean;
  /** Everything that `write` and `test` can observe. */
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

const kind = <T>(data: DataKind<T>): DataKind => data;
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
  clock: kind({
    initial: () => ({ since: Date.now(), isLate: false }),
    write: ({ since }, item) =>
      item === 'a' ? { since, isLate: Date.now() - since >= PAUSE_MS } : { since: Date.now(), isLate: false },
    test: ({ isLate }) => isLate,
    describe: ({ since, isLate }) => [Math.min(Date.now() - since, PAUSE_MS), isLate],
  }),
};
