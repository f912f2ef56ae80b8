/** @module-tag slow */

import { entities } from '@synod/entities';
import { createMemoryStorage, createSystem, type Migration } from '@synod/runtime';
import { shapeOf } from '@synod/test-support/shapes';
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
const number = v.number();

async function storedBy(machine: AnyStateMachine, input: unknown) {
  const system = await createSystem({ node: 'n', storage: createMemoryStorage(), log() {} });
  onTestFinished(() => system.shutdown());
  const kind = await entities({ system, name: 'cart', machine, shards: 1 });
  await kind.get('ann').create(input);
  return kind;
}

/**
 * Runs the search and the check of a stored entity. Only the search takes `inputs`.
 * Each gives its error message, or its `unconverted`.
 */
async function verdicts(before: AnyStateMachine, after: AnyStateMachine, input: object, options = {}) {
  const stored = { entities: await storedBy(before, { owner: 'ann', ...input }) };
  const { inputs, ...versions } = { inputs: undefined, version: 2, ...options };
  const verdict = async (own: object) => {
    try {
      const { unconverted } = await checkUpgrade(before, after, { ...versions, ...own });
      return unconverted.map((each) => Object(each).cause ?? each);
    } catch (error) {
      return Object(error).message;
    }
  };
  return [await verdict({ inputs }), await verdict(stored)];
}

const failing = (text: string) => [expect.stringContaining(text), expect.stringContaining(text)];
const PASSING = [[], []];

describe('with shapes, a field of the input', () => {
  const before = taking({ hidden: v.boolean() });
  const first = shapeOf(before, { owner: 'string', hidden: 'boolean' });
  const check = (after: AnyStateMachine, shape: object, migration: Migration = {}) =>
    verdicts(before, after, { hidden: true }, { ...by(migration), shapes: { 1: first, 2: shape } });

  it('that is renamed fails, until a migration converts it', async () => {
    const after = taking({ isPrivate: v.boolean() });
    const shape = shapeOf(after, { owner: 'string', isPrivate: 'boolean' });
    expect(await check(after, shape)).toEqual(failing('lacks the field "isPrivate"'));
    const context = ({ hidden, ...rest }: Any) => ({ ...rest, isPrivate: hidden });
    expect(await check(after, shape, { context })).toEqual(PASSING);
  });

  it('that has another type fails, until a migration converts it', async () => {
    const after = taking({ hidden: v.string() });
    const shape = shapeOf(after, { owner: 'string', hidden: 'string' });
    expect(await check(after, shape)).toEqual(failing('has the type boolean in "hidden", and needs string'));
    expect(await check(after, shape, { context: (old) => ({ ...old, hidden: `${old.hidden}` }) })).toEqual(PASSING);
  });

  it('that is new fails, unless it is optional, has a default, or a migration sets it', async () => {
    const after = taking({ hidden: v.boolean(), vat: number });
    const shapeWith = (vat: string, defaults = {}) => shapeOf(after, { ...first.fields, vat }, defaults);
    for (const migration of [{}, { context: Object }])
      expect(await check(after, shapeWith('number'), migration)).toEqual(failing('lacks the field "vat"'));
    expect(await check(after, shapeWith('optional'))).toEqual(PASSING);
    expect(await check(after, shapeWith('number', { vat: 0 }))).toEqual(PASSING);
    expect(await check(after, shapeWith('number'), { context: (old) => ({ ...old, vat: 0 }) })).toEqual(PASSING);
  });

  it('is not checked against an outdated shape', async () => {
    const after = chart((input) => input, undefined, { on: { PAY: {} } });
    expect(await check(after, first)).toEqual(failing('differs from its recorded shape: the event "PAY" is new'));
  });
});

describe.each<[string, (input: Any) => object]>([
  ['is its input', (input) => input],
  ['spreads its input', (input) => ({ tries: 0, ...input })],
  ['has its input under a key', (input) => ({ note: input })],
])('an unchanged machine whose context %s', (_, context) => {
  const config = { on: { TRY: { actions: assign({ tries: 1 }) } } };

  it.each([
    ['no schema', undefined],
    ['a schema', v.object({ owner: v.string() })],
  ])('passes with %s', async (_, schema) => {
    const machine = chart(context, schema, config);
    for (const options of [{}, { version: 1 }, { inputs: [{ owner: 'a' }] }])
      expect(await verdicts(machine, machine, {}, options)).toEqual(PASSING);
    const rows = [{ id: 1, snapshot: createActor(machine, { input: { owner: 'a' } }).getPersistedSnapshot() }];
    expect(await checkUpgrade(machine, machine, { rows })).toMatchObject({ rows: 1, unconverted: [] });
  });
});

describe('with shapes, a spread of an input without a schema', () => {
  const machine = chart((input) => ({ ...input }));
  const shape = shapeOf(machine, { owner: 'string' });
  const parent = setup({ actors: { machine } }).createMachine({
    context: ({ input }) => ({ ...Object(input) }),
    invoke: { src: 'machine', input: ({ context }: Any) => context },
  });
  const outer = shapeOf(parent, { owner: 'string' });

  it.each<[string, AnyStateMachine, (shape: object) => object]>([
    ['a machine', machine, (own) => own],
    ['a child machine', parent, (own) => ({ ...outer, children: { machine: own } })],
  ])('passes in %s, unless a later shape has a new required field', async (_, root, around) => {
    const check = (next: object) => verdicts(root, root, {}, { shapes: { 1: around(shape), 2: around(next) } });
    expect(await verdicts(root, root, {}, { version: 1, shapes: { 1: around(shape) } })).toEqual(PASSING);
    expect(await check(shape)).toEqual(PASSING);
    expect(await check(shapeOf(machine, { owner: 'string', vat: 'number' }))).toEqual(failing('lacks the field "vat"'));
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

describe('a function that parses its input', () => {
  const schemaOf = (flag: string) => v.object({ owner: v.picklist(['ann', 'bob']), [flag]: v.boolean() });
  const tolerant = (flag: string) =>
    chart((input) => {
      const { success, output } = v.safeParse(schemaOf(flag), input);
      return success ? { owner: output.owner, hidden: output[flag] } : { error: 'invalid' };
    });
  const strict = (flag: string) => chart((input) => ({ hidden: v.parse(schemaOf(flag), input)[flag] }));

  it('gets its inputs from a schema in the option inputs', () => {
    const inputs = schemaOf('hidden');
    expect(checkUpgrade(strict('hidden'), strict('hidden'), { inputs }).snapshots).toBeGreaterThan(0);
  });

  it.each([tolerant, strict])('passes if only the input has another name (%#)', async (machineWith) => {
    const options = { inputs: [{ owner: 'bob', hidden: true }] };
    expect(await verdicts(machineWith('hidden'), machineWith('isPrivate'), { hidden: true }, options)).toEqual(PASSING);
  });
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
