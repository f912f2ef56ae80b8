import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import {
  type AnyStateMachine,
  assertEvent,
  assign,
  createMachine,
  fromPromise,
  fromTransition,
  sendTo,
  setup,
} from 'xstate';
import type { Migration } from '../src/index.ts';
import { stored } from './stored.ts';
import { throws } from './support.ts';

type Convert = NonNullable<Migration['context']>;

const DAY = 86_400_000;

/** An action sets the fields, because a migration may not forget an initial one. */
const holding = (context: object, config: object = {}, options: object = {}): AnyStateMachine =>
  setup(options).createMachine({ entry: assign(() => context), ...config } as never) as never;

/** A migration that notes what `recover` gets. */
const reading = (seen: unknown[]): Migration => ({ recover: (old, dropped) => seen.push(dropped) && old });

describe('what a migration drops', () => {
  const items = [
    { id: 1, price: 5 },
    { id: 2, price: 6 },
  ];
  const withoutPrices: Convert = (old) => ({ items: old.items.map(({ id }: { id: number }) => ({ id })) });

  it.each<[string, object, Convert, unknown, string[]]>([
    ['a field', { a: 1, b: null }, () => ({ a: 2 }), { b: null }, ['b']],
    ['a field that becomes undefined', { total: 9 }, (old) => ({ total: old.totl }), { total: 9 }, ['total']],
    ['a renamed field', { sum: 9 }, ({ sum }) => ({ total: sum }), { sum: 9 }, ['sum']],
    ['a nested field', { to: { city: 'Oslo', zip: 1 } }, () => ({ to: { city: '' } }), { to: { zip: 1 } }, ['to.zip']],
    ['a field deleted in place', { to: { zip: 1 } }, (old) => delete old.to.zip && old, { to: { zip: 1 } }, ['to.zip']],
    ['a key with a dot', { to: { 'a.b': 1 } }, () => ({ to: {} }), { to: { 'a.b': 1 } }, ['to.a.b']],
    ['an object that becomes null', { card: { last: 4 } }, () => ({ card: null }), { card: { last: 4 } }, ['card']],
    ['a field of items', { items }, withoutPrices, { items }, ['items.*.price']],
    ['an item', { items }, (old) => ({ items: old.items.slice(1) }), { items }, ['items.*']],
    ['an item of a Set', { tags: new Set('ab') }, () => ({ tags: new Set('b') }), { tags: new Set('ab') }, ['tags.*']],
    [
      'a Map in a clone through JSON',
      { prices: new Map([[1, 5]]) },
      (old) => JSON.parse(JSON.stringify(old)),
      { prices: new Map([[1, 5]]) },
      ['prices.*'],
    ],
  ])('is kept for %s, unless it is declared', async (_, context, convert, kept, drops) => {
    for (const migration of [{ context: convert }, { context: convert, drops }]) {
      const { deploy, codes } = await stored(holding(structuredClone(context)));
      const seen = [] as unknown[];
      await deploy([migration]);
      await deploy([migration, reading(seen)]);
      // The second warning says that `reading` has not put the field back.
      const logged = ['CONTEXT_DROPPED', 'CONTEXT_DROPPED'];
      expect([seen, codes()]).toEqual('drops' in migration ? [[{}], []] : [[{ 1: kept }], logged]);
    }
  });

  it.each<[string, object, Convert]>([
    ['a changed value', { total: 9, at: new Date(1) }, () => ({ total: null, at: 1 })],
    ['a field without a value', { note: undefined }, () => ({})],
    ['sorted items', { items }, (old) => ({ items: old.items.toReversed() })],
    ['an object that becomes a Map', { prices: { tea: 1 } }, () => ({ prices: new Map([['tea', 1]]) })],
  ])('is nothing for %s', async (_, context, convert) => {
    const { deploy, codes } = await stored(holding(context));
    await deploy([{ context: convert }]);
    expect(codes()).toEqual([]);
  });

  it('is kept for each version of one restore, and a later migration erases a part', async () => {
    const { deploy } = await stored(holding({ items, note: 'a' }));
    const seen = [] as unknown[];
    const migrations = [{ context: withoutPrices }, { context: () => ({}) }];
    await deploy([...migrations, reading(seen), { drops: ['items.*.price', 'note'] }, reading(seen)]);
    const ids = { items: [{ id: 1 }, { id: 2 }] };
    expect(seen).toEqual([
      { 1: { items, note: 'a' }, 2: ids },
      { 1: ids, 2: ids },
    ]);
  });

  it('is logged if it is declared and still there', async () => {
    const { deploy, node } = await stored(holding({ ssn: 1 }));
    await deploy([{ drops: ['ssn'] }]);
    expect(node.log).toMatchObject([{ code: 'MIGRATION_INVALID', text: expect.stringContaining('still has it') }]);
  });

  it('is not passed to "context", whose second parameter keeps its default', async () => {
    const { deploy } = await stored(holding({ sum: 1 }));
    const context = (old: { sum: number }, rate?: number) => ({ sum: old.sum * (rate ?? 100) });
    expect((await deploy([{ context }])).getSnapshot().context).toEqual({ sum: 100 });
  });

  it.each([{ drops: 'ssn' }, { drops: [''] }, { recover: {} }])('cannot be described by %j', async (migration) => {
    const { deploy } = await stored(holding({}));
    await expect(deploy([migration as never])).rejects.toMatchObject({ code: 'MIGRATION_INVALID' });
  });

  describe.each([
    ['a machine', holding({ fee: 3 })],
    ['a reducer', fromTransition((state) => state, { fee: 3 })],
  ])('from a child that is %s', (_, child) => {
    const parent = (id: string) =>
      holding(
        {},
        {
          initial: 'a',
          states: { a: { invoke: { id, src: 'child' }, on: { AGAIN: { target: 'a', reenter: true } } } },
        },
        { actors: { child } },
      );
    const drop: Migration = { actors: { child: { context: () => ({}) } } };

    it('follows that child through steps and a new id', async () => {
      const { deploy } = await stored(parent('old'));
      const seen = [] as unknown[];
      await (await deploy([drop])).dispatch({ type: 'PING' });
      const earlier = [drop, { children: { old: 'new' } }];
      await deploy(earlier, parent('new'));
      await deploy([...earlier, { actors: { child: reading(seen) } }], parent('new'));
      expect(seen).toEqual([{ 1: { fee: 3 } }]);
    });

    it('does not go to a later child with the same id', async () => {
      const { deploy } = await stored(parent('old'));
      const seen = [] as unknown[];
      await (await deploy([drop])).dispatch({ type: 'AGAIN' });
      await deploy([drop, { actors: { child: reading(seen) } }]);
      expect(seen).toEqual([{}]);
    });
  });

  describe('from a persisted actor', () => {
    const wipe = { context: () => ({}) };
    const machine = holding(
      { ssn: 'forty' },
      { initial: 'a', states: { a: { on: { END: 'b' } }, b: { type: 'final' } } },
    );

    it.each(['PING', 'END'])('is erased after 30 days, also after %s and a restart', async (type) => {
      const { node, deploy, isStored } = await stored(machine);
      await (await deploy([wipe])).dispatch({ type });
      await node.clock.advance(29 * DAY);
      await deploy([wipe]);
      expect(await isStored('forty')).toBe(true);
      await node.clock.advance(DAY + 1);
      expect(await isStored('forty')).toBe(false);
    });

    it('is erased with the actor, and nothing is written later', async () => {
      const { node, deploy } = await stored(machine);
      await deploy([wipe]);
      await node.system.erase('m');
      await node.clock.advance(31 * DAY);
      expect(await node.storage.recover('m')).toBeUndefined();
    });

    it('stays if the start after a later migration is undone', async () => {
      const { deploy, isStored } = await stored(machine);
      await deploy([wipe]);
      const failing = holding({}, { initial: 'a', states: { a: { always: { target: 'b', actions: throws } }, b: {} } });
      await expect(deploy([wipe, { drops: ['ssn'] }], failing)).rejects.toThrow('no such item');
      expect(await isStored('forty')).toBe(true);
    });
  });
});

