/** @module-tag slow */

import { describe, expect, expectTypeOf, test } from 'vitest';
import { createMachine } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { isRepetition } from '../src/owner/step/used-keys.ts';
import { ABSENT_ENTITY } from '../src/row/state.ts';
import { HOUR, set, start, storedRow } from './history-support.ts';
import { range } from './instances.ts';
import { ADD, requestOf, servedClaims } from './web/served-claims.ts';

const reused = (text: string) => ({ code: 'ENTITY_KEY_REUSED', text: expect.stringContaining(text) });

describe('a repeated key', () => {
  test.each([0, 20])('is marked, and logged only for another type, with %i later keys', async (later) => {
    const { t, entity } = await start();
    const outcomeOf = async (type: string, key: string) => (await t.settle(entity.send({ type }, { key }))).outcome;
    expect(await outcomeOf('SET', 'a')).toStrictEqual({ taken: true });
    expect(await outcomeOf('UNKNOWN', 'b')).toStrictEqual({ taken: false, guards: [] });
    for (const n of range(later)) await outcomeOf('SET', `${n}`);
    expect(await outcomeOf('SET', 'a')).toEqual({ taken: true, repeated: true });
    expect(await outcomeOf('UNKNOWN', 'b')).toEqual({ taken: false, guards: [], repeated: true });
    expect(t.logs).toEqual([]);
    const outcome = await outcomeOf('CLOSE', 'a');
    expectTypeOf(outcome.repeated).toEqualTypeOf<true | undefined>();
    expect(outcome).toEqual({ taken: true, repeated: true });
    expect(t.logs).toMatchObject([reused('"send CLOSE", because its key was used for "send SET"')]);
  });

  test('of a creation is marked, and logged for an event', async () => {
    const { t, claims } = await start();
    const create = async () => (await t.settle(claims.get('2').create({}, { key: 'k' }))).outcome;
    expect([await create(), await create(), t.logs]).toEqual([undefined, { repeated: true }, []]);
    await t.settle(claims.get('2').send(set({}), { key: 'k' }));
    expect(t.logs).toMatchObject([reused('used for "create"')]);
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
    const retry = { operation: { type: 'send' }, caller: 'a', floor: 1, sequence: 1, at: 5, isFirst: false } as const;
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
    expect(await twice('POST 1', 'c', { type: 'APPROVE' })).toEqual(['409 null', '409 true']);
    expect(logs).toEqual([]);
    expect(await twice('POST 1', 'd', { type: 'LEAVE' }, ADD)).toEqual(['204 null', '204 true']);
    expect(logs).toMatchObject([reused('"send ADD"')]);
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

  test('frees its id at once if it had no key', async () => {
    const { t, entity } = await expired({});
    expect((await t.settle(entity.getOrCreate())).value).toBe('open');
  });

  test('is not created by a used key', async () => {
    const { t, entity } = await expired();
    await expect(t.settle(entity.create({}, { key: 'payment' }))).rejects.toMatchObject({ code: 'ENTITY_NOT_FOUND' });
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
