/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { lacksPostgres } from '@synod/test-support/postgres';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromCallback, fromPromise } from 'xstate';
import { type EntitiesApi, type EntityApi, exportEntities, sendToEntity, sqlSender } from '../src/index.ts';
import { SoughtTexts } from '../src/operator/erase/sought-texts.ts';
import { storesOf } from '../src/stores/open-stores.ts';
import { autocommit } from './autocommit.ts';
import { deployments, STORES } from './deployments.ts';
import { claim, HOUR, historyOf, set, start, storedRecords, storedRow } from './history-support.ts';
import { range, TestInstances } from './instances.ts';
import { newDirectory, partsIn } from './stores/support.ts';

const ADDRESS = 'dee@example.com';
const EMAIL = { fields: ['email'] };
const WITH_COPIES = { ...EMAIL, copies: 'erase' } as const;

interface Person {
  readonly email?: string;
  readonly scan?: string;
}

const fail = (text: string) => {
  throw new Error(text, { cause: new Error(`the server said: ${text}`) });
};

const booking: AnyStateMachine = createMachine({
  id: 'booking',
  types: {} as { context: Person & { count: number }; input: object },
  context: ({ input }: { input: object }) => ({ count: 0, ...input }),
  output: ({ context }) => ({ to: context.email }),
  initial: 'open',
  states: {
    open: { on: { END: 'ended', CALL: 'calling', BREAK: 'breaking' } },
    calling: {
      invoke: [
        {
          src: fromCallback(() => {}),
          input: ({ context }: { context: Person }) => ({ to: context.email }),
        },
        {
          src: createMachine({ context: ({ input }) => input as object }),
          input: ({ context }: { context: Person }) => context,
        },
      ],
    },
    breaking: {
      invoke: {
        src: fromPromise(async ({ input }) => fail(`no ${input}`)),
        input: ({ context }: { context: Person }) => context.email,
      },
    },
    ended: { type: 'final' },
  },
  on: {
    COUNT: { actions: assign({ count: ({ context }) => context.count + 1 }) },
    THROW: { actions: assign(({ context }) => fail(`cannot mail ${context.email}`)) },
    TELL: { actions: sendToEntity('booking', 'END', ({ context }) => ({ type: 'HI', to: context.email })) },
    QUEUE: { actions: sendToEntity('closed', '1', ({ context, event }) => ({ ...event, to: context.email })) },
  },
});

/** Whether any text or bytes in a value have a text. It decodes nothing. */
function has(value: unknown, text = ADDRESS): boolean {
  if (typeof value === 'string' || value instanceof Uint8Array) return Buffer.from(value).includes(text);
  return typeof value === 'object' && value !== null && Object.values(value).some((part) => has(part, text));
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = [];
  for await (const item of items) list.push(item);
  return list;
}

const contextOf = async (entity: EntityApi) => (await entity.getSnapshot())?.context;

it('restarts a callback with the erased input, and logs nothing', async () => {
  const inputs: unknown[] = [];
  const machine = createMachine({
    id: 'listener',
    context: { email: ADDRESS },
    invoke: { src: fromCallback(({ input }) => void inputs.push(input)), input: ({ context }) => context.email },
  });
  const world = new TestInstances();
  const listeners = await world.open('a', machine, {});
  await world.settle(listeners.get('1').create());
  await world.settle(listeners.erase('1', WITH_COPIES));
  await world.settle(world.sleep(5_000));
  expect([inputs, world.logs]).toEqual([[ADDRESS, '(erased)'], []]);
});

