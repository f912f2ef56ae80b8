import { type StoredChange, type StoredRows, storedMachine } from '@synod/stored';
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

/** A call that has loaded a row must not overwrite a later row of the same id. */
async function tryReusedId({ rows, remove }: Recipe, prepare: (id: string) => unknown): Promise<void> {
  const changes: StoredChange<typeof order>[] = [];
  const orders = storedMachine({ machine: order, ...rows, onCommit: (_, change) => changes.push(change) });
  const revisions = [];
  for (const _ of [1, 2]) {
    await remove('reused');
    await prepare('reused');
    await orders.create('reused');
    revisions.push((await rows.load('reused'))?.revision);
  }
  if (await rows.save('reused', changes[0] as StoredChange<typeof order>, revisions[0]))
    throw new Error('save has taken the revision of a deleted row for that of the new one');
  await remove('reused');
}

/** Runs `testRows` on new rows and on those that the app inserts, and then returns the report of the scenario. */
export async function tryRecipe(recipe: Recipe) {
  const { rows, findDue, remove, insert } = recipe;
  async function newId() {
    const id = crypto.randomUUID();
    await insert(id);
    return id;
  }
  await testRows({ machine: order, ...rows, remove });
  await testRows({ machine: order, ...rows, remove, newId });
  for (const prepare of [() => {}, insert]) await tryReusedId(recipe, prepare);
  return runScenario(rows, findDue);
}
