import { storedMachine } from '@synod/stored';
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

/** Adds items to the one order of the database `name`, and returns its count. */
async function add(name: string, items: number) {
  const db = await openDatabase(name);
  const orders = storedMachine({ machine: order, ...orderRows(db) });
  await orders.create('1');
  await Promise.all(Array.from({ length: items }, () => orders.send('1', { type: 'ADD' })));
  return (await orders.get('1').finally(() => db.close()))?.snapshot.context.count;
}

Object.assign(globalThis, { report, add });
