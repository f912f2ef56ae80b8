/** @module-tag slow */

import { createMemoryStorage, createSystem } from '@synod/runtime';
import { storedMachine } from '@synod/stored';
import * as v from 'valibot';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, raise, setup } from 'xstate';
import { type Entities, entities } from '../src/index.ts';
import { serveEntities } from '../src/web/server/index.ts';

/** Stores an actor of `before` that has taken `TAG`, and returns its context after an event in `after`. */
type Upgrade = (
  before: AnyStateMachine,
  after: AnyStateMachine,
  versions?: object,
  input?: Record<string, unknown>,
  /** The input of an entity that `after` creates. */
  other?: Record<string, unknown>,
) => Promise<unknown>;

const NOTE = { owner: 'ann', hidden: true, author: { name: 'Ann' } };
const OTHER = { owner: 'bob', coupon: 'X', author: {} };

function systems() {
  const storage = createMemoryStorage();
  return async () => {
    const system = await createSystem({ node: 'a', storage, log() {} });
    onTestFinished(() => system.shutdown());
    return system;
  };
}

const asEntity: Upgrade = async (before, machine, versions, input = NOTE, other = OTHER) => {
  const start = systems();
  const system = await start();
  const old = await entities({ system, name: 'note', machine: before, shards: 1 });
  await old.get('1').create(input);
  await old.get('1').send({ type: 'TAG' });
  await system.shutdown();
  const notes = await entities({ system: await start(), name: 'note', machine, ...versions });
  const { error } = (await notes.get('1').getSnapshot()) ?? {};
  if (error) throw new Error(error);
  await notes.get('2').create(other);
  return (await notes.get('1').send({ type: 'READ' })).context;
};

const asPersisted: Upgrade = async (before, machine, versions, input = NOTE) => {
  const start = systems();
  const system = await start();
  await (await system.spawn('note', before, { persist: true, input })).dispatch({ type: 'TAG' });
  await system.shutdown();
  return (await (await start()).spawn('note', machine, { persist: true, ...versions })).getSnapshot().context;
};

const asRow: Upgrade = async (before, machine, versions, input = NOTE) => {
  let row: string | undefined;
  const rows = {
    onError() {},
    load: () => row && JSON.parse(row),
    save(_: unknown, { snapshot }: { snapshot: object }, revision: unknown) {
      row = JSON.stringify({ snapshot, revision: Number(revision ?? 0) + 1 });
      return true;
    },
  };
  const old = storedMachine({ machine: before, ...rows });
  await old.create('1', input);
  await old.send('1', { type: 'TAG' });
  return (await storedMachine({ machine, ...rows, ...versions }).send('1', { type: 'READ' })).snapshot.context;
};

type Given = { input: Record<string, never> };

const note = (context: object, TAG: object = {}): AnyStateMachine =>
  createMachine({ id: 'note', context, on: { TAG, READ: {} } } as never) as never;
const to2 = (migration: object) => ({ version: 2, migrate: { 1: migration } });

