/** @module-tag slow */
/** @module-tag upgrade */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { chartShapeOf } from '@synod/statechart/internal/host';
import {
  importOld,
  LAST_RELEASE,
  NEEDS_LAST_BUILD,
  type OldRelease,
  releasesFrom,
} from '@synod/test-support/old-build';
import { releasedData } from '@synod/test-support/released-data';
import { describe, expect, it } from 'vitest';
import { assign, createActor, createMachine, fromPromise, raise, sendTo, setup } from 'xstate';
import { START, Table } from './rows.ts';

// Rows that releases have written. The fixtures depend on this machine, so it must stay as it is.

const HOUR = 3_600_000;

const VALUES = {
  placedAt: new Date(START),
  prices: new Map([['tea', new Set([450n])]]),
  numbers: [Number.NaN, Infinity, undefined, null],
  absent: undefined,
  texts: ['half a pair: \ud800', 'NUL: \0'],
};

const parcel = createMachine({
  initial: 'open',
  states: { open: { on: { PACK: 'packed' } }, packed: { after: { [2 * HOUR]: 'sent' } }, sent: {} },
});

/** With `isBroken`, the steps of the reminder and of a receipt throw. */
function orderOf(charge: (cents: number) => Promise<unknown>, isBroken = false) {
  const check = assign(() => (isBroken ? JSON.parse('{') : {})) as never;
  return setup({ actors: { parcel, charge: fromPromise(({ input }) => charge(input as number)) } }).createMachine({
    context: ({ spawn }) => ({ ...VALUES, cents: 0, parcel: spawn('parcel', { id: 'parcel' }) }),
    initial: 'cart',
    on: {
      ADD: { actions: assign({ cents: ({ context, event }) => context.cents + event.cents }) },
      PACK: { actions: sendTo(({ context }) => context.parcel, { type: 'PACK' }) },
      SNOOZE: { actions: raise({ type: 'REMIND', at: new Date(START) }, { delay: HOUR }) },
      REMIND: { actions: [check, assign({ remindedAt: ({ event }) => event.at })] },
    },
    states: {
      cart: { on: { PAY: 'paying' }, after: { [3 * HOUR]: 'expired' } },
      paying: {
        invoke: {
          src: 'charge',
          input: ({ context }) => context.cents,
          onDone: { target: 'paid', actions: [check, assign({ receipt: ({ event }) => event.output })] },
          onError: { target: 'declined', actions: assign({ error: ({ event }) => event.error }) },
        },
      },
      paid: {},
      declined: {},
      expired: { type: 'final' },
    },
  });
}

async function writeRows(release: OldRelease, directory: string): Promise<void> {
  const { storedMachine } = await importOld(release, 'packages/stored/dist/index.js');
  const table = new Table();
  const { load, save } = table;
  const charge = async (cents: number) => {
    if (cents > 0) return { paidAt: new Date(START) };
    throw Object.assign(new RangeError('no amount', { cause: new Error('empty') }), {
      status: 402,
      at: new Date(START),
    });
  };
  const orders = storedMachine({ machine: orderOf(charge, true), load, save, now: () => table.now, onError() {} });
  for (const id of ['waiting', 'running', 'declined', 'failed']) await orders.create(id);
  for (const type of ['PACK', 'SNOOZE']) await orders.send('waiting', { type });
  for (const id of ['waiting', 'running', 'failed']) await orders.send(id, { type: 'ADD', cents: 5 }, { key: 'tea' });
  await orders.send('running', { type: 'PAY' }, { rows: table, defer() {} });
  for (const id of ['declined', 'failed']) await orders.send(id, { type: 'PAY' });
  await orders.send('failed', { type: 'SNOOZE' });
  table.now += HOUR;
  await orders.wake('failed');
  writeFileSync(join(directory, 'rows.json'), JSON.stringify([...table.rows]));
}

