import type { StoredRows } from '@synod/stored';
import { type Collection, MongoClient } from 'mongodb';
import type { order } from './order.ts';

export type Orders = Collection<{ _id: string; snapshot: unknown; revision?: number | null; wakeAt: number | null }>;

export const open = async (url: string): Promise<Orders> => (await MongoClient.connect(url)).db().collection('orders');

export const orderRows = (collection: Orders): StoredRows<typeof order, number> => ({
  async load(_id) {
    const document = await collection.findOne({ _id });
    return document && { snapshot: document.snapshot, revision: document.revision ?? 0 };
  },
  async save(_id, { snapshot, wakeAt }, revision) {
    const fields = { snapshot, wakeAt, revision: Math.ceil(Math.random() * 2e9) };
    if (revision === undefined)
      return (await collection.updateOne({ _id }, { $setOnInsert: fields }, { upsert: true })).upsertedCount === 1;
    const isUnchanged = { _id, revision: revision || { $in: [0, null] } };
    return (await collection.updateOne(isUnchanged, { $set: fields })).matchedCount === 1;
  },
});

export async function dueOrders(collection: Orders, now: number): Promise<string[]> {
  const due = await collection.find({ wakeAt: { $lte: now } }, { projection: { _id: true } }).toArray();
  return due.map(({ _id }) => _id);
}
