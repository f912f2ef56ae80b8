/** @module-tag slow */

import { randomBytes } from 'node:crypto';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { expect, expectTypeOf, onTestFinished, test } from 'vitest';
import { assign, createMachine, fromCallback, fromPromise, raise } from 'xstate';
import { type EntityStore, type EntityTable, entities } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { claim, HOUR, historyOf, outline, set, start, storedRecords, storedRow } from './history-support.ts';
import { range, TestInstances } from './instances.ts';

test('records creation, refusals, events, results and timers', async () => {
  const { t, entity } = await start({ isLarge: true });
  await t.settle(entity.send({ type: 'APPROVE' }, { by: { id: 'bob' }, key: 'k' }));
  // Neither a failed condition nor a repeated key reaches the machine.
  await t.settle(entity.send({ type: 'APPROVE' }, { if: () => false }));
  const allow = () => entity.send(set({ isLarge: false }), { key: 'allow' });
  await t.settle(Promise.all([allow(), allow(), entity.send({ type: 'APPROVE' })]));
  await t.clock.advance(2_000);
  expect(await historyOf(t, entity)).toMatchObject([
    { sequence: 1, revision: 1, kind: 'created', by: 'ann', input: { isLarge: true }, value: 'open', version: 1 },
    { kind: 'event', by: { id: 'bob' }, key: 'k', outcome: { taken: false, guards: ['isSmall'] } },
    { kind: 'event', event: set({ isLarge: false }), context: { isLarge: false } },
    { kind: 'event', outcome: { taken: true }, value: 'paying' },
    { kind: 'result', event: { type: 'xstate.done.actor.pay', output: { receipt: 7 } }, value: 'paid' },
    { sequence: 6, revision: 6, kind: 'timer', value: 'closed', status: 'done' },
  ]);
});

test('a step that throws, or that is undone, has one record with its error', async () => {
  const { t, entity } = await start();
  for (const type of ['THROW', 'UNDO']) await expect(t.settle(entity.send({ type }, { by: 'bob' }))).rejects.toThrow();
  await t.settle(entity.send(set({})));
  const records = await historyOf(t, entity);
  expect(outline(records)).toEqual(['1 created open', '2 failed open', '3 failed open', '4 event open']);
  expect(records.slice(1, 3)).toMatchObject([
    { by: 'bob', event: { type: 'THROW' }, error: expect.stringContaining('in assign') },
    { by: 'bob', event: { type: 'UNDO' }, error: expect.stringContaining('in action') },
  ]);
});

test('records messages with their sender, parking, and who has resumed', async () => {
  const { t, claims, entity } = await start();
  await t.settle(claims.get('other').create());
  await t.settle(Promise.all([entity.send({ type: 'TELL' }), entity.send({ type: 'BREAK' })]));
  await t.clock.advance(120_000);
  expect((await historyOf(t, claims.get('other')))[1]).toMatchObject({
    kind: 'message',
    sender: { name: 'claim', id: '1' },
  });
  const error = expect.stringContaining('bank is down');
  const last = await historyOf(t, entity, { last: 2 });
  expect(last).toMatchObject([
    { kind: 'failed', error, event: { type: 'xstate.error.actor.bank' } },
    { kind: 'parked', status: 'parked', error },
  ]);
  expect((await storedRow(t))?.details).toMatchObject({ error });
  await t.settle(entity.resume({ by: 'ops' }));
  expect((await historyOf(t, entity, { after: last[1]?.sequence }))[0]).toMatchObject({ kind: 'resumed', by: 'ops' });
});

test('records a migration before the event that stores it, and keeps the age of a migrated entity', async () => {
  const { t, claims } = await start();
  await t.settle(claims.get('2').create());
  const before = (await storedRow(t, '2'))?.details;
  await t.shutdown('a');
  const migrate = { 1: { context: () => ({ total: 5 }) } };
  const next = await t.open('b', claim, {
    historyMs: HOUR,
    version: 2,
    migrate,
    fields: ({ context }) => ({ total: context.total as number }),
  });
  await t.settle(next.get('1').send(set({ total: 6 })));
  await t.settle(next.migrateAll());
  const migrated = { kind: 'migrated', version: 2, context: { total: 5 } };
  expect(await historyOf(t, next.get('1'))).toMatchObject([{ version: 1 }, migrated, { context: { total: 6 } }]);
  expect(await historyOf(t, next.get('2'))).toMatchObject([{ version: 1 }, migrated]);
  expect((await storedRow(t, '2'))?.details).toEqual({ ...before, version: 2, fields: { total: 5 } });
});

