import type { StoredRows } from '@synod/stored';
import type { order } from './order.ts';

const resultOf = <T>(request: IDBRequest<T>) =>
  new Promise<T>((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

export function openDatabase(name: string): Promise<IDBDatabase> {
  const request = indexedDB.open(name);
  request.onupgradeneeded = () => request.result.createObjectStore('orders').createIndex('wakeAt', 'wakeAt');
  return resultOf(request);
}

export const orderRows = (db: IDBDatabase): StoredRows<typeof order, number> => ({
  load: (id) => resultOf(db.transaction('orders').objectStore('orders').get(id)),
  async save(id, { snapshot, wakeAt }, revision) {
    const transaction = db.transaction('orders', 'readwrite');
    const store = transaction.objectStore('orders');
    if ((await resultOf(store.get(id)))?.revision !== revision) return false;
    store.put({ snapshot, wakeAt, revision: Math.ceil(Math.random() * 2e9) }, id);
    return new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve(true);
      transaction.onabort = () => reject(transaction.error);
    });
  },
});

export async function dueOrders(db: IDBDatabase, now: number): Promise<string[]> {
  const index = db.transaction('orders').objectStore('orders').index('wakeAt');
  return (await resultOf(index.getAllKeys(IDBKeyRange.upperBound(now)))) as string[];
}
