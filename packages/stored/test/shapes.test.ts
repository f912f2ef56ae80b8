import { chartShapeOf } from '@synod/statechart/internal/host';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, sendTo, setup } from 'xstate';
import { storedMachine } from '../src/index.ts';
import { Table } from './rows.ts';

const SET = { SET: { actions: assign(({ event }) => event.fields) } };
const holding = (context: unknown, more = {}): AnyStateMachine =>
  createMachine({ id: 'm', context, on: SET, ...more } as never);

/** A shape as `synod shape` writes it. */
const shapeOf = (machine: AnyStateMachine, fields: object, defaults = {}, more = {}) =>
  ({ id: JSON.stringify([fields, defaults, more]), ...chartShapeOf(machine), fields, defaults, ...more }) as never;

const contextOf = async (rows: ReturnType<Table['open']>) => (await rows.get('1'))?.snapshot.context;

async function storedBy(machine: AnyStateMachine, options = {}, fields?: object) {
  const table = new Table();
  const rows = table.open(machine, options);
  await rows.create('1');
  if (fields) await rows.send('1', { type: 'SET', fields });
  return table;
}

describe('a function as context', () => {
  it.each([
    ['a shape', (machine: AnyStateMachine) => ({ shapes: { 1: shapeOf(machine, { number: 'number' }) } })],
    ['uncheckedShape', () => ({ uncheckedShape: true })],
  ])('is called once for each creation, with its input, under %s', async (_, optionsOf) => {
    const inputs: unknown[] = [];
    const machine = holding(({ input }: { input: object }) => ({ number: inputs.push(input), ...input }));
    const table = new Table();
    for (const id of ['1', '2']) {
      await table.open(machine, optionsOf(machine)).create(id, { id });
      await table.open(machine, optionsOf(machine)).send(id, { type: 'SET', fields: { id: Number.NaN } });
      await table.open(machine, optionsOf(machine)).get(id);
    }
    await table.open(machine, { version: 2, migrate: { 1: { context: (old) => ({ ...old, tip: 0 }) } } }).wake('1');
    expect(inputs).toEqual([{ id: '1' }, { id: '2' }]);
  });

  const made = holding(() => ({}));
  it.each([
    ['the root', made],
    ['a named child', setup({ actors: { made } }).createMachine({})],
    ['an inline child', createMachine({ invoke: { src: made } })],
  ])('needs a shape in %s', (_, machine) => {
    const { load, save } = new Table();
    expect(() => storedMachine({ machine, load, save })).toThrow(
      expect.objectContaining({ code: 'SHAPE_MISSING', message: expect.stringMatching(/"m".*npx synod shape/) }),
    );
  });
});

describe('a start', () => {
  const chart = (open: object, more = {}) => createMachine({ id: 'm', initial: 'open', states: { open, ...more } });
  const child = chart({});
  const recorded = chart({ after: { 5: {} }, on: { GO: {} }, invoke: { id: 'child', src: child } });
  const shapes = { 1: shapeOf(recorded, {}, {}, { children: { 'xstate.invoke.0.m.open': shapeOf(child, {}) } }) };
  const like = (changes: object, more = {}) => chart({ ...recorded.config.states?.open, ...changes }, more);

  it.each([
    ['the state "late" is new', like({}, { late: {} })],
    ['the state "open" has changed', like({ after: { 6: {} } })],
    ['the event "STOP" is new', like({ on: { GO: {}, STOP: {} } })],
    ['the event "GO" has gone', like({ on: {} })],
    ['the state "late" is new', like({ invoke: { id: 'child', src: chart({}, { late: {} }) } })],
  ])('refuses a chart in which %s', (text, machine) => {
    expect(() => new Table().open(machine, { shapes })).toThrow(
      expect.objectContaining({ code: 'SHAPE_OUTDATED', message: expect.stringContaining(text) }),
    );
  });

  it('refuses an object as context that has other keys', () => {
    const options = { shapes: { 1: shapeOf(holding({ total: 0 }), { total: 'number' }) } };
    expect(() => new Table().open(holding({ cents: 0 }), options)).toThrow('the context field "cents" is new');
  });

  it.each([
    [{ states: { cart: 'opne' } }, 'migrate.1.states leads to the state "opne"'],
    [{ delays: { 4: 50 } }, 'migrate.1.delays leads to the timer "50"'],
    [{ actors: { 'xstate.invoke.0.m.open': { delays: { 4: 5 } } } }, 'open.delays leads to the timer "5"'],
  ])('refuses a migration to what its version lacks: %j', (migration, text) => {
    const open = (own: object) =>
      new Table().open(like({}), { version: 2, shapes: { ...shapes, 2: shapes[1] }, migrate: { 1: own } });
    open({ states: { cart: 'open' }, delays: { 3: null, 4: 5 } });
    expect(() => open(migration)).toThrow(
      expect.objectContaining({ code: 'MIGRATION_INVALID', message: expect.stringContaining(text) }),
    );
  });

  it('takes other guards, actions and promises', async () => {
    const machine = like({ on: { GO: { guard: () => true, actions() {} } } });
    expect((await new Table().open(machine, { shapes }).create('1')).snapshot.value).toBe('open');
  });

  it.each([0, 2])('refuses a version that is not the last in shapes: %d', (offset) => {
    const options = { version: 1 + offset, shapes: { ...shapes, 2: shapes[1] } };
    expect(() => new Table().open(recorded, options)).toThrow(/synod shape --raise/);
  });
});

