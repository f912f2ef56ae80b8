import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, fromPromise, setup } from 'xstate';
import type { Migration } from '../src/index.ts';
import { stored } from './stored.ts';

type Convert = NonNullable<Migration['context']>;

const on = { SET: { actions: assign(({ event }) => event.fields) } };

/** An action sets the fields, because a migration may not forget an initial one. */
const holding = (context: object, config: object = {}, options: object = {}): AnyStateMachine =>
  setup(options).createMachine({ entry: assign(() => structuredClone(context)), on, ...config } as never) as never;

/** The fields that the log reports as not put back. */
const notBack = ({ log }: { log: readonly { text: string }[] }) =>
  log.flatMap(({ text }) => /"recover" has not put back all of "(\w+)"/.exec(text)?.[1] ?? []);

describe('recover with a list of versions', () => {
  const items = [
    { id: 1, price: 5 },
    { id: 2, price: 6 },
  ];
  const context = {
    plan: { name: 'pro', cents: 900 },
    credit: 500,
    items,
    fees: new Map([[1, 5]]),
    tags: new Set('ab'),
  };

  it.each<[string, Convert, object?]>([
    ['all fields', () => ({ currency: 'EUR' }), { currency: 'EUR' }],
    ['nested fields', (old) => ({ ...old, plan: { vat: 1 } }), { plan: { ...context.plan, vat: 1 } }],
    ['a field that became undefined', (old) => ({ ...old, credit: old.credt })],
    ['an object that became null', (old) => ({ ...old, plan: null })],
    ['an emptied array', (old) => ({ ...old, items: [] })],
    ['an item', (old) => ({ ...old, items: old.items.slice(1), tags: new Set('b') })],
    ['a field of items', (old) => ({ ...old, items: [{ id: 1 }, { id: 2 }] })],
    ['a key of a Map', (old) => ({ ...old, fees: new Map([[2, 6]]) }), { fees: new Map([...context.fees, [2, 6]]) }],
    ['what a clone through JSON loses', (old) => JSON.parse(JSON.stringify(old))],
  ])('puts back %s', async (_, convert, added) => {
    const { deploy, node } = await stored(holding(context));
    await deploy([{ context: convert }]);
    const actor = await deploy([{ context: convert }, { recover: [1] }]);
    expect([actor.getSnapshot().context, notBack(node)]).toEqual([{ ...context, ...added }, []]);
  });

  it('undoes several migrations', async () => {
    const { deploy } = await stored(holding({ items }));
    const wrong = [{ context: () => ({ items: [{ id: 1 }, { id: 2 }] }) }, { context: () => ({}) }];
    expect((await deploy([...wrong, { recover: [1, 2] }])).getSnapshot().context).toEqual({ items });
  });

  it('keeps newer values, logs their fields, and leaves the old ones to a function', async () => {
    const { deploy, node } = await stored(holding(context));
    const wipe = { context: () => ({}) };
    const fields = { credit: null, items: [{ id: 3 }, { id: 4 }, { id: 5 }] };
    await (await deploy([wipe])).dispatch({ type: 'SET', fields });
    expect((await deploy([wipe, { recover: [1] }])).getSnapshot().context).toEqual({ ...context, ...fields });
    expect(notBack(node)).toEqual(['credit', 'items']);
    const join: Migration = { recover: (old, { 1: kept }) => ({ ...old, items: [...kept.items, ...old.items] }) };
    const actor = await deploy([wipe, { recover: [1] }, { ...join, drops: ['credit'] }]);
    expect([actor.getSnapshot().context.items.length, notBack(node).length]).toEqual([5, 2]);
  });

  it.each<Migration>([{ recover: [] }, { recover: (old, dropped) => ({ ...dropped[1], ...old }) }])(
    'logs a repair that fails: %o',
    async (repair) => {
      const { deploy, node } = await stored(holding(context));
      await deploy([{ context: (old) => ({ ...old, plan: {} }) }, repair]);
      expect(notBack(node)).toEqual(['plan']);
    },
  );

  it('takes only numbers', async () => {
    const { deploy } = await stored(holding({}));
    await expect(deploy([{}, { recover: ['1'] as never }])).rejects.toMatchObject({ code: 'MIGRATION_INVALID' });
  });
});

describe('a default of the schema', () => {
  const withSchema = (entries: v.ObjectEntries) => holding({}, {}, { schemas: { context: v.object(entries) } });
  const zero = v.optional(v.number(), 0);

  it('is added at any depth, and stored', async () => {
    const { deploy } = await stored(holding({ tip: undefined, paid: 3, plan: { old: 1 }, items: [{}, { tax: 2 }] }));
    const item = v.object({ tax: zero });
    await deploy([{}], withSchema({ credit: zero, tip: zero, paid: zero, plan: item, items: v.array(item) }));
    const expected = { credit: 0, tip: 0, paid: 3, plan: { old: 1, tax: 0 }, items: [{ tax: 0 }, { tax: 2 }] };
    expect((await deploy([{}])).getSnapshot().context).toEqual(expected);
  });

  it('is left out with a warning if a transform has changed or moved it', async () => {
    const context = { items: [{ id: 1 }, { id: 2, note: 'a' }] };
    const item = v.object({ id: v.number(), note: v.optional(v.string()) });
    const reversed = v.pipe(
      v.array(item),
      v.transform((all) => all.toReversed()),
    );
    for (const entries of [{ items: reversed }, { tip: v.pipe(zero, v.transform(String)) }]) {
      const { deploy, codes } = await stored(holding(context));
      const actor = await deploy([{}], withSchema(entries));
      expect([actor.getSnapshot().context, codes()]).toEqual([context, ['MACHINE_CHANGED']]);
    }
  });
});

describe('the input of a running promise that holds the context', () => {
  const context = { sum: 5, ssn: 'forty', items: [{ id: 1, pin: 'forty' }] };
  const erase: Convert = ({ sum }) => ({ sum, items: [{ id: 1 }] });

  it.each<[string, Migration, object]>([
    ['loses declared drops', { context: erase, drops: ['ssn', 'items.*.pin'] }, { sum: 5, items: [{ id: 1 }] }],
    ['keeps other drops', { context: ({ ssn: _, ...rest }) => rest }, context],
    ['keeps a declared field that the context keeps', { context: (old) => old, drops: ['ssn'] }, context],
  ])('%s', async (_, migration, expected) => {
    const inputs = [] as unknown[];
    const keys = [7].values();
    const charge = fromPromise((args) => new Promise(() => inputs.push(args.input)));
    const input = (args: { context: object }) => ({ order: args.context, key: keys.next().value ?? 8 });
    const { deploy, node } = await stored(
      holding(context, { invoke: { src: 'charge', input } }, { actors: { charge } }),
    );
    await deploy([migration]);
    expect(inputs[1]).toEqual({ order: expected, key: 7 });
    expect(JSON.stringify(await node.storage.recover('m')).includes('forty')).toBe(expected === context);
  });
});
