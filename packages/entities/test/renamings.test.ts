/** @module-tag slow */

import { createMemoryStorage, createSystem } from '@synod/runtime';
import { storedMachine } from '@synod/stored';
import { shapeOf } from '@synod/test-support/shapes';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, raise } from 'xstate';
import { type Entities, entities } from '../src/index.ts';
import { serveEntities } from '../src/web/server/index.ts';

/**
 * Stores an actor of `before` that has taken `TAG`, and returns its context after an event in `after`.
 * `versions` are the options of `after`, and `earlier` those of `before`.
 */
type Upgrade = (
  before: AnyStateMachine,
  after: AnyStateMachine,
  versions?: object,
  earlier?: object,
) => Promise<unknown>;

const NOTE = { owner: 'ann', hidden: true };

function systems() {
  const storage = createMemoryStorage();
  return async () => {
    const system = await createSystem({ node: 'a', storage, log() {} });
    onTestFinished(() => system.shutdown());
    return system;
  };
}

const asEntity: Upgrade = async (before, machine, versions, earlier) => {
  const start = systems();
  const system = await start();
  const old = await entities({ system, name: 'note', machine: before, shards: 1, ...earlier });
  await old.get('1').create(NOTE);
  await old.get('1').send({ type: 'TAG' });
  await system.shutdown();
  const notes = await entities({ system: await start(), name: 'note', machine, ...versions });
  const { error } = (await notes.get('1').getSnapshot()) ?? {};
  if (error) throw new Error(error);
  return (await notes.get('1').send({ type: 'READ' })).context;
};

const asPersisted: Upgrade = async (before, machine, versions, earlier) => {
  const start = systems();
  const system = await start();
  await (await system.spawn('note', before, { persist: true, input: NOTE, ...earlier })).dispatch({ type: 'TAG' });
  await system.shutdown();
  return (await (await start()).spawn('note', machine, { persist: true, ...versions })).getSnapshot().context;
};