describe('a reference to a child', () => {
  const child = createMachine({ context: { pings: 0 }, on: { PING: { actions: assign({ pings: 1 }) } } });
  const machine: AnyStateMachine = setup({ actors: { child } }).createMachine({
    context: ({ spawn }) => ({ list: [{ ref: spawn('child', { id: 'c' }) }] }),
    on: { PING: { actions: sendTo(({ context }) => context.list[0]?.ref as never, { type: 'PING' } as never) } },
  });
  const frozen = <T>(value: T): T => {
    if (typeof value === 'object' && value) for (const part of Object.values(Object.freeze(value))) frozen(part);
    return value;
  };
  const withPrototypes = (value: object): object =>
    typeof value !== 'object' || Array.isArray(value)
      ? (value?.map?.(withPrototypes) ?? value)
      : Object.assign(
          Object.create(Object.getPrototypeOf(value)),
          Object.fromEntries(Object.entries(value).map(([key, part]) => [key, withPrototypes(part)])),
        );

  it.each<[string, ...Migration[]]>([
    ['structuredClone', { context: (old) => structuredClone(old) }],
    ['JSON', { context: (old) => JSON.parse(JSON.stringify(old)) }],
    ['a clone with prototypes', { context: withPrototypes }],
    ['a deep freeze', { context: frozen }],
    ['a change in place after a freeze', { context: frozen }, { context: (old) => old.list.push({}) && old }],
    ['a drop and its recovery', { context: () => ({}) }, { recover: (_, dropped) => dropped[1] }],
  ])('survives %s', async (_, ...migrations) => {
    const { deploy } = await stored(machine);
    await deploy(migrations);
    const { context, children } = await (await deploy(migrations)).dispatch({ type: 'PING' });
    expect(context.list[0].ref).toBe(children.c);
    expect(children.c.getSnapshot().context.pings).toBe(1);
  });

  it('is dropped if another object replaces it, and can be recovered', async () => {
    const { deploy, codes } = await stored(machine);
    const replace = { context: () => ({ list: [{ ref: { id: 'c' } }] }) };
    await deploy([replace]);
    expect(codes()).toEqual(['CONTEXT_DROPPED']);
    const { context, children } = (await deploy([replace, { recover: (_, dropped) => dropped[1] }])).getSnapshot();
    expect(context.list[0].ref).toBe(children.c);
  });
});

