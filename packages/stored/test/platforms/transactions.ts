import { storedMachine } from '@synod/stored';
import { expect } from 'vitest';
import { order } from './order.ts';
import type { Recipe } from './recipe.ts';

/** Eight clients create rows in transactions: their own, and then the same ones, to which each also sends an event. */
export async function expectTransactions(
  rows: Recipe['rows'],
  transact: (work: (rows: Recipe['rows']) => Promise<unknown>) => Promise<unknown>,
) {
  const orders = storedMachine({ machine: order, ...rows });
  const defer = () => {};
  const shared = Array.from({ length: 10 }, (_, at) => `shared ${at}`);
  const client = async (_: unknown, at: number) => {
    for (let count = 0; count < 5; count++)
      await transact((rows) => orders.create(`own ${count} ${at}`, undefined, { rows, defer }));
    for (const id of shared)
      await transact(async (rows) => {
        await orders.create(id, undefined, { rows, defer });
        await orders.send(id, { type: 'ADD' }, { rows, defer });
      });
  };
  const results = await Promise.allSettled(Array.from({ length: 8 }, client));
  expect(results.filter(({ status }) => status === 'rejected')).toEqual([]);
  for (const id of shared) expect((await orders.get(id))?.snapshot.context.count).toBe(8);
}
