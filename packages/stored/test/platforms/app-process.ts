import { once } from 'node:events';
import { storedMachine } from '@synod/stored';
import { fromPromise } from 'xstate';
import { order } from './order.ts';

// One process of an app, whose arguments are the module of a recipe and the address of its database. It says `ready`,
// waits for an id and a list of events, creates that order, sends them at once, and reports its actions.

const tell = (message: unknown) => new Promise((resolve) => process.send?.(message, resolve));

/** A call that lasts until the test kills the process. */
const charge = fromPromise<string>(() => new Promise(() => void tell('charging')));

let notices = 0;
const { open, orderRows } = await import(process.argv[2] as string);
const machine = order.provide({ actors: { charge }, actions: { notify: () => void notices++ } });
const orders = storedMachine({ machine, ...orderRows(await open(process.argv[3])) });

// The first query connects.
await orders.get('none');
const asked = once(process, 'message');
await tell('ready');
const [{ id, types }] = (await asked) as [{ id: string; types: ('ADD' | 'PAY')[] }];
const { isRepeat } = await orders.create(id);
await Promise.all(types.map((type) => orders.send(id, { type })));
await tell({ notices, isRepeat });
process.exit();
