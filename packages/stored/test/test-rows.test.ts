import type { StoredChange } from '@synod/stored';
import { type TestRowsOptions, testRows } from '@synod/stored/test';
import { describe, expect, it, vi } from 'vitest';
import { createMachine, fromPromise } from 'xstate';

const effect = vi.fn();
const machine = createMachine({
  types: { input: {} as { id: string } },
  context: ({ input }) => ({ id: input.id, createdAt: new Date(0) }),
  entry: () => effect(),
  invoke: { src: fromPromise(async () => effect()) },
  initial: 'open',
  states: { open: { after: { 1000: 'closed' } }, closed: {} },
});

type Options = TestRowsOptions<typeof machine>;
type Json = Record<string, unknown>;

interface Design {
  encode?(snapshot: Json): string;
  decode?(text: string): unknown;
  nextRevision?(revision: never, change: StoredChange): unknown;
}

/** A table in memory. With the default design, its functions are correct. */
function tableOf(design: Design = {}) {
  const { encode = JSON.stringify, decode = JSON.parse, nextRevision = (count = 0) => count + 1 } = design;
  const rows = new Map<string, { text: string; revision: unknown }>();
  const has = (id: string, revision: unknown) => rows.get(id)?.revision === revision;
  const put = (id: string, change: StoredChange) => {
    rows.set(id, { text: encode(change.snapshot), revision: nextRevision(rows.get(id)?.revision as never, change) });
    return true;
  };
  const options: Options = {
    machine,
    input: (id) => ({ id }),
    load(id) {
      const row = rows.get(id);
      return row && { snapshot: decode(row.text), revision: row.revision };
    },
    save: (id, change, revision) => has(id, revision) && put(id, change),
    remove: (id) => rows.delete(id),
  };
  return { rows, has, put, options };
}

type Case = [name: string, design: Design, replace: (table: ReturnType<typeof tableOf>) => Partial<Options>];

const same = () => ({});
const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const isObject = (value: unknown): value is Json => typeof value === 'object' && !!value && !Array.isArray(value);
const mapped = (change: (value: unknown) => unknown): Design => ({
  encode: (snapshot) => JSON.stringify(snapshot, (_key, value) => change(value)),
});
const sortedBy = (compare: (a: string, b: string) => number) =>
  mapped((value) =>
    isObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => compare(a, b))) : value,
  );
const LIKE_JSONB = sortedBy((a, b) => a.length - b.length || (a < b ? -1 : 1));

/** The app inserts each row, without a snapshot. */
const insertedByApp: Case[2] = ({ rows, has, put }) => ({
  async newId() {
    const id = crypto.randomUUID();
    rows.set(id, { text: 'null', revision: 0 });
    return id;
  },
  save: (id, change, revision) => rows.has(id) && has(id, revision) && put(id, change),
});

const CORRECT: Case[] = [
  ['a counter', {}, same],
  ['a bigint', { nextRevision: (count = 0n) => count + 1n }, same],
  ['a random revision', { nextRevision: () => crypto.randomUUID() }, same],
  ['the snapshot as its own revision', { nextRevision: (_, { snapshot }) => JSON.stringify(snapshot) }, same],
  [
    'a time that always grows',
    { nextRevision: (last?: Date) => new Date(Math.max(Date.now(), +(last ?? 0) + 1)) },
    same,
  ],
  ['rows that the app inserts', {}, insertedByApp],
  ['sorted keys, if they are allowed', LIKE_JSONB, () => ({ allowReorderedKeys: true })],
  [
    'a load that fills the context from a column',
    { decode: (text) => ({ ...JSON.parse(text), context: { ...JSON.parse(text).context, createdAt: null } }) },
    same,
  ],
  [
    'a remove that throws for a missing row',
    {},
    ({ rows }) => ({ remove: async (id) => rows.delete(id) || Promise.reject(new Error('no such row')) }),
  ],
];

const NOT_CHECKED = 'although the revision has changed';
const NOT_UNIQUE = 'have the same revision';
const NOT_ATOMIC = 'overlapping saves with one revision';

