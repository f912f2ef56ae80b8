/** @module-tag slow */

import { entities } from '@synod/entities';
import { deadline } from '@synod/protocol';
import { createMemoryStorage, createSystem, createVirtualClock, type Migration } from '@synod/runtime';
import { shapeOf } from '@synod/test-support/shapes';
import { checkUpgrade } from '@synod/testgen';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, cancel, createActor, enqueueActions, raise, sendTo, setup } from 'xstate';

const DAY = 86_400_000;
const END = Date.parse('2100-01-01');

const chart = (active: object, config: object = {}, options: object = {}): AnyStateMachine =>
  setup({ delays: { end: deadline(() => END) }, ...options } as never).createMachine({
    id: 'plan',
    context: () => ({ ssn: 'forty' }),
    initial: 'active',
    states: { active, due: {} },
    on: { DUE: '.due', REMIND: {} },
    ...config,
  } as never) as never;

const by = (...all: Migration[]) => ({
  version: all.length + 1,
  migrate: Object.fromEntries(all.map((each, at) => [at + 1, each])),
});

async function open(machine: AnyStateMachine, versions = {}, options = {}) {
  const system = await createSystem({ node: 'n', storage: createMemoryStorage(), log() {}, ...options });
  onTestFinished(() => system.shutdown());
  const kind = await entities({ system, name: 'plan', machine, shards: 1, ...versions });
  await kind.get('ann').getOrCreate({});
  return { kind, system };
}

/** Returns a list of the report, on which both kinds of check must agree. */
async function listed(field: string, before: AnyStateMachine, after: AnyStateMachine, ...migrations: Migration[]) {
  const options = { ...by(...migrations), from: 1 };
  const stored = await checkUpgrade(before, after, { ...options, entities: (await open(before)).kind });
  const causes: string[] = Object(stored)[field].map((each: unknown) => Object(each).cause ?? each);
  expect(Object(checkUpgrade(before, after, options))[field]).toEqual(causes);
  return causes;
}

describe('missingTimers', () => {
  const due = raise({ type: 'DUE' }, { id: 'due', delay: 'end' } as never);
  const lacks = (type: string) =>
    expect.stringContaining(`the state "active" of "plan" sets the delayed event ${type}`);
  const waiting = chart({ after: { end: 'due' } });

  it('has a cancelled timer, and the delayed event that replaces it', async () => {
    expect(await listed('missingTimers', waiting, chart({ entry: due }), { delays: { end: null } })).toEqual([
      'a migration cancels the timer xstate.after.end.plan.active',
      lacks('DUE'),
    ]);
  });

  it('has nothing for a renamed state whose timer has fired', async () => {
    const reminding = { after: { 1000: { actions: 'remind' } } };
    const renamed = chart({}, { initial: 'open', states: { open: reminding, due: {} } });
    const clock = createVirtualClock();
    const { kind } = await open(chart(reminding), {}, { clock });
    await clock.advance(DAY);
    const options = { ...by({ states: { active: 'open' } }), entities: kind };
    expect(await checkUpgrade(chart(reminding), renamed, options)).toMatchObject({ entities: 1, missingTimers: [] });
  });

  it.each<[string, unknown]>([
    ['a raise', due],
    ['a named action', { type: 'due' }],
    ['a computed event', raise(() => ({ type: 'DUE' }), { delay: DAY })],
    ['sendTo', sendTo(({ self }) => self, { type: 'DUE' }, { delay: DAY })],
    ['enqueueActions', enqueueActions(({ enqueue }) => enqueue('due' as never))],
  ])('has the delayed event of %s that a state gains, and not one that it had', async (_, entry) => {
    const after = chart({ entry }, {}, { actions: { due } });
    expect(await listed('missingTimers', chart({}), after, {})).toEqual([lacks('DUE')]);
    expect(await listed('missingTimers', after, after, {})).toEqual([]);
  });

  it('has a second event of one type, and an event of a child machine', async () => {
    const remind = (delay: number) => raise({ type: 'REMIND' }, { delay });
    const one = chart({ entry: remind(DAY) });
    const two = chart({ entry: [remind(DAY), remind(2 * DAY)] });
    const parent = (child: AnyStateMachine) => chart({}, { invoke: { src: 'child' } }, { actors: { child } });
    const { kind } = await open(parent(one));
    const { missingTimers } = await checkUpgrade(parent(one), parent(two), { entities: kind });
    expect(missingTimers).toEqual([{ cause: lacks('REMIND'), count: 1, ids: ['ann'] }]);
  });

  it('lacks a timer that a migration moves', async () => {
    expect(await listed('missingTimers', waiting, chart({ after: { 5: 'due' } }), { delays: { end: 5 } })).toEqual([]);
  });

  it('can be repaired with an event that sets the timer', async () => {
    const options = { storage: createMemoryStorage(), clock: createVirtualClock(END - DAY) };
    await (await open(waiting, {}, options)).system.shutdown();
    const after = chart({ entry: due, on: { SET_TIMER: { actions: [cancel('due'), due] } } });
    const { kind } = await open(after, by({ delays: { end: null } }), options);
    for await (const { id } of kind.list({ state: 'active' })) await kind.get(id).send({ type: 'SET_TIMER' });
    await options.clock.advance(DAY + 1);
    expect((await kind.get('ann').getSnapshot())?.value).toBe('due');
  });
});