describe.each([
  ['an entity', asEntity],
  ['a persisted actor', asPersisted],
  ['a row', asRow],
])('%s', (_, upgrade) => {
  const hidden = note({ owner: 'ann', hidden: true });
  const renamed = note({ owner: '', isPrivate: false });
  const RENAMED = '"hidden" has gone, and "isPrivate" has appeared';

  test.each([
    ['no version', {}],
    ['an empty migration', to2({})],
    ['a migration that loses the field', to2({ context: ({ owner }: { owner: string }) => ({ owner }) })],
  ])('with a renamed field and %s waits', async (_, versions) => {
    await expect(upgrade(hidden, renamed, versions)).rejects.toThrow(RENAMED);
  });

  test('waits if a function as context renames a field, before any creation', async () => {
    const before = note(({ input }: Given) => ({ name: Object(input.author).name, hidden: input.hidden }));
    const after = note(({ input }: Given) => ({ name: Object(input.author).name, isPrivate: input.isPrivate }));
    await expect(upgrade(before, after)).rejects.toThrow(RENAMED);
  });

  describe('whose function as context needs a real input', () => {
    const PLANS: Record<string, { quota: number }> = { pro: { quota: 9 } };
    const UNKEPT = { password: 'Secret-123456', card: { id: '0b2f6c1e-5a7d-4c3b-9e8f-1a2b3c4d5e6f', limit: 5 } };
    const flags = { hidden: true, isPrivate: true };
    const INPUT = { owner: 'ann', plan: 'pro', url: 'http://localhost/', meta: {}, ...flags, ...UNKEPT };
    const quotaOf = (input: Given['input']) => Object(PLANS)[`${input.plan}`].quota;
    const schemasWith = (properties: object) => ({
      input: {
        '~standard': { validate: (value: unknown) => ({ value }), jsonSchema: { input: () => ({ properties }) } },
      },
    });
    const parsed = (field: string, input: unknown) =>
      v.parse(v.object({ owner: v.string(), [field]: v.boolean() }), input);
    const signedUp = (field: string, input: unknown) => {
      const password = v.pipe(v.string(), v.minLength(12), v.regex(/\d/), v.regex(/[A-Z]/));
      const user = v.parse(v.object({ owner: v.string(), password, [field]: v.boolean() }), input);
      return { ...user, password: String(user.password).length };
    };
    const paid = (field: string, input: unknown) => {
      const card = v.object({ id: v.pipe(v.string(), v.uuid()), limit: v.number() });
      const { card: _, ...order } = v.parse(v.object({ card, [field]: v.boolean() }), input);
      return order;
    };
    const checked = (field: string, { password, [field]: flag }: Given['input']) => {
      if (!/^(?=.*[A-Z])(?=.*\d).{12,}$/.test(`${password}`)) throw new Error('weak password');
      return { [field]: flag };
    };

    test.each<[string, (field: string, input: Given['input']) => object]>([
      ['a table', (field, input) => ({ plan: input.plan, quota: quotaOf(input), [field]: input[field] })],
      ['a table by another name', (field, input) => ({ tier: input.plan, quota: quotaOf(input), [field]: false })],
      ['a URL', (field, input) => ({ url: new URL(`${input.url}`).href, [field]: input[field] })],
      ['a part of a URL', (field, input) => ({ host: new URL(`${input.url}`).host, [field]: input[field] })],
      ['a clone', (field, input) => ({ copy: structuredClone(input.meta), [field]: input[field] })],
      [
        'a spread',
        (field, input) => ({ plan: input.plan, quota: quotaOf(input), [field]: true, ...Object(input.meta) }),
      ],
      ['a clone of the input', (field, input) => ({ owner: structuredClone(input).owner, [field]: true })],
      ['a schema', parsed],
      ['a schema with a password that it does not keep', signedUp],
      ['a schema with nested fields that it does not keep', paid],
      ['its own check of a password', checked],
      [
        'several schemas',
        (field, input) => ({
          ...paid(field, input),
          size: v.parse(v.pipe(v.string(), v.minLength(12)), input.password).length,
        }),
      ],
    ])('waits for a renaming beside %s, until a migration sets the field', async (_, contextOf) => {
      const before = note(({ input }: Given) => contextOf('hidden', input));
      const after = note(({ input }: Given) => contextOf('isPrivate', input));
      await expect(upgrade(before, after, {}, INPUT, INPUT)).rejects.toThrow(RENAMED);
      const context = ({ hidden, ...rest }: typeof NOTE) => ({ ...rest, isPrivate: hidden });
      expect(await upgrade(before, after, to2({ context }), INPUT, INPUT)).toHaveProperty('isPrivate');
    });

    describe('and parses a nested object', () => {
      const theme = v.picklist(['dark', 'light']);
      const parsing = (schema: v.GenericSchema, TAG?: object) =>
        note(({ input }: Given) => ({ owner: input.owner, settings: v.parse(schema, input.settings) }), TAG);
      const having = (fields: v.ObjectEntries, TAG?: object) => parsing(v.object({ theme, ...fields }), TAG);
      const settings = { theme: 'dark', hidden: true, isPrivate: true };
      const input = { owner: 'ann', settings };
      const tip = v.optional(v.number(), 0);

      test.each([v.boolean(), v.optional(v.boolean(), false)])('waits for a renaming in it', async (flag) => {
        const before = having({ hidden: flag });
        const after = having({ isPrivate: flag });
        await expect(upgrade(before, after, {}, input, input)).rejects.toThrow(
          '"settings.hidden" has gone, and "settings.isPrivate" has appeared',
        );
        const context = (old: typeof input) => ({
          ...old,
          settings: { theme: 'dark', isPrivate: old.settings.hidden },
        });
        expect(await upgrade(before, after, to2({ context }), input, input)).toHaveProperty('settings.isPrivate', true);
      });

      test.each([
        ['become optional', having({ hidden: v.optional(v.boolean()), tip })],
        ['moved into a rest', parsing(v.looseObject({ theme, tip }))],
        ['moved into a record', parsing(v.record(v.string(), v.unknown()))],
      ])('goes on if a field in it has %s', async (_, after) => {
        const context = await upgrade(having({ hidden: v.boolean() }), after, {}, input, input);
        expect(context).toHaveProperty('settings.hidden', true);
      });

      test('goes on without an optional field that a step has added, beside a new one', async () => {
        const TAG = { actions: assign({ settings: { theme: 'dark', tag: 'red' } }) };
        const before = having({ tag: v.optional(v.string()) }, TAG);
        expect(await upgrade(before, having({ tip }), {}, input, input)).toHaveProperty('settings.tag', 'red');
      });

      test("takes no key for a field that is a user's name", async () => {
        const release = () =>
          note(
            ({ input }: Given) => {
              const user = v.parse(v.string(), input.owner);
              return { createdBy: user, roles: { [user]: 'admin' } };
            },
            { actions: assign({ createdBy: 'bob' }) },
          );
        expect(await upgrade(release(), release())).toEqual({ createdBy: 'bob', roles: { ann: 'admin' } });
      });

      test('goes on if a value in it chooses its fields, whichever actor came first', async () => {
        const machine = parsing(
          v.variant('kind', [
            v.object({ kind: v.literal('card'), last4: v.string() }),
            v.object({ kind: v.literal('bank'), iban: v.string() }),
          ]),
        );
        const card = { owner: 'ann', settings: { kind: 'card', last4: '1234' } };
        const bank = { owner: 'bob', settings: { kind: 'bank', iban: 'DE00' } };
        for (const versions of [{}, { version: 2 }]) {
          expect(await upgrade(machine, machine, versions, card, bank)).toEqual(card);
          expect(await upgrade(machine, machine, versions, bank, card)).toEqual(bank);
        }
      });
    });

    test.each([
      [5_000, 10],
      [[5_000], []],
      [new Date(5_000), new Date(0)],
    ])('goes on after a step has changed %j, which chose its fields', async (amount, edited) => {
      const release = () =>
        note(
          ({ input }: Given) => {
            const { amount } = input as { amount?: object };
            return {
              amount,
              quota: quotaOf(input),
              plan: input.plan,
              ...(Number(amount) > 1_000 ? { approver: 'bo' } : { paid: 0 }),
            };
          },
          { actions: assign({ amount: edited }) },
        );
      const input = { plan: 'pro', amount };
      expect(await upgrade(release(), release(), {}, input, input)).toMatchObject({ amount: edited, approver: 'bo' });
    });

    test('goes on if the enum of a value that chose its fields gains another', async () => {
      const release = (...kinds: string[]): AnyStateMachine =>
        setup({ schemas: schemasWith({ kind: { enum: kinds } }) }).createMachine({
          context: ({ input }: Given) => ({ [v.parse(v.picklist(kinds), input.kind)]: 1 }),
        } as never) as never;
      const card = { kind: 'card' };
      expect(await upgrade(release('card'), release('bank', 'card'), {}, card, card)).toEqual({ card: 1 });
    });

    test('waits for a renaming if only the JSON Schema of its input knows a key of the table', async () => {
      const schemas = schemasWith({ plan: { enum: ['pro'] } });
      const machineWith = (field: string): AnyStateMachine =>
        setup({ schemas }).createMachine({
          context: ({ input }: Given) => ({ quota: quotaOf(input), [field]: input[field] }),
        } as never) as never;
      await expect(upgrade(machineWith('hidden'), machineWith('isPrivate'), {}, INPUT, INPUT)).rejects.toThrow(RENAMED);
    });

    test('goes on if its fields depend on the input, whichever actor came first', async () => {
      const machine = note(({ input }: Given) => {
        if (input.kind === 'card') return { kind: input.kind, last4: '1234' };
        if (input.kind === 'bank') return { kind: input.kind, iban: 'DE00' };
        throw new Error('unknown kind');
      });
      const card = { kind: 'card' };
      const bank = { kind: 'bank' };
      expect(await upgrade(machine, machine, {}, card, bank)).toEqual({ ...card, last4: '1234' });
      expect(await upgrade(machine, machine, { version: 2 }, bank, card)).toEqual({ ...bank, iban: 'DE00' });
    });

    test.each([{}, { version: 2 }])('goes on if an input that it does not keep chose its fields: %j', async (to) => {
      const method = v.variant('kind', [
        v.object({ kind: v.literal('card'), last4: v.string() }),
        v.object({ kind: v.literal('bank'), iban: v.string() }),
      ]);
      const release = () =>
        note(({ input }: Given) => {
          const { kind: _, ...rest } = v.parse(method, input);
          return rest;
        });
      const card = { kind: 'card', last4: '1234' };
      expect(await upgrade(release(), release(), to, card, { kind: 'bank', iban: 'DE00' })).toEqual({ last4: '1234' });
    });

    test('goes on beside a password if others give other optional fields, and a field is new', async () => {
      const release = (more: v.ObjectEntries) =>
        note(({ input }: Given) => {
          const optional = { nick: v.optional(v.string()), phone: v.optional(v.string()) };
          const password = v.pipe(v.string(), v.minLength(12));
          const { password: _, ...user } = v.parse(v.object({ password, ...optional, ...more }), input);
          return user;
        });
      const [ann, bob] = [{ nick: 'ann' }, { phone: '1', age: 30 }].map((own) => ({ ...UNKEPT, ...own }));
      expect(await upgrade(release({}), release({ age: v.number() }), { version: 2 }, ann, bob)).toEqual({
        nick: 'ann',
      });
    });

    test('goes on after a step has changed the value that chose its fields', async () => {
      const release = () =>
        note(
          ({ input }: Given) => {
            const plan = v.parse(v.picklist(['free', 'pro']), input.plan);
            return plan === 'pro' ? { plan, seats: 1 } : { plan, trialDays: 30 };
          },
          { actions: assign({ plan: 'free' }) },
        );
      const pro = { plan: 'pro' };
      for (const versions of [{}, { version: 2 }])
        expect(await upgrade(release(), release(), versions, pro, pro)).toEqual({ plan: 'free', seats: 1 });
    });

    test('goes on if a spread now copies a field', async () => {
      const before = note(({ input }: Given) => ({ plan: input.plan, owner: input.owner, quota: quotaOf(input) }));
      const after = note(({ input }: Given) => ({ ...input, quota: quotaOf(input), tip: input.tip }));
      expect(await upgrade(before, after, {}, INPUT, INPUT)).toEqual({ plan: 'pro', owner: 'ann', quota: 9 });
    });

    test('keeps its context from a function that changes its input', async () => {
      const machine = note(({ input }: Given) => {
        Object(input.tags).push('new');
        return { tags: input.tags, plan: input.plan, quota: quotaOf(input) };
      });
      const input = () => ({ plan: 'pro', tags: [] });
      expect(await upgrade(machine, machine, {}, input(), input())).toMatchObject({ tags: ['new'] });
    });
  });

  const card = ({ last4 }: Given['input']) => ({ kind: 'card', last4 });
  const wallet = ({ walletId }: Given['input']) => ({ kind: 'wallet', walletId });
  const either = (input: Given['input']) => (input.kind === 'card' ? card(input) : wallet(input));
  type Maker = (input: Given['input']) => object;

  test.each<[string, Maker, Maker]>([
    ['a further case', card, either],
    ['a further nested case', (input) => ({ method: card(input) }), (input) => ({ method: either(input) })],
    ['an early return', card, (input) => (input.walletId ? wallet(input) : card(input))],
    ['a result of an error', card, (input) => (v.is(v.string(), input.last4) ? card(input) : { error: 'invalid' })],
  ])('goes on if its function as context gains %s', async (_, ...makers) => {
    const [before, after] = makers.map((make) => note(({ input }: Given) => make(input)));
    const input = { kind: 'card', last4: '1234' };
    expect(await upgrade(before as never, after as never, {}, input, input)).toEqual(makers[0](input as never));
  });

  test('goes on if a key of its initial context comes from the clock', async () => {
    let days = 0;
    const now = Date.now;
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + days * 86_400_000);
    onTestFinished(() => clock.mockRestore());
    const spent = () => ({ spent: { [`day${Math.floor(Date.now() / 86_400_000)}`]: 0 } });
    const before = note(() => spent(), { actions: () => void days++ });
    const after = note(() => spent());
    expect(await upgrade(before, after)).toHaveProperty('spent');
  });

  test('takes no time of Temporal for a constant', async () => {
    const before = note(() => ({ owner: 'ann' }));
    const after = note(() => ({ owner: 'ann', year: Temporal.Now.plainDateISO().year, tip: 0 }));
    expect(await upgrade(before, after)).toEqual({ owner: 'ann', tip: 0 });
  });

  describe('whose migration loses a field that the machine still has', () => {
    const machine = note(({ input }: Given) => ({ owner: input.owner, hidden: input.hidden, look: { dark: true } }));
    type Note = { owner: string; hidden: boolean; look: object };

    test.each([
      ['hidden', ({ owner, look }: Note) => ({ owner, look })],
      ['hidden', ({ hidden, ...rest }: Note) => ({ ...rest, hiden: hidden })],
      ['look.dark', (old: Note) => ({ ...old, look: { font: 'serif' } })],
    ])('waits for %s, unless drops names it', async (field, context) => {
      await expect(upgrade(machine, machine, to2({ context }))).rejects.toThrow(`drops ${field};`);
      expect(await upgrade(machine, machine, to2({ context, drops: [field] }))).not.toHaveProperty(field);
    });

    test.each([({ hidden: _, ...rest }: Note) => rest, (old: Note) => ({ ...old, hidden: undefined })])(
      'goes on if the migration names the field',
      async (context) => {
        expect(await upgrade(machine, machine, to2({ context }))).toEqual({ owner: 'ann', look: { dark: true } });
      },
    );
  });

  test('waits if the entry of its version is missing before an empty one', async () => {
    await expect(upgrade(hidden, hidden, { version: 3, migrate: { 2: {} } })).rejects.toThrow('no entry for version 1');
  });

  describe('whose context spreads an input with a schema', () => {
    const flag = v.optional(v.boolean(), false);
    const taking = (fields: v.ObjectEntries, defaults = {}): AnyStateMachine => {
      const schema = v.object({ owner: v.string(), ...fields });
      return setup({ schemas: { input: schema, context: schema } }).createMachine({
        context: ({ input }: Given) => ({ ...defaults, ...input }),
        on: { TAG: { actions: assign({ tag: 'own' }) }, READ: {} },
      } as never) as never;
    };

    test.each([{}, { version: 2 }])('waits for a renamed field with %j', async (versions) => {
      await expect(upgrade(taking({ hidden: flag }), taking({ isPrivate: flag }), versions)).rejects.toThrow(RENAMED);
    });

    test.each<[string, (given: Given) => object]>([
      ['is its input', ({ input }) => input],
      ['has an object of its input', ({ input }) => ({ author: input.author })],
    ])('waits for a renaming in the schema if the context %s', async (_, context) => {
      const release = (field: string): AnyStateMachine =>
        setup({ schemas: { input: v.object({ author: v.object({ [field]: flag }) }) } }).createMachine({
          context,
        } as never) as never;
      await expect(upgrade(release('hidden'), release('isPrivate'))).rejects.toThrow('"author.hidden" has gone');
    });

    test.each([
      ['no schema', undefined],
      [
        'a union',
        v.variant(
          'owner',
          ['ann', 'bob'].map((owner) => v.object({ owner: v.literal(owner), hidden: flag })),
        ),
      ],
    ])('goes on with %s, and a further initial field', async (_, input) => {
      const context = ({ input }: Given) => ({ ...input, tags: [], seen: input.seen });
      const after = setup({ schemas: { input } }).createMachine({ context, on: { READ: {} } } as never);
      expect(await upgrade(taking({ hidden: flag }), after as never)).toMatchObject({ hidden: true, tags: [] });
    });

    test('goes on if a transform gives a renamed field its old name', async () => {
      const input = v.pipe(
        v.object({ owner: v.string(), isPrivate: flag }),
        v.transform(({ owner, isPrivate }) => ({ owner, hidden: isPrivate })),
      );
      const context = ({ input }: Given) => ({ ...input });
      const after = setup({ schemas: { input } }).createMachine({ context, on: { READ: {} } } as never);
      expect(await upgrade(taking({ hidden: flag }), after as never)).toEqual({
        owner: 'ann',
        hidden: true,
        tag: 'own',
      });
    });

    test('goes on after a migration, and with a further or a removed field', async () => {
      const contextIn = (fields: v.ObjectEntries, versions: object = { version: 2 }, defaults = {}) =>
        upgrade(taking({ hidden: flag }), taking(fields, defaults), versions);
      const context = ({ hidden, ...rest }: { hidden: boolean }) => ({ ...rest, isPrivate: hidden });
      expect(await contextIn({ isPrivate: flag }, to2({ context }))).toMatchObject({ isPrivate: true });
      expect(await contextIn({ hidden: flag, isPinned: flag })).toMatchObject({ hidden: true, isPinned: false });
      expect(await contextIn({ hidden: flag, tip: v.optional(v.number()) }, {}, { tip: 0 })).toMatchObject({ tip: 0 });
      expect(await contextIn({})).toMatchObject({ owner: 'ann', tag: 'own' });
    });
  });

  describe('whose input gains a field with a default', () => {
    const owned = ({ input }: Given) => ({ owner: input.owner });
    const spread = ({ input }: Given) => ({ ...input });
    const making = (context: (given: Given) => object, fields?: v.ObjectEntries): AnyStateMachine =>
      setup({ schemas: { input: fields && v.object({ owner: v.string(), ...fields }) } }).createMachine({
        context,
        on: { TAG: {}, READ: {} },
      } as never) as never;
    const adding = (more: (input: Given['input']) => object, fields?: v.ObjectEntries) =>
      upgrade(
        making(owned),
        making((given) => ({ ...owned(given), ...more(given.input) }), fields),
      );

    test('gets the default of the schema', async () => {
      const tip = v.optional(v.number(), 5);
      expect(await upgrade(making(spread, {}), making(spread, { tip }))).toEqual({ owner: 'ann', tip: 5 });
      expect(await adding((input) => ({ tip: input.tip }), { tip })).toEqual({ owner: 'ann', tip: 5 });
    });

    test('gets a nested default of the schema, and waits if a nested field is renamed', async () => {
      const withAuthor = (fields: v.ObjectEntries) => making(spread, { author: v.object(fields) });
      const name = v.optional(v.pipe(v.string(), v.minLength(1)));
      const rank = v.optional(v.number(), 3);
      const context = await upgrade(withAuthor({ name }), withAuthor({ name, rank }));
      expect(context).toEqual({ owner: 'ann', author: { name: 'Ann', rank: 3 } });
      const renaming = upgrade(withAuthor({ name }), withAuthor({ alias: name }));
      await expect(renaming).rejects.toThrow('"author.name" has gone, and "author.alias" has appeared');
    });

    test('gets the default of the function', async () => {
      expect(await adding(({ tip = 5 }) => ({ tip }))).toEqual({ owner: 'ann', tip: 5 });
      const billing = (bill: (input: Given['input']) => object) => making(({ input }) => ({ bill: bill(input) }));
      const after = billing((input) => ({ tags: input.tags ?? [] }));
      expect(
        await upgrade(
          billing(() => ({})),
          after,
        ),
      ).toMatchObject({ bill: { tags: [] } });
    });

    test.each<[string, (input: Given['input']) => object, v.ObjectEntries?]>([
      ['is required', ({ coupon }) => ({ coupon: `${coupon}` })],
      ['has none', ({ coupon }) => ({ coupon })],
      ['comes from another field', (input) => ({ coupon: input.coupon ?? Number(input.amount) * 2 })],
      ['is the time', (input) => ({ coupon: input.coupon ?? Date.now() })],
      ['is random', ({ coupon }) => ({ coupon }), { coupon: v.optional(v.string(), () => crypto.randomUUID()) }],
    ])('gets none that %s', async (_, more, fields) => {
      expect(await adding(more, fields)).toStrictEqual({ owner: 'ann' });
    });
  });

  const nested = (settings: object | null, rest = {}) => note({ owner: 'ann', settings, ...rest });

  test('waits if a nested field is renamed or moved, until a migration sets the new one', async () => {
    const before = nested({ hidden: true });
    const after = nested({ isPrivate: false });
    await expect(upgrade(before, after)).rejects.toThrow('"settings.hidden" has gone, and "settings.isPrivate" has');
    await expect(upgrade(before, nested({}, { isPrivate: false }))).rejects.toThrow('"settings.hidden" has gone');
    const context = (old: Given['input']) => ({ ...old, settings: { isPrivate: Object(old.settings).hidden } });
    expect(await upgrade(before, after, to2({ context }))).toMatchObject({ settings: { isPrivate: true } });
  });

  test('goes on if only the data in an initial object changes', async () => {
    expect(await upgrade(nested({ '2027-01-04': 1 }), nested({ '2027-01-05': 1 }))).toBeDefined();
    expect(await upgrade(nested({ hidden: true }), nested(null, { tip: 0 }))).toMatchObject({ tip: 0 });
    let ids = 0;
    const withIds = (release: string) => note(() => ({ items: { [`${release}${ids++}`]: 1 } }));
    expect(JSON.stringify(await upgrade(withIds('old'), withIds('new')))).toMatch(/^{"items":{"old\d":1}}$/);
  });

  const gaining = (more: (input: Given['input']) => object) =>
    note(({ input }: Given) => ({ owner: input.owner, ...more(input) }));

  test('gets the constants that a function as context has gained', async () => {
    const constants = { tip: 0, currency: 'EUR', retries: 3, notifies: true, stats: { likes: [] } };
    const before = gaining((input) => ({ name: Object(input.author).name.trim() }));
    const after = gaining((input) => ({ name: Object(input.author).name?.trim(), ...constants }));
    expect(await upgrade(before, after)).toEqual({ owner: 'ann', name: 'Ann', ...constants });
    const spread = (more: object) => note(({ input }: Given) => ({ ...input, ...more }));
    expect(await upgrade(spread({}), spread({ fee: 0 }))).toEqual({ ...NOTE, fee: 0 });
  });

  test.each<[string, (input: Given['input']) => object]>([
    ['a text', (input) => ({ isPublic: input.visibility !== 'private' })],
    ['a large number', (input) => ({ needsApproval: Number(input.amount) > 1_000 })],
    ['a nested text', (input) => ({ limit: Object(input.author).name === 'Ann' ? 100 : 1 })],
    ['a text for a default', (input) => ({ tip: input.tip ?? (input.visibility === 'private' ? 0 : 5) })],
  ])('makes up no value for a new field that compares %s of the input', async (_, more) => {
    const input = { ...NOTE, visibility: 'private', amount: 5_000 };
    const before = gaining(() => ({}));
    expect(await upgrade(before, gaining(more), {}, input)).toStrictEqual({ owner: 'ann' });
  });

  test('makes up no value for a new field that depends on its own id', async () => {
    const after = note(({ input, self }: Given & { self: { id: string } }) => ({
      owner: input.owner,
      key: `pay-${self.id}`,
      tip: 0,
    }));
    expect(
      await upgrade(
        gaining(() => ({})),
        after,
      ),
    ).toStrictEqual({ owner: 'ann', tip: 0 });
  });

  test('gets no default for a field of the input that its former machine has read', async () => {
    const total = (input: Given['input']) => ({ total: 9 * (input.count ?? 1) });
    const after = gaining((input) => ({ ...total(input), count: input.count ?? 1, tip: input.tip ?? 0 }));
    expect(await upgrade(gaining(total), after, {}, { ...NOTE, count: 5 })).toEqual({
      owner: 'ann',
      total: 45,
      tip: 0,
    });
  });

  test('goes on if a spread now copies a field, but not if the default beside a spread is renamed', async () => {
    const spread = (defaults: object) => note(({ input }: Given) => ({ ...defaults, ...input }));
    expect(
      await upgrade(
        gaining(() => ({})),
        spread({ tip: 0 }),
      ),
    ).toEqual({ owner: 'ann', tip: 0 });
    await expect(upgrade(spread({ hidden: false }), spread({ isPrivate: false }))).rejects.toThrow(RENAMED);
  });

  test('gets a new constant beside fields that use the time, chance, and a comparison that it can repeat', async () => {
    const timed = (input: Given['input']) => ({ id: Math.random(), until: Date.now() + Number(input.days) });
    const compared = (input: Given['input']) => ({ isAnn: input.owner === 'ann' });
    for (const old of [timed, compared]) {
      const after = gaining((input) => ({ ...old(input), tip: 5 }));
      expect(await upgrade(gaining(old), after, {}, { ...NOTE, days: 1 })).toMatchObject({ tip: 5 });
    }
  });

  test('goes on without a new field that depends on the input, the time or chance', async () => {
    const after = gaining((input) => ({
      coupon: input.code ?? 'none',
      isPublic: input.hidden !== true,
      isOpen: input.owner !== 'ann',
      tags: [...(input.tags ?? [])],
      ...(input.gift ? { wrap: 'red' } : {}),
      year: new Date().getFullYear(),
      isInTrial: Math.random() < 0.5,
    }));
    const before = gaining(() => ({}));
    expect(await upgrade(before, after)).toEqual({ owner: 'ann' });
  });

  test.each([
    ['an object', (context: object) => context],
    ['a function', (context: object) => () => context],
  ])('gets a new nested field of %s, but none that a step has deleted', async (_, given) => {
    const TAG = { actions: assign({ price: { tax: 2 }, stock: { milk: 1 }, share: null }) };
    const before = note(given({ price: { tax: 1, rebate: 1 }, stock: { tea: 1 }, share: {} }), TAG);
    const after = note(given({ price: { tax: 1, rebate: 1, fee: 0 }, stock: { tea: 1, 7: 1 }, share: { to: [] } }));
    expect(await upgrade(before, after)).toEqual({ price: { tax: 2, fee: 0 }, stock: { milk: 1 }, share: null });
  });

  test('waits if a running child machine renames a field', async () => {
    const parent = (child: AnyStateMachine) =>
      createMachine({ id: 'note', invoke: { id: 'page', src: 'child' } }, { actors: { child } });
    await expect(upgrade(parent(hidden), parent(renamed))).rejects.toThrow(`in "child", the context field ${RENAMED}`);
  });

  test('goes on once a migration sets the new field, or names the old one in drops', async () => {
    const context = ({ hidden, ...rest }: typeof NOTE) => ({ ...rest, isPrivate: hidden });
    expect(await upgrade(hidden, renamed, to2({ context }))).toEqual({ owner: 'ann', isPrivate: true });
    const unrelated = { context: ({ owner }: typeof NOTE) => ({ owner }), drops: ['hidden'] };
    expect(await upgrade(hidden, renamed, to2(unrelated))).toEqual({ owner: 'ann', isPrivate: false });
  });

  test('goes on if a migration replaces one field, and another is new', async () => {
    const context = ({ hidden, ...rest }: typeof NOTE) => ({ ...rest, isPrivate: hidden });
    const after = note({ owner: '', isPrivate: false, tip: 0 });
    expect(await upgrade(hidden, after, to2({ context }))).toEqual({ owner: 'ann', isPrivate: true, tip: 0 });
  });

  test('waits if a migration forgets one of two renamed fields, or misspells it', async () => {
    const after = note({ author: '', isPrivate: false, tip: 0 });
    const forgetting = { context: ({ owner }: typeof NOTE) => ({ author: owner, tip: 0 }), drops: ['owner'] };
    await expect(upgrade(hidden, after, to2(forgetting))).rejects.toThrow(RENAMED);
    const misspelling = { context: ({ hiden, ...rest }: Given['input']) => ({ ...rest, isPrivate: hiden }) };
    await expect(upgrade(hidden, renamed, to2(misspelling))).rejects.toThrow(RENAMED);
  });

  test('goes on if drops names the object that had the field, and another is new', async () => {
    const context = ({ settings, ...rest }: Given['input']) => ({ ...rest, isPrivate: Object(settings).hidden });
    const after = note({ owner: '', isPrivate: false, tip: 0 });
    const migrated = await upgrade(nested({ hidden: true }), after, to2({ context, drops: ['settings'] }));
    expect(migrated).toEqual({ owner: 'ann', isPrivate: true, tip: 0 });
  });

  test('goes on if a field is only added or only removed', async () => {
    expect(await upgrade(hidden, note({ owner: '', hidden: false, tip: 0 }))).toMatchObject({ hidden: true, tip: 0 });
    expect(await upgrade(hidden, note({ owner: '' }))).toMatchObject({ owner: 'ann' });
  });

  test('goes on with an optional field that a step has added, beside a new one', async () => {
    const before = note({ owner: 'ann' }, { actions: assign({ tag: 'red' }) });
    expect(await upgrade(before, note({ owner: '', tip: 0 }))).toEqual({ owner: 'ann', tag: 'red', tip: 0 });
  });

  test.each<[string, (given: Given) => object]>([
    ['spreads its input', ({ input }) => ({ ...input })],
    ['chooses fields by its input', ({ input }) => (input.owner === 'ann' ? { a: 1 } : { b: 1 })],
    ['reads its input until that runs out', ({ input }) => ({ depth: depthOf(input) })],
    ['refuses other inputs', ({ input }) => (typeof input.owner === 'string' ? input : JSON.parse('{'))],
  ])('goes on under an unchanged function that %s', async (_, context) => {
    const copy = (given: Given) => context(given);
    expect(await upgrade(note(context), note(copy))).toEqual(context({ input: NOTE as never }));
  });

  const reminding = (handled: string) =>
    createMachine({ id: 'note', entry: raise({ type: 'REMIND' }, { delay: 86_400_000 }), on: { [handled]: {} } });

  test('whose delayed event has lost its handler waits for a migration', async () => {
    const before = reminding('REMIND');
    const after = reminding('NOTIFY');
    await expect(upgrade(before, after)).rejects.toThrow('no transition takes its delayed event REMIND');
    for (const REMIND of [() => ({ type: 'NOTIFY' }), (old: object) => old])
      expect(await upgrade(before, after, to2({ events: { REMIND } }))).toEqual({});
  });

  test('whose delayed event never had a handler goes on', async () => {
    expect(await upgrade(reminding('OTHER'), reminding('OTHER'))).toEqual({});
  });
});

