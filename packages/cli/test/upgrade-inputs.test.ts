/** @module-tag slow */

import { entities } from '@synod/entities';
import { createMemoryStorage, createSystem, type Migration } from '@synod/runtime';
import { checkUpgrade } from '@synod/testgen';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createActor, setup } from 'xstate';

// biome-ignore lint/suspicious/noExplicitAny: each case reads other fields
type Any = any;

const chart = (context: (input: Any) => object, input?: object, config = {}): AnyStateMachine =>
  setup({ schemas: input ? { input } : {} } as never).createMachine({
    id: 'cart',
    context: (args: Any) => context(args.input),
    ...config,
  } as never) as never;

const taking = (fields: v.ObjectEntries) => chart((input) => input, v.object({ owner: v.string(), ...fields }));
const by = (migration: Migration) => ({ version: 2, migrate: { 1: migration } });
const list = (fields: v.ObjectEntries) => v.array(v.object(fields));
const record = (fields: v.ObjectEntries) => v.record(v.string(), v.object(fields));
const number = v.number();
/** No restore can fill this in, because it differs for each entity. */
const drawn = v.optional(number, () => Math.random());

async function storedBy(machine: AnyStateMachine, input: unknown) {
  const system = await createSystem({ node: 'n', storage: createMemoryStorage(), log() {} });
  onTestFinished(() => system.shutdown());
  const kind = await entities({ system, name: 'cart', machine, shards: 1 });
  await kind.get('ann').create(input);
  return kind;
}

/** Runs the search and the check of a stored entity. Each gives its error message, or its `unconverted`. */
async function verdicts(before: AnyStateMachine, after: AnyStateMachine, input: object, options = {}) {
  const stored = { entities: await storedBy(before, { owner: 'ann', ...input }) };
  const verdict = async (own: object) => {
    try {
      const { unconverted } = await checkUpgrade(before, after, { version: 2, ...options, ...own });
      return unconverted.map((each) => Object(each).cause ?? each);
    } catch (error) {
      return Object(error).message;
    }
  };
  return [await verdict({}), await verdict(stored)];
}

const failing = (text: string) => [expect.stringContaining(text), expect.stringContaining(text)];
const PASSING = [[], []];

const PLACES: [string, (fields: v.ObjectEntries) => v.GenericSchema, (fields: object) => unknown][] = [
  ['part', v.object, (fields) => fields],
  ['part.*', list, (fields) => [fields]],
  ['part.*', record, (fields) => ({ apple: fields })],
];

/** A migration that changes each object that has `net`. */
const changing = (change: (old: Any) => object): Migration => {
  const visit = (value: Any): unknown => {
    if (typeof value !== 'object') return value;
    if (Array.isArray(value)) return value.map(visit);
    if (typeof value.net === 'number') return change(value);
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, visit(each)]));
  };
  return { context: visit as never };
};

describe.each(PLACES)('a field in %s of the input (%#)', (owner, schemaOf, partWith) => {
  const having = (fields: v.ObjectEntries) => taking({ part: schemaOf({ net: number, ...fields }) });
  const input = { part: partWith({ net: 1, hidden: true }) };

  it.each([
    ['required', v.boolean()],
    ['optional', v.optional(v.boolean())],
    ['with a default', v.optional(v.boolean(), false)],
  ])('that is %s fails if it is renamed, until a migration converts it', async (_, flag) => {
    const before = having({ hidden: flag });
    const after = having({ isPrivate: flag });
    const text = `"${owner}.hidden" has gone, and "${owner}.isPrivate" has appeared`;
    expect(await verdicts(before, after, input)).toEqual(failing(text));
    const migration = by(changing(({ hidden, ...rest }) => ({ ...rest, isPrivate: hidden })));
    expect(await verdicts(before, after, input, migration)).toEqual(PASSING);
    expect(await verdicts(before, before, input)).toEqual(PASSING);
  });

  it('fails if it is renamed to a name that another object has', async () => {
    const before = having({ hidden: v.optional(v.boolean()) });
    const after = having({ owner: v.optional(v.boolean()) });
    expect(await verdicts(before, after, input)).toEqual(failing(`"${owner}.hidden" has gone`));
  });

  it.each([
    ['required', number],
    ['with a default', drawn],
  ])('that is new and %s fails, until a migration sets it', async (_, vat) => {
    const before = having({});
    const after = having({ vat });
    for (const options of [{}, by({ context: (old) => old })])
      expect(await verdicts(before, after, input, options)).toEqual(failing(`lacks ${owner}.vat; add that`));
    expect(await verdicts(before, after, input, by(changing((old) => ({ ...old, vat: undefined }))))).toEqual(PASSING);
  });

  it('that is new and optional is listed', async () => {
    const listed = [expect.stringContaining(`lacks ${owner}.note`)];
    expect(await verdicts(having({}), having({ note: v.optional(number) }), input)).toEqual([listed, listed]);
  });
});