describe('an object as context', () => {
  it.each<[string, object, object, object]>([
    ['a new top-level field', { a: 1 }, { a: 0, b: [2] }, { a: 1, b: [2] }],
    ['a removed field', { a: 1, b: 2 }, { a: 0 }, { a: 1, b: 2 }],
    ['an object in place of null', { user: null }, { user: { name: '' } }, { user: null }],
    ['null in place of a number', { a: 1 }, { a: null }, { a: 1 }],
    ['a removed nested field', { a: { b: 1, c: 2 } }, { a: { b: 0 } }, { a: { b: 1, c: 2 } }],
  ])('takes %s', async (_, before, after, expected) => {
    expect(await contextOf((await storedBy(holding(before))).open(holding(after)))).toEqual(expected);
  });

  it('takes any value that a step has stored, while the object stays the same', async () => {
    const machine = holding({ error: '', user: { name: '', mail: '' } });
    const fields = { error: { status: 500 }, user: { name: 'ann' } };
    const table = await storedBy(machine, {}, fields);
    expect(await contextOf(table.open(machine))).toEqual(fields);
    expect(await contextOf(table.open(holding({ ...machine.config.context, tip: 0 })))).toEqual({ ...fields, tip: 0 });
  });

  const changes: [string, object, object, string, (old: Record<string, unknown>) => object][] = [
    [
      'a new nested field',
      { team: { ann: 'editor' } },
      { team: { ann: 'editor', 'bob@x.test': 'editor' } },
      'lacks the field "team.bob@x.test"',
      ({ team }) => ({ team: { ...Object(team), 'bob@x.test': 'none' } }),
    ],
    [
      'a changed type',
      { total: 5 },
      { total: '' },
      'has the type number in "total", and needs string',
      ({ total }) => ({ total: `${total}` }),
    ],
    [
      'an object in place of a number',
      { total: 5 },
      { total: { cents: 0 } },
      'has the type number in "total"',
      ({ total }) => ({ total: { cents: total } }),
    ],
    [
      'a field that appears where another went',
      { total: 5 },
      { cents: 0 },
      '"cents", which may be a new name for "total"',
      ({ total }) => ({ cents: total }),
    ],
  ];

  it.each(changes)('refuses %s until a migration converts it', async (_, before, after, text, context) => {
    const table = await storedBy(holding(before));
    const row = table.rows.get('1')?.json;
    for (const options of [{}, { version: 2, migrate: { 1: {} } }]) {
      const refused = table.open(holding(after), options).wake('1');
      await expect(refused).rejects.toMatchObject({
        code: 'SNAPSHOT_MISMATCH',
        message: expect.stringContaining(text),
      });
      await expect(refused).rejects.toThrow('npx synod shape');
    }
    expect(table.rows.get('1')?.json).toBe(row);
    const migrate = { 1: { context } };
    expect(await contextOf(table.open(holding(after), { version: 2, migrate }))).toEqual(context(before as never));
  });

  it.each(changes)('still refuses %s after the first shape is recorded', async (_, before, after) => {
    const outline = (value: object): object =>
      Object.fromEntries(
        Object.entries(value).map(([key, part]) => [key, typeof part === 'object' ? outline(part) : typeof part]),
      );
    const shapes = { 1: shapeOf(holding(after), outline(after), after) };
    const refused = (await storedBy(holding(before))).open(holding(after), { shapes }).wake('1');
    await expect(refused).rejects.toThrow('before the shape of version 1 was recorded');
  });

  it('refuses a migration that forgets a field, which would start again from its initial value', async () => {
    const table = await storedBy(holding({ a: 0, b: 0 }), {}, { b: 7 });
    const migrate = { 1: { context: ({ a }: { a: number }) => ({ a }) } };
    await expect(table.open(holding({ a: 0, b: 0 }), { version: 2, migrate }).wake('1')).rejects.toThrow('drops b');
  });

  it('refuses a migration that converts one of two renamed fields', async () => {
    const table = await storedBy(holding({ a: 1, b: 2 }));
    const open = (migration: object) => table.open(holding({ c: 0, d: 0 }), { version: 2, migrate: { 1: migration } });
    const context = ({ a }: { a: number }) => ({ c: a });
    await expect(open({ context }).wake('1')).rejects.toThrow('the new field "d"');
    expect(await contextOf(open({ context, drops: ['b'] }))).toEqual({ c: 1, d: 0 });
  });

  it('is compared in a child too', async () => {
    const parent = (context: object) =>
      setup({ actors: { child: holding(context) } }).createMachine({ invoke: { src: 'child' } });
    const table = await storedBy(parent({ total: 5 }));
    await expect(table.open(parent({ total: '' })).wake('1')).rejects.toThrow('has the type number in "total"');
  });
});