describe.each(STORES)('on the %s store', (kind) => {
  async function open() {
    const app = await deployments(kind);
    const options = {
      historyMs: HOUR,
      fields: ({ context }: { context: Person }) => ({ contact: context.email ?? null }),
    };
    const bookings: EntitiesApi = await app.deploy(booking, options);
    const store = () => storesOf(app.system()).get('booking');
    const dump = () => partsIn(store()?.dump?.(app.system()) as never);
    return { app, options, bookings, store, dump };
  }

  it('erases a field and its copies from running, parked and finished entities', async () => {
    const { app, bookings, store, dump } = await open();
    const ids = ['END', 'CALL', 'BREAK', 'TELL', 'QUEUE'];
    for (const id of ids) {
      const entity = bookings.get(id);
      await entity.create({ email: ADDRESS, link: `/u?m=${encodeURIComponent(ADDRESS)}`, cents: 5000 });
      await entity.send({ type: 'THROW' }, { by: ADDRESS }).catch(() => {});
      // So many unsent messages move to pages.
      for (const _ of range(id === 'QUEUE' ? 4 : 1)) await entity.send({ type: id, pad: 'x'.repeat(50_000) });
    }
    await expect.poll(async () => (await bookings.get('BREAK').getSnapshot())?.status).toBe('parked');
    await expect.poll(async () => (await all(bookings.keptMessages.list())).length).toBe(1);
    const outline = async (id: string) =>
      (await all(bookings.get(id).history())).map(({ sequence, kind, at, value }) => ({ sequence, kind, at, value }));
    for (const id of ids) {
      expect(has(await dump())).toBe(true);
      const before = await outline(id);
      const status = (await bookings.get(id).getSnapshot())?.status;
      const result = await bookings.erase(id, { fields: ['email', 'emial'], copies: 'erase', by: 'ann' });
      expect(result).toMatchObject({ erased: [{ field: 'email', records: before.length }], missing: ['emial'] });
      expect(result.unreached.join()).not.toContain('was found');
      expect((await outline(id)).slice(0, -1)).toEqual(before);
      expect((await all(bookings.get(id).history())).at(-1)).toMatchObject({ by: 'ann', erased: ['email', 'emial'] });
      const context = { email: '(erased)', link: '/u?m=(erased)', cents: 5000 };
      expect(await bookings.get(id).getSnapshot()).toMatchObject({ status, context });
    }
    for (const id of ['CALL', 'TELL', 'QUEUE']) await bookings.get(id).send({ type: 'COUNT' });
    expect(has(await dump(), 'example.com')).toBe(false);
    expect(await all(bookings.list({ where: { contact: ADDRESS } }))).toEqual([]);
    expect((await bookings.get('QUEUE').getSnapshot())?.waiting.unsent).toBe(4);
    const file = join(newDirectory(), 'export.jsonl');
    await exportEntities({ system: app.system(), store: store(), to: file });
    const exported = readFileSync(file, 'utf8');
    expect(exported).not.toContain('example.com');
    for (const text of exported.split('"')) expect(has(Buffer.from(text, 'base64'))).toBe(false);
  });

  it('computes the fields of lists again, or names migrateAll, which does so for a finished entity', async () => {
    const { app, options, bookings, dump } = await open();
    await bookings.get('1').create({ email: 'Ann Lee' });
    await bookings.get('2').create({ email: 'Bob Lee' });
    const fields = options.fields;
    const finishing = createMachine({ ...booking.config, output: undefined });
    const plain: EntitiesApi = await app.deploy(finishing, { fields });
    for (const id of ['1', '2']) await plain.get(id).send({ type: 'END' });
    expect((await plain.erase('1', EMAIL)).unreached.join()).not.toContain('migrateAll');
    expect(has(await dump(), 'Ann Lee')).toBe(false);
    // Like the command, this instance lacks the option.
    const unaware: EntitiesApi = await app.deploy(finishing, {});
    expect((await unaware.erase('2', EMAIL)).unreached.join()).toContain('migrateAll');
    expect(has(await dump(), 'Bob Lee')).toBe(true);
    const aware: EntitiesApi = await app.deploy(finishing, { fields });
    expect((await aware.erase('2', EMAIL)).unreached.join()).toContain('migrateAll');
    await aware.migrateAll();
    expect(has(await dump(), 'Bob Lee')).toBe(false);
    expect(await all(aware.list({ where: { contact: '(erased)' } }))).toHaveLength(2);
  });

  it('loses no concurrent event, and keeps the patches of a long history right', async () => {
    const { bookings, dump } = await open();
    const entity = bookings.get('1');
    await entity.create({ email: [ADDRESS], notes: range(200).map((at) => `note ${at}`) });
    await Promise.all(range(600).map(() => entity.send({ type: 'COUNT' })));
    let sent = 600;
    let isErased = false;
    const sending = (async () => {
      for (; !isErased; sent++) await entity.send({ type: 'COUNT' }).then(() => sleep(20));
    })();
    await bookings.erase('1', EMAIL).finally(() => {
      isErased = true;
    });
    await sending;
    await entity.send({ type: 'COUNT' });
    const steps = (await all(entity.history())).filter(({ erased }) => !erased);
    expect(steps.map(({ context }) => [context.count, context.email, context.notes.length])).toEqual(
      range(sent + 2).map((count) => [count, [], 200]),
    );
    expect(has(await dump())).toBe(false);
  });

  it('erases a field that a migration has dropped', async () => {
    const { app, options, bookings, dump } = await open();
    await bookings.get('1').create({ email: ADDRESS, note: `to ${ADDRESS}`, scan: 'x'.repeat(600_000) });
    const migrate = { 1: { context: ({ email: _, scan: __, ...rest }: Person) => rest } };
    const later: EntitiesApi = await app.deploy(booking, { ...options, version: 2, migrate });
    await later.migrateAll();
    await later.erase('1', WITH_COPIES);
    expect(await contextOf(later.get('1'))).toEqual({ count: 0, note: 'to (erased)' });
    expect(has(await dump())).toBe(false);
  });
});