describe('a new field of the input', () => {
  it.each<(fields: v.ObjectEntries) => object>([v.object, v.looseObject])(
    'fails if it is required (%#)',
    async (object) => {
      const before = chart((input) => ({ ...input }), object({ owner: v.string() }));
      const after = chart((input) => ({ ...input }), object({ owner: v.string(), shipping: number }));
      expect(await verdicts(before, after, {})).toEqual(failing('lacks shipping'));
    },
  );

  it('fails if it has a default that a restore does not give', async () => {
    const before = chart(({ owner }) => ({ user: owner }), v.object({ owner: v.string() }));
    const after = chart(({ owner, tip }) => ({ user: owner, tip }), v.object({ owner: v.string(), tip: drawn }));
    expect(await verdicts(before, after, {})).toEqual(failing('lacks tip'));
  });

  it.each([{}, { inputs: [{ owner: 'a' }] }, { inputs: [{ owner: 'a', tip: 3 }] }])(
    'passes if a restore gives its default, with %j',
    async (options) => {
      const before = chart(({ owner }) => ({ owner }));
      const after = chart((input) => ({ owner: input.owner, tip: input.tip ?? 0 }));
      expect(await verdicts(before, after, {}, options)).toEqual(PASSING);
    },
  );

  it('fails if its value depends on another one', async () => {
    const before = chart(({ owner }) => ({ owner }));
    const after = chart((input) => ({ owner: input.owner, tip: input.tip ?? (input.plan === 'pro' ? 1 : 0) }));
    const inputs = [{ owner: 'a', plan: 'pro' }, { owner: 'a' }];
    expect(await verdicts(before, after, {}, { inputs })).toEqual(failing('lacks tip'));
  });
});

describe('a correct program passes', () => {
  const migration = by({ context: ({ hidden, ...rest }) => ({ ...rest, isPrivate: hidden }), drops: ['hidden'] });

  it.each<[string, (flag: string) => AnyStateMachine]>([
    ['a default', (flag) => taking({ [flag]: v.optional(v.boolean(), false) })],
    ['a required field', (flag) => taking({ [flag]: v.boolean() })],
    ['a loose schema', (flag) => chart((input) => input, v.looseObject({ [flag]: v.optional(v.boolean(), false) }))],
  ])('with a renaming, inputs of the old form, and %s', async (_, machineWith) => {
    const options = { ...migration, inputs: [{ owner: 'a', hidden: true }] };
    expect(await verdicts(machineWith('hidden'), machineWith('isPrivate'), { hidden: true }, options)).toEqual(PASSING);
  });

  it('whose input has keys that are data', async () => {
    const data = { stock: v.record(v.string(), number), meta: v.unknown() };
    const before = taking(data);
    const after = taking({ fee: number, ...data });
    const options = by({ context: (old) => ({ ...old, fee: 0 }) });
    expect(await verdicts(before, after, { stock: { a: 1 }, meta: { b: 1 } }, options)).toEqual(PASSING);
  });

  it.each([v.string(), v.pipe(v.string(), v.regex(/^[A-Z]{3}$/))])(
    'whose context has a value of the input as a key (%#)',
    async (code) => {
      const context = (input: Any) => ({ byCode: { [input.code]: { count: 1 } } });
      const before = chart(context, v.object({ code }));
      const after = chart(context, v.object({ unused: v.string(), code }));
      expect(await verdicts(before, after, { code: 'EUR' })).toEqual(PASSING);
    },
  );

  it('whose step removes a nested field', async () => {
    const on = { CLEAR: { actions: assign({ price: {} }) } };
    const machine = () => chart((input) => input, v.object({ price: v.object({ net: number }) }), { on });
    expect(checkUpgrade(machine(), machine())).toMatchObject({ unconverted: [], unchecked: [] });
  });

  it('whose list gains a first item with a field that later items lack', () => {
    const on = { SET: { actions: assign({ notes: [{ text: 'a' }] }) } };
    const before = chart(() => ({ notes: [] }), undefined, { on });
    const after = chart(() => ({ notes: [{ text: 'Welcome', isPinned: true }] }), undefined, { on });
    expect(checkUpgrade(before, after).snapshots).toBe(2);
  });

  it('that gains a schema for the input that it has always got', async () => {
    const on = { PAY: { guard: ({ context }: Any) => context.price.net > 5 } };
    const context = (input: Any) => ({ price: input.price });
    const after = chart(context, v.object({ price: v.object({ net: number, vat: number }) }), { on });
    expect(await verdicts(chart(context, undefined, { on }), after, { price: { net: 1, vat: 0 } })).toEqual(PASSING);
  });
});