describe('with shapes', () => {
  const machine = holding(() => ({ total: 5 }));
  const first = shapeOf(machine, { total: 'number' });
  const withTip = shapeOf(machine, { total: 'number', tip: 'number' }, { tip: 1 });

  it('a row gets a new default, and the earlier code still runs it', async () => {
    const table = await storedBy(machine, { shapes: { 1: first } });
    await table.open(machine, { shapes: { 1: withTip } }).send('1', { type: 'SET', fields: { total: 6 } });
    const { snapshot } = await table
      .open(machine, { shapes: { 1: first } })
      .send('1', { type: 'SET', fields: { total: 7 } });
    expect([snapshot.context, table.errors]).toEqual([{ total: 7, tip: 1 }, []]);
  });

  it('a row of a machine that has changed without the command does not get a default to convert', async () => {
    const recorded = shapeOf(machine, { total: 'number' }, { total: 0 });
    const renamed = holding(() => ({ cents: 500 }));
    const table = await storedBy(renamed, { shapes: { 1: recorded } });
    const shapes = { 1: recorded, 2: shapeOf(renamed, { cents: 'number' }) };
    const migrate = { 1: { context: ({ total }: { total: number }) => ({ cents: 100 * total }) } };
    for (const options of [{ shapes: { 1: recorded } }, { version: 2, shapes, migrate }])
      await expect(table.open(renamed, options).wake('1')).rejects.toThrow('had changed without "npx synod shape"');
    const both = {
      context: ({ total = 0, cents }: { total?: number; cents?: number }) => ({ cents: cents ?? 100 * total }),
    };
    const repaired = { ...shapes, 1: shapeOf(machine, { total: 'optional' }) };
    expect(await contextOf(table.open(renamed, { version: 2, shapes: repaired, migrate: { 1: both } }))).toEqual({
      cents: 500,
    });
  });

  it('each migration gets the defaults of its version', async () => {
    const table = await storedBy(machine, { shapes: { 1: first } });
    const shapes = {
      1: withTip,
      2: shapeOf(machine, { sum: 'number' }, { fee: 10 }),
      3: shapeOf(machine, { all: 'number' }, { 'more.a': 1, note: '' }),
    };
    const migrate = {
      1: {
        context: ({ total, tip }: { total: number; tip: number }) => ({ sum: total + tip }),
        drops: ['total', 'tip'],
      },
      2: {
        context: ({ sum, fee }: { sum: number; fee: number }) => ({ all: sum + fee, more: {} }),
        drops: ['sum', 'fee'],
      },
    };
    expect(await contextOf(table.open(machine, { version: 3, shapes, migrate }))).toEqual({
      all: 16,
      more: { a: 1 },
      note: '',
    });
  });

  it('a row that sleeps through a removal and an addition opens', async () => {
    const table = await storedBy(machine, { shapes: { 1: first } });
    const shapes = { 1: first, 2: shapeOf(machine, {}), 3: shapeOf(machine, { count: 'number' }, { count: 0 }) };
    expect(await contextOf(table.open(machine, { version: 3, shapes, migrate: { 1: {}, 2: {} } }))).toEqual({
      total: 5,
      count: 0,
    });
  });

  it('each row gets its own copy of a default', async () => {
    const defaults = { notes: [] };
    const adding = holding(() => ({}), {
      on: { ADD: { actions: assign(({ context }) => context.notes.push(1) && context) } },
    });
    const table = await storedBy(adding);
    await table
      .open(adding, { shapes: { 1: shapeOf(adding, { notes: 'list' }, defaults) } })
      .send('1', { type: 'ADD' });
    expect([table.snapshotOf('1').context, defaults]).toEqual([{ notes: [1] }, { notes: [] }]);
  });

  it.each([
    ['does not set', {}],
    ['leaves undefined', { context: (old: { limt?: number }) => ({ ...old, limit: old.limt }) }],
  ])('a migration that %s a new required field is refused', async (_, migration) => {
    const table = await storedBy(machine, { shapes: { 1: first } });
    const shapes = { 1: first, 2: shapeOf(machine, { total: 'number', limit: 'number' }) };
    const refused = table.open(machine, { version: 2, shapes, migrate: { 1: migration } }).wake('1');
    await expect(refused).rejects.toThrow('lacks the field "limit"; set it in "context" of migrate.1');
  });

  it.each([
    ['without a shape', {}],
    ['under a shape that was then recorded anew', { shapes: { 1: first } }],
  ])('a row that was stored %s must have the required fields', async (_, options) => {
    const table = await storedBy(machine, options);
    const fields = { total: 'number', limit: 'number', note: 'optional' };
    const open = (defaults: object) => table.open(machine, { shapes: { 1: shapeOf(machine, fields, defaults) } });
    await expect(open({}).wake('1')).rejects.toThrow('lacks the field "limit"');
    expect(await contextOf(open({ limit: 9 }))).toEqual({ total: 5, limit: 9 });
  });

  it('a field that is undefined counts as present, also in a row of plain XState', async () => {
    const sparse = holding(() => ({ total: 5, error: undefined, note: undefined }));
    const shapes = { 1: shapeOf(sparse, { total: 'number', error: 'any', note: 'optional' }, { note: 'new' }) };
    const table = await storedBy(sparse);
    expect(await contextOf(table.open(sparse, { shapes }))).toEqual({ total: 5 });
    table.rows.clear();
    table.writePlain('1', sparse);
    expect(await contextOf(table.open(sparse, { shapes }))).toEqual({ total: 5 });
  });

  it('a row of plain XState needs no plainVersion while no migration converts anything', async () => {
    const table = new Table();
    table.writePlain('1', machine);
    expect(
      await contextOf(table.open(machine, { version: 2, shapes: { 1: first, 2: withTip }, migrate: { 1: {} } })),
    ).toEqual({ total: 5, tip: 1 });
  });

  it('a child gets the defaults of its own shape, also under a new name', async () => {
    const parent = (src: string) =>
      setup({ actors: { [src]: machine } }).createMachine({ invoke: { id: 'child', src } });
    const ofParent = (src: string, child: object) => shapeOf(parent(src), {}, {}, { children: { [src]: child } });
    const table = await storedBy(parent('old'), { shapes: { 1: ofParent('old', first) } });
    const shapes = {
      1: ofParent('old', withTip),
      2: ofParent('new', shapeOf(machine, { total: 'number' }, { fee: 2 })),
    };
    const row = await table
      .open(parent('new'), { version: 2, shapes, migrate: { 1: { ids: { old: 'new' } } } })
      .get('1');
    expect(row?.snapshot.children.child.getSnapshot().context).toEqual({ total: 5, tip: 1, fee: 2 });
  });
});

