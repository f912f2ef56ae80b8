/** @module-tag slow */

import { withCaller } from '@synod/entities';
import { expect, it, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, forwardTo, fromCallback, fromPromise } from 'xstate';
import { replayMachine } from '../src/record/replay.ts';
import { Shop } from './support/shop.ts';

/** Runs a copied test with exactly the names that it imports. */
function run(code: string, machine: AnyStateMachine): void {
  const ends: (() => void)[] = [];
  const test = (_: string, body: () => void) => body();
  const scope = {
    machine,
    expect,
    vi,
    test,
    replayMachine,
    withCaller,
    onTestFinished: (end: () => void) => ends.push(end),
  };
  try {
    new Function('scope', code.replace(/^import (.*) from .*/gm, 'const $1 = scope;'))(scope);
  } finally {
    for (const end of ends) end();
  }
}

type Opened = Awaited<ReturnType<Shop['open']>>;

const copy = async ({ ask, last }: Opened) => (await ask({ kind: 'test', ...(await last()) })).code;

async function pay({ send }: Opened, price: number): Promise<void> {
  await send({ type: 'ADD', sku: 'tea', price });
  await send({ type: 'SET_ADDRESS', address: { zip: "LS1'\n*/ `\u2028", since: new Date(5) } });
  await send({ type: 'PAY' });
}

it('a test of each record passes without effects, and the last one fails on changed machines', async () => {
  const shop = new Shop();
  const app = await shop.open();
  const { machine } = shop;
  await app.send({ type: 'PAY' });
  await app.send({ type: 'MAIL' }, { by: { role: 'clerk' } });
  await app.send({ type: 'MAIL' }, { by: { role: 'manager' } });
  await expect(app.send({ type: 'SET_ADDRESS' })).rejects.toThrow();
  await expect(app.send({ type: 'MAIL', bounces: true }, { by: { role: 'manager' } })).rejects.toThrow();
  const { context } = await app.send({ type: 'ADD', sku: 'pot', price: 2 });
  await app.send({ type: 'REMOVE', id: context.lines[0].id });
  await pay(app, 400);
  await pay(app, 1);
  await shop.clock.advance(7_000);
  shop.effects.length = 0;
  const rows = await app.rows();
  expect(new Set(rows.map(({ kind }) => kind))).toEqual(
    new Set(['created', 'event', 'failed', 'message', 'result', 'timer']),
  );
  const code = await copy(app);
  for (const { sequence } of rows) run((await app.ask({ kind: 'test', id: '17', sequence })).code, machine);
  expect(shop.effects).toEqual([]);
  expect(code).toContain('order 17 is in delivered');
  expect(code).not.toContain('snapshot:');
  expect(() => run(code.replace('// run.withActions', 'run.withActions'), machine)).toThrow('no such mailbox');
  for (const change of [
    ...['canPay', 'isManager'].flatMap((name) => [true, false].map((result) => ({ guards: { [name]: () => result } }))),
    ...['add', 'remind', 'setAddress', 'keepReceipt'].map((name) => ({ actions: { [name]: () => {} } })),
    { guards: { isDeclined: () => false } },
    { actors: { courier: createMachine({}) } },
  ])
    expect(() => run(code, machine.provide(change))).toThrow();
});

