import { testRows } from '@synod/stored/test';
import { dueOrders, openDatabase, orderRows } from './indexeddb.ts';
import { order } from './order.ts';
import { runScenario } from './scenario.ts';

async function report() {
  const db = await openDatabase(crypto.randomUUID());
  // A later transaction waits for this one.
  const remove = (id: string) => db.transaction('orders', 'readwrite').objectStore('orders').delete(id);
  await testRows({ machine: order, ...orderRows(db), remove });
  return runScenario(orderRows(db), (now) => dueOrders(db, now)).finally(() => db.close());
}

Object.assign(globalThis, { report });