describe('a function in states', () => {
  const before = createMachine({
    id: 'm',
    context: { items: 0 },
    on: SET,
    initial: 'cart',
    states: { cart: { after: { 50: {} } } },
  });
  const after = createMachine({
    id: 'm',
    context: { count: 0 },
    initial: 'empty',
    states: { empty: { after: { 50: {} } }, filled: { after: { 50: {} } } },
  });
  const context = ({ items }: { items: number }) => ({ count: items });

  it.each([
    [0, 'empty'],
    [2, 'filled'],
  ])('chooses from the old context, and the timer follows: %d', async (items, expected) => {
    const table = await storedBy(before, {}, { items });
    table.now += 20;
    const migrate = {
      1: {
        states: { cart: (old: { items: number }) => (old.items > 0 ? 'filled' : 'empty') },
        context,
        drops: ['items'],
      },
    };
    const { snapshot } = await table.open(after, { version: 2, migrate }).wake('1');
    expect([snapshot.value, snapshot.context, table.wakesIn('1')]).toEqual([expected, { count: items }, 30]);
  });

  it.each([
    [undefined, 'must return the path of a state'],
    ['basket', 'the state "basket", which the machine does not have'],
  ])('must return a state, and not %s', async (result, text) => {
    const migrate = { 1: { states: { cart: () => result as string }, context } };
    await expect((await storedBy(before)).open(after, { version: 2, migrate }).wake('1')).rejects.toThrow(text);
  });
});

