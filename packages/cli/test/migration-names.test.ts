import { entities } from '@synod/entities';
import { createMemoryStorage, createSystem, type Migration } from '@synod/runtime';
import { checkUpgrade } from '@synod/testgen';
import { expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, fromPromise, raise, setup } from 'xstate';

const same = <T>(old: T) => old;
const inCents = (old: { type: string; sum: number }) => ({ ...old, sum: 100 * old.sum });
const renameTo = (type: string) => (old: object) => ({ ...old, type });
const fees = setup({}).createMachine({ id: 'fees', on: { FEE: {} } });
const machine = setup({ actors: { fees, pay: fromPromise(async () => 1) } }).createMachine({
  invoke: { id: 'child', src: 'fees' },
  on: { CREDIT: {}, 'card.*': {} },
});

async function open(...migrations: Migration[]) {
  const logs: string[] = [];
  const system = await createSystem({
    node: 'n',
    log: ({ code, text }) => code === 'MIGRATION_INVALID' && logs.push(text),
    storage: createMemoryStorage(),
  });
  onTestFinished(() => system.shutdown());
  const migrate = Object.fromEntries(migrations.map((migration, at) => [at + 1, migration]));
  const versions = { version: migrations.length + 1, migrate };
  const kind = await entities({ system, name: 'account', machine, shards: 1, ...versions });
  await kind.get('a').create();
  return { logs, versions, kind };
}

it.each<[string, Migration]>([
  ['the event "CREDT"', { events: { CREDT: inCents } }],
  ['the actor "pya"', { actors: { pya: { input: same } } }],
  ['the event "FE"', { actors: { child: { events: { FE: inCents } } } }],
])('a migration of %s is logged, and fails both checks', async (text, migration) => {
  const { logs, versions, kind } = await open(migration);
  expect(logs).toEqual([expect.stringContaining(text)]);
  expect(() => checkUpgrade(machine, machine, versions)).toThrow(text);
  await expect(checkUpgrade(machine, machine, { ...versions, entities: kind })).rejects.toThrow(text);
});

const ofChild = (migration: Migration, name = 'child'): Migration => ({ actors: { [name]: migration } });

it.each<[string, ...Migration[]]>([
  ['renames an event', { events: { PAY: renameTo('CREDIT') } }],
  ['renames an event twice', { events: { PAY: renameTo('ADD') } }, {}, { events: { ADD: renameTo('CREDIT') } }],
  ['converts an event that is renamed later', { events: { PAY: inCents } }, { events: { PAY: renameTo('CREDIT') } }],
  ['renames an event for a wildcard', { events: { LOST: renameTo('card.lost') } }],
  ['builds a type from a field', { events: { PAY: (old) => ({ ...old, type: `pay.${old.method}` }) } }],
  ['renames an event with nested fields', { events: { PAY: (old) => ({ type: 'CREDIT', sum: old.price.sum }) } }],
  [
    'renames an event of a child',
    ofChild({ events: { TAX: inCents } }),
    ofChild({ events: { TAX: renameTo('FEE') } }, 'fees'),
  ],
  ['lets an event go unhandled', { events: { REMIND: same, TICK: (old) => ({ ...old }) } }],
  ['converts an event that is dropped later', { events: { PAY: inCents } }, { events: { PAY: same } }],
])('a migration that %s is not logged', async (_, ...migrations) => {
  expect((await open(...migrations)).logs).toEqual([]);
});

it.each<[string, ...Migration[]]>([
  ['CREDT', { events: { PAY: renameTo('CREDT') } }],
  ['AD', { events: { PAY: renameTo('AD') } }, { events: { ADD: renameTo('CREDIT') } }],
  ['CRDIT', { events: { CRDIT: (old) => ({ ...old, sum: old.price.sum }) } }],
  ['CREIT', { events: { CREIT: (old) => (old.sum ? inCents(old) : old) } }],
  // The events of a child are converted only in `actors`.
  ['FEE', { events: { FEE: inCents } }],
])('a migration that leads to the unknown event %s is logged', async (type, ...migrations) => {
  expect((await open(...migrations)).logs).toEqual([expect.stringContaining(`the event "${type}"`)]);
});

it('checkUpgrade refuses a misspelt event that a migration renames or keeps', () => {
  for (const CREDT of [same, renameTo('CREDIT')])
    expect(() => checkUpgrade(machine, machine, { version: 2, migrate: { 1: { events: { CREDT } } } })).toThrow(
      'CREDT',
    );
});

it('accepts known and renamed names', async () => {
  const actors = { pay: { input: same }, child: { events: { FEE: same } }, old: {} };
  const { logs, versions, kind } = await open({
    events: { CREDIT: same, 'card.lost': same },
    ids: { old: 'pay' },
    actors,
  });
  await checkUpgrade(machine, machine, { ...versions, entities: kind });
  expect(logs).toEqual([]);
});

it('names the cause if a key has half an emoji', async () => {
  const { kind } = await open({});
  await expect(kind.get('a').send({ type: 'CREDIT' }, { key: '\ud83d' })).rejects.toThrow('half a character');
});