const asRow: Upgrade = async (before, machine, versions, earlier) => {
  let row: string | undefined;
  const rows = {
    onError() {},
    load: () => row && JSON.parse(row),
    save(_: unknown, { snapshot }: { snapshot: object }, revision: unknown) {
      row = JSON.stringify({ snapshot, revision: Number(revision ?? 0) + 1 });
      return true;
    },
  };
  const old = storedMachine({ machine: before, ...rows, ...earlier });
  await old.create('1', NOTE);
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
  const RENAMED = 'lacks the new field "isPrivate", which may be a new name for "hidden"';

  test.each([
    ['no version', {}],
    ['an empty migration', to2({})],
    ['a migration that loses the field', to2({ context: ({ owner }: { owner: string }) => ({ owner }) })],
  ])('with a renamed field and %s waits', async (_, versions) => {
    await expect(upgrade(hidden, renamed, versions)).rejects.toThrow(RENAMED);
  });

  describe('whose context is a function', () => {
    const copying = (field: string) => note(({ input }: Given) => ({ owner: input.owner, [field]: input[field] }));
    const before = copying('hidden');
    const after = copying('isPrivate');
    const first = { shapes: { 1: shapeOf(before, { owner: 'string', hidden: 'boolean' }) } };
    const shapes = { ...first.shapes, 2: shapeOf(after, { owner: 'string', isPrivate: 'boolean' }) };
    const UNCHECKED = { uncheckedShape: true };

    test.each([first, UNCHECKED])('waits for a field that its shape has renamed (%#)', async (earlier) => {
      await expect(upgrade(before, after, { ...to2({}), shapes }, earlier)).rejects.toThrow(
        'lacks the field "isPrivate"; set it in "context" of migrate.1',
      );
      const context = ({ hidden, ...rest }: typeof NOTE) => ({ ...rest, isPrivate: hidden });
      expect(await upgrade(before, after, { ...to2({ context }), shapes }, earlier)).toEqual({
        owner: 'ann',
        isPrivate: true,
      });
    });

    test('waits for a field that was renamed before the first shape', async () => {
      await expect(upgrade(before, after, { shapes: { 1: shapes[2] } }, UNCHECKED)).rejects.toThrow(
        'lacks the field "isPrivate"; it was stored before the shape of version 1 was recorded',
      );
    });

    test('is neither completed nor checked with uncheckedShape', async () => {
      const gaining = note(({ input }: Given) => ({ owner: input.owner, tip: 0 }));
      expect(await upgrade(before, gaining, UNCHECKED, UNCHECKED)).toStrictEqual(NOTE);
    });

    test.each([first, UNCHECKED])('calls it once, with the real input (%#)', async (versions) => {
      const context = vi.fn(({ input }: Given) => ({ ...input }));
      const machine = note(context);
      expect(await upgrade(machine, note(context), versions, versions)).toEqual(NOTE);
      expect(context.mock.calls).toEqual([[expect.objectContaining({ input: NOTE })]]);
    });

    test('gets the defaults of its shape at any depth, but none in an object that a step has removed', async () => {
      const TAG = { actions: assign({ share: null }) };
      const old = note(() => ({ price: { tax: 1 }, share: {} }), TAG);
      const next = note(() => ({ price: { tax: 1, fee: 0 }, share: { to: [] }, tip: 5 }), TAG);
      const earlier = { shapes: { 1: shapeOf(old, { price: { tax: 'number' }, share: 'any' }) } };
      const shape = shapeOf(next, earlier.shapes[1].fields, { 'price.fee': 0, 'share.to': [], tip: 5 });
      expect(await upgrade(old, next, { shapes: { 1: shape } }, earlier)).toEqual({
        price: { tax: 1, fee: 0 },
        share: null,
        tip: 5,
      });
    });
  });

  describe.each(['an object', 'a shape'])('whose migration loses a field that %s still has', (declaration) => {
    const initial = { owner: 'ann', hidden: true, look: { dark: true } };
    const machine = note(declaration === 'a shape' ? () => initial : initial);
    const shape = shapeOf(machine, { owner: 'string', hidden: 'boolean', look: { dark: 'boolean' } }, initial);
    const migrated = (migration: object) =>
      declaration === 'a shape'
        ? upgrade(machine, machine, { ...to2(migration), shapes: { 1: shape, 2: shape } }, { shapes: { 1: shape } })
        : upgrade(machine, machine, to2(migration));
    type Note = typeof initial;

    test.each([
      ['hidden', ({ owner, look }: Note) => ({ owner, look })],
      ['hidden', ({ hidden, ...rest }: Note) => ({ ...rest, hiden: hidden })],
      ['look.dark', (old: Note) => ({ ...old, look: { font: 'serif' } })],
    ])('waits for %s, unless drops names it', async (field, context) => {
      await expect(migrated({ context })).rejects.toThrow(`drops ${field};`);
      expect(await migrated({ context, drops: [field] })).toMatchObject({ owner: 'ann', hidden: true });
    });

    test('goes on if the migration sets the field to undefined', async () => {
      const context = (old: Note) => ({ ...old, hidden: undefined });
      expect(await migrated({ context })).toEqual({ owner: 'ann', look: { dark: true } });
    });
  });

  test('waits if the entry of its version is missing before an empty one', async () => {
    await expect(upgrade(hidden, hidden, { version: 3, migrate: { 2: {} } })).rejects.toThrow('no entry for version 1');
  });

  const nested = (settings: object | null, rest = {}) => note({ owner: 'ann', settings, ...rest });

  test('waits if a nested field is renamed or new, until a migration sets it', async () => {
    const before = nested({ hidden: true });
    const context = (old: Given['input']) => ({ ...old, settings: { ...Object(old.settings), isPrivate: true } });
    for (const after of [nested({ isPrivate: false }), nested({ hidden: true, isPrivate: false })]) {
      await expect(upgrade(before, after)).rejects.toThrow(
        'lacks the field "settings.isPrivate"; run "npx synod shape',
      );
      expect(await upgrade(before, after, to2({ context }))).toMatchObject({ settings: { isPrivate: true } });
    }
  });

  test('waits if a nested field moves to the top', async () => {
    await expect(upgrade(nested({ hidden: true }), nested({}, { isPrivate: false }))).rejects.toThrow('"isPrivate"');
  });

  test('waits if a field has another type, unless either value is null', async () => {
    await expect(upgrade(hidden, note({ owner: '', hidden: 'no' }))).rejects.toThrow(
      'has the type boolean in "hidden", and needs string',
    );
    expect(await upgrade(nested({ hidden: true }), nested(null, { tip: 0 }))).toMatchObject({ tip: 0 });
    expect(await upgrade(nested(null), nested({ hidden: true }))).toEqual({ owner: 'ann', settings: null });
  });

  test('does not get back a nested field that a step has deleted', async () => {
    const TAG = { actions: assign({ price: { tax: 2 }, stock: { milk: 1 }, share: null }) };
    const initial = { price: { tax: 1, rebate: 1 }, stock: { tea: 1 }, share: {} };
    expect(await upgrade(note(initial, TAG), note({ ...initial, share: { to: [] }, tip: 0 }))).toEqual({
      price: { tax: 2 },
      stock: { milk: 1 },
      share: null,
      tip: 0,
    });
  });

  test('waits if a running child machine renames a field', async () => {
    const parent = (child: AnyStateMachine) =>
      createMachine({ id: 'note', invoke: { id: 'page', src: 'child' } }, { actors: { child } });
    await expect(upgrade(parent(hidden), parent(renamed))).rejects.toThrow(
      `its actor "page" does not fit: its context ${RENAMED}`,
    );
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

  test('waits if a migration misspells the old name, and so leaves the new field undefined', async () => {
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

const objectWith = (field: string) => note({ [field]: true });
const functionWith = (field: string) => note(({ input }: Given) => ({ [field]: input[field] }));
const shapeWith = (field: string) => shapeOf(functionWith(field), { [field]: 'boolean' });

test.each<[string, typeof objectWith, object]>([
  ['an object', objectWith, {}],
  ['an object in a new version', objectWith, { version: 2 }],
  ['an object with an empty migration', objectWith, to2({})],
  ['a first shape', functionWith, { shapes: { 1: shapeWith('isPrivate') } }],
  ['a second shape', functionWith, { ...to2({}), shapes: { 1: shapeWith('hidden'), 2: shapeWith('isPrivate') } }],
])('a view never gets the context of a field that %s has renamed', async (_, machineWith, versions) => {
  const start = systems();
  const system = await start();
  const old = await entities({ system, name: 'note', machine: machineWith('hidden'), shards: 1 });
  await old.get('1').create({ hidden: true });
  await system.shutdown();
  const notes = await entities({ system: await start(), name: 'note', machine: machineWith('isPrivate'), ...versions });
  const view = vi.fn(() => 'diary');
  const api = serveEntities(notes, { caller: () => ({ id: 'eve' }), view, lists: { all: () => ({}) } });
  const get = (path: string) => api(new Request(`http://localhost/notes/${path}`));
  expect((await get('1')).status).toBe(409);
  await expect(notes.get('1').send({ type: 'READ' })).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
  expect((await get('1')).status).toBe(409);
  expect((await get('-?list=all')).status).toBe(500);
  expect(view).not.toHaveBeenCalled();
});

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
