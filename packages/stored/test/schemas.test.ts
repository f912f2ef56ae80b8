import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, setup } from 'xstate';
import { Table } from './rows.ts';

const validate = (value: unknown) =>
  Object(value).cents > 0
    ? { value: { cents: Number(Object(value).cents) } }
    : { issues: [{ message: 'must be positive', path: ['cents'] }] };
const positive = { '~standard': { version: 1, vendor: 'test', validate } };

const card: AnyStateMachine = setup({ schemas: { input: positive, events: { SPEND: positive } } }).createMachine({
  context: ({ input }) => ({ cents: Object(input).cents as number }),
  on: { SPEND: { actions: assign({ cents: ({ context, event }) => context.cents - event.cents }) } },
});

it("refuses an input or an event that does not fit the machine's schemas, and saves nothing", async () => {
  const table = new Table();
  const cards = table.open(card);
  const refusal = { code: 'STORED_INVALID', definite: true, details: { field: 'cents' } };
  await expect(cards.create('1', { cents: 0 })).rejects.toMatchObject(refusal);
  expect((await cards.create('1', { cents: '50' })).snapshot.context).toEqual({ cents: 50 });
  await expect(cards.send('1', { type: 'SPEND', cents: -90 })).rejects.toMatchObject(refusal);
  expect(table.changes).toHaveLength(1);
  expect((await cards.send('1', { type: 'SPEND', cents: 20 })).snapshot.context).toEqual({ cents: 30 });
});