/** Each store with the faults that the test must report, and no others. */
const FAULTY: [...Case, faults: string[]][] = [
  [
    'a revision that is not checked',
    {},
    ({ rows, put }) => ({ save: (id, change, seen) => rows.has(id) === (seen !== undefined) && put(id, change) }),
    [NOT_CHECKED, NOT_ATOMIC],
  ],
  [
    'a check before the write',
    {},
    ({ has, put }) => ({ save: async (id, change, seen) => (await has(id, seen)) && put(id, change) }),
    ['overlapping inserts'],
  ],
  [
    'a check before an update',
    {},
    ({ has, put }) => ({
      save: async (id, change, seen) => (seen ? await has(id, seen) : has(id, seen)) && put(id, change),
    }),
    [NOT_ATOMIC],
  ],
  ['the state as the revision', { nextRevision: (_, { state }) => state.value }, same, [NOT_UNIQUE, NOT_ATOMIC]],
  ['a revision that alternates', { nextRevision: (last) => !last }, same, [NOT_UNIQUE]],
  [
    'a time as the revision, in a database that takes longer than its unit',
    { nextRevision: () => new Date().toISOString() },
    ({ options }) => ({ save: (...args) => pause(2).then(() => options.save(...args)) }),
    [NOT_UNIQUE],
  ],
  [
    'a save that writes and returns false',
    {},
    ({ options }) => ({ save: (...args) => options.save(...args) && false }),
    ['has written the row, but returned false'],
  ],
  [
    'a save that always returns true',
    {},
    ({ options }) => ({ save: (...args) => options.save(...args) || true }),
    ['second insert', 'has returned true, but', 'overlapping inserts'],
  ],
  [
    'a save that returns a count',
    {},
    ({ options }) => ({ save: (...args) => Number(options.save(...args)) as never }),
    ['of the type number'],
  ],
  [
    'an insert that throws for an existing row',
    {},
    ({ rows, options }) => ({
      async save(id, change, seen) {
        if (seen === undefined && rows.has(id)) throw new Error('duplicate key');
        return options.save(id, change, seen);
      },
    }),
    ['for an insert, instead of returning true or false: duplicate key'],
  ],
  [
    'an insert that overwrites',
    {},
    ({ has, put }) => ({ save: (id, change, seen) => (seen === undefined || has(id, seen)) && put(id, change) }),
    ['overwrites an existing row', 'unique index'],
  ],
  [
    'an id without a unique index, whose first row is loaded',
    {},
    ({ rows, options }) => ({
      save: (id, change, seen) => (seen === undefined && rows.has(id)) || options.save(id, change, seen),
    }),
    ['second insert of one id. Give the id a unique index', 'have returned true. Give the id a unique index'],
  ],
  [
    'an upsert',
    {},
    ({ rows, has, put }) => ({ save: (id, change, seen) => (!rows.has(id) || has(id, seen)) && put(id, change) }),
    ['brings a deleted row back'],
  ],
  [
    'an update without the id',
    {},
    ({ rows, has, put, options }) => ({
      save(id, change, seen) {
        if (seen === undefined) return options.save(id, change, seen);
        const isMatch = has(id, seen);
        for (const each of rows.keys()) if (has(each, seen)) put(each, change);
        return isMatch;
      },
    }),
    ['the row of another id'],
  ],
  [
    'a load without the id',
    {},
    ({ rows, options }) => ({ load: () => options.load([...rows.keys()][0] ?? '') }),
    ['a snapshot for a new id'],
  ],
  [
    'a load that changes the revision',
    {},
    ({ rows }) => ({
      load: (id) => (rows.has(id) ? { snapshot: JSON.parse(rows.get(id)?.text ?? ''), revision: 'other' } : null),
    }),
    ['refuses the revision'],
  ],
  ['a load without a revision', { nextRevision: () => undefined }, same, ['must return { snapshot, revision }']],
  ['a save that never inserts', {}, () => ({ save: () => false }), ['does not insert']],
  ['keys in the order of jsonb', LIKE_JSONB, same, ['in another order']],
  ['keys in the order of the alphabet', sortedBy((a, b) => (a < b ? -1 : 1)), same, ['in another order']],
  ['a snapshot as text', { decode: (text) => text }, same, ['as text']],
  ['a lost field synod', { encode: ({ synod: _, ...rest }) => JSON.stringify(rest) }, same, ['field "synod"']],
  ['lost children', { encode: ({ children: _, ...rest }) => JSON.stringify(rest) }, same, ['field "children"']],
  ['a lost context', { encode: ({ context: _, ...rest }) => JSON.stringify(rest) }, same, ['a field of the context']],
  ['a narrow character set', { decode: (text) => JSON.parse(text.replace('🦉', '?')) }, same, ['was saved as "ß']],
  [
    'lost empty objects',
    { decode: (text) => JSON.parse(text.replace('"emptyObject":{},', '')) },
    same,
    ['saved as {}, and loaded as undefined'],
  ],
];

describe('testRows', () => {
  it.each(CORRECT)('passes %s, runs no effect, and removes its rows', async (_name, design, replace) => {
    const table = tableOf(design);
    await testRows({ ...table.options, ...replace(table) });
    expect([...table.rows]).toEqual([]);
    expect(effect).not.toHaveBeenCalled();
  });

  it.each(FAULTY)('finds %s', async (_name, design, replace, faults) => {
    const table = tableOf(design);
    await expect(testRows({ ...table.options, ...replace(table) })).rejects.toMatchObject({
      code: 'STORED_ROWS_FAULTY',
      message: expect.stringContaining(faults[0] as string),
      details: { faults: faults.map((text) => expect.stringContaining(text)) },
    });
    expect([...table.rows]).toEqual([]);
  });

  it('finds a revision that is not checked in rows that the app inserts', async () => {
    const table = tableOf();
    const save: Options['save'] = (id, change) => table.rows.has(id) && table.put(id, change);
    await expect(testRows({ ...table.options, ...insertedByApp(table), save })).rejects.toThrow(NOT_CHECKED);
  });

  it('finds a remove that leaves the row', async () => {
    await expect(testRows({ ...tableOf().options, remove() {} })).rejects.toThrow('after remove');
  });

  it('neither changes nor removes a machine whose id newId returns', async () => {
    const { rows, options } = tableOf();
    const row = { text: '{"value":"open","synod":"{}"}', revision: 1 };
    rows.set('taken', row);
    await expect(testRows({ ...options, newId: () => 'taken' })).rejects.toThrow('newId must not repeat');
    expect([...rows]).toEqual([['taken', row]]);
  });

  it("gives the driver's error as the cause", async () => {
    const cause = new Error('no such table');
    await expect(testRows({ ...tableOf().options, load: () => Promise.reject(cause) })).rejects.toMatchObject({
      cause,
    });
  });

  it('restores Date, also after overlapping tests', async () => {
    const before = Date;
    await Promise.all([testRows(tableOf().options), testRows(tableOf().options)]);
    expect(Date).toBe(before);
  });

  it('refuses options without remove', async () => {
    const options = { ...tableOf().options, remove: undefined as never };
    await expect(testRows(options)).rejects.toMatchObject({ code: 'STORED_INVALID' });
  });
});