it('empties a Temporal value', async () => {
  const { t, claims, entity } = await start({ born: Temporal.PlainDate.from('1984-05-06') });
  await t.settle(claims.erase('1', { fields: ['born'], copies: 'erase' }));
  expect(Object(await t.settle(contextOf(entity))).born.toJSON()).toBe('1970-01-01');
});

it('keeps the type of a field, and leaves short values under other names', async () => {
  const person = { name: 'Dee', age: 41, born: new Date(5), isVip: true, tags: new Set(['a']), phone: null };
  const others = { town: 'Dee', cents: 41, same: person, byMail: { [ADDRESS]: 1 } };
  const { t, claims, entity } = await start({ person, deep: [new Map([['email', ADDRESS]])], ...others });
  const { unreached } = await t.settle(claims.erase('1', { fields: ['person', 'email'], copies: 'erase' }));
  expect(await t.settle(contextOf(entity))).toEqual({
    person: { name: '(erased)', age: 0, born: new Date(0), isVip: false, tags: new Set(), phone: null },
    deep: [new Map([['email', '(erased)']])],
    ...others,
    byMail: { '(erased) #1': 1 },
  });
  expect(unreached.slice(0, 3)).toEqual([
    expect.stringContaining('copies of "person"'),
    'the keys of the objects in "person"',
    'backups and exports',
  ]);
});

it('reports a text that remains in a key, and changes nothing in a repeat', async () => {
  const { t, claims, entity } = await start({ email: ADDRESS });
  await t.settle(entity.send(set({}), { key: `mail-${ADDRESS}` }));
  expect((await t.settle(claims.erase('1', EMAIL))).unreached[0]).toContain('an erased text was found');
  const row = await storedRow(t);
  const repeat = await t.settle(claims.erase('1', EMAIL));
  expect(repeat).toMatchObject({ erased: [{ field: 'email', places: 0, records: 0 }], missing: [] });
  expect(await storedRow(t)).toEqual(row);
});

it('forgets the hashes of events, but not their keys', async () => {
  const { t, claims, entity } = await start({});
  const send = (email: string) => t.settle(entity.send(set({ email }), { key: 'a' }));
  await send(ADDRESS);
  await expect(send('a guess')).rejects.toMatchObject({ code: 'KEY_REUSED' });
  await t.settle(claims.erase('1', EMAIL));
  for (const guess of ['a guess', ADDRESS]) expect((await send(guess)).context).toEqual({ email: '(erased)' });
});

it('refuses an unknown entity and bad names', async () => {
  const { t, claims } = await start();
  await expect(t.settle(claims.erase('2', EMAIL))).rejects.toMatchObject({ code: 'ENTITY_NOT_FOUND' });
  for (const options of [undefined, {}, { fields: [] }, { fields: 'email' }, { fields: [''] }, { fields: ['type'] }])
    await expect(claims.erase('1', options as never)).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
});

