import { type StoredChange, type StoredRows, storedMachine } from '@synod/stored';
import { createActor, fromPromise } from 'xstate';
import { HOUR, order } from './order.ts';

// The scenario that every platform runs. It uses no API of Node, and its report is JSON.

const START = Date.UTC(2030, 0, 1);
const DELIVERY = START + 48 * HOUR;
const BACKOFF_MS = 5_000;

type Rows = StoredRows<typeof order, number>;

/** Finds the ids of the rows whose `wakeAt` has come. */
type FindDue = (now: number) => string[] | Promise<string[]>;

/** An app with a clock that the scenario sets, and a payment service whose first call fails. */
class Shop {
  now = START;
  notices = 0;
  charges = 0;
  conflicts = 0;
  readonly errors: string[] = [];
  readonly rows: Rows;
  readonly #findDue: FindDue;

  constructor(rows: Rows, findDue: FindDue) {
    this.rows = {
      load: rows.load,
      save: async (id, change, revision) => {
        const isSaved = await rows.save(id, change, revision);
        if (!isSaved) this.conflicts++;
        return isSaved;
      },
    };
    this.#findDue = findDue;
  }

  /** A new one each time, as in an app that makes one for each request. */
  get orders() {
    const charge = fromPromise(async (): Promise<string> => {
      if (++this.charges === 1) throw new Error('the service is busy');
      return `receipt ${this.charges}`;
    });
    return storedMachine<typeof order, number>({
      machine: order.provide({ actors: { charge }, actions: { notify: () => void this.notices++ } }),
      ...this.rows,
      actors: { charge: { attempts: 2, backoffMs: BACKOFF_MS } },
      onError: (error) => this.errors.push(String(error)),
      now: () => this.now,
    });
  }

  /** Sets the clock, wakes the rows that are due, and returns their states by their ids. */
  async wakeAt(now: number) {
    this.now = now;
    const states: Record<string, unknown> = {};
    for (const id of await this.#findDue(now)) states[id] = (await this.orders.wake(id)).snapshot.value;
    return states;
  }

  /** The state of a row, from a new load. */
  async read(id: string) {
    return (await this.orders.wake(id)).snapshot;
  }
}

async function concurrentEvents(shop: Shop) {
  const deferred: (() => Promise<void>)[] = [];
  // Calls with `rows` do not wait for each other, like those of several processes.
  const options = { rows: shop.rows, defer: (effects: () => Promise<void>) => deferred.push(effects) };
  const created = await Promise.all([1, 2, 3].map(() => shop.orders.create('busy', undefined, options)));
  await Promise.all(Array.from({ length: 20 }, () => shop.orders.send('busy', { type: 'ADD' }, options)));
  for (const effects of deferred) await effects();
  return {
    creations: created.filter(({ isRepeat }) => !isRepeat).length,
    count: (await shop.read('busy')).context.count,
    notices: shop.notices,
    hadConflicts: shop.conflicts > 2,
  };
}

/** The order of `concurrentEvents` expires. */
async function timer(shop: Shop) {
  const early = await shop.wakeAt(START + HOUR - 1);
  const due = await shop.wakeAt(START + HOUR);
  return { early, due, again: await shop.wakeAt(START + HOUR) };
}

async function retriedPromise(shop: Shop) {
  const begun = shop.now;
  await shop.orders.create('card');
  const first = (await shop.orders.send('card', { type: 'PAY' })).snapshot.value;
  const early = await shop.wakeAt(begun + BACKOFF_MS - 1);
  const due = await shop.wakeAt(begun + BACKOFF_MS);
  return { first, early, due, charges: shop.charges, receipt: (await shop.read('card')).context.receipt };
}

async function datesAndMaps(shop: Shop) {
  await shop.orders.create('quote');
  await shop.orders.send('quote', { type: 'QUOTE', prices: new Map([['tea', 450]]), deliverAt: new Date(DELIVERY) });
  const { prices, deliverAt } = (await shop.read('quote')).context;
  const early = await shop.wakeAt(DELIVERY - 1);
  return { price: prices?.get('tea'), deliverAt: deliverAt?.getTime(), early, due: await shop.wakeAt(DELIVERY) };
}

/** Adds an item as the app did without Synod, and returns the count. */
async function addWithXState({ rows }: Shop, id: string): Promise<number> {
  const row = await rows.load(id);
  const actor = createActor(order, row ? { snapshot: row.snapshot as never } : {}).start();
  actor.send({ type: 'ADD' });
  const state = actor.getSnapshot();
  const snapshot = JSON.parse(JSON.stringify(actor.getPersistedSnapshot()));
  actor.stop();
  await rows.save(id, { snapshot, state, wakeAt: null } as StoredChange<typeof order>, row?.revision);
  return state.context.count;
}

async function plainRow(shop: Shop) {
  const add = async () => (await shop.orders.send('plain', { type: 'ADD' })).snapshot.context.count;
  const counts = [await addWithXState(shop, 'plain'), await add(), await addWithXState(shop, 'plain'), await add()];
  return { counts, due: await shop.wakeAt(shop.now + HOUR) };
}

/** Runs on an empty table. */
export async function runScenario(rows: Rows, findDue: FindDue) {
  const shop = new Shop(rows, findDue);
  return {
    concurrentEvents: await concurrentEvents(shop),
    timer: await timer(shop),
    retriedPromise: await retriedPromise(shop),
    datesAndMaps: await datesAndMaps(shop),
    plainRow: await plainRow(shop),
    errors: shop.errors,
  };
}

export const EXPECTED_REPORT: Awaited<ReturnType<typeof runScenario>> = {
  concurrentEvents: { creations: 1, count: 20, notices: 20, hadConflicts: true },
  timer: { early: {}, due: { busy: 'expired' }, again: {} },
  retriedPromise: { first: 'paying', early: {}, due: { card: 'paid' }, charges: 2, receipt: 'receipt 2' },
  datesAndMaps: { price: 450, deliverAt: DELIVERY, early: {}, due: { quote: 'delivered' } },
  plainRow: { counts: [1, 2, 3, 4], due: { plain: 'expired' } },
  errors: [],
};
