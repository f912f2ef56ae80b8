import { storedMachine } from '@synod/stored';
import { shapeOf } from '@synod/test-support/shapes';
import { expect, it, vi } from 'vitest';
import { type AnyStateMachine, createActor, createMachine, fromPromise, setup } from 'xstate';
import { checkUpgrade } from '../src/index.ts';

const HOUR = 3_600_000;
const charge = vi.fn(async () => 'ok');

const orderOf = ({ cart = 'cart', paid = 'paid', context = { euros: 5 } as object } = {}): AnyStateMachine =>
  setup({ actors: { charge: fromPromise(charge) } }).createMachine({
    id: 'order',
    context,
    initial: cart,
    states: {
      [cart]: { on: { PAY: 'paying', GIFT: paid } },
      paying: { invoke: { src: 'charge', onDone: paid }, after: { [HOUR]: cart } },
      [paid]: { type: 'final' },
    },
  });

const before = orderOf();
const viaJson = (value: unknown) => JSON.parse(JSON.stringify(value));
const plainOf = (machine: AnyStateMachine) => viaJson(createActor(machine).getPersistedSnapshot());

async function storedOf(machine: AnyStateMachine, types: readonly string[] = [], version = 1): Promise<unknown> {
  let snapshot: unknown = null;
  const save = (_: string, change: { snapshot: unknown }) => {
    snapshot = viaJson(change.snapshot);
    return true;
  };
  const stored = storedMachine({ machine, version, load: () => ({ snapshot, revision: 0 }), save });
  await stored.create('1');
  for (const type of types) await stored.send('1', { type }, { defer() {} });
  return snapshot;
}

const failureOf = (check: Promise<unknown>) =>
  check.then(
    () => expect.unreachable(),
    (error) => error,
  );

it('restores the rows of plain XState and of synod/stored from an async iterable, and runs no effect', async () => {
  async function* rows() {
    yield { id: 1, snapshot: plainOf(before) };
    yield { id: 2, snapshot: await storedOf(before, ['PAY']) };
    yield { id: 3, snapshot: null };
  }
  const migrate = { 1: { states: { cart: 'basket' } } };
  const options = { rows: rows(), version: 2, migrate, plainVersion: 1 };
  const report = await checkUpgrade(before, orderOf({ cart: 'basket' }), options);
  expect(report).toMatchObject({ rows: 2, unrestorable: [], outdated: [], missingTimers: [] });
  expect(charge).not.toHaveBeenCalled();
});

it('names the rows that would not restore, and lists the finished ones apart', async () => {
  const rows = [
    { id: 'plain', snapshot: plainOf(before) },
    { id: 'stored', snapshot: await storedOf(before) },
    { id: 'paying', snapshot: await storedOf(before, ['PAY']) },
    { id: 'done', snapshot: await storedOf(before, ['GIFT']) },
    { id: 'text', snapshot: '{}' },
  ];
  const error = await failureOf(checkUpgrade(before, orderOf({ cart: 'basket', paid: 'closed' }), { rows }));
  expect(error.code).toBe('UPGRADE_FAILED');
  expect(error.message).toContain('2 of 5, such as "plain", "stored"');
  expect(error.details.report).toMatchObject({
    unrestorable: [
      { ids: ['plain', 'stored'], cause: expect.stringContaining('cart') },
      { ids: ['text'], cause: expect.stringContaining('JSON.parse') },
    ],
    outdated: [{ ids: ['done'] }],
  });
});

it('migrates a row from its own version, and one of plain XState from plainVersion', async () => {
  const after = orderOf({ context: { cents: 700 } });
  const context = ({ euros }: { euros: number }) => ({ cents: 100 * euros });
  const rows = [
    { id: 'plain', snapshot: plainOf(before) },
    { id: 'new', snapshot: await storedOf(after, [], 2) },
  ];
  const shapes = { 1: shapeOf(before, { euros: 'number' }), 2: shapeOf(after, { cents: 'number' }) };
  const options = { rows, version: 2, shapes, migrate: { 1: { context } } };
  const report = await checkUpgrade(before, after, { ...options, plainVersion: 1 });
  expect(report.dropped).toMatchObject([{ ids: ['plain'], cause: expect.stringContaining('euros') }]);
  for (const [plainVersion, cause] of [
    [undefined, 'pass plainVersion'],
    [2, 'lacks the field "cents"'],
  ] as const) {
    const { details } = await failureOf(checkUpgrade(before, after, { ...options, plainVersion }));
    expect(details.report.unrestorable).toMatchObject([{ ids: ['plain'], cause: expect.stringContaining(cause) }]);
  }
});

