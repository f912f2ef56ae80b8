/** @module-tag slow */

import { callerOf, type Entities, entities, sendToEntity } from '@synod/entities';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { checkUpgrade, searchMachine } from '@synod/testgen';
import { expect, it, onTestFinished } from 'vitest';
import {
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  createMachine,
  fromPromise,
  raise,
  spawnChild,
} from 'xstate';

type Args = { context: Record<string, string>; event: AnyEventObject };

async function open(machine: AnyStateMachine, options: object = { historyMs: 60_000 }): Promise<Entities> {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  return entities({ system, name: 'claim', machine, ...options });
}

const effects: string[] = [];
const claimWith = ({ role = 'manager', paying = 'paying', delay = 1, fee = 0 } = {}): AnyStateMachine =>
  createMachine({
    context: ({ input }: { input: unknown }) => ({ total: 0, ...(input as object) }),
    entry: () => effects.push('start'),
    initial: 'review',
    states: {
      review: {
        on: {
          APPROVE: {
            guard: ({ event }) => callerOf(event) === role,
            target: paying,
            actions: () => effects.push('mail'),
          },
        },
      },
      [paying]: {
        invoke: {
          src: fromPromise(async () => effects.push('pay') && 7),
          input: ({ context }: Args) => context.password?.trim(),
          onDone: { target: 'paid', actions: assign({ total: ({ event }) => event.output + fee }) },
        },
      },
      paid: { after: { [delay]: 'closed' } },
      closed: { type: 'final' },
    },
  });

it('repeats events, results and timers across a migration, without effects or writes', async () => {
  const claims = await open(claimWith());
  const claim = claims.get('1');
  await claim.create({ password: 'correct horse' });
  for (const by of ['clerk', 'manager']) await claim.send({ type: 'APPROVE' }, { by });
  const { revision } = await claim.waitFor(({ status }) => status === 'done', { timeoutMs: 20_000 });
  effects.length = 0;
  const migrate = { 1: { states: { paying: 'sending' }, delays: { 1: 9 } } };
  const renamed = claimWith({ paying: 'sending', delay: 9 });
  expect(await checkUpgrade(claimWith(), renamed, { version: 2, migrate, entities: claims })).toMatchObject({
    ...{ entities: 1, withHistory: 1, senders: ['claim'], different: [], unchecked: [] },
    steps: { same: 5 },
  });
  const { different } = await checkUpgrade(claimWith(), claimWith({ role: 'clerk', fee: 1 }), { entities: claims });
  expect(different).toMatchObject([
    { cause: 'APPROVE was refused, and would be taken', ids: ['1'], example: { sequence: 2 } },
    { cause: 'APPROVE was taken, and would be refused' },
    { example: { detail: 'context.total was 7, and would be 8' } },
  ]);
  expect([effects, (await claim.getSnapshot())?.revision]).toEqual([[], revision]);
});

const lockWith = (GO: object): AnyStateMachine =>
  createMachine({
    context: ({ input }: { input: unknown }) => ({ n: 0, ...(input as object) }),
    initial: 'a',
    states: { a: { on: { GO } }, b: {}, c: {} },
  });
const keeps = { actions: assign(({ context, event }: Args) => ({ ...context, password: event.password })) };
const sets = (n: (args: Args) => unknown) => ({ actions: assign({ n }) });
const guarded = (guard: (args: Args) => boolean) => ({ guard, target: 'b' });
const isRight = ({ password: given }: AnyEventObject) => given === 'third';
let counter = 0;

