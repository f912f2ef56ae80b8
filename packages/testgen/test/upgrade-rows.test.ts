import { storedMachine } from '@synod/stored';
import { expect, it, vi } from 'vitest';
import { type AnyStateMachine, createActor, createMachine, fromPromise, setup } from 'xstate';
import { checkUpgrade } from '../src/index.ts';

const HOUR = 3_600_000;
const charge = vi.fn(async () => 'ok');

const orderOf = ({ cart = 'cart', paid = 'paid', context = { euros: 5 } as object } = {}): AnyStateMachine =>
  setup({ actors: { charge: fromPromise(charge) } }).createMachine({
    id: 'order',
    context: () => context,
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
  const options = { rows, version: 2, migrate: { 1: { context } } };
  const report = await checkUpgrade(before, after, { ...options, plainVersion: 1 });
  expect(report.dropped).toMatchObject([{ ids: ['plain'], cause: expect.stringContaining('euros') }]);
  for (const [plainVersion, cause] of [
    [undefined, 'pass plainVersion'],
    [2, '"euros" has gone, and "cents" has appeared'],
  ] as const) {
    const { details } = await failureOf(checkUpgrade(before, after, { ...options, plainVersion }));
    expect(details.report.unrestorable).toMatchObject([{ ids: ['plain'], cause: expect.stringContaining(cause) }]);
  }
});

it('refuses to migrate a snapshot without a status, as synod/stored does', async () => {
  const rows = [{ id: 'built', snapshot: { value: 'cart', context: {} } }];
  const options = { rows, version: 2, migrate: { 1: {} }, plainVersion: 1 };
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