const reminding = (type: string, handled = type) =>
  setup({}).createMachine({
    id: 'booking',
    initial: 'waiting',
    states: { waiting: { entry: raise({ type }, { delay: 60_000 }), on: { [handled]: 'reminded' } }, reminded: {} },
  });

/** Stores an entity with the first machine. */
async function storedBy(machine: AnyStateMachine) {
  const system = await createSystem({ node: 'n', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const kind = await entities({ system, name: 'booking', machine, shards: 1 });
  await kind.get('a').create();
  return kind;
}

it.each<[string, Migration, boolean]>([
  ['is not converted', {}, false],
  ['is converted to a misspelt type', { events: { REMIND: () => ({ type: 'NOTIFI' }) } }, false],
  ['is converted', { events: { REMIND: () => ({ type: 'NOTIFY' }) } }, true],
  ['is kept on purpose', { events: { REMIND: same } }, true],
])('both checks judge a renamed delayed event that %s', async (_, migration, passes) => {
  const before = reminding('REMIND');
  const after = reminding('NOTIFY');
  const versions = { version: 2, migrate: { 1: migration } };
  for (const options of [versions, { ...versions, entities: await storedBy(before) }]) {
    const checked = expect((async () => checkUpgrade(before, after, options))());
    if (passes) await checked.resolves.toBeDefined();
    else await checked.rejects.toThrow('no transition takes its delayed event REMIND');
  }
});

it('accepts a delayed event that the old machine did not handle either', () => {
  const machine = reminding('TICK', 'REMIND');
  expect(checkUpgrade(machine, machine).snapshots).toBeGreaterThan(0);
});

it('logs a stored delayed event that the machine has never handled', async () => {
  const storage = createMemoryStorage();
  const logs = [] as string[];
  for (const type of ['OTHER', 'NOTIFY']) {
    const system = await createSystem({ node: 'n', storage, log: ({ code, text }) => logs.push(`${code}: ${text}`) });
    const kind = await entities({ system, name: 'booking', machine: reminding('REMIND', type), shards: 1 });
    await kind.get('a').getOrCreate();
    if (type === 'NOTIFY') await kind.get('a').send({ type });
    await system.shutdown();
  }
  expect(logs).toContainEqual(
    expect.stringMatching(/^MACHINE_CHANGED: .*booking\/a.* REMIND; convert it in "events" of a migration/),
  );
});

it.each<[string, (old: { note: unknown; price: number; prise: number }) => object, string?]>([
  ['computes with a misspelt field', (old) => ({ note: old.note, cents: 100 * old.prise }), 'gives NaN for cents'],
  ['loses a number in a nested field', (old) => ({ note: 'a', cents: { net: +old.prise } }), 'gives NaN for cents.net'],
  ['copies a misspelt field', (old) => ({ note: old.note, cents: old.prise }), '"cents"'],
  ['resets a field, and drops another', () => ({ note: 'a', cents: null })],
  ['converts a field', (old) => ({ note: old.note, cents: 100 * old.price })],
  ['adds an optional field', (old) => ({ note: old.note, cents: 100 * old.price, coupon: undefined })],
])('both checks judge a migration that %s', async (_, context, failure = '') => {
  const before = setup({}).createMachine({ id: 'booking', context: { price: 9, note: undefined } });
  const after = setup({}).createMachine({ id: 'booking', context: { cents: 900, note: undefined } });
  const versions = { version: 2, migrate: { 1: { context } } };
  for (const options of [versions, { ...versions, entities: await storedBy(before) }]) {
    const checked = expect((async () => checkUpgrade(before, after, options))());
    if (failure) await checked.rejects.toThrow(failure);
    else await checked.resolves.toBeDefined();
  }
});

it('checkUpgrade lists a field that a migration drops from items', () => {
  const before = setup({}).createMachine({ context: { items: [{ price: 1 }, { price: 2 }] } });
  const after = setup({}).createMachine({ context: { items: [] } });
  const context = (old: { items: { cost: number }[] }) => ({ items: old.items.map(({ cost }) => ({ cents: cost })) });
  expect(checkUpgrade(before, after, { version: 2, migrate: { 1: { context } } }).dropped).toEqual([
    expect.stringContaining('"items.*.price"'),
  ]);
});

it('checkUpgrade accepts a migration of items whose fields it cannot generate', () => {
  const cart = setup({}).createMachine({
    context: { items: [] as unknown[] },
    on: { ADD: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) } },
  });
  const context = ({ items }: { items: { price: number }[] }) => ({
    items: items.map(({ price }) => ({ cents: 100 * price })),
  });
  expect(checkUpgrade(cart, cart, { version: 2, migrate: { 1: { context } }, maxSnapshots: 20 }).snapshots).toBe(20);
});

it.each([
  ['migrations', 'migrate'],
  ['migration', 'migrate'],
  ['versions', 'version'],
])('the option %s gets an error that suggests %s', async (key, name) => {
  const system = await createSystem({ node: 'n', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const text = `has no option "${key}"; the closest name is "${name}".`;
  await expect(entities({ system, name: 'account', machine, [key]: {} })).rejects.toThrow(`entities ${text}`);
  await expect(system.spawn('account', machine, { [key]: {} })).rejects.toThrow(`spawn ${text}`);
});