it('stays readable after each interrupted write, and completes when it is repeated', async () => {
  for (let writes = 0, isDone = false; !isDone; writes++) {
    // The copy is older than the field, and the records need several writes.
    const { t, claims, entity } = await start({ note: `to ${ADDRESS}`, pad: 'x'.repeat(400_000) });
    for (const at of range(12)) await t.settle(entity.send(set({ at, part: String(at % 10).repeat(100_000) })));
    await t.settle(entity.send(set({ email: ADDRESS })));
    await t.settle(entity.send(set({ email: null })));
    const parts = async () =>
      (await historyOf(t, entity)).slice(0, 15).map(({ context }) => [context.at, context.part?.[0]]);
    const before = await parts();
    let left = writes;
    t.storeFault = (_, method) => (method === 'commit' && left-- <= 0 ? 'refused' : undefined);
    isDone = await t.settle(claims.erase('1', WITH_COPIES).then(Boolean, () => false));
    t.storeFault = () => undefined;
    expect(await parts()).toEqual(before);
    await t.settle(claims.erase('1', WITH_COPIES));
    expect(await parts()).toEqual(before);
    const records = await Promise.all(
      range(20).map((from) => t.tables.get('claim')?.history?.({ id: '1', from, limit: 1 })),
    );
    expect(has([await storedRow(t), records]), `after ${writes} writes`).toBe(false);
    if (isDone) expect(writes).toBeGreaterThan(4);
  }
}, 120_000);

it('makes another owner and its watchers forget the value', async () => {
  const t = new TestInstances();
  const host = await t.open('a', claim, { historyMs: HOUR });
  const client = await t.open('b', claim, { host: false });
  await t.settle(client.get('1').create({ email: ADDRESS }));
  await t.settle(client.get('1').send(set({ step: 1 })));
  await t.settle(host.get('1').send(set({ step: 2 })));
  const seen = host.get('1').waitFor(({ context }) => context.email === '(erased)');
  await t.settle(client.erase('1', EMAIL));
  await t.settle(seen);
  await t.settle(host.get('1').send(set({ step: 3 })));
  expect(has([await storedRow(t), await storedRecords(t)])).toBe(false);
});

it('keeps an owner from storing its earlier answers again', async () => {
  const t = new TestInstances();
  const host = await t.open('a', claim);
  const client = await t.open('b', claim, { host: false });
  await t.settle(client.get('1').create({ email: ADDRESS }));
  await t.settle(host.get('1').send(set({ step: 1 })));
  t.storeFault = (node, method) => (node === 'a' && method === 'updateOwnership' ? 'slow' : undefined);
  await t.settle(client.erase('1', EMAIL));
  await t.settle(host.get('1').send(set({ step: 2 })));
  expect(has(await storedRow(t))).toBe(false);
});

it('lets no erasure bring back what a concurrent one has erased', async () => {
  const { t, claims } = await start({ email: ADDRESS, phone: '+44 20 7946 0000' });
  const erase = (field: string) => claims.erase('1', { fields: [field] });
  const [email, phone] = await t.settle(Promise.allSettled([erase('email'), erase('phone')]));
  if (email.status === 'rejected') await t.settle(erase('email'));
  if (phone.status === 'rejected') await t.settle(erase('phone'));
  const stored = [await storedRow(t), await storedRecords(t)];
  expect([has(stored), has(stored, '7946')]).toEqual([false, false]);
});

