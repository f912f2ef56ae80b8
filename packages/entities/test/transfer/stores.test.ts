import { readFileSync, writeFileSync } from 'node:fs';
import { createLmdbStorage, createSystem, type System } from '@synod/runtime';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { temporaryFile } from '@synod/test-support/nats-server';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { type AnyEventObject, assign, createMachine } from 'xstate';
import {
  type Entities,
  type EntitiesOptions,
  entities,
  exportEntities,
  importEntities,
  sendToEntity,
} from '../../src/index.ts';
import { localStore } from '../../src/stores/local/index.ts';
import { postgresStore } from '../../src/stores/postgres/index.ts';
import { range } from '../instances.ts';

type Place = Pick<EntitiesOptions, 'system' | 'store' | 'peers'>;

const WITHIN = { timeout: 60_000 };
const IDS = ['a', 'b', 'c', 'd\0'];
const log = () => {};

const account = (other: string) =>
  createMachine({
    context: { balance: 0 },
    after: { 86400000: {} },
    on: {
      PAY: {
        actions: [
          assign({ balance: ({ context }) => context.balance - 1 }),
          sendToEntity(other, ({ event }: { event: AnyEventObject }) => event.to, { type: 'CREDIT' }),
        ],
      },
      CREDIT: { actions: assign({ balance: ({ context }) => context.balance + 1 }) },
    },
  });

const open = (place: Place, name: string, other: string): Promise<Entities> =>
  entities({ ...place, name, machine: account(other), shards: 4, historyMs: 86_400_000, timeoutMs: 60_000 }) as never;

async function startSystem(): Promise<System> {
  const storage = createLmdbStorage({ directory: `${temporaryFile('')}.data`, cluster: 'bank' });
  const system = await createSystem({ node: 'a', storage, log });
  onTestFinished(() => system.shutdown());
  return system;
}

/** Returns a function that starts the nodes of a new, empty store. */
async function storesOf(type: string): Promise<() => Promise<[Place, ...Place[]]>> {
  if (type === 'local') return async () => [{ system: await startSystem() }];
  if (type === 'replicated')
    return async () => {
      const nodes = new MemoryNodes({ serialise: true });
      const names = ['a', 'b', 'c'];
      for (const name of names) await nodes.start(name, { log });
      onTestFinished(async () => void (await Promise.all(names.map((name) => nodes.kill(name)))));
      return names.map((name) => ({
        system: nodes.system(name),
        peers: names.filter((each) => each !== name),
      })) as Place[] as [Place];
    };
  const pool = postgresPool((await startPostgres()).url);
  let count = 0;
  return async () => {
    const schema = `bank${++count}`;
    // Each kind gets its own store object.
    return [
      {
        system: await startSystem(),
        get store() {
          return postgresStore(pool, { schema });
        },
      },
    ];
  };
}

async function openBank(places: readonly Place[]): Promise<Entities[]> {
  const all = places.flatMap((place) => [open(place, 'north', 'south'), open(place, 'south', 'north')]);
  return (await Promise.all(all)).slice(0, 2);
}

const accountsOf = (bank: Entities[]) => bank.flatMap((kind) => IDS.map((id) => kind.get(id)));

async function historyOf(entity: ReturnType<Entities['get']>) {
  const records = [];
  for await (const record of entity.history()) records.push(record);
  return records;
}

it.for(['local', 'replicated', 'postgres'])(
  'an export under traffic between two kinds conserves money on the %s store',
  { tags: 'exhaustive' },
  async (type, { skip }) => {
    skip(type === 'postgres' && lacksPostgres);
    const startStore = await storesOf(type);
    const source = await startStore();
    const accounts = accountsOf(await openBank(source));
    await Promise.all(accounts.map((each) => each.create()));
    const traffic = { paid: 0, isOver: false };
    const payers = accounts.map(async (each) => {
      for (; !traffic.isOver; traffic.paid++) await each.send({ type: 'PAY', to: IDS[traffic.paid % IDS.length] });
    });
    const more = async (goal = traffic.paid + 8) =>
      expect.poll(() => traffic.paid, { ...WITHIN, interval: 1 }).toBeGreaterThan(goal);
    await more();
    const acknowledged = traffic.paid;
    const chunks = [] as Uint8Array[];
    // Payments go on between any two parts of the export.
    const to = new WritableStream<Uint8Array>({ write: (chunk) => more().then(() => void chunks.push(chunk)) });
    expect(await exportEntities({ system: source[0].system, to })).toMatchObject({ kinds: { north: 4, south: 4 } });
    traffic.isOver = true;
    await Promise.all(payers);

    const target = await startStore();
    const from = temporaryFile('');
    writeFileSync(from, Buffer.concat(chunks.slice(0, -1)));
    await expect(importEntities({ ...target[0], from })).rejects.toMatchObject({ code: 'ENTITY_EXPORT_INVALID' });
    writeFileSync(from, Buffer.concat(chunks));
    await importEntities({ ...target[0], from });
    await expect(importEntities({ ...target[0], from })).rejects.toMatchObject({ code: 'ENTITY_STORE_NOT_EMPTY' });
    const copies = accountsOf(await openBank(target));
    const read = () => Promise.all(copies.map((each) => each.getSnapshot()));
    await expect.poll(async () => (await read()).every((each) => each?.waiting.unsent === 0), WITHIN).toBe(true);
    expect((await read()).reduce((sum, each) => sum + each?.context.balance, 0)).toBe(0);
    const records = (await Promise.all(copies.map(historyOf))).flat();
    const [paid, credited] = ['PAY', 'CREDIT'].map(
      (name) => records.filter(({ event }) => event?.type === name).length,
    );
    expect(paid).toBeGreaterThanOrEqual(acknowledged);
    expect(credited).toBe(paid);
  },
);

it('keeps deadlines, old keys, pages of unsent messages and history', { tags: 'exhaustive' }, async () => {
  const source = { system: await startSystem() };
  const target = { system: await startSystem() };
  const file = temporaryFile('');
  const south = await open(source, 'south', 'north');
  await south.get('a').create();
  await south.close();
  const payer = (await open(source, 'north', 'south')).get('a');
  const { waiting } = await payer.create();
  const payAll = (entity: typeof payer) =>
    Promise.all(range(150).map((key) => entity.send({ type: 'PAY', to: 'a' }, { key: String(key) })));
  await payAll(payer);
  await exportEntities({ ...source, to: file });
  for (const sideRow of ['"\\u0001m', '"\\u0001k']) expect(readFileSync(file, 'utf8')).toContain(sideRow);
  await importEntities({ ...target, from: file });
  const payee = (await open(target, 'south', 'north')).get('a');
  const copy = (await open(target, 'north', 'south')).get('a');
  expect((await payAll(copy)).at(-1)).toMatchObject({
    context: { balance: -150 },
    waiting: { timers: waiting.timers },
  });
  expect(waiting.timers).toHaveLength(1);
  await payee.waitFor(({ context }) => context.balance === 150);
  expect(await historyOf(copy)).toEqual(await historyOf(payer));
});

it('asks which store is meant if the kinds have several', async () => {
  const other = await startSystem();
  const system = await startSystem();
  const to = temporaryFile('');
  const north = await open({ system }, 'north', 'south');
  await open(
    { system, store: { open: (options) => localStore().open({ ...options, system: other }) } },
    'south',
    'north',
  );
  await expect(exportEntities({ system, to })).rejects.toThrow('"north" and "south" have different stores');
  expect((await exportEntities({ system, store: north, to })).kinds).toEqual({ north: 0 });
});
