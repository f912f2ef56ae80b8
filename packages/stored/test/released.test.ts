/** @module-tag slow */
/** @module-tag upgrade */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { importOld, type OldRelease, releasesFrom } from '@synod/test-support/old-build';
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

  it('remember their keys, whatever the event', async () => {
    const { orders } = await open();
    for (const key of ['cup', 'pot']) {
      const repeated = await orders.send('waiting', { type: 'ADD', cents: 900 }, { key: 'tea' });
      expect(repeated).toMatchObject({ isRepeat: true, outcome: { taken: true }, snapshot: { context: { cents: 5 } } });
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