it('changes nothing if a field that is not named has an erased text, until the caller decides', async () => {
  const others = { status: 'confirmed', payment: { customer: 'cus_12345678' }, byMail: { [ADDRESS]: ADDRESS } };
  const guest = { check: 'confirmed', id: 'cus_12345678', mail: ADDRESS };
  const { t, claims, entity } = await start({ guest, ...others, note: `to ${ADDRESS}` });
  await t.settle(entity.send(set({ note: null })));
  const stored = async () => [await storedRow(t), await storedRecords(t)];
  const before = await stored();
  const error = await t.settle(claims.erase('1', { fields: ['guest'] }).catch((thrown) => thrown));
  expect(error.code).toBe('ENTITY_HAS_COPIES');
  expect(error.message).toContain('"byMail", "customer", "note", "status"');
  expect(error.message).not.toMatch(/example|cus_|confirmed/);
  await expect(claims.erase('1', { ...EMAIL, copies: true as never })).rejects.toMatchObject({
    code: 'ENTITY_INVALID',
  });
  expect(await stored()).toEqual(before);
  const { unreached } = await t.settle(claims.erase('1', { fields: ['guest', 'note'], copies: 'keep' }));
  expect(unreached[0]).toContain('"byMail", "customer", "status"');
  expect(await t.settle(contextOf(entity))).toMatchObject({ guest: { mail: '(erased)' }, ...others });
  expect((await historyOf(t, entity))[0]?.context).toMatchObject({ note: '(erased)', ...others });
});

describe('a field that a migration has renamed', () => {
  const machine = createMachine({
    id: 'guest',
    context: ({ input }) => input as object,
    on: { SET: { actions: assign(({ event }) => event.values) } },
  });
  const context = ({ mail, euros }: { mail: unknown; euros: number }) => ({ email: mail, cents: 100 * euros });
  const V2 = { historyMs: HOUR, version: 2, migrate: { 1: { context, drops: ['mail', 'euros'] } } };

  async function site(earlier: unknown, latest: unknown) {
    const { deploy } = await deployments('local');
    const old = (await deploy(machine, { historyMs: HOUR })).get('1');
    await old.create({ mail: earlier, euros: 5 });
    await old.send({ type: 'SET', values: { mail: latest } });
    return { deploy, guests: await deploy(machine, V2) };
  }

  it.each([
    [false, 'old@example.com', ADDRESS],
    [true, 'old@example.com', ADDRESS],
    [false, 4711, 'Miller'],
    [true, 4711, ''],
  ])('must be named under both names (migrated: %s, values: %s and %s)', async (isMigrated, earlier, latest) => {
    const { guests } = await site(earlier, latest);
    if (isMigrated) await guests.migrateAll();
    await expect(guests.erase('1', WITH_COPIES)).rejects.toThrow('from "mail", which');
    await guests.erase('1', { fields: ['email', 'mail'] });
    expect(await contextOf(guests.get('1'))).toEqual({ email: latest && '(erased)', cents: 500 });
    const contexts = (await all(guests.get('1').history())).map((record) => record.context);
    expect(JSON.stringify(contexts)).not.toMatch(/example|4711|Miller/);
  });

  it('is found by its text after the migration has been removed', async () => {
    const { deploy, guests: migrating } = await site('old@example.com', ADDRESS);
    await migrating.migrateAll();
    const guests = await deploy(machine, { historyMs: HOUR, version: 2 });
    await expect(guests.erase('1', WITH_COPIES)).rejects.toThrow('from "mail", which');
    await guests.erase('1', { fields: ['email', 'mail'] });
    const contexts = (await all(guests.get('1').history())).map((record) => record.context);
    expect(contexts).toContainEqual({ mail: '(erased)', euros: 5 });
    expect(JSON.stringify(contexts)).not.toContain('example');
  });

  it.each<[string, object, (old: Record<string, never>) => object, string[], string | undefined]>([
    ['nested', { street: 'Elm Street', zip: 10115 }, (old) => ({ address: old }), ['address'], '"street", "zip"'],
    [
      'split',
      { name: 'Dee Miller' },
      ({ name }) => ({ first: String(name).split(' ')[0], last: String(name).split(' ')[1] }),
      ['first', 'last'],
      '"name"',
    ],
    ['moved under its own name', { guest: { email: ADDRESS } }, (old) => ({ booking: old }), ['email'], undefined],
  ])('is followed if it was %s', async (_, input, context, fields, former) => {
    const { deploy } = await deployments('local');
    await (await deploy(machine)).get('1').create(input);
    const guests = await deploy(machine, { version: 2, migrate: { 1: { context } } });
    const erasure = guests.erase('1', { fields });
    if (former) await expect(erasure).rejects.toThrow(`from ${former}, which`);
    else expect((await erasure).missing).toEqual([]);
  });

  it('is found although items have a field of the old name', async () => {
    const { deploy } = await deployments('local');
    await (await deploy(machine)).get('1').create({ name: 'Miller', items: [{ name: 'Tea' }] });
    const migrate = {
      1: { context: ({ name, items }: Record<string, unknown>) => ({ customer: name, items }), drops: ['name'] },
    };
    const guests = await deploy(machine, { version: 2, migrate });
    await expect(guests.erase('1', { fields: ['customer'] })).rejects.toThrow('from "name", which');
    const { unreached } = await guests.erase('1', { fields: ['customer'], copies: 'keep' });
    expect(unreached[0]).toContain('the fields "name" of an earlier version');
  });

  it('is only reported if a field that stays is made from it too', async () => {
    const { deploy } = await deployments('local');
    await (await deploy(machine)).get('1').create({ name: 'Miller', euros: 5 });
    const context = ({ name, euros }: { name: string; euros: number }) => ({
      name,
      cents: 100 * euros,
      receipt: `${name} paid ${euros}`,
    });
    const guests = await deploy(machine, { version: 2, migrate: { 1: { context, drops: ['euros'] } } });
    const { unreached } = await guests.erase('1', { fields: ['name', 'receipt'] });
    expect(unreached.join()).toContain('the fields "euros" of an earlier version');
    expect(await contextOf(guests.get('1'))).toMatchObject({ name: '(erased)', cents: 500 });
  });

  it('is among the unreached places if its migration has been removed, and it held no text', async () => {
    const { deploy, guests } = await site(4711, 4712);
    await guests.migrateAll();
    const { unreached } = await (await deploy(machine, { historyMs: HOUR, version: 2 })).erase('1', WITH_COPIES);
    expect(unreached).toContain('values that an earlier version of the machine has stored under another name');
  });
});