describe('the schema of a context', () => {
  const cents = v.object({ cents: v.pipe(v.number(), v.transform(String)), tip: v.optional(v.number(), 0) });
  const withSchema = (context: unknown) => holding({}, {}, { schemas: { context } });

  it('refuses a migrated context without quoting it, and the data stays', async () => {
    const { deploy } = await stored(holding({ price: 'forty' }));
    const refused = deploy([{ context: ({ price }) => ({ cents: price }) }], withSchema(cents));
    await expect(refused).rejects.toMatchObject({
      code: 'SNAPSHOT_MISMATCH',
      message: expect.stringMatching(/^(?!.*forty).*refuses context.cents/),
    });
    expect((await deploy([], withSchema(cents))).getSnapshot().context).toEqual({ price: 'forty' });
  });

  it('neither transforms nor strips', async () => {
    const { deploy } = await stored(holding({ cents: 5, note: 'a' }));
    expect((await deploy([{}], withSchema(cents))).getSnapshot().context).toEqual({ cents: 5, note: 'a', tip: 0 });
  });

  it('is logged if it is no Standard Schema', async () => {
    const { deploy, codes } = await stored(holding({}));
    await deploy([{}], withSchema({ cents: v.number() }));
    expect(codes()).toEqual(['MIGRATION_INVALID']);
  });

  const filled = v.pipe(v.string(), v.nonEmpty());
  const form = v.object({ mail: filled, phone: v.optional(filled) });

  it.each<[string, object, Convert | undefined, unknown]>([
    ['has held a refused value before', { mail: '' }, undefined, form],
    ['lacks a field', {}, undefined, form],
    ['has held a nested one', { a: { mail: '' } }, ({ a }) => ({ a: { ...a, phone: '1' } }), v.object({ a: form })],
    ['fails as a whole', { mail: '' }, (old) => ({ ...old, tip: 0 }), v.custom(() => false)],
    ['makes it throw', { mail: '' }, undefined, v.custom(throws)],
    ['has an asynchronous one', {}, undefined, v.objectAsync({})],
  ])('only warns of a context that %s', async (_, before, context, schema) => {
    const { deploy, codes } = await stored(holding(before));
    const actor = await deploy([context ? { context } : {}], withSchema(schema));
    expect([actor.getSnapshot().context, codes()]).toEqual([context?.(before) ?? before, ['MACHINE_CHANGED']]);
  });

  it('refuses a value that a migration spoils, beside one that it keeps', async () => {
    const { deploy } = await stored(holding({ mail: '', phone: '1' }));
    const context: Convert = (old) => ({ ...old, phone: 1 });
    await expect(deploy([{ context }], withSchema(form))).rejects.toThrow('context.phone');
  });

  it('refuses a new value of a migration, although the context had a refused one before', async () => {
    const { deploy } = await stored(holding({ mail: '' }));
    const context: Convert = (old) => ({ ...old, phone: '' });
    await expect(deploy([{ context }], withSchema(form))).rejects.toThrow(/refuses context\.phone\. /);
  });

  it('takes an item that a step has left unfinished', async () => {
    const { deploy } = await stored(holding({ items: [{ sku: 'tea' }] }));
    const schema = v.object({ items: v.array(v.object({ sku: v.string(), count: v.number() })) });
    const context = ({ input }: { input: object }) => ({ ...input });
    const actor = await deploy([{}], holding({}, { context }, { schemas: { input: schema, context: schema } }));
    expect(actor.getSnapshot().context).toEqual({ items: [{ sku: 'tea' }] });
  });

  it('takes an erased text that a migration has moved', async () => {
    const { deploy } = await stored(holding({ address: '(erased)' }));
    const schema = v.object({ mail: v.pipe(v.string(), v.email()) });
    const actor = await deploy([{ context: ({ address }) => ({ mail: address }) }], withSchema(schema));
    expect(actor.getSnapshot().context).toEqual({ mail: '(erased)' });
  });

  it('takes a refused initial value, also from a migration', async () => {
    const { deploy } = await stored(holding({ address: '' }));
    const machine = holding({}, { context: { mail: '' } }, { schemas: { context: form } });
    const actor = await deploy([{ context: ({ address }) => ({ mail: address }) }], machine);
    expect(actor.getSnapshot().context).toEqual({ mail: '' });
  });

  it.each<Convert>([() => ({}), () => ({ mail: 5 }), (old) => ({ mail: old.mial })])('refuses %s', async (context) => {
    const { deploy } = await stored(holding({ mail: 'a' }));
    await expect(deploy([{ context }], withSchema(form))).rejects.toThrow('refuses context.mail');
  });

  it('is checked for a child machine', async () => {
    const parent = (child: AnyStateMachine) => holding({}, { invoke: { src: 'child' } }, { actors: { child } });
    const { deploy } = await stored(parent(holding({})));
    const actors = { child: { context: () => ({ cents: 'forty' }) } };
    await expect(deploy([{ actors }], parent(withSchema(cents)))).rejects.toThrow('context.cents');
  });
});