describe('a spread of the input', () => {
  const schema = v.object({ owner: v.string() });
  const spread = (constants: object, input?: object) => chart((given) => ({ ...constants, ...given }), input);

  it.each([
    ['gains a schema', spread({}), spread({}, schema)],
    ['gains a schema and a constant', spread({}), spread({ tries: 0 }, schema)],
    ['loses its schema and gains a constant', spread({}, schema), spread({ tries: 0 })],
  ])('that %s needs inputs, and passes with them', async (_, before, after) => {
    expect(() => checkUpgrade(before, after, { version: 2 })).toThrow(
      expect.objectContaining({ code: 'UPGRADE_UNCHECKED', message: expect.stringContaining('pass inputs') }),
    );
    expect(await verdicts(before, after, {}, { inputs: [{ owner: 'a' }] })).toEqual(PASSING);
  });

  it.each<[string, (fields: object) => object]>([
    ['', (fields) => ({ ...fields })],
    ['note.', (fields) => ({ note: fields })],
  ])('at "%s" without a schema needs stored data beside its inputs', async (owner, contextOf) => {
    const unchecked = expect.stringContaining('declare schemas.input, or check the stored entities or rows');
    const check = (input: object, options = {}) =>
      verdicts(
        chart(contextOf),
        chart(contextOf),
        { hidden: true },
        { inputs: [{ owner: 'a', ...input }], ...options },
      );
    expect(await check({ isPrivate: true })).toEqual([unchecked, expect.stringContaining(`lacks ${owner}isPrivate`)]);
    expect(await check({ hidden: false })).toEqual([unchecked, []]);
    const migration = by({ context: () => contextOf({ owner: 'ann', isPrivate: true }), drops: [`${owner}hidden`] });
    for (const input of [{ hidden: true }, { isPrivate: true }]) expect((await check(input, migration))[1]).toEqual([]);
  });

  it('that loses its schema fails for a renamed field', async () => {
    const flagged = v.object({ owner: v.string(), hidden: v.boolean() });
    const after = chart((input) => ({ ...input, isPrivate: false }));
    const rows = (machine: AnyStateMachine) => [
      { id: 1, snapshot: createActor(machine, { input: { owner: 'a', hidden: true } }).getPersistedSnapshot() },
    ];
    const check = (before: AnyStateMachine, input: object) =>
      checkUpgrade(before, after, { version: 2, rows: rows(before), inputs: [input] });
    await expect(check(spread({}, flagged), { owner: 'a' })).rejects.toThrow('hidden');
    const old = { owner: 'a', hidden: true };
    await expect(check(spread({ hidden: false }, flagged), old)).rejects.toThrow('"hidden" has gone');
  });
});

describe('a function that parses its input', () => {
  const schemaOf = (flag: string) => v.object({ owner: v.picklist(['ann', 'bob']), [flag]: v.boolean() });
  const tolerant = (flag: string, field = flag) =>
    chart((input) => {
      const { success, output } = v.safeParse(schemaOf(flag), input);
      return success ? { owner: output.owner, [field]: output[flag] } : { error: 'invalid' };
    });
  const strict = (flag: string, field = flag) => chart((input) => ({ [field]: v.parse(schemaOf(flag), input)[flag] }));
  const old = { owner: 'bob', hidden: true };
  const renamed = { owner: 'bob', isPrivate: true };

  it.each([tolerant, strict])('does not pass a renaming, whichever inputs it gets (%#)', async (machineWith) => {
    for (const inputs of [undefined, [old], [renamed], [old, renamed]]) {
      const both = await verdicts(machineWith('hidden'), machineWith('isPrivate'), { hidden: true }, { inputs });
      expect([inputs, ...both]).toEqual([inputs, expect.any(String), expect.any(String)]);
    }
  });

  it('does not pass with inputs that lead the old machine only to its error', () => {
    const closed = (flag: string) => {
      const schema = v.strictObject({ id: v.pipe(v.string(), v.uuid()), [flag]: v.boolean() });
      return chart((input) =>
        v.safeParse(schema, input).success ? { [flag]: input[flag], error: null } : { error: 'invalid' },
      );
    };
    const inputs = [{ id: crypto.randomUUID(), isPrivate: true }];
    expect(() => checkUpgrade(closed('hidden'), closed('isPrivate'), { inputs })).toThrow('examples of both versions');
  });

  it('gets its inputs from a schema in the option inputs', () => {
    const inputs = schemaOf('hidden');
    expect(checkUpgrade(strict('hidden'), strict('hidden'), { inputs }).snapshots).toBeGreaterThan(0);
    expect(() => checkUpgrade(strict('hidden'), strict('hidden', 'isPrivate'), { inputs })).toThrow('has gone');
  });

  it.each([tolerant, strict])('passes if only the input has another name (%#)', async (machineWith) => {
    const after = machineWith('isPrivate', 'hidden');
    const options = { inputs: [old, renamed] };
    expect(await verdicts(machineWith('hidden'), after, { hidden: true }, options)).toEqual(PASSING);
  });
});