describe('a parallel state that loses a region', () => {
  const regionsOf = (names: string[]) => ({
    type: 'parallel' as const,
    states: Object.fromEntries(
      names.map((name) => [
        name,
        { initial: 'open', states: { open: { on: { [name]: 'ok' } }, ok: { type: 'final' as const } } },
      ]),
    ),
  });
  const booking = (onDone: object, ...names: string[]) =>
    createMachine({
      id: 'm',
      context: { count: 0 },
      initial: 'all',
      states: { all: { ...regionsOf(names), onDone }, approved: {} },
    });
  const migrate = { 1: { states: { 'all.b.open': 'all', 'all.b.ok': 'all' } } };
  const counting = { actions: assign({ count: ({ context }) => context.count + 1 }) };

  async function after(events: string[], before: AnyStateMachine, options = {}) {
    const table = await storedBy(before, options);
    for (const type of events) await table.open(before, options).send('1', { type });
    return table;
  }

  it.each([
    [['a'], 'approved'],
    [['b'], { all: { a: 'open' } }],
  ])('is done if the others are: after %j', async (events, expected) => {
    const table = await after(events, booking({ target: 'approved' }, 'a', 'b'));
    await table.open(booking({ target: 'approved' }, 'a'), { version: 2, migrate }).wake('1');
    expect(table.snapshotOf('1').value).toEqual(expected);
  });

  it.each([[['a']], [['a', 'b']]])('runs an onDone without a target once: after %j', async (events) => {
    const old = booking(counting, 'a', 'b');
    const next = booking(counting, 'a');
    const shapes = { 1: shapeOf(old, { count: 'number' }) };
    const table = await after(events, old, { shapes });
    const rows = table.open(next, {
      version: 2,
      migrate,
      shapes: { ...shapes, 2: shapeOf(next, { count: 'number' }) },
    });
    for (const _ of [1, 2]) await rows.wake('1');
    expect(table.snapshotOf('1').context).toEqual({ count: 1 });
  });

  const rooted = (...names: string[]) =>
    createMachine({
      id: 'm',
      context: { total: 5 },
      ...regionsOf(names),
      after: { 50: {} },
      output: ({ context }) => context.total,
    });
  const ofRoot = { states: { 'b.open': '', 'b.ok': '' } };

  it('ends the machine if it is the root', async () => {
    const table = await after(['a'], rooted('a', 'b'));
    await table.open(rooted('a'), { version: 2, migrate: { 1: ofRoot } }).wake('1');
    expect([table.snapshotOf('1'), table.wakesIn('1')]).toMatchObject([{ status: 'done', output: 5 }, null]);
  });

  it('tells the parent if it is the root of a child', async () => {
    const parent = (child: AnyStateMachine) =>
      setup({ actors: { child } }).createMachine({
        context: { output: 0 },
        initial: 'waiting',
        states: {
          waiting: {
            invoke: {
              id: 'child',
              src: 'child',
              onDone: { target: 'over', actions: assign({ output: ({ event }) => event.output as number }) },
            },
            on: { a: { actions: sendTo('child', { type: 'a' }) } },
          },
          over: {},
        },
      });
    const table = await after(['a'], parent(rooted('a', 'b')));
    await table.open(parent(rooted('a')), { version: 2, migrate: { 1: { actors: { child: ofRoot } } } }).wake('1');
    expect(table.snapshotOf('1')).toMatchObject({ value: 'over', context: { output: 5 } });
  });
});
