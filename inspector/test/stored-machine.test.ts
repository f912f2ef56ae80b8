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

it('refuses an async guard of a stored machine also while it explains guards', async () => {
  const observer = new AppObserver('app');
  observer.subscribe(() => {});
  const table = new Map<string, { snapshot: object; revision: number }>();
  const doors = storedMachine({
    machine: createMachine({
      initial: 'locked',
      states: { locked: { on: { OPEN: { guard: (async () => false) as never, target: 'open' } } }, open: {} },
    }),
    load: (id) => table.get(id),
    save: (id, { snapshot }, revision = 0) => !!table.set(id, { snapshot, revision: revision + 1 }),
    inspect: (event) => observer.next(event as never),
  });
  await doors.create('1');
  await expect(doors.send('1', { type: 'OPEN' })).rejects.toThrow('A guard returns a promise');
});
