import { dueOrders, openDatabase, orderRows } from './indexeddb.ts';
import { runScenario } from './scenario.ts';

async function report() {
  const db = await openDatabase(crypto.randomUUID());
  return runScenario(orderRows(db), (now) => dueOrders(db, now)).finally(() => db.close());
}

Object.assign(globalThis, { report });
