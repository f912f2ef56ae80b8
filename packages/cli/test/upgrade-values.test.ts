/** @module-tag slow */

import { entities } from '@synod/entities';
import { createMemoryStorage, createSystem, type Migration } from '@synod/runtime';
import { shapeOf } from '@synod/test-support/shapes';
import { checkUpgrade } from '@synod/testgen';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, setup } from 'xstate';

// biome-ignore lint/suspicious/noExplicitAny: each case reads other fields
type Read = (args: { input: any; context: any; event: any }) => unknown;

const DAY = 86_400_000;

const chart = (context: Read, config: object = {}, options: object = {}): AnyStateMachine =>
  setup(options).createMachine({ id: 'plan', context, ...config } as never) as never;

const by = (migration: Migration) => ({ version: 2, migrate: { 1: migration } });

async function storedBy(machine: AnyStateMachine, input: unknown, storage = createMemoryStorage(), versions = {}) {
  const system = await createSystem({ node: 'n', storage, log() {} });
  onTestFinished(() => system.shutdown());
  const kind = await entities({ system, name: 'plan', machine, shards: 1, ...versions });
  await kind.get('ann').getOrCreate(input);
  return Object.assign(kind, { stop: () => system.shutdown() });
}

describe('a machine whose delay comes from its input', () => {
  const end = Date.now() + 30 * DAY;
  const renewing = (context: Read, due: Read, key = 'due') =>
    chart(context, { initial: 'a', states: { a: { after: { [key]: 'b' } }, b: {} } }, { delays: { [key]: due } });

  it.each<[object, Read, Read]>([
    [{ end }, ({ input }) => input, ({ context }) => Math.max(0, context.end - Date.now())],
    [{ end: '2100-01-01' }, ({ input }) => ({ end: input.end }), ({ context }) => Date.parse(context.end) - Date.now()],
    [{ plan: 'a' }, ({ input }) => ({ plan: input.plan }), ({ context }) => new Map([['a', DAY]]).get(context.plan)],
  ])('passes unchanged, with the input %j', async (input, context, due) => {
    const machine = renewing(context, due);
    const kind = await storedBy(machine, input);
    expect(await checkUpgrade(machine, machine, { entities: kind })).toMatchObject({ entities: 1 });
    for (const options of [{}, { inputs: [input] }])
      expect(checkUpgrade(machine, machine, options)).toMatchObject({ states: ['a', 'b'], unchecked: [] });
  });

  it('fails if a new delay is invalid for stored data, or if the context lacks a field', async () => {
    const context: Read = ({ input }) => ({ end: input.end });
    const due: Read = ({ context }) => Date.parse(context.end) - Date.now();
    const before = renewing(context, due);
    const kind = await storedBy(before, { end: '2100-01-01' });
    const invalid = renewing(context, ({ context }) => context.end * DAY, 'later');
    const options = { ...by({ delays: { due: 'later' } }), entities: kind };
    await expect(checkUpgrade(before, invalid, options)).rejects.toThrow('NaN');
    const wider = renewing(({ input }) => ({ end: input.end, currency: input.country === 'US' ? 'USD' : 'EUR' }), due);
    const shapes = { 1: shapeOf(wider, { end: 'string', currency: 'string' }) };
    await expect(checkUpgrade(before, wider, { shapes, entities: kind })).rejects.toThrow('lacks the field "currency"');
    const inputs = [{ end: '2100-01-01' }];
    expect(() => checkUpgrade(before, wider, { shapes, inputs })).toThrow('lacks the field "currency"');
  });
});

it('an entity need not have an optional field that its machine takes over from the input', async () => {
  const on = { PAY: { guard: (({ context }) => context.coupon === 'a') as Read } };
  const machine = chart(({ input }) => ({ ...input, isFree: input.coupon === 'all' }), { on });
  const options = { entities: await storedBy(machine, {}) };
  expect(await checkUpgrade(machine, machine, options)).toMatchObject({ unrestorable: [] });
});

describe('a migration that fails for generated values', () => {
  const migration: Migration = { context: ({ mail }) => ({ mail: mail?.split('@')[1].trim() }) };
  const fromInput = chart(({ input }) => ({ mail: input.mail ?? '' }), { after: { 5: {} } });
  const SET = { actions: assign((({ event }) => ({ mail: event.mail ?? '' })) as Read as never) };
  const fromEvent = chart(() => ({ mail: 'a@b' }), { on: { SET } });

  it.each([
    ['input', fromInput, (mail: string) => ({ inputs: [{ mail }] })],
    ['event', fromEvent, (mail: string) => ({ events: { SET: [{ mail }] } })],
  ])('of an %s is listed, and is judged by given ones', (_, machine, given) => {
    const check = (options = {}) => checkUpgrade(machine, machine, { ...by(migration), ...options });
    expect(check().unchecked).not.toEqual([]);
    expect(check(given('c@d')).unchecked).toEqual([]);
    expect(() => check(given('c'))).toThrow('trim');
  });

  it('is not taken for a missing migration of an object as context', () => {
    const holding = (context: object) => chart(context as never, { on: { SET } });
    const context = (old: { mail: string }) => ({ ...migration.context?.(old), look: { dark: true, font: 'serif' } });
    const before = holding({ mail: 'a@b', look: { dark: true } });
    const after = holding({ mail: 'a@b', look: { dark: true, font: '' } });
    expect(checkUpgrade(before, after, by({ context })).unchecked).not.toEqual([]);
  });

  it('does not hide a timer that the new machine lacks', () => {
    const after = chart(({ input }) => ({ mail: input.mail ?? '' }));
    expect(() => checkUpgrade(fromInput, after, by(migration))).toThrow('xstate.after.5');
  });
});

it('both checks list dropped fields, and use the schema of the context', async () => {
  const before = chart(() => ({ credit: 42, items: [{ id: 1, price: 5 }] }));
  const context = () => ({ items: [{ id: 1 }] });
  const after = chart(context);
  const strict = chart(context, {}, { schemas: { context: v.object({ credit: v.number() }) } });
  const kind = await storedBy(before, undefined);
  const causes = ['credit', 'items.*.price'].map((path) => `migrate.1 drops "${path}" from the context of the machine`);
  expect(checkUpgrade(before, after, by({ context })).dropped).toEqual(causes);
  const { dropped } = await checkUpgrade(before, after, { ...by({ context }), entities: kind });
  expect(dropped).toEqual(causes.map((cause) => ({ cause, count: 1, ids: ['ann'] })));
  expect(checkUpgrade(before, after, by({ context, drops: ['credit', 'items.*.price'] })).dropped).toEqual([]);
  expect(() => checkUpgrade(before, strict, by({ context }))).toThrow('refuses context.credit');
  await expect(checkUpgrade(before, strict, { ...by({ context }), entities: kind })).rejects.toThrow('context.credit');
});

it('the check of stored entities gives a migration the fields that were dropped', async () => {
  const storage = createMemoryStorage();
  const wipe = { context: () => ({}) };
  const machine = chart(({ input }) => input);
  await (await storedBy(machine, { credit: 42 }, storage)).stop();
  const kind = await storedBy(machine, undefined, storage, by(wipe));
  await kind.migrateAll();
  const strict = chart(({ input }) => input, {}, { schemas: { context: v.object({ credit: v.literal(42) }) } });
  const migrate: Record<number, Migration> = { 1: wipe, 2: { recover: (_, dropped) => ({ ...dropped[1] }) } };
  expect(await checkUpgrade(machine, strict, { version: 3, migrate, entities: kind })).toMatchObject({ entities: 1 });
});