describe('the input of a running promise', () => {
  // biome-ignore lint/suspicious/noExplicitAny: each case reads other fields
  type Input = (args: { context: any; event: any }) => unknown;

  async function inputAfter(input: Input, context: Convert) {
    const inputs: unknown[] = [];
    const charge = fromPromise((args) => new Promise(() => inputs.push(args.input)));
    const states = { open: { on: { PAY: 'paying' } }, paying: { invoke: { src: 'charge', input } } };
    const machine = holding({ sum: 5, items: [{ id: 1 }] }, { initial: 'open', states }, { actors: { charge } });
    const { actor, deploy, codes } = await stored(machine);
    await actor.dispatch({ type: 'PAY', card: { id: 7 }, parts: [2] });
    return deploy([{ context }]).then(
      () => codes().find((code) => code !== 'CONTEXT_DROPPED') ?? inputs[1],
      ({ message }) => /an input from the old context/.test(message) && 'refused',
    );
  }
  const items = [{ id: 1 }];
  const cents = (old: { sum: number }) => ({ ...old, sum: 100 * old.sum });
  const adds: Convert = (old) => ({ ...old, currency: 'EUR' });

  it.each<[string, Input, Convert, unknown]>([
    ['gets a field that the context gains', ({ context }) => context, adds, { sum: 5, items, currency: 'EUR' }],
    [
      'gets that field beside a value of its event',
      ({ context, event }) => ({ ...context, card: event.card.id }),
      adds,
      { sum: 5, items, currency: 'EUR', card: 7 },
    ],
    [
      'gets a field that items gain',
      ({ context }) => ({ order: context }),
      (old) => ({ ...old, items: old.items.map(adds) }),
      { order: { sum: 5, items: [{ id: 1, currency: 'EUR' }] } },
    ],
    [
      'is logged if it needs its real event',
      ({ event }) => event.card.id === 7 || throws(),
      cents,
      'MIGRATION_INVALID',
    ],
    ['is refused after a rename', ({ context }) => context, ({ sum, items }) => ({ total: sum, items }), 'refused'],
    ['is refused after an addition and a change', ({ context }) => context, (old) => adds(cents(old)), 'refused'],
    ['stays if only its event has the name of a converted field', ({ event: sum }) => sum.card.id, cents, 7],
    ['is refused if it reads a converted field', (args) => args.event.card.id + args.context.sum, cents, 'refused'],
    [
      'is refused if it reads a converted field after an assertion',
      ({ context, event }) => {
        assertEvent(event, 'PAY');
        return context.sum;
      },
      cents,
      'refused',
    ],
    [
      'is refused if a callback reads a converted field',
      ({ context, event }) => event.parts.map((part: number) => part * context.sum),
      cents,
      'refused',
    ],
  ])('%s', async (_, input, context, expected) => {
    expect(await inputAfter(input, context)).toEqual(expected);
  });
});
