/** @module-tag slow */

import { join } from 'node:path';
import { createMemoryStorage, createSystem, createVirtualClock, type Migration } from '@synod/runtime';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createMachine } from 'xstate';
import { type EntitiesOptions, type EntityStore, entities, exportEntities, importEntities } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { newDirectory } from './stores/support.ts';

const DAY = 86_400_000;
const TOUCH = { type: 'TOUCH' };

const fail = () => {
  throw new Error('no');
};

const machine: AnyStateMachine = createMachine({
  context: ({ input }: { input: object }) => input,
  initial: 'open',
  states: { open: { on: { END: 'ended' } }, ended: { type: 'final' } },
  on: { TOUCH: {}, FAIL: { actions: fail }, SET: { actions: assign(({ event }) => event.fields) } },
});

const wipe: Migration = { context: () => ({ currency: 'EUR' }) };
const recoverFrom = (version: number): Migration => ({ recover: (old, dropped) => ({ ...dropped[version], ...old }) });

/** An app whose entity "ann" has a context. Each deployment starts a new system on the same storage. */
async function stored(context: object, common: Partial<EntitiesOptions> = {}) {
  const clock = createVirtualClock();
  const logs = [] as string[];
  const rows = new Map<string, Uint8Array | null>();
  const store: EntityStore = {
    ...localStore(),
    async open(options) {
      const table = await localStore().open(options);
      const commit = table.commit.bind(table);
      table.commit = (writes) => {
        for (const { id, data } of writes) rows.set(id, data && new Uint8Array(data));
        return commit(writes);
      };
      return table;
    },
  };
  const app = {
    clock,
    logs,
    storage: createMemoryStorage(),
    stop: async () => {},
    isStored: (text: string) => [...rows.values()].some((data) => data && Buffer.from(data).includes(text)),
    async start() {
      await app.stop();
      const { storage } = app;
      const system = await createSystem({
        node: 'n',
        clock,
        storage,
        log: (each) => logs.push(`${each.code}: ${each.text}`),
      });
      app.stop = () => system.shutdown();
      return system;
    },
    async deploy(...migrations: Migration[]) {
      const migrate = Object.fromEntries(migrations.map((each, at) => [at + 1, each]));
      const options = { name: 'plan', machine, store, shards: 1, version: migrations.length + 1, migrate, ...common };
      const system = await app.start();
      const kind = await entities({ system, uncheckedShape: true, ...options });
      return { system, kind, ann: kind.get('ann') };
    },
    async pass(days: number) {
      for (let hours = 0; hours < 24 * days; hours += 12) {
        await clock.advance(DAY / 2);
        await new Promise((resolve) => setImmediate(resolve));
      }
    },
  };
  onTestFinished(() => app.stop());
  const first = await app.deploy();
  await first.ann.create(context);
  return { ...app, app, first };
}