const dated = (at: Date) => ({ at: new Date(at).toISOString() });
const strictlyDated = (at: Date) => ({ at: new Date(Date.prototype.getTime.call(at)) });

test.each([dated, strictlyDated].flatMap((more) => [{}, { version: 2 }, to2({})].map((each) => [each, more] as const)))(
  'a view never gets the context of a renamed field, with %j and %o',
  async (versions, more) => {
    const machineWith = (field: string) =>
      note(({ input }: Given) => ({ ...more(input.at as never), [field]: input[field] }));
    const start = systems();
    const system = await start();
    const old = await entities({ system, name: 'note', machine: machineWith('hidden'), shards: 1 });
    await old.get('1').create({ at: new Date(0), hidden: true });
    await system.shutdown();
    const notes = await entities({
      system: await start(),
      name: 'note',
      machine: machineWith('isPrivate'),
      ...versions,
    });
    const view = vi.fn(() => 'diary');
    const api = serveEntities(notes, { caller: () => ({ id: 'eve' }), view, lists: { all: () => ({}) } });
    const get = (path: string) => api(new Request(`http://localhost/notes/${path}`));
    expect((await get('1')).status).toBe(409);
    await expect(notes.get('1').send({ type: 'READ' })).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    expect((await get('1')).status).toBe(409);
    expect((await get('-?list=all')).status).toBe(500);
    expect(view).not.toHaveBeenCalled();
  },
);