it.each<[string, object, object, string]>([
  ['copies a secret', keeps, keeps, 'same'],
  ['tests that a secret is set', { target: 'b' }, guarded(({ event }) => !!event.password), 'same'],
  ['has another target', { ...keeps, target: 'b' }, { ...keeps, target: 'c' }, "led to 'b', and would lead to 'c'"],
  ['throws', keeps, sets(({ event }) => event.no.field), 'would throw'],
  ['no longer throws', sets(({ event }) => event.no.field), keeps, 'threw, and would be taken'],
  [
    'compares secrets',
    { target: 'b' },
    guarded(({ context, event }) => context.password === event.password),
    'redacted',
  ],
  ['compares a secret in a helper', guarded(() => false), guarded(({ event }) => isRight(event)), 'redacted'],
  ['measures the whole event', sets(() => 1), sets(({ event }) => JSON.stringify(event).length), 'redacted'],
  ['keeps another secret', keeps, sets(() => 0), 'redacted'],
  ['reads the clock', { target: 'b' }, guarded(() => Date.now() > 0), 'time'],
  ['drew a number', sets(() => Math.random()), sets(() => 2), 'random'],
  ['reads a variable', sets(() => ++counter), sets(() => ++counter), 'outside the machine'],
  ['had an action that threw', { actions: () => JSON.parse('') }, { target: 'b' }, 'old machine'],
])('judges a step that %s', async (_, old, next, expected) => {
  const locks = await open(lockWith(old));
  await locks.get('1').create({ password: 'first' });
  await Promise.allSettled([locks.get('1').send({ type: 'GO', password: 'second' })]);
  await locks.get('1').send({ type: 'OTHER' });
  const { steps, different, unchecked } = await checkUpgrade(lockWith(old), lockWith(next), { entities: locks });
  expect([...different, ...unchecked].map(({ cause }) => cause).join() || 'same').toContain(expected);
  expect(steps.same).toBe(expected === 'same' ? 3 : 2);
});

it('groups the entities that would not restore, and can be cancelled', async () => {
  const old = lockWith({ target: 'b' });
  const locks = await open(old, {});
  await expect(checkUpgrade(old, old, { entities: locks })).rejects.toMatchObject({
    code: 'UPGRADE_UNCHECKED',
  });
  await expect(checkUpgrade(old, old, { entities: undefined as never })).rejects.toThrow('"entities" is invalid');
  await Promise.all(Array.from({ length: 102 }, (_, id) => locks.get(`${id}`).create({})));
  for (const id of ['0', '99']) await locks.get(id).send({ type: 'GO' });
  await expect(
    checkUpgrade(old, createMachine({ initial: 'a', states: { a: {} } }), { entities: locks }),
  ).rejects.toMatchObject({
    code: 'UPGRADE_FAILED',
    details: { report: { entities: 102, withHistory: 0, unrestorable: [{ count: 2, ids: ['0', '99'] }] } },
  });
  const abort = new AbortController();
  const onProgress = (progress: { entities: number }) => abort.abort(progress.entities);
  await expect(checkUpgrade(old, old, { entities: locks, onProgress, signal: abort.signal })).rejects.toBe(1);
});

it('check gives a forwarded message no caller', async () => {
  const sender = lockWith({ target: 'b', actions: sendToEntity('lock', '1', ({ event }) => event) });
  const lock = lockWith([guarded(({ event }) => callerOf(event) === 'ann'), { target: 'c' }]);
  const { failures } = await searchMachine(sender, {
    cases: { callers: ['ann'] },
    deploy: [
      { entity: 'sender', id: '1' },
      { entity: 'lock', id: '1', machine: lock },
    ],
    properties: ['b', 'c'].map((name) => ({
      name,
      kind: 'always',
      holds: ({ machines }) => machines['lock/1']?.value !== name,
    })),
  });
  expect(failures.map(({ property }) => property)).toEqual(['c']);
});

it.each([
  [500, undefined],
  [5, 'context.n was 500, and would be 5'],
  [Number.NaN, expect.stringContaining('turns the stored number or date "n"')],
])('judges a step that assigns %d after a migration of values', async (cents, detail) => {
  const old = lockWith(sets(() => 5));
  const next = lockWith(sets(() => cents));
  const locks = await open(old);
  await locks.get('1').create({});
  await locks.get('1').send({ type: 'GO' });
  const migrate = { 1: { context: ({ n }: { n: number }) => ({ n: n * 100 }) } };
  const { different, unchecked } = await checkUpgrade(old, next, { version: 2, migrate, entities: locks });
  expect([different[0]?.example?.detail, unchecked]).toEqual([detail, []]);
});

it('finds a difference in a renamed state', async () => {
  const claims = await open(claimWith());
  await claims.get('1').create({});
  await claims.get('1').send({ type: 'APPROVE' }, { by: 'manager' });
  await claims.get('1').waitFor(({ status }) => status === 'done', { timeoutMs: 20_000 });
  const options = { version: 2, migrate: { 1: { states: { paying: 'sending' } } }, entities: claims };
  const { steps } = await checkUpgrade(claimWith(), claimWith({ paying: 'sending', fee: 1 }), options);
  expect(steps).toMatchObject({ different: 1, unchecked: 0 });
});