describe.each(releasesFrom('0.8.0'))('the rows of $version', (release) => {
  async function open() {
    const archive = new URL(`fixtures/rows-${release.version}.tar.br`, import.meta.url);
    const { directory } = await releasedData(archive, (empty) => writeRows(release, empty));
    const table = new Table();
    for (const [id, row] of JSON.parse(readFileSync(join(directory, 'rows.json'), 'utf8'))) table.rows.set(id, row);
    const charges: number[] = [];
    const machine = orderOf(async (cents) => charges.push(cents));
    return { table, charges, machine, orders: table.open(machine) };
  }

  it('keep their values and errors, also through a write of this release', async () => {
    const { table, orders, machine } = await open();
    for (const cents of [1, 2]) {
      const { context } = (await orders.send('declined', { type: 'ADD', cents: 1 })).snapshot;
      expect(context).toStrictEqual({ ...VALUES, cents, parcel: expect.anything(), error: expect.any(RangeError) });
      const { message, cause, ...fields } = context.error;
      expect([message, cause.message, fields]).toEqual(['no amount', 'empty', { status: 402, at: new Date(START) }]);
    }
    expect(createActor(machine, { snapshot: table.snapshotOf('declined') }).getSnapshot().value).toBe('declined');
    expect(table.errors).toEqual([]);
  });

  it('fire the timers of the machine and of its child on time', async () => {
    const { table, orders } = await open();
    const seen = [];
    for (const _ of [1, 2, 3]) {
      expect(table.wakesIn('waiting')).toBe(HOUR);
      table.now += HOUR;
      const { value, context } = (await orders.wake('waiting')).snapshot;
      seen.push([value, context.remindedAt, value === 'cart' && context.parcel.getSnapshot().value]);
    }
    const at = new Date(START);
    expect(seen).toEqual([
      ['cart', at, 'packed'],
      ['cart', at, 'sent'],
      ['expired', at, false],
    ]);
    expect(table.errors).toEqual([]);
  });

  it('call a running promise again only after its claim', async () => {
    const { table, orders, charges } = await open();
    expect((await orders.wake('running')).snapshot.value).toBe('paying');
    table.now += 61_000;
    expect((await orders.wake('running')).snapshot.value).toBe('paid');
    expect(charges).toEqual([5]);
  });

  it('remember their keys, and since 0.9.0 the event of each', async () => {
    const { orders } = await open();
    const repeat = { isRepeat: true, outcome: { taken: true }, snapshot: { context: { cents: 5 } } };
    for (const key of ['cup', 'pot']) {
      expect(await orders.send('waiting', { type: 'ADD', cents: 5 }, { key: 'tea' })).toMatchObject(repeat);
      const other = orders.send('waiting', { type: 'ADD', cents: 900 }, { key: 'tea' });
      if (release.version === '0.8.0') expect(await other).toMatchObject(repeat);
      else await expect(other).rejects.toMatchObject({ code: 'KEY_REUSED' });
      await orders.send('waiting', { type: 'ADD', cents: 0 }, { key });
    }
  });

  it('keep a failed timer and a result for retry', async () => {
    const { table, orders, charges } = await open();
    table.now += HOUR;
    expect((await orders.wake('failed')).error).toMatch(/^The timer "REMIND" has failed/);
    const context = { remindedAt: new Date(START), receipt: { paidAt: new Date(START) } };
    expect(await orders.retry('failed')).toMatchObject({ error: null, snapshot: { value: 'paid', context } });
    expect(charges).toEqual([]);
  });
});

const basket = createMachine({
  context: { items: [] as object[], chosen: null, values: null },
  on: {
    ADD: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) },
    CHOOSE: {
      actions: assign(({ event: { item, values } }) => ({ items: [item], chosen: item, values })),
    },
    ASK: { guard: ({ context }) => context.chosen === context.items[0], actions: () => {} },
  },
});

async function openWith(release: OldRelease, table: Table) {
  const { storedMachine } = await importOld(release, 'packages/stored/dist/index.js');
  return storedMachine({ machine: basket, load: table.load, save: table.save, now: () => table.now });
}

it.for(releasesFrom('0.9.0'))('a snapshot of format 2 from $version keeps what JSON would lose', async (release) => {
  const archive = new URL(`fixtures/basket-${release.version}.tar.br`, import.meta.url);
  const { notes: rows } = await releasedData(archive, async () => {
    const table = new Table();
    const baskets = await openWith(release, table);
    await baskets.create('1');
    await baskets.send('1', { type: 'CHOOSE', item: { name: 'tea' }, values: [-0, new Date(Number.NaN)] });
    return table.rows;
  });
  const table = new Table();
  for (const [id, row] of rows) table.rows.set(id, row);
  expect(JSON.parse(table.snapshotOf('1').synod)).toMatchObject({ format: 2, version: 1 });

  const { outcome, snapshot } = await table.open(basket).send('1', { type: 'ASK' });
  expect(outcome, 'both places have one object').toMatchObject({ taken: true });
  const tea = { name: 'tea' };
  expect(snapshot.context).toEqual({ items: [tea], chosen: tea, values: [-0, new Date(Number.NaN)] });
  expect(table.errors).toEqual([]);
});