it.each(['expired', 'migrated'])(
  'a history that has %s starts from a snapshot with its timers and children',
  async (how) => {
    const shop = new Shop();
    let app = await shop.open(how === 'expired' ? { historyMs: 2_000 } : {});
    await pay(app, 1);
    if (how === 'migrated') {
      await app.close();
      app = await shop.open({ version: 2, migrate: { 1: { context: (old) => ({ ...old, currency: 'GBP' }) } } });
    }
    await shop.clock.advance(6_200);
    const code = await copy(app);
    expect(code).toContain('The test starts from the stored snapshot');
    expect(code.match(/replayMachine\(|'PAY'|fire:/g)).toEqual(['replayMachine(', 'fire:', 'fire:']);
    run(code, shop.machine);
    const courier = createMachine({ initial: 'packing', states: { packing: { after: { 5000: 'lost' } }, lost: {} } });
    expect(() => run(code, shop.machine.provide({ actors: { courier } }))).toThrow("expected 'lost'");
  },
);

it('a test repeats the failure that has parked an entity', async () => {
  const shop = new Shop();
  const app = await shop.open();
  await pay(app, 503);
  await shop.clock.advance(120_000);
  const code = await copy(app);
  expect(code.match(/toThrow.*/g)).toEqual(["toThrow('gateway answered 503');"]);
  run(code, shop.machine);
  expect(() => run(code, shop.machine.provide({ guards: { isDeclined: () => true } }))).toThrow();
});

it('a test has no secrets, and names the step that depends on one', async () => {
  const shop = new Shop();
  const app = await shop.open({ redact: ['iban'] });
  await app.send({ type: 'SET_IBAN', iban: 'GB0012345' });
  await app.send({ type: 'WAIVE', password: 'open sesame' });
  const failing = await copy(app);
  expect(failing).toContain("record 3 ('WAIVE') has another result. The test expects the stored result");
  expect(() => run(failing, shop.machine)).toThrow();
  run(failing.replaceAll("password: '(secret)'", "password: 'open sesame'"), shop.machine);
  await shop.clock.advance(7_000);
  const code = await copy(app);
  expect(code).toContain("record 3 ('WAIVE') has another result. The test skips it");
  expect(code + failing).not.toMatch(/GB00|sesame/);
  run(code, shop.machine);
});

it('a test repeats callbacks, deadlines and history states, and restores an entity that is done', async () => {
  const feed = fromCallback(({ sendBack }) => {
    for (const amount of [1n, 2n]) sendBack({ type: 'BID', amount });
  });
  const machine = createMachine({
    context: { bids: new Set() },
    initial: 'password',
    on: { BID: { actions: assign({ bids: ({ context, event }) => new Set([...context.bids, event.amount]) }) } },
    states: {
      password: {
        initial: 'idle',
        states: { idle: { on: { OPEN: 'open' } }, open: { invoke: { src: feed } }, last: { type: 'history' } },
        on: { PAUSE: 'paused', CLOSE: { guard: ({ event }) => Date.now() < event.until, target: 'closed' } },
      },
      paused: { on: { OPEN: 'password.last' } },
      closed: { type: 'final' },
    },
  });
  const shop = new Shop();
  const app = await shop.open({ machine, historyMs: 2_000 });
  for (const type of ['OPEN', 'PAUSE', 'OPEN']) await app.send({ type });
  const now = vi.spyOn(Date, 'now').mockImplementation(() => shop.clock.now());
  for (const until of [1, 60_000]) await app.send({ type: 'CLOSE', until });
  now.mockRestore();
  const code = await copy(app);
  expect(code).toContain('is in closed');
  expect(code).not.toMatch(/snapshot:|setContext/);
  run(code, machine);
  await shop.clock.advance(10_000);
  expect(await app.rows()).toHaveLength(1);
  run(await copy(app), machine);
});

it('a test of a large entity covers fewer records, with whole values', { tags: 'exhaustive' }, async () => {
  const machine = createMachine({
    context: { text: 'ab '.repeat(300_000), size: 0 },
    on: { COUNT: { actions: assign({ size: ({ context }) => context.size + context.text.length }) } },
  });
  const app = await new Shop().open({ machine });
  for (let count = 0; count < 3; count++) await app.send({ type: 'COUNT' });
  const code = await copy(app);
  expect(code.match(/run\.take/g)).toHaveLength(1);
  expect(code.includes('setContext')).toBe(false);
  run(code, machine);
  expect(
    JSON.stringify([await app.rows(), await app.ask({ kind: 'record', ...(await app.last()) })]).length,
  ).toBeLessThan(20_000);
});

it('a test skips a step that needs the class of an error, and has the lines that repeat it', async () => {
  class Declined extends Error {}
  const machine = createMachine({
    initial: 'open',
    states: {
      open: { on: { PAY: 'paying' } },
      paying: {
        invoke: {
          src: fromPromise(() => Promise.reject(new Declined('no'))),
          onError: [{ guard: ({ event }) => event.error instanceof Declined, target: 'declined' }, { target: 'open' }],
        },
      },
      declined: {},
    },
  });
  const app = await new Shop().open({ machine });
  await app.send({ type: 'PAY' });
  const code = await copy(app);
  run(code, machine);
  expect(code).toContain('instanceof');
  const enabled = code.replace(/\/\/ (?=run\.|expect)/g, '');
  expect(() => run(enabled, machine)).toThrow("expected 'open'");
  run(enabled.replace('new Error', 'new machine.Declined'), Object.assign(machine, { Declined }));
});

it.each(['shallow', 'deep'] as const)('a test restores the %s history of an entity and its child', async (history) => {
  const states = {
    on: {
      initial: 'low',
      states: {
        low: { on: { UP: 'high.boost' } },
        high: { initial: 'plain', states: { plain: {}, boost: {} } },
        last: { type: 'history', history },
      },
      on: { OFF: 'off' },
    },
    off: { on: { ON: 'on.last' } },
  } as const;
  const fan = { initial: 'on', states };
  const relay = { invoke: { id: 'fan', src: createMachine(fan) }, on: { '*': { actions: forwardTo('fan') } } };
  for (const machine of [createMachine(fan), createMachine(relay)]) {
    const shop = new Shop();
    const app = await shop.open({ machine, historyMs: 2_000 });
    for (const type of ['UP', 'OFF']) await app.send({ type });
    await shop.clock.advance(10_000);
    await app.send({ type: 'ON' });
    const code = await copy(app);
    expect(code).toContain('The test starts from the stored snapshot');
    expect(code).toContain(`toEqual({ on: { high: '${history === 'deep' ? 'boost' : 'plain'}' } })`);
    expect.soft(code).not.toContain('another result');
    expect.soft(() => run(code, machine)).not.toThrow();
  }
});