describe('a field that a migration drops without saying so', () => {
  it('is logged once, without its value', async () => {
    const { first, deploy, logs } = await stored({ credit: 'forty', byMail: { 'ann@example.com': 1 } });
    for (let id = 0; id < 20; id++) await first.kind.get(`${id}`).create({ credit: 'two', byMail: { [id]: 1 } });
    const { kind, ann } = await deploy({ context: () => ({ byMail: {} }) });
    await ann.getSnapshot();
    await kind.migrateAll();
    expect(logs).toEqual([
      expect.stringMatching(/^CONTEXT_DROPPED: .*migrate.1 drops "credit" from/),
      expect.stringMatching(/^CONTEXT_DROPPED: .*migrate.1 drops a part of "byMail" from/),
    ]);
    expect(logs.join()).not.toMatch(/forty|example/);
  });

  it.each(['a step', 'migrateAll', 'a read'])('can be recovered after %s', async (how) => {
    const { deploy } = await stored({ credit: 42, since: new Date(5) });
    const { kind, ann } = await deploy(wipe);
    if (how === 'migrateAll') await kind.migrateAll();
    else if (how === 'a read') await ann.getSnapshot();
    else for (const _ of [1, 2]) await ann.send(TOUCH);
    if (how !== 'a read') await (await deploy(wipe, {})).ann.send(TOUCH);
    const repaired = await deploy(wipe, {}, recoverFrom(1));
    const expected = { credit: 42, since: new Date(5), currency: 'EUR' };
    expect((await repaired.ann.getSnapshot())?.context).toEqual(expected);
    expect((await repaired.ann.send(TOUCH)).context).toEqual(expected);
  });

  it('survives an export and an import', async () => {
    const { app, deploy, start } = await stored({ credit: 42 });
    const { system, kind } = await deploy(wipe);
    const file = join(newDirectory(), 'export.jsonl');
    await kind.migrateAll();
    await exportEntities({ system, to: file });
    app.storage = createMemoryStorage();
    await importEntities({ system: await start(), from: file });
    expect((await (await deploy(wipe, recoverFrom(1))).ann.send(TOUCH)).context.credit).toBe(42);
  });

  it('is in no snapshot or history record after the migration', async () => {
    const { deploy } = await stored({ credit: 'forty' }, { historyMs: DAY });
    const { ann } = await deploy(wipe);
    const shown: unknown[] = [await ann.send(TOUCH), await ann.getSnapshot()];
    for await (const record of ann.history()) if (record.kind !== 'created') shown.push(record);
    expect(shown.length).toBeGreaterThan(3);
    expect(JSON.stringify(shown)).not.toContain('forty');
  });

  it.each(['sleeping', 'finished'])('is erased from a %s entity after 30 days', async (status) => {
    const { first, deploy, pass, isStored } = await stored({ credit: 'forty' });
    if (status === 'finished') await first.ann.send({ type: 'END' });
    await (await deploy(wipe)).kind.migrateAll();
    await deploy(wipe);
    await pass(29.5);
    expect(isStored('forty')).toBe(true);
    await pass(1);
    expect(isStored('forty')).toBe(false);
  });

  it('is erased from an entity that a later migration has parked while its timer is due', async () => {
    const waiting = createMachine({ context: ({ input }) => input as object, after: { [DAY]: {} } });
    const { deploy, pass, isStored } = await stored({ credit: 'forty' }, { machine: waiting });
    await (await deploy(wipe)).kind.migrateAll();
    await deploy(wipe, { context: fail });
    await pass(30.5);
    expect(isStored('forty')).toBe(false);
  });

  it('is recovered for a sleeping entity before it is erased', async () => {
    const { deploy, pass } = await stored({ credit: 42 });
    await (await deploy(wipe)).kind.migrateAll();
    const { ann } = await deploy(wipe, recoverFrom(1));
    await pass(31);
    expect((await ann.send(TOUCH)).context.credit).toBe(42);
  });

  it('stays in the old context if the step that stores the migration is undone', async () => {
    const { deploy } = await stored({ credit: 42 });
    await expect((await deploy(wipe)).ann.send({ type: 'FAIL' })).rejects.toThrow();
    expect((await (await deploy()).ann.send(TOUCH)).context).toEqual({ credit: 42 });
    const { ann } = await deploy(wipe);
    await ann.send({ type: 'FAIL' }).catch(() => ann.send(TOUCH));
    expect((await (await deploy(wipe, recoverFrom(1))).ann.send(TOUCH)).context.credit).toBe(42);
  });
});

describe.each([
  ['small', ''],
  ['near the size limit', 'x'.repeat(990_000)],
])('an entity that is %s', (_, filler) => {
  const rename: Migration = { context: ({ note }) => ({ text: note.toUpperCase() }) };
  const migrated = async () => {
    const app = await stored({ note: `forty${filler}` });
    const next = await app.deploy(rename);
    for (const _ of [1, 2]) await next.ann.send(TOUCH);
    expect(app.isStored('forty')).toBe(true);
    return { ...app, ...next };
  };

  it('takes steps, and recovers its field', async () => {
    const { deploy } = await migrated();
    const { ann } = await deploy(rename, { recover: (_, dropped) => dropped[1], drops: ['text'] });
    expect((await ann.send(TOUCH)).context.note === `forty${filler}`).toBe(true);
  });

  it('loses the field with delete, and a new entity with its id does not get it', async () => {
    const { ann, isStored, deploy } = await migrated();
    await ann.delete();
    await expect.poll(() => isStored('forty')).toBe(false);
    await ann.create({});
    expect((await (await deploy(rename, recoverFrom(1))).ann.send(TOUCH)).context).toEqual({});
  });

  it('loses the field when a later migration declares it', async () => {
    const { deploy, isStored } = await migrated();
    await (await deploy(rename, { drops: ['note'] })).kind.migrateAll();
    await expect.poll(() => isStored('forty')).toBe(false);
  });

  it('loses the field after 30 days', async () => {
    const { pass, isStored } = await migrated();
    await pass(31);
    expect(isStored('forty')).toBe(false);
  });
});

it('an entity can grow to its limit beside dropped fields', async () => {
  const { deploy } = await stored({ note: 'n'.repeat(400_000) });
  await (await deploy(wipe)).ann.send(TOUCH);
  await (await deploy(wipe)).ann.send({ type: 'SET', fields: { text: 't'.repeat(990_000) } });
  const { ann } = await deploy(wipe, { recover: (_, dropped) => ({ length: dropped[1].note.length }) });
  expect((await ann.send(TOUCH)).context).toEqual({ length: 400_000 });
});

it('a declared field is erased with the migration, and is not logged', async () => {
  const { deploy, isStored, logs } = await stored({ ssn: 'forty', name: 'ann' });
  await (await deploy({ context: ({ ssn: _, ...rest }) => rest, drops: ['ssn'] })).kind.migrateAll();
  expect([isStored('forty'), isStored('ann'), logs]).toEqual([false, true, []]);
});