describe(`a process of ${LAST_RELEASE.version}`, NEEDS_LAST_BUILD, () => {
  async function open() {
    const table = new Table();
    const current = table.open(basket);
    const old = await openWith(LAST_RELEASE, table);
    await old.create('1');
    return { table, current, old };
  }

  it('shares a row without keys with this release', async () => {
    const { table, current, old } = await open();
    for (const [item, each] of [current, old, current].entries()) await each.send('1', { type: 'ADD', item });
    for (const each of [current, old]) expect((await each.get('1')).snapshot.context.items).toEqual([0, 1, 2]);
    expect(table.errors).toEqual([]);
  });

  it('hands its keys over, and then refuses the row, whose hashes it would drop', async () => {
    const { table, current, old } = await open();
    const events = [
      { type: 'ADD', item: 1, at: new Date(5), bytes: Buffer.of(1), error: new Error('down') },
      { type: 'ADD', item: 2, url: new URL('https://example.com'), reply() {} },
    ];
    for (const [at, event] of events.entries()) await old.send('1', event, { key: `${at}` });
    await current.send('1', { type: 'ADD', item: 3 }, { key: 'new' });
    table.now += 72 * HOUR;
    for (const [at, event] of events.entries())
      expect(await current.send('1', event, { key: `${at}` })).toMatchObject({ isRepeat: true });
    const refusal = { code: 'SNAPSHOT_INVALID', message: expect.stringContaining('upgrade Synod') };
    await expect(old.send('1', { type: 'ADD', item: 3 }, { key: 'new' })).rejects.toMatchObject(refusal);
  });
});

describe('a row of 0.9.0 that has slept since its machine gained a field', () => {
  const [release] = releasesFrom('0.9.0') as [OldRelease];
  const cardWith = (more: (input: { limit?: number }) => object) =>
    createMachine({
      context: ({ input }) => ({ owner: Object(input).owner, rules: { abroad: false }, ...more(Object(input)) }),
    });

  /** Opens the row with a first shape, whose machine has the further `fields`. */
  async function contextWith(fields: object, defaults: object) {
    const { notes: rows } = await releasedData(new URL('fixtures/card-0.9.0.tar.br', import.meta.url), async () => {
      const { storedMachine } = await importOld(release, 'packages/stored/dist/index.js');
      const table = new Table();
      await storedMachine({ machine: cardWith(() => ({ spent: 0 })), load: table.load, save: table.save }).create('1', {
        owner: 'ann',
      });
      return table.rows;
    });
    const table = new Table();
    for (const [id, row] of rows) table.rows.set(id, row);
    expect(JSON.parse(table.snapshotOf('1').synod).initialFields['']).toContain('rules.abroad');
    const machine = cardWith(() => ({}));
    const own = { owner: 'string', rules: { abroad: 'boolean' }, ...fields };
    const shapes = { 1: { id: 'first', ...chartShapeOf(machine), fields: own, defaults } } as never;
    return (await table.open(machine, { shapes }).wake('1')).snapshot.context;
  }
  const stored = { owner: 'ann', rules: { abroad: false }, spent: 0 };

  it('opens unchanged if it has each field', async () => {
    expect(await contextWith({ spent: 'number', note: 'optional' }, { spent: 1 })).toEqual(stored);
  });

  it('gets the constant that 0.9.0 filled in at each load', async () => {
    expect(await contextWith({ spent: 'number', limit: 'number' }, { limit: 100 })).toEqual({ ...stored, limit: 100 });
  });

  it.each<[string, object, object]>([
    ['lacks the field "limit"', { spent: 'number', limit: 'number' }, {}],
    ['lacks the field "rules.daily"', { spent: 'number', rules: { abroad: 'boolean', daily: 'number' } }, {}],
    ['has the type number in "spent"', { spent: { cents: 'number' } }, {}],
    ['"cents", which may be a new name for "spent"', { cents: 'number' }, { cents: 0 }],
  ])('is refused with the reason: %s', async (text, fields, defaults) => {
    await expect(contextWith(fields, defaults)).rejects.toMatchObject({
      code: 'SNAPSHOT_MISMATCH',
      message: expect.stringContaining(text),
    });
  });

  it('gets a nested field from the defaults', async () => {
    const fields = { spent: 'number', rules: { abroad: 'boolean', daily: 'number' } };
    expect((await contextWith(fields, { 'rules.daily': 50 })).rules).toEqual({ abroad: false, daily: 50 });
  });
});
