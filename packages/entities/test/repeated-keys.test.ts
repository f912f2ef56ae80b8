/** @module-tag slow */

import { nodeOf } from '@synod/protocol';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { createMachine } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { isRepetition } from '../src/owner/step/used-keys.ts';
import { ABSENT_ENTITY } from '../src/row/state.ts';
import { serveEntities } from '../src/web/server/index.ts';
import { HOUR, set, start, storedRow } from './history-support.ts';
import { range, TestInstances } from './instances.ts';
import { JournalInstances } from './journals.ts';
import { ADD, requestOf, servedClaims } from './web/served-claims.ts';

const reused = (text: string) => ({ code: 'ENTITY_KEY_REUSED', text: expect.stringContaining(text) });
const refusal = (outcome: object) => ({ code: 'KEY_REUSED', definite: false, details: { outcome } });

describe('a repeated key', () => {
  test.each([0, 20])('is marked, and refused with another event, with %i later keys', async (later) => {
    const { t, entity } = await start();
    const outcomeOf = async (type: string, key: string) => (await t.settle(entity.send({ type }, { key }))).outcome;
    expect(await outcomeOf('SET', 'a')).toStrictEqual({ taken: true });
    expect(await outcomeOf('UNKNOWN', 'b')).toStrictEqual({ taken: false, guards: [] });
    for (const n of range(later)) await outcomeOf('SET', `${n}`);
    expect(await outcomeOf('SET', 'a')).toEqual({ taken: true, repeated: true });
    expect(await outcomeOf('UNKNOWN', 'b')).toStrictEqual({ taken: false, guards: [] });
    expect(t.logs).toEqual([]);
    expectTypeOf((await outcomeOf('SET', 'a')).repeated).toEqualTypeOf<true | undefined>();
    const before = await t.settle(entity.getSnapshot());
    await expect(outcomeOf('CLOSE', 'a')).rejects.toMatchObject(refusal({ taken: true }));
    await expect(t.settle(entity.send(set({ n: 9 }), { key: 'a' }))).rejects.toMatchObject(refusal({ taken: true }));
    await expect(t.settle(entity.delete({ key: 'a' }))).rejects.toMatchObject(refusal({ taken: true }));
    expect([await t.settle(entity.getSnapshot()), t.logs]).toEqual([before, []]);
  });

  test('of a creation is marked, and refused with another input or an event', async () => {
    const { t, claims } = await start();
    const create = async (input = {}) => (await t.settle(claims.get('2').create(input, { key: 'k' }))).outcome;
    expect([await create(), await create(), t.logs]).toEqual([{ taken: true }, { taken: true, repeated: true }, []]);
    await expect(create({ n: 1 })).rejects.toMatchObject(refusal({ taken: true }));
    await expect(t.settle(claims.get('2').send(set({}), { key: 'k' }))).rejects.toMatchObject(refusal({ taken: true }));
  });

  test('is a repetition with another order of fields, and another caller', async () => {
    const { t, entity } = await start();
    await t.settle(entity.send(set({ a: 1, at: new Date(5) }), { key: 'k', by: 'ann' }));
    const again = entity.send(set({ at: new Date(5), a: 1, b: undefined }), { key: 'k', by: 'job' });
    expect((await t.settle(again)).outcome).toEqual({ taken: true, repeated: true });
  });

  test('is refused with the first outcome after a try without an answer', async () => {
    const world = new JournalInstances();
    const a = await world.join('a');
    await world.join('b');
    await world.forAll(a, (each) => each.create());
    await world.forAll(a, (each) => each.send({ type: 'NOTE', note: 'x' }, { key: 'k' }));
    const healsAt = world.clock.now() + 100;
    world.deliveries = ({ from }) => (nodeOf(from) === 'b' && world.clock.now() < healsAt ? [] : [1]);
    const errors = await world.forAll(a, (each) =>
      each.send({ type: 'NOTE', note: 'y' }, { key: 'k' }).catch((e) => e),
    );
    expect(errors).toMatchObject(world.journalIds.map(() => refusal({ taken: true })));
  });

  test('is refused on each instance, with the first outcome', async () => {
    const world = new JournalInstances();
    const a = await world.join('a');
    const b = await world.join('b');
    await world.forAll(a, (each) => each.create());
    await world.forAll(a, (each) => each.send({ type: 'NOTE', note: 'x' }, { key: 'k' }));
    const errors = await world.forAll(b, (each) =>
      each.send({ type: 'NOTE', note: 'y' }, { key: 'k' }).catch((e) => e),
    );
    expect(errors).toMatchObject(world.journalIds.map(() => refusal({ taken: true })));
  });

  test.each([
    ['converts events', { events: { SET: (event: object) => event } }, { outcome: { repeated: true } }],
    ['converts no event', {}, refusal({ taken: true })],
  ])('with another event, after a migration that %s', async (_, migration, expected) => {
    const t = new TestInstances();
    const machine = createMachine({ id: 'card', on: { SET: { actions: () => {} } } });
    const first = await t.open('a', machine);
    await t.settle(first.get('1').create());
    await t.settle(first.get('1').send({ type: 'SET', euros: 1 }, { key: 'k' }));
    await t.settle(first.close());
    const card = (await t.open('b', machine, { version: 2, migrate: { 1: migration as never } })).get('1');
    expect(await t.settle(card.send({ type: 'SET', cents: 100 }, { key: 'k' })).catch((e) => e)).toMatchObject(
      expected,
    );
  });

  test('is not reported for a call that the instance retries itself', async () => {
    const { t, entity } = await start();
    let faults = 0;
    t.storeFault = (_, method) => (method === 'commit' && faults++ === 0 ? 'lost' : undefined);
    const send = async () => (await t.settle(entity.send(set({ n: 1 }), { key: 'k' }))).outcome;
    expect([await send(), await send()]).toEqual([{ taken: true }, { taken: true, repeated: true }]);
    expect(faults).toBeGreaterThan(0);
  });

  test('is told from a retry by its time, once the row has forgotten the caller', () => {
    const state = { ...ABSENT_ENTITY, forgottenAt: 9 };
    const operation = { type: 'send', event: new Uint8Array() } as const;
    const retry = { operation, caller: 'a', floor: 1, sequence: 1, at: 5, isFirst: false } as const;
    const usedAt = (at: number) => isRepetition(state, retry, { key: 'k', use: ['send SET', at, 1] }, 10);
    expect([usedAt(5), usedAt(4)]).toEqual([false, true]);
  });

  test('is marked over HTTP', async () => {
    const { api, logs } = await servedClaims();
    const twice = async (line: string, key: string, first: unknown, second = first) => {
      const answers = [];
      for (const body of [first, second]) {
        const { status, headers } = await api(requestOf('ann', line, body, { 'idempotency-key': key }));
        answers.push(`${status} ${headers.get('idempotent-replayed')}`);
      }
      return answers;
    };
    expect(await twice('PUT 2', 'a', {})).toEqual(['201 null', '201 true']);
    expect(await twice('POST 1', 'b', ADD)).toEqual(['200 null', '200 true']);
    expect(await twice('POST 1', 'c', { type: 'APPROVE' })).toEqual(['409 null', '409 null']);
    expect(await twice('POST 1', 'c', { type: 'APPROVE' }, ADD)).toEqual(['409 null', '200 null']);
    // The keys of Synod's client stand for its own tries of one write.
    expect(await twice('POST 1', '"synod-1"', { type: 'APPROVE' })).toEqual(['409 null', '409 true']);
    expect(await twice('PUT 3', 'd', {}, { other: 1 })).toEqual(['201 null', '422 null']);
    expect(await twice('POST 1', 'e', ADD, { type: 'APPROVE' })).toEqual(['200 null', '422 null']);
    const refused = await api(requestOf('ann', 'POST 1', ADD, { 'idempotency-key': '"synod-1"' }));
    expect(await refused.json()).toMatchObject({ code: 'KEY_REUSED', definite: false });
    // The first write takes the caller's view away.
    expect(await twice('POST 1', 'f', { type: 'LEAVE' }, ADD)).toEqual(['204 null', '422 null']);
    expect(await twice('POST 1', 'f', { type: 'LEAVE' })).toEqual(['204 true', '204 true']);
    expect(logs).toEqual([]);
  });

  test('over HTTP is a repetition if only the server has made the event or the input differ', async () => {
    const { t, claims } = await start();
    let made = 0;
    const stamped = {
      '~standard': { version: 1, vendor: 'test', validate: () => ({ value: { made: ++made } }) },
    } as const;
    const api = serveEntities(
      claims as never,
      {
        caller: () => ({ id: 'ann' }),
        view: () => ({}),
        events: { SET: stamped },
        create: { input: () => ({ made: ++made }) },
      } as never,
    );
    const statuses = [];
    for (const [line, body] of [
      ['PUT 2', {}],
      ['POST 2', { type: 'SET' }],
    ] as const)
      for (const _ of range(2))
        statuses.push((await t.settle(api(requestOf('ann', line, body, { 'idempotency-key': 'k' })))).status);
    expect([statuses, made > 2]).toEqual([[201, 201, 200, 200], true]);
  });
});