it.each<[string, (context: Args['context']) => unknown, string]>([
  ['a password', ({ password }) => expect.unreachable(`bad ${password}`), 'bad (secret)'],
  ['a part of one', ({ password = '' }) => JSON.parse(password), 'JSON'],
  ['a listed field', ({ bank }) => expect.unreachable(`bad ${Object(bank).number}`), 'bad'],
  ['only the real value', ({ password = '' }) => password.length < 9 || BigInt(password), 'withheld'],
])('hides secrets if the error of a migration quotes %s', async (_, read, expected) => {
  const lock = lockWith({});
  const locks = await open(lock, { redact: ['bank'] });
  await locks.get('1').create({ password: 'LEAK'.repeat(20), bank: { number: 'LEAK' } });
  const migrate = { 1: { context: (old: Args['context']) => ({ ...old, n: read(old) }) } };
  const error = await checkUpgrade(lock, lock, { version: 2, migrate, entities: locks }).catch((thrown) => thrown);
  expect(error.message).toContain(expected);
  expect(error.stack + JSON.stringify(error.details)).not.toContain('LEAK');
});

it('lists the values that a migration leaves unconverted, and repeats steps with converted ones', async () => {
  const entry = [
    raise({ type: 'ADD', n: 1 } as AnyEventObject, { delay: 600_000 }),
    spawnChild('charge', { id: 'charge', input: { n: 2 } }),
  ];
  const machine: AnyStateMachine = createMachine(
    { context: ({ input }: { input: object }) => input, entry, on: { ADD: sets(({ event }) => event.n) } } as never,
    { actors: { charge: fromPromise(() => new Promise(() => {})) } },
  );
  const claims = await open(machine, { historyMs: 60_000, handOverMs: 0 });
  await claims.get('1').create({ n: 3 });
  await claims.get('1').send({ type: 'ADD', n: 4 });
  const cents = (old: AnyEventObject) => ({ ...old, n: 100 * old.n });
  const check = (rest: object) =>
    checkUpgrade(machine, machine, {
      version: 2,
      migrate: { 1: { context: cents, ...rest } },
      entities: claims,
    });
  expect((await check({})).unconverted).toMatchObject([
    { cause: 'the input of "charge"' },
    { cause: 'the delayed event ADD' },
  ]);
  const complete = await check({ input: cents, events: { ADD: cents }, actors: { charge: { input: cents } } });
  expect(complete).toMatchObject({ unconverted: [], steps: { same: 2 } });
  const migrate = { 1: { context: cents }, 2: { events: { ADD: Object }, actors: { charge: { input: Object } } } };
  const later = await checkUpgrade(machine, machine, { version: 3, from: 1, migrate, entities: claims });
  expect(later.unconverted).toMatchObject([
    { cause: 'the context of the machine' },
    { cause: 'the input of "charge"' },
    { cause: 'the delayed event ADD' },
  ]);
});

it('checks the unsent and kept messages in both directions', async () => {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage(), log() {} });
  onTestFinished(() => system.shutdown());
  const sends = (to: string) => createMachine({ entry: sendToEntity(to, '2', { type: 'ADD', n: 1 }) });
  const machine = sends('closed');
  const claims = await entities({ system, name: 'claim', machine });
  const payers = await entities({ system, name: 'payer', machine: sends('claim') });
  for (const each of [claims, payers]) await each.get('1').create();
  await expect.poll(async () => (await payers.get('1').getSnapshot())?.waiting?.unsent, { timeout: 20_000 }).toBe(0);
  const check = (events = {}) =>
    checkUpgrade(machine, machine, {
      version: 2,
      migrate: { 1: { context: Object, events } },
      entities: claims,
    });
  const [unsent, kept] = ['closed', 'claim'].map((to) => ({ cause: `the message ADD to "${to}"`, ids: ['2'] }));
  expect((await check()).unconverted).toMatchObject([unsent, kept]);
  expect((await check({ ADD: Object })).unconverted).toMatchObject([unsent]);
  const migrate = { 1: { context: Object }, 2: { context: Object, events: { ADD: Object } } };
  const later = await checkUpgrade(machine, machine, { version: 3, from: 1, migrate, entities: claims });
  expect(later.unconverted).toMatchObject([unsent, kept]);
  await expect(check({ ADD() {} })).rejects.toThrow('cannot be migrated from version 1');
});
