import type { StoredRows } from '@synod/stored';
import { testRows } from '@synod/stored/test';
import { order } from './order.ts';
import { runScenario } from './scenario.ts';

/** A recipe of the book on an empty table. */
export interface Recipe {
  readonly rows: StoredRows<typeof order, number>;
  findDue(now: number): string[] | Promise<string[]>;
  remove(id: string): unknown;
  /** Inserts a row without a snapshot, as an app does that has its own columns. */
  insert(id: string): unknown;
}

/** Runs `testRows` on new rows and on those that the app inserts, and then returns the report of the scenario. */
export async function tryRecipe({ rows, findDue, remove, insert }: Recipe) {
  async function newId() {
    const id = crypto.randomUUID();
    await insert(id);
    return id;
  }
  await testRows({ machine: order, ...rows, remove });
  await testRows({ machine: order, ...rows, remove, newId });
  return runScenario(rows, findDue);
}