test.each([
  ['atomic', {}],
  ['final', {}],
  ['final', { version: 2 }],
] as const)('a view never gets the old name of a state that is %s, with %j', async (type, versions) => {
  const machineIn = (state: string) => createMachine({ id: 'note', initial: state, states: { [state]: { type } } });
  const start = systems();
  const system = await start();
  await (await entities({ system, name: 'note', machine: machineIn('hidden'), shards: 1 })).get('1').create();
  await system.shutdown();
  const notes = await entities({ system: await start(), name: 'note', machine: machineIn('private'), ...versions });
  const api = serveEntities(notes, { caller: () => ({ id: 'eve' }), view: ({ value }) => value !== 'private' });
  expect((await api(new Request('http://localhost/notes/1'))).status).toBe(409);
  if (type === 'final') return;
  await expect(notes.get('1').send({ type: 'READ' })).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
  expect((await api(new Request('http://localhost/notes/1'))).status).toBe(409);
});

test.each(['atomic', 'final'])('a removed field is forgotten after migrateAll, in a state that is %s', async (type) => {
  const start = systems();
  async function release(context: object, work: (notes: Entities<AnyStateMachine>) => Promise<unknown>) {
    const system = await start();
    const machine: AnyStateMachine = createMachine({ context, initial: 'a', states: { a: { type } } } as never);
    const result = await work(await entities({ system, name: 'note', machine, shards: 1 }));
    await system.shutdown();
    return result;
  }
  await release({ a: 1, b: 2 }, (notes) => notes.get('1').create());
  expect(await release({ a: 1 }, (notes) => notes.migrateAll())).toMatchObject({ migrated: 1 });
  expect(await release({ a: 1 }, (notes) => notes.migrateAll())).toMatchObject({ migrated: 0 });
  const snapshot = await release({ a: 1, tags: [] }, (notes) => notes.get('1').getSnapshot());
  expect(snapshot).toMatchObject({ error: undefined, context: { tags: [] } });
});