test.each(['lost', 'late', 'refused'] as const)('a %s commit leaves no gap and no duplicate', async (fault) => {
  const { t, entity } = await start({ text: 'x'.repeat(2_000) });
  for (const event of [set({ n: 1 }), { type: 'THROW' }, set({ n: 2 })]) {
    let left = 1;
    t.storeFault = (_, method) => (method === 'commit' && left-- > 0 ? fault : undefined);
    await t.settle(Promise.allSettled([entity.send(event), t.sleep(1_000)]));
  }
  const records = await historyOf(t, entity);
  expect(outline(records)).toEqual(['1 created open', '2 event open', '3 failed open', '4 event open']);
  expect(records.map(({ context }) => context.n)).toEqual([undefined, 1, 1, 2]);
  expect((await storedRow(t))?.details?.updatedAt).toBe(records[3]?.at);
});

test('a start record follows steps that were not recorded, and delete works with history off', async () => {
  const { t } = await start();
  const reopen = async (historyMs: number) => {
    await t.shutdown('a');
    return (await t.open('a', claim, { historyMs })).get('1');
  };
  for (const [n, historyMs] of [0, HOUR].entries()) await t.settle((await reopen(historyMs)).send(set({ n })));
  const entity = await reopen(0);
  expect(await historyOf(t, entity)).toMatchObject([
    { kind: 'created' },
    { kind: 'start', revision: 2, context: { n: 0 } },
    { kind: 'event', revision: 3 },
  ]);
  await t.settle(entity.delete());
  expect(await storedRecords(t)).toEqual([]);
  const again = await reopen(HOUR);
  await t.settle(again.create());
  expect(outline(await historyOf(t, again))).toEqual(['4 created open']);
});

test('a small step of a large context is small, also after an unload, and any range can be read', async () => {
  const { t, entity } = await start({ text: 'x'.repeat(20_000), password: 'hunter22' }, { idleMs: 0 });
  await t.clock.advance(3_000);
  await t.settle(Promise.all(range(300).map((n) => entity.send(set({ n })))));
  const whole = (await storedRecords(t)).filter(({ data }) => data.length > 300);
  expect(whole.map(({ sequence }) => sequence)).toEqual([1, 257]);
  for (const last of [0, 1, 45, 46, 300]) {
    const records = await historyOf(t, entity, { last });
    expect(records.map(({ context }) => context.n)).toEqual(range(300).slice(300 - last));
  }
  await expect(historyOf(t, entity, { last: -1 })).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
});

test('records a change in a deeply nested context', async () => {
  const nested = (leaf: number) => range(380).reduce<object>((inner) => ({ inner }), { leaf });
  const { t, entity } = await start({ tree: nested(1), text: 'x'.repeat(20_000) });
  await t.settle(entity.send(set({ tree: nested(2) })));
  expect(JSON.stringify((await historyOf(t, entity))[1]?.context.tree)).toBe(JSON.stringify(nested(2)));
});

test('the largest events and contexts fit into commits of 2 MiB', async () => {
  const blobs = range(3).map(() => new Uint8Array(randomBytes(990_000)));
  const { t, claims, entity } = await start();
  const table = t.tables.get('claim') as EntityTable;
  const commit = table.commit.bind(table);
  const sizes = [] as number[];
  table.commit = (writes) => {
    const parts = writes.flatMap(({ data, history }) => [
      data,
      ...(history?.put ?? []).flatMap((row) => [row.data, row.record]),
    ]);
    sizes.push(parts.reduce((sum, part) => sum + (part?.length ?? 0), 0));
    return commit(writes);
  };
  const events = [set({ blob: blobs[0] }), set({ blob: blobs[1] }), { type: 'OTHER', blob: blobs[2] }];
  await t.settle(
    Promise.all([...events.map((event) => entity.send(event)), claims.get('2').create({ blob: blobs[2] })]),
  );
  expect(Math.max(...sizes)).toBeLessThanOrEqual(2 * 1_048_576);
  const indexOf = (bytes: Uint8Array) => blobs.findIndex((blob) => Buffer.compare(blob, bytes) === 0);
  const records = await historyOf(t, entity, { after: 1 });
  expect(records.map(({ event }) => indexOf(event?.blob ?? event?.values.blob))).toEqual([0, 1, 2]);
  expect(records.map(({ context }) => indexOf(context.blob))).toEqual([0, 1, 1]);
});

test('steps whose records fill several commits are stored in order, and an event that does not fit is cut', async () => {
  const t = new TestInstances();
  const machine = createMachine({
    id: 'claim',
    on: { FILL: { actions: assign({ blob: () => randomBytes(600_000) }) } },
  });
  const entity = (await t.open('a', machine, { historyMs: HOUR })).get('1');
  await t.settle(entity.create());
  const before = t.commits;
  t.storeFault = (_, method) => (method === 'commit' && t.commits === before + 1 ? 'lost' : undefined);
  const sent = range(4).map((n) => entity.send({ type: 'FILL', n, blob: n === 3 && randomBytes(600_000) }));
  await t.settle(Promise.allSettled(sent));
  const records = await historyOf(t, entity, { after: 1 });
  expect(records.map(({ event, isCut }) => event?.n ?? isCut)).toEqual([0, 1, 2, true]);
  expect(t.commits - before).toBeGreaterThan(4);
});

