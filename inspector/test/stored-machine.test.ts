import type { TraceRecord } from '@synod/protocol';
import { storedMachine } from '@synod/stored';
import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { AppObserver } from '../src/record/observer.ts';

it('records the steps of a stored machine under the id of their row', async () => {
  const records: TraceRecord[] = [];
  const observer = new AppObserver('app');
  observer.subscribe((record) => records.push(record));
  const table = new Map<string, { snapshot: object; revision: number }>();
  const orders = storedMachine({
    machine: createMachine({
      initial: 'cart',
      on: { BREAK: { actions: assign(() => JSON.parse('{')) } },
      states: { cart: { on: { PAY: 'paid' } }, paid: { on: { SHIP: 'shipped' } }, shipped: {} },
    }),
    load: (id) => table.get(id),
    save: (id, { snapshot }, revision = 0) => !!table.set(id, { snapshot, revision: revision + 1 }),
    inspect: (event) => observer.next(event as never),
  });
  await orders.create('17');
  await orders.send('17', { type: 'PAY' });
  await expect(orders.send('17', { type: 'BREAK' })).rejects.toMatchObject({ code: 'EVENT_REFUSED' });
  await orders.send('17', { type: 'SHIP' });
  await new Promise(setImmediate);
  expect(records.filter(({ type }) => type === 'transition')).toMatchObject([
    { actor: '17@app', event: 'PAY' },
    { actor: '17@app', event: 'SHIP' },
  ]);
});
