import { plainJson } from '@synod/protocol/internal';
import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { EntityPublisher } from '../src/publisher/entities.ts';
import { Shop } from './support/shop.ts';

it.each([
  ['iban', ['iban']],
  ['password', []],
])('errors in the trace do not quote the hidden field %s', async (field, redact) => {
  const fail = (values: unknown) => {
    throw new Error(`bank refused ${Object(values)[field]}`);
  };
  const invoke = {
    src: fromPromise(async ({ input }) => fail(input)),
    input: ({ context }: { context: object }) => context,
  };
  const machine = createMachine({
    context: { [field]: 'private-0001' } as Record<string, unknown>,
    initial: 'open',
    states: {
      open: { on: { CHECK: { actions: assign(({ event }) => fail(event)) }, PAY: 'paying' } },
      paying: {
        invoke: {
          ...invoke,
          onError: { target: 'retrying', actions: assign({ problem: ({ event }) => String(event.error) }) },
        },
      },
      retrying: { invoke },
    },
  });
  const shop = new Shop();
  const app = await shop.open({ machine, redact });
  const lines: string[] = [];
  new EntityPublisher(app.system.trace$, true).subscribe((record) => lines.push(JSON.stringify(plainJson(record, {}))));
  await expect(app.send({ type: 'CHECK', [field]: 'private-0002' })).rejects.toThrow();
  await app.send({ type: 'PAY' });
  await shop.clock.advance(120_000);
  await expect(app.send({ type: 'PAY' })).rejects.toThrow('parked');
  lines.push(JSON.stringify(await app.ask({ kind: 'entity', id: '17' })));
  expect(lines.filter((line) => line.includes('private-'))).toEqual([]);
  expect(lines.find((line) => line.includes('"crash"'))).toContain('bank refused (secret)');
});

it.each([true, false])('the list names a refused event only with the permission history: %s', async (history) => {
  const app = await new Shop().open({}, history);
  const refused = async (limit: number) =>
    (await app.ask({ kind: 'search', filter: {}, limit })).result?.map((row) => row.refused);
  await app.send({ type: 'PAY' });
  expect(await refused(1)).toEqual([history ? 'PAY' : undefined]);
  await app.send({ type: 'ADD', sku: 'tea', price: 1 });
  expect(await refused(2)).toEqual([undefined]);
});