test('stores no credential, and leaves states and children with such names alone', async () => {
  const t = new TestInstances();
  const machine = createMachine({
    id: 'claim',
    context: ({ input }) => input as object,
    entry: raise({ type: 'LATER', apiKey: 'LEAK-timer' } as { type: string }, { delay: HOUR }),
    invoke: [
      { id: 'token', src: fromCallback(() => {}), input: { secret: 'LEAK-child' } },
      {
        src: fromPromise(async () => 'LEAK-output'),
        onDone: { actions: assign({ token: ({ event }) => event.output }) },
      },
    ],
    on: { LOGIN: { actions: ({ event }) => JSON.parse(event.password) } },
    initial: 'password',
    states: { password: { initial: 'editing', states: { editing: {} } } },
  });
  const entity = (await t.open('a', machine, { historyMs: HOUR, redact: ['iban'] })).get('1');
  const input = {
    iban: 'LEAK-1',
    body: '{"iban":"LEAK-2"}',
    headers: [new Map([['cookie', 'LEAK-3']]), ['authorization', 'LEAK-4']],
    urls: new Set(['postgres://app:LEAK-5@db']),
    failure: new Error('GET /?token=LEAK-6'),
    odd: [1n, new Date(5), 'a\0b\\u0000'],
  };
  await t.settle(entity.create(input, { by: { id: 'ann', jwt: 'LEAK-7' } }));
  await expect(t.settle(entity.send({ type: 'LOGIN', password: 'LEAK-quoted' }))).rejects.toThrow('LEAK-quoted');
  const rows = await storedRecords(t);
  expect(
    rows
      .map(({ data, record }) => Buffer.from(data) + record)
      .join()
      .match(/LEAK.{7}/gs),
  ).toBeNull();
  expect(JSON.parse(rows[0]?.record ?? '').input.odd).toEqual(['1n', new Date(5).toJSON(), 'a\uFFFDb\\u0000']);
  expect(await historyOf(t, entity)).toMatchObject([
    { by: { id: 'ann' }, value: { password: 'editing' }, context: { iban: '(secret)', odd: input.odd } },
    { kind: 'result' },
    { kind: 'failed' },
  ]);
  expect((await t.settle(entity.getSnapshot()))?.context).toMatchObject({ iban: 'LEAK-1' });
});

test('details keep their times through a refusal and an undo, and a throwing fields refuses the step', async () => {
  const { t, entity } = await start(
    { due: new Date(0), isLarge: true },
    {
      historyMs: 0,
      fields: ({ context }) => ({ due: context.due as Date, none: undefined, day: (context.due as Date).getUTCDay() }),
    },
  );
  const first = (await storedRow(t))?.details;
  expect(first?.fields).toEqual({ due: '1970-01-01T00:00:00.000Z', none: null, day: 4 });
  await t.settle(Promise.allSettled([entity.send({ type: 'APPROVE' }), entity.send({ type: 'UNDO' })]));
  expect((await storedRow(t))?.details).toEqual(first);
  await expect(t.settle(entity.send(set({ due: null })))).rejects.toMatchObject({
    code: 'EVENT_REFUSED',
    message: expect.stringContaining('The option fields has failed'),
  });
  expect((await storedRow(t))?.details).toEqual(first);
  await t.settle(entity.send(set({ due: new Date(24 * HOUR) })));
  const last = (await storedRow(t))?.details;
  expect(last).toMatchObject({ fields: { day: 5 }, enteredAt: first?.enteredAt });
  expect(last?.updatedAt).toBeGreaterThan(first?.updatedAt as number);
});

test('refuses bad options and a store without history, and notes the steps that a store could not record', async () => {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const storeWith = (parts: object): EntityStore => ({
    isExclusive: true,
    open: async (options) => Object.assign(await localStore().open(options), parts),
  });
  const options = { system, name: 'claim', machine: claim, historyMs: HOUR, uncheckedShape: true };
  for (const bad of [{ historyMs: -1 }, { keepDoneMs: '1d' }, { fields: ['total'] }, { redact: 'iban' }] as object[])
    await expect(entities({ ...options, ...bad })).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
  await expect(entities({ ...options, store: storeWith({ history: undefined }) })).rejects.toThrow('method history');
  const claims = await entities({
    ...options,
    fields: ({ context }) => ({ n: Number(context.n) }),
  });
  await claims.get('1').create();
  await claims.get('1').send(set({ n: 1 }));
  expect((await claims.get('1').history().next()).value).toMatchObject({ kind: 'created', revision: 1 });
  for await (const { fields } of claims.list()) expectTypeOf(fields?.n).toExtend<number | null | undefined>();
});
