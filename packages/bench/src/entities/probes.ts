// Measurements that run in a server's process.
import { Writable } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type Entities, type EntityTable, exportEntities } from '@synod/entities';
import type { System } from '@synod/runtime';
import { median } from 'simple-statistics';
import { type benchOrderMachine, ORDER_EVENTS, ORDERS_PER_CUSTOMER } from './order.ts';

type Orders = Pick<Entities<typeof benchOrderMachine>, 'get' | 'list' | 'count'>;

const SHORT_HISTORY = 100;
const STEPS_AT_ONCE = 500;
/** An estimate may lack recent writes, and so all orders of a smaller store. */
const ESTIMATED_FROM = 100_000;
const ESTIMATE_ATTEMPTS = 300;
const LISTS = 50;
const MEMORY_SAMPLE_BYTES = 4_000_000;

async function timed(work: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

/** The median time of a step after `records` records, divided by that after 100. The two orders take turns. */
export async function probeLongHistory(orders: Orders, records: number): Promise<number> {
  const prepare = async (id: string, length: number) => {
    let steps = 0;
    const step = () => orders.get(id).send({ type: ORDER_EVENTS[steps++ % ORDER_EVENTS.length] ?? 'EDIT' });
    await orders.get(id).create();
    while (steps < length) await Promise.all(Array.from({ length: Math.min(STEPS_AT_ONCE, length - steps) }, step));
    return { step, times: [] as number[] };
  };
  const long = await prepare('long', records);
  const short = await prepare('short', SHORT_HISTORY);
  for (let turn = 0; turn < SHORT_HISTORY; turn++)
    for (const { step, times } of [long, short]) times.push(await timed(step));
  return median(long.times) / median(short.times);
}

/** The median time of a list of one customer's orders, read to its end as the HTTP handler does. */
export async function probeLists(orders: Orders, stored: number): Promise<number> {
  // The handler's call has no public import.
  const { partsOfEntities } = await import(new URL('client/parts.js', import.meta.resolve('@synod/entities')).href);
  const list = async (customer: number) => {
    partsOfEntities.get(orders).indexList({ where: { customer: '' } });
    let found = 0;
    for await (const _ of orders.list({ where: { customer }, status: 'active' })) found++;
    if (found !== ORDERS_PER_CUSTOMER) throw new Error(`the customer ${customer} has ${found} orders`);
  };
  const times: number[] = [];
  for (let left = LISTS; left > 0; left--)
    times.push(await timed(() => list(Math.floor(Math.random() * Math.floor(stored / ORDERS_PER_CUSTOMER)))));
  return median(times);
}

/** A store on disk has no estimate until it has checked its file, so this waits for the first one. */
async function timeEstimate(table: EntityTable, stored: number): Promise<number> {
  for (let left = ESTIMATE_ATTEMPTS; left > 0; left--, await setTimeout(1_000)) {
    const start = performance.now();
    const estimate = await table.estimate?.();
    if (estimate?.length || stored < ESTIMATED_FROM) return performance.now() - start;
  }
  throw new Error(`there is no estimate for ${stored} orders`);
}

/** Times a page of a list by state, and the dashboard's counts. Also finds the most memory that an export retains. */
export async function probeQueries(
  system: System,
  orders: Orders,
  table: EntityTable,
  stored: number,
): Promise<Record<string, number>> {
  const pages: number[] = [];
  for (let after = 10; after < 50; after++)
    pages.push(await timed(() => orders.list({ state: 'cart', after: `${after}` }).next()));
  const countMs = await timed(async () => {
    const { total } = await orders.count();
    if (total < stored) throw new Error(`the count has ${total} of ${stored} orders`);
  });
  const estimateMs = await timeEstimate(table, stored);
  setFlagsFromString('--expose-gc');
  const collect: () => void = runInNewContext('gc');
  const retained = () => {
    collect();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  };
  const before = retained();
  let peak = before;
  let bytes = 0;
  const to = new Writable({
    write(chunk: Uint8Array, _encoding, done) {
      bytes += chunk.length;
      if (bytes >= MEMORY_SAMPLE_BYTES) [peak, bytes] = [Math.max(peak, retained()), 0];
      done();
    },
  });
  const exportMs = await timed(() => exportEntities({ system, to }));
  return { pageMs: median(pages), estimateMs, countMs, exportMs, exportMb: (peak - before) / 1e6 };
}
