import { once } from 'node:events';
import { storedMachine } from '@synod/stored';
import { drizzle } from 'drizzle-orm/node-postgres';
import { fromPromise } from 'xstate';
import { orderRows } from './drizzle.ts';
import { order } from './order.ts';

// One process of an app. It says `ready`, waits for a list of events, sends them at once, and reports its actions.

const tell = (message: unknown) => new Promise((resolve) => process.send?.(message, resolve));

/** A call that lasts until the test kills the process. */
const charge = fromPromise<string>(() => new Promise(() => void tell('charging')));

let notices = 0;
const db = drizzle(process.argv[2] as string);
const machine = order.provide({ actors: { charge }, actions: { notify: () => void notices++ } });
const orders = storedMachine({ machine, ...orderRows(db) });

await db.execute('SELECT 1');
const asked = once(process, 'message');
await tell('ready');
const [types] = (await asked) as [('ADD' | 'PAY')[]];
await Promise.all(types.map((type) => orders.send('1', { type })));
await tell({ notices });
await db.$client.end();