it('refuses to migrate a snapshot without a status, as synod/stored does', async () => {
  const rows = [{ id: 'built', snapshot: { value: 'cart', context: {} } }];
  const options = { rows, version: 2, migrate: { 1: { context: Object } }, plainVersion: 1 };
  const { details } = await failureOf(checkUpgrade(before, before, options));
  expect(details.report.unrestorable).toMatchObject([{ ids: ['built'], cause: expect.stringContaining('"status"') }]);
});

it('reports a timer that would not start in a row of plain XState', async () => {
  const machine = createMachine({ after: { [HOUR]: { actions: () => {} } }, initial: 'open', states: { open: {} } });
  const snapshot = plainOf(machine);
  const rows = [
    { id: 'unknown', snapshot },
    { id: 'recent', snapshot, enteredAt: new Date() },
    { id: 'old', snapshot, enteredAt: Date.now() - 2 * HOUR },
  ];
  expect((await checkUpgrade(machine, machine, { rows })).missingTimers).toMatchObject([{ ids: ['unknown', 'old'] }]);
});

const cartWith = (cart: object): AnyStateMachine =>
  setup({ actors: { charge: fromPromise(charge) } }).createMachine({
    initial: 'cart',
    states: { cart: { on: { PAY: 'paid', SAVE: 'saved' }, ...cart }, saved: {}, paid: { type: 'final' } },
  });

it.each([
  ['a timer', {}, { after: { [HOUR]: 'saved' } }],
  ['an earlier timer', { after: { [2 * HOUR]: 'paid' } }, { after: { [2 * HOUR]: 'paid', [HOUR]: 'saved' } }],
  ['an invoke', {}, { invoke: { src: 'charge' } }],
  ['an eventless transition', {}, { always: 'saved' }],
])('names the rows that need one wake for %s that their state has gained', async (_, old, gained) => {
  const rows = [
    { id: 'cart', snapshot: await storedOf(cartWith(old)) },
    { id: 'saved', snapshot: await storedOf(cartWith(old), ['SAVE']) },
    { id: 'paid', snapshot: await storedOf(cartWith(old), ['PAY']) },
  ];
  expect((await checkUpgrade(cartWith(old), cartWith(gained), { rows, version: 2 })).missingTimers).toEqual([
    { cause: expect.stringContaining('call wake once'), count: 1, ids: ['cart'] },
  ]);
  expect(charge).not.toHaveBeenCalled();
});

it.each([
  ['is unchanged', { after: { [HOUR]: 'saved' } }],
  ['has gained a later timer', { after: { [HOUR]: 'saved', [2 * HOUR]: 'paid' } }],
  ['has gained a guard that does not pass', { after: { [HOUR]: 'saved' }, always: { guard: () => false } }],
])('names no row whose state %s', async (_, cart) => {
  const old = cartWith({ after: { [HOUR]: 'saved' } });
  const rows = [{ id: 1, snapshot: await storedOf(old) }];
  for (const version of [1, 2])
    expect((await checkUpgrade(old, cartWith(cart), { rows, version })).missingTimers).toEqual([]);
});

it('quotes no secret of a row', async () => {
  const machine = orderOf({ context: { password: 'correct horse' } });
  const context = ({ password }: { password: string }) => {
    throw new Error(`cannot convert ${password.toUpperCase()}`);
  };
  const rows = [{ id: 1, snapshot: await storedOf(machine) }];
  const error = await failureOf(checkUpgrade(machine, machine, { rows, version: 2, migrate: { 1: { context } } }));
  expect(error.message).toContain('withheld');
  expect(JSON.stringify([error.message, error.details])).not.toMatch(/horse/i);
});

it.each([
  ['has no snapshot', { rows: [{ id: 1, snapshot: null }] }],
  ['pass an array', { rows: Promise.resolve([]) }],
  ['invalid item', { rows: [plainOf(before)] }],
  ['"plainVersion" is invalid', { rows: [], plainVersion: 2 }],
])('does not pass without having looked: %s', async (text, options) => {
  const error = await failureOf(checkUpgrade(before, before, options as { rows: [] }));
  expect(error).toMatchObject({ code: 'UPGRADE_UNCHECKED', message: expect.stringContaining(text) });
});