describe('an entity that keepDoneMs has deleted', () => {
  async function expired(options: { key?: string } = { key: 'payment' }, earlierKeys = 0) {
    const started = await start({ iban: 'DE02' }, { keepDoneMs: HOUR, keyTtlMs: 4 * HOUR, leaseMs: HOUR, shards: 1 });
    const { t, entity } = started;
    for (const n of range(earlierKeys)) await t.settle(entity.send(set({}), { key: `${n}` }));
    await t.settle(entity.send({ type: 'CLOSE' }, options));
    await t.clock.advance(HOUR + 10_000);
    return started;
  }

  test.each([0, 16])('keeps its id for keyTtlMs, but no data, with %i earlier keys', async (earlierKeys) => {
    const { t, claims, entity } = await expired(undefined, earlierKeys);
    expect(Buffer.from((await storedRow(t))?.data ?? 'DE02').includes('DE02')).toBe(false);
    expect([await t.settle(entity.getSnapshot()), await t.ids(claims.list())]).toEqual([undefined, []]);
    await t.clock.advance(3 * HOUR - 20_000);
    await expect(t.settle(entity.getOrCreate())).rejects.toMatchObject({ code: 'ENTITY_DONE', definite: true });
    await t.clock.advance(20_000);
    expect((await t.settle(entity.getOrCreate())).value).toBe('open');
  });

  test('keeps its id if it has refused a late event with a key', async () => {
    const { t, entity } = await start({}, { keepDoneMs: HOUR, keyTtlMs: 4 * HOUR, leaseMs: HOUR, shards: 1 });
    const closed = await t.settle(entity.send({ type: 'CLOSE' }));
    await t.clock.advance(HOUR / 2);
    await expect(t.settle(entity.send(set({}), { key: 'late' }))).rejects.toMatchObject({ code: 'ENTITY_DONE' });
    expect((await t.settle(entity.getSnapshot()))?.revision).toBe(closed.revision);
    await t.clock.advance(HOUR / 2 + 10_000);
    expect(await t.settle(entity.getSnapshot())).toBeUndefined();
    await t.clock.advance(3.5 * HOUR - 20_000);
    await expect(t.settle(entity.getOrCreate())).rejects.toMatchObject({ code: 'ENTITY_DONE' });
    await t.clock.advance(20_000);
    expect((await t.settle(entity.getOrCreate())).value).toBe('open');
  });

  test('keeps its id if it has ignored an event with a key', async () => {
    const { t, entity } = await start({}, { keepDoneMs: HOUR, keyTtlMs: 4 * HOUR, leaseMs: HOUR, shards: 1 });
    await t.settle(entity.send({ type: 'UNKNOWN' }, { key: 'ignored' }));
    await t.settle(entity.send({ type: 'CLOSE' }));
    await t.clock.advance(HOUR + 10_000);
    await expect(t.settle(entity.getOrCreate())).rejects.toMatchObject({ code: 'ENTITY_DONE' });
  });

  test('frees its id at once if it had no key', async () => {
    const { t, entity } = await expired({});
    expect((await t.settle(entity.getOrCreate())).value).toBe('open');
  });

  test('is not created by a used key', async () => {
    const { t, entity } = await expired();
    await expect(t.settle(entity.create({}, { key: 'payment' }))).rejects.toMatchObject({ code: 'KEY_REUSED' });
    expect(await t.settle(entity.getSnapshot())).toBeUndefined();
  });

  test('is replaced by a new message with an input', async () => {
    const { t, entity } = await expired();
    const sender = createMachine({ id: 'shop', entry: sendToEntity('claim', '1', set({ n: 1 }), { input: {} }) });
    await t.settle((await t.open('a', sender)).get('1').create());
    await t.clock.advance(1_000);
    expect((await t.settle(entity.getSnapshot()))?.context).toEqual({ n: 1 });
  });

  test('frees its id with delete, and a successor logs the keys that it ignores', async () => {
    const { t, entity } = await expired();
    await t.settle(entity.delete());
    await t.settle(entity.getOrCreate());
    const { value, outcome } = await t.settle(entity.send({ type: 'CLOSE' }, { key: 'payment' }));
    expect([value, outcome.repeated]).toEqual(['open', true]);
    expect(t.logs).toMatchObject([reused('on a deleted entity')]);
  });
});