function depthOf(input: { next?: object }): number {
  let depth = 0;
  for (let part: { next?: object } | undefined = input; part; part = part.next) depth++;
  return depth;
}

test('an entity goes on if its first step has changed the value that chose its fields', async () => {
  const release = (): AnyStateMachine =>
    createMachine({
      context: ({ input }: Given) => {
        const plan = v.parse(v.picklist(['free', 'pro']), input.plan);
        return plan === 'pro' ? { plan, seats: input.seats } : { plan, trialDays: 30 };
      },
      entry: assign(({ context }) => (context.seats === 0 ? { plan: 'free' } : {})),
    } as never) as never;
  const start = systems();
  const system = await start();
  const old = await entities({ system, name: 'team', machine: release(), shards: 1 });
  await old.get('paying').create({ plan: 'pro', seats: 3 });
  await old.get('empty').create({ plan: 'pro', seats: 0 });
  await system.shutdown();
  const teams = await entities({ system: await start(), name: 'team', machine: release() });
  expect((await teams.get('empty').send({ type: 'READ' })).context).toEqual({ plan: 'free', seats: 0 });
});

test('steps do not call a function as context that has refused all trial inputs', async () => {
  const context = vi.fn(({ input }: Given) => {
    if (input.code !== 'open sesame') throw new Error('wrong code');
    return { code: 0 };
  });
  const machine = note(context, { actions: assign({ code: ({ context }) => context.code + 1 }) });
  const one = (await entities({ system: await systems()(), name: 'note', machine, shards: 1 })).get('1');
  await one.create({ code: 'open sesame' });
  context.mockClear();
  await one.send({ type: 'TAG' });
  expect((await one.send({ type: 'TAG' })).context).toEqual({ code: 2 });
  expect(context).not.toHaveBeenCalled();
});