it('treats the bare input of a promise as a field, and erases a cut error and a caller unasked', async () => {
  const t = new TestInstances();
  const mail = fromPromise(async ({ input }) => fail(`${'x'.repeat(280)} ${input}`));
  const machine = createMachine(
    { id: 'claim', context: { email: ADDRESS }, invoke: { src: 'mail', input: ADDRESS } },
    { actors: { mail } },
  );
  const claims = await t.open('a', machine, { historyMs: HOUR, actors: { mail: { attempts: 9, backoffMs: HOUR } } });
  await t.settle(claims.get('1').create(undefined, { by: ADDRESS }));
  await t.clock.advance(1000);
  expect(has(await storedRow(t), 'x dee@')).toBe(true);
  await expect(t.settle(claims.erase('1', EMAIL))).rejects.toThrow('the fields "input" of');
  await t.settle(claims.erase('1', { fields: ['email', 'input'] }));
  expect(has([await storedRow(t), await storedRecords(t)], 'dee@')).toBe(false);
});

it.each(['email', 'guest'])('reports that the history hides earlier values, if %s is redacted', async (name) => {
  const t = new TestInstances();
  const claims = await t.open('a', claim, { historyMs: HOUR, redact: [name] });
  await t.settle(claims.get('1').create({ guest: { email: ADDRESS }, password: 'correct horse' }));
  for (const _ of range(2))
    expect((await t.settle(claims.erase('1', EMAIL))).unreached[0]).toContain('earlier values of "email"');
});

it('finds copies in any letter case', async () => {
  const t = new TestInstances();
  const claims = await t.open('a', claim, { historyMs: HOUR });
  await t.settle(claims.get('1').create({ email: ADDRESS, note: 'To Dee@Example.com or DEE@EXAMPLE.COM' }));
  await expect(t.settle(claims.erase('1', EMAIL))).rejects.toThrow('the fields "note" of');
  await t.settle(claims.erase('1', { ...EMAIL, copies: 'erase' }));
  expect(await t.settle(contextOf(claims.get('1')))).toMatchObject({ note: 'To (erased) or (erased)' });
});

