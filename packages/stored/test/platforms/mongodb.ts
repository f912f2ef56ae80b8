import type { StoredRows } from '@synod/stored';
import type { Collection } from 'mongodb';
import type { order } from './order.ts';

export type Orders = Collection<{ _id: string; snapshot: unknown; revision: number; wakeAt: number | null }>;

export const orderRows = (collection: Orders): StoredRows<typeof order, number> => ({
  load: (_id) => collection.findOne({ _id }),
  async save(_id, { snapshot, wakeAt }, revision) {
    const fields = { snapshot, wakeAt, revision: (revision ?? 0) + 1 };
    if (revision === undefined)
      return (await collection.updateOne({ _id }, { $setOnInsert: fields }, { upsert: true })).upsertedCount === 1;
    return (await collection.updateOne({ _id, revision }, { $set: fields })).matchedCount === 1;
  },
});

export const dueOrders = (collection: Orders, now: number): Promise<string[]> =>
  collection.distinct('_id', { wakeAt: { $lte: now } });