it('unmatched has the names in delays and drops that match nothing', async () => {
  const before = chart({ after: { end: 'due' } });
  const after = chart({ after: { end: 'due' } }, { context: {} });
  const wipe = { context: () => ({}) };
  expect(
    await listed('unmatched', before, after, { ...wipe, delays: { edn: 'end', end: 'ned' }, drops: ['ssnn'] }),
  ).toEqual(
    ['"edn" in "delays"', '"ned" in "delays"', '"ssnn" in "drops"'].map((each) => expect.stringContaining(each)),
  );
  expect(await listed('unmatched', before, after, { ...wipe, delays: { end: null }, drops: ['ssn'] })).toEqual([]);
  expect(await listed('unmatched', before, after, wipe, { drops: ['ssn'] })).toEqual([]);
});

it('dropped has a field that a repair does not put back', async () => {
  const machine = chart({});
  const typo = { context: () => ({ ssn: undefined }) };
  expect(await listed('dropped', machine, machine, typo, { recover: (old) => old })).toContainEqual(
    expect.stringContaining('"recover" has not put back all of "ssn"'),
  );
  expect(await listed('dropped', machine, machine, typo, { recover: [1] })).toHaveLength(1);
});

describe('unconverted', () => {
  const holding = (context: object, options = {}): AnyStateMachine => setup(options).createMachine({ context });
  const before = holding({ total: 9 });

  it('has a stored value that only the new schema refuses', async () => {
    const strict = holding({ total: 9 }, { schemas: { context: v.object({ total: v.literal(10) }) } });
    expect(await listed('unconverted', before, strict, {})).toEqual([expect.stringContaining('refuses context.total')]);
    expect(await listed('unconverted', strict, strict, {})).toEqual([]);
  });
});

describe('a renamed field', () => {
  const holding = (context: object): AnyStateMachine => setup({}).createMachine({ context });

  it.each<[string, object, Migration]>([
    ['without a conversion', { sum: 0 }, {}],
    ['beside a conversion', { sum: 0, tax: 0 }, { context: (old) => ({ ...old, tax: 1 }) }],
  ])('%s fails both kinds of check', async (_, context, migration) => {
    const before = holding({ total: 9 });
    const after = holding(context);
    const text = 'the new field "sum", which may be a new name for "total"';
    expect(() => checkUpgrade(before, after, by(migration))).toThrow(text);
    const { kind } = await open(before);
    await expect(checkUpgrade(before, after, { ...by(migration), entities: kind })).rejects.toThrow(text);
  });

  it('fails if it is nested', async () => {
    const nested = (field: string) => holding({ settings: { [field]: true } });
    const text = 'lacks the field "settings.isPrivate"';
    expect(() => checkUpgrade(nested('hidden'), nested('isPrivate'))).toThrow(text);
    const { kind } = await open(nested('hidden'));
    await expect(checkUpgrade(nested('hidden'), nested('isPrivate'), { entities: kind })).rejects.toThrow(text);
  });
});

it('a new nested field fails for an object as context, and is added by a shape, also to a plain row', async () => {
  const before = chart({}, { context: { price: { tax: 1 } } });
  const after = chart({}, { context: { price: { tax: 1, fee: 0 } } });
  await expect(listed('added', before, after, {})).rejects.toThrow('lacks the field "price.fee"');
  const shapes = { 1: shapeOf(after, { price: { tax: 'number' } }, { 'price.fee': 0 }) };
  const rows = [{ id: 1, snapshot: createActor(before).getPersistedSnapshot() }];
  for (const options of [{}, { entities: (await open(before)).kind }, { rows }])
    expect((await checkUpgrade(before, after, { shapes, ...options })).added).toEqual([
      'the context field "price.fee"',
    ]);
});

it('added has a default of the schema', async () => {
  const after = chart({}, {}, { schemas: { context: v.object({ credit: v.optional(v.number(), 0) }) } });
  expect(await listed('added', chart({}), after, {})).toEqual(['the context field "credit"']);
});