describe('a promise', () => {
  /** The mail returns its input after `ms`. A machine that `isBroken` cannot take the result. */
  async function mailing(ms: number, output = (input: object): object => input) {
    const t = new TestInstances();
    const world = { isBroken: false, calls: [] as unknown[] };
    const mail = fromPromise<object, Person>(async ({ input }) => {
      world.calls.push(input.email);
      await t.sleep(ms);
      return output(input);
    });
    const keep = assign(({ event }) => (world.isBroken ? fail('broken') : { receipt: { email: event.output.email } }));
    const machine: AnyStateMachine = createMachine({
      id: 'claim',
      context: { email: ADDRESS },
      initial: 'mailing',
      states: {
        mailing: { invoke: { src: mail, input: ({ context }) => context, onDone: { target: 'sent', actions: keep } } },
        sent: {},
      },
    });
    const host = await t.open('a', machine, { historyMs: HOUR });
    const client = await t.open('b', machine, { host: false });
    await t.settle(host.get('1').create());
    return { t, world, host, client, entity: host.get('1') };
  }

  it.each(['host', 'client'] as const)('that runs is awaited by a %s, and its result is erased', async (role) => {
    const { t, world, entity, ...instances } = await mailing(3_000);
    await t.settle(
      instances[role].erase('1', { fields: ['context.email', 'receipt.email', 'input.email', 'output.email'] }),
    );
    await t.clock.advance(10_000);
    expect(await t.settle(contextOf(entity))).toEqual({ email: '(erased)', receipt: { email: '(erased)' } });
    expect([world.calls, has([await storedRow(t), await storedRecords(t)])]).toEqual([[ADDRESS], false]);
  });

  it('that keeps running fails the erasure, and goes on', async () => {
    const { t, world, host, entity } = await mailing(25_000);
    await expect(t.settle(host.erase('1', EMAIL))).rejects.toMatchObject({ code: 'ENTITY_BUSY' });
    await t.clock.advance(25_000);
    expect([world.calls, await t.settle(contextOf(entity))]).toMatchObject([
      [ADDRESS],
      { receipt: { email: ADDRESS } },
    ]);
  });

  it('is not awaited if no host runs', async () => {
    const { t, client } = await mailing(HOUR);
    await t.shutdown('a');
    await t.settle(client.erase('1', EMAIL));
    expect(has(await storedRow(t))).toBe(false);
  });

  it.each([
    ['is also stored', (input: object) => input, [ADDRESS]],
    ['cannot be stored', (input: object) => ({ ...input, close() {} }), [ADDRESS, '(erased)']],
  ])('brings nothing back with a remembered result that %s', async (_, output, calls) => {
    const { t, world, host, entity } = await mailing(100, output);
    world.isBroken = true;
    await t.clock.advance(120_000);
    expect((await t.settle(entity.getSnapshot()))?.status).toBe('parked');
    await t.settle(host.erase('1', EMAIL));
    world.isBroken = false;
    await t.settle(entity.resume());
    await t.clock.advance(1_000);
    expect([world.calls, (await t.settle(contextOf(entity))).receipt]).toEqual([calls, { email: '(erased)' }]);
  });
});

it('reaches the dead letters and unsent messages of a deleted entity', async () => {
  const { deploy, system } = await deployments('local');
  const bookings: EntitiesApi = await deploy(booking);
  const events = async () => (await all(bookings.keptMessages.list())).map(({ event }) => event);
  for (const id of ['TELL', 'QUEUE']) {
    await bookings.get(id).create({ email: ADDRESS });
    await bookings.get(id).send({ type: id });
    await expect.poll(events).toHaveLength(1);
    await bookings.get(id).delete();
    await bookings.erase(id, { fields: ['email', 'to'] });
    expect(await bookings.get(id).getSnapshot()).toBeUndefined();
  }
  expect(await events()).toEqual([{ type: 'HI', to: '(erased)' }]);
  expect(has(await partsIn(storesOf(system()).get('booking')?.dump?.(system()) as never))).toBe(false);
  expect((await bookings.get('QUEUE').create({})).context).toEqual({ count: 0 });
});

