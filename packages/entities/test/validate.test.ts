import { runInNewContext } from 'node:vm';
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { sendToEntity, sqlSender } from '../src/index.ts';
import { TestInstances } from './instances.ts';

const machineWith = (schemas: unknown) =>
  setup({ schemas }).createMachine({
    id: 'till',
    context: { seen: [] as unknown[] },
    on: {
      PASS: { actions: sendToEntity('till', '2', { type: 'PAY' }, { input: { owner: 'bob' } }) },
      '*': { actions: assign({ seen: ({ context, event }) => [...context.seen, event] }) },
    },
  });

async function open(schemas: unknown, options: object = {}) {
  const test = new TestInstances();
  const tills = await test.open('a', machineWith(schemas), options);
  const seen = async (id = '1') => (await test.settle(tills.get(id).getSnapshot()))?.context.seen;
  await test.settle(tills.get('1').create({ owner: 'ann' }));
  return { test, tills, till: tills.get('1'), seen };
}

const items = v.array(v.object({ cents: v.number() }));
const SCHEMAS = { input: v.object({ owner: v.string() }), events: { PAY: v.object({ items }) } };
const pay = (cents: unknown) => ({ type: 'PAY', items: [{ cents }] });
const invalid = (field: string) => ({ code: 'ENTITY_INVALID', definite: true, details: { field } });
const custom = (validate: () => unknown) => ({ '~standard': { version: 1, vendor: 'test', validate } });

it.each([
  ['without a type', SCHEMAS.events.PAY],
  ['that forbids a type', v.strictObject({ items })],
  ['with a type', v.strictObject({ type: v.literal('PAY'), items })],
])('a schema %s names the field, leaves the key unused, and keeps the order', async (_, PAY) => {
  const { test, till, seen } = await open({ events: { PAY } });
  const key = { key: 'k' };
  const sent = [till.send(pay('1'), key), till.send(pay(2), key), till.send({ type: 'toString' }), till.send(pay(3))];
  const [first] = await test.settle(Promise.allSettled(sent));
  const message = 'Invalid event "PAY" for till "1": items.0.cents: Invalid type: Expected number but received "1".';
  expect(first).toMatchObject({ reason: { ...invalid('items.0.cents'), message } });
  expect(await seen()).toEqual([pay(2), { type: 'toString' }, pay(3)]);
});

it.each(['create', 'getOrCreate'] as const)('%s checks its input, also on a client', async (method) => {
  const { test, tills, seen } = await open(SCHEMAS);
  const client = await test.open('b', machineWith(SCHEMAS).provide({}), { host: false });
  for (const each of [tills, client]) {
    await expect(each.get('2')[method]({ owner: 1 })).rejects.toMatchObject(invalid('owner'));
    await expect(each.get('1')[method]()).rejects.toMatchObject(invalid(''));
  }
  expect(await seen('2')).toBeUndefined();
});

it('a message of another entity that does not fit becomes a dead letter, and creates no entity', async () => {
  const { test, tills, till, seen } = await open(SCHEMAS);
  await test.settle(till.send({ type: 'PASS' }));
  await test.clock.advance(100);
  const letters: string[] = [];
  const listLetters = async () => {
    for await (const { code } of tills.keptMessages.list()) letters.push(code);
  };
  await test.settle(listLetters());
  // The sender's wildcard has taken the report of the refusal.
  expect([await seen('2'), letters]).toEqual([undefined, ['ENTITY_MESSAGE_IN_DOUBT']]);
});

it.each([
  ['a wildcard', { 'pay.*': SCHEMAS.events.PAY, '*': v.never() }],
  ['all events', SCHEMAS.events.PAY],
])('a schema for %s applies', async (_, events) => {
  const { test, till } = await open({ events });
  await expect(till.send({ ...pay('1'), type: 'pay.by.card' })).rejects.toMatchObject(invalid('items.0.cents'));
  expect((await test.settle(till.send({ ...pay(1), type: 'pay.by.card' }))).context.seen).toHaveLength(1);
});

it('runs a machine whose schemas are only descriptions', async () => {
  const { test, till } = await open({ input: null, events: { PAY: { type: 'object', properties: {} } } });
  expect((await test.settle(till.send(pay('1')))).context.seen).toEqual([pay('1')]);
});

it("gives the machine the schema's output, applied once, and compares a repeated key with the event as sent", async () => {
  let notes = 0;
  const text = v.pipe(
    v.optional(v.string(), ''),
    v.transform((given) => `${given}!`),
  );
  const NOTE = v.object({ text, number: v.optional(v.number(), () => ++notes) });
  const { test, till, seen } = await open({ events: { NOTE, PAY: v.object({ text }) } });
  for (const _ of ['first', 'repeated'])
    await test.settle(till.send({ type: 'NOTE', text: 'a', extra: 1 }, { key: 'k' }));
  expect(await seen()).toEqual([{ type: 'NOTE', text: 'a!', number: 1 }]);
  await test.settle(till.send({ type: 'PASS' }));
  await test.clock.advance(100);
  expect(await seen('2')).toEqual([{ type: 'PAY', text: '!' }]);
});

it('shortens an error that quotes a large value', async () => {
  const { till } = await open(SCHEMAS);
  await expect(till.send(pay('x'.repeat(10_000)))).rejects.toThrow(/^Invalid event.{1,600}$/);
});

it.each([
  ['SCHEMA_ASYNC', v.objectAsync({})],
  ['SCHEMA_ASYNC', custom(() => runInNewContext('Promise.reject(1)'))],
  ['SCHEMA_FAILED', custom(() => JSON.parse('planted'))],
])('a schema without a result refuses the event with %s (%#)', async (code, PAY) => {
  const { till, seen } = await open({ events: { PAY } });
  await expect(till.send(pay(1))).rejects.toMatchObject({ code, definite: true });
  expect(await seen()).toEqual([]);
});

it.each([true, false])('says what to do about the removed option validate: %s', async (validate) => {
  const error = { code: 'ENTITY_INVALID', message: expect.stringMatching(/remove it.*schemas always apply/) };
  await expect(open(SCHEMAS, { validate })).rejects.toMatchObject(error);
  const options = { name: 'till', machine: machineWith(SCHEMAS), version: 1, validate };
  expect(() => sqlSender(options)).toThrow(expect.objectContaining(error));
});