describe('a context with the items of its input as keys', () => {
  const votes = (input: Any) => ({ votes: Object.fromEntries(input.ids.map((id: string) => [id, null])) });

  it('passes without inputs', async () => {
    // The two functions get different generated ids.
    const after = chart((...args) => ({ ...votes(...args), retries: 0 }));
    expect(await verdicts(chart(votes), after, { ids: ['a'] })).toEqual(PASSING);
  });

  it('fails if a fixed key among them is renamed', () => {
    const named = (key: string) => chart((input) => ({ votes: { ...votes(input).votes, [key]: 0 } }));
    expect(() => checkUpgrade(named('no-one'), named('no-body'))).toThrow('"votes.no-one" has gone');
  });
});

it('a schema that shows no fields needs inputs', async () => {
  const opaque = (field: string) => {
    const validate = (value: Any) =>
      Object.keys(value?.part ?? {}).includes(field) ? { value } : { issues: [{ message: 'invalid' }] };
    return chart((input) => input, { '~standard': { version: 1, vendor: 'own', validate } });
  };
  const options = { entities: await storedBy(opaque('net'), { part: { net: 1 } }) };
  const check = (more = {}) => checkUpgrade(opaque('net'), opaque('cents'), { ...options, ...more });
  await expect(check()).rejects.toMatchObject({ code: 'UPGRADE_UNCHECKED' });
  await expect(check({ inputs: [{ part: { cents: 1 } }] })).rejects.toThrow('lacks part.cents');
});

it('stored data fails if its version has no entry in migrate, and a later one has', async () => {
  const machine = chart(() => ({ cents: 9 }));
  const versions = { version: 3, migrate: { 2: {} } };
  const rows = [{ id: 1, snapshot: createActor(machine).getPersistedSnapshot() }];
  const text = 'migrate has no entry for version 1';
  const kind = await storedBy(machine, undefined);
  await expect(checkUpgrade(machine, machine, { ...versions, entities: kind })).rejects.toThrow(text);
  await expect(checkUpgrade(machine, machine, { ...versions, rows, plainVersion: 1 })).rejects.toThrow(text);
  expect(() => checkUpgrade(machine, machine, { ...versions, from: 1 })).toThrow(text);
});

it('passes picked fields that become a spread beside a new constant, unless no input has them any more', async () => {
  const before = chart((input) => ({ owner: input.owner }));
  const after = chart((input) => ({ ...input, tip: 0 }));
  expect(await verdicts(before, after, {}, { inputs: [{ owner: 'bob' }] })).toEqual([[], []]);
  expect(await verdicts(before, after, {}, { inputs: [{ name: 'bob' }] })).toEqual(failing('owner'));
});

describe('a migration that reads a field which a context lacks', () => {
  const config = { on: { PROMOTE: { actions: assign({ promo: 'X' }) } } };
  const before = chart((input) => ({ owner: input.owner, hidden: false }), undefined, config);
  const after = chart((input) => ({ owner: input.owner, hidden: false, coupon: input.coupon }), undefined, config);
  const check = (context: (old: Any) => object) =>
    verdicts(before, after, {}, { inputs: [{ owner: 'bob' }], ...by({ context }) });

  it.each([(old: Any) => old.hiden, (old: Any) => old.hiden ?? true, (old: Any) => !!old.owner && !old.ownr])(
    'fails if that is a misspelling: %s',
    async (read) => {
      const misspelt = (old: Any) => ({ ...old, coupon: undefined, hidden: read(old) });
      expect(await check(misspelt)).toEqual(failing('which no old context has; the closest name is'));
    },
  );

  it.each([
    (old: Any) => ({ ...old, coupon: old.promo }),
    (old: Any) => ({ ...old, coupon: old.coupon }),
    (old: Any) => ({ ...old, coupon: old.patched }),
    (old: Any) => ({ ...old, coupon: undefined, owners: old.owners ?? [old.owner] }),
    (old: Any) => ({ ...old, coupon: undefined, hidden: old.legacy ?? old.hidden }),
  ])('passes with %s', async (context) => {
    expect(await check(context)).toEqual([[], []]);
  });
});