it.skipIf(lacksPostgres)('erases the messages that wait in the inbox, and those on their way', async () => {
  const { deploy, pool } = await deployments('postgres');
  const claims: EntitiesApi = await deploy(claim);
  const sendSql = (id: string, event: object, version = 1) =>
    pool?.query('SELECT synod.entity_send($1, $2, $3, version => $4)', ['claim', id, event, version]);
  for (const id of ['now', 'later']) await claims.get(id).create({});
  await Promise.all(range(20).map((at) => sendSql('now', set({ at, email: ADDRESS }))));
  await claims.erase('now', EMAIL);
  expect(await contextOf(claims.get('now'))).toMatchObject({ email: '(erased)' });

  await sendSql('later', set({ email: ADDRESS }), 2);
  const sender = sqlSender({ name: 'claim', machine: claim as AnyStateMachine, version: 2 });
  await sender.send(autocommit(pool as never), 'later', set({ note: `to ${ADDRESS}`, at: new Date(5) }));
  await expect(claims.erase('later', EMAIL)).rejects.toMatchObject({ code: 'ENTITY_HAS_COPIES' });
  expect((await claims.erase('later', WITH_COPIES)).erased).toEqual([{ field: 'email', places: 2, records: 0 }]);
  const next: EntitiesApi = await deploy(claim, { version: 2, migrate: { 1: {} } });
  await expect
    .poll(() => contextOf(next.get('later')), { timeout: 20_000 })
    .toEqual({ email: '(erased)', note: 'to (erased)', at: new Date(5) });
});

it.each([
  ['order-0017', 'order-0017'],
  ['17', 17],
])("spares the entity's own id %s", async (id, own) => {
  const t = new TestInstances();
  const claims = await t.open('a', claim);
  await t.settle(claims.get(id).create({ id: own, key: `${id}/refund`, customer: { id: 'customer-9' } }));
  const { unreached } = await t.settle(claims.erase(id, { fields: ['context.id', 'customer.id'] }));
  expect(await t.settle(contextOf(claims.get(id)))).toEqual({
    id: own,
    key: `${id}/refund`,
    customer: { id: '(erased)' },
  });
  expect(unreached).toContain(`the entity's own id in "context.id"`);
});

it('searches a history in proportion to its length, and lets other work run', async () => {
  const chat: AnyStateMachine = createMachine({
    id: 'chat',
    context: { messages: [] as object[] },
    on: { SAY: { actions: assign({ messages: ({ context, event }) => [...context.messages, event.message] }) } },
  });
  const chats: EntitiesApi = await (await deployments('local')).deploy(chat, { historyMs: HOUR });
  await chats.get('1').create();
  const say = (at: number) => ({ type: 'SAY', message: { text: `Message ${at} about my order`, from: 'a customer' } });
  for (const at of range(300)) await chats.get('1').send(say(at));
  const searches = vi.spyOn(SoughtTexts.prototype, 'find');
  onTestFinished(() => searches.mockRestore());
  let isDone = false;
  const erasing = chats.erase('1', { fields: ['text'] }).finally(() => {
    isDone = true;
  });
  let turns = 0;
  for (; !isDone; turns++) await setImmediate();
  expect((await erasing).erased).toEqual([{ field: 'text', places: 300, records: 300 }]);
  // The records have 45,000 messages in all.
  expect(searches.mock.calls.length).toBeLessThan(300 * 150);
  expect(turns).toBeGreaterThan(100);
});

it('finds the same texts as a plain search', () => {
  const textOf = (minLength: number, maxLength: number) =>
    fc.string({ unit: fc.constantFrom(...'aAb'), minLength, maxLength });
  let found = 0;
  fc.assert(
    fc.property(fc.array(textOf(8, 10), { minLength: 20, maxLength: 40 }), textOf(40, 80), (texts, within) => {
      const sought = new SoughtTexts();
      for (const text of texts) sought.add(text, text.toLowerCase());
      const expected = [...new Set(texts.map((text) => text.toLowerCase()))].flatMap((text) =>
        [...within.matchAll(new RegExp(text, 'gi'))].map(({ index }) => `${index} ${index + text.length} ${text}`),
      );
      const actual = sought.find(within).map(({ start, end, field }) => `${start} ${end} ${field}`);
      expect(actual.sort()).toEqual(expected.sort());
      found += actual.length;
    }),
  );
  expect(found).toBeGreaterThan(100);
});
