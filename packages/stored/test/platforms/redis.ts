import type { StoredRows } from '@synod/stored';
import { createClient, type RedisClientType } from 'redis';
import type { order } from './order.ts';

const SAVE = `
  local id, revision, nextRevision, snapshot, wakeAt = unpack(ARGV)
  local current = redis.call('EXISTS', KEYS[1]) == 0 and '' or redis.call('HGET', KEYS[1], 'revision') or '0'
  if current ~= revision then return 0 end
  redis.call('HSET', KEYS[1], 'snapshot', snapshot, 'revision', nextRevision)
  if wakeAt == '' then redis.call('ZREM', KEYS[2], id) else redis.call('ZADD', KEYS[2], wakeAt, id) end
  return 1`;

export async function open(url: string): Promise<RedisClientType> {
  const redis: RedisClientType = createClient({ url });
  // Without a listener, a lost connection would end the process.
  return redis.on('error', console.error).connect();
}

export const orderRows = (redis: RedisClientType): StoredRows<typeof order, number> => ({
  async load(id) {
    const hash = await redis.hGetAll(`order:${id}`);
    if (Object.keys(hash).length === 0) return undefined;
    return { snapshot: JSON.parse(hash.snapshot ?? 'null'), revision: Number(hash.revision ?? 0) };
  },
  async save(id, { snapshot, wakeAt }, revision) {
    const next = Math.ceil(Math.random() * 2e9);
    const values = [id, String(revision ?? ''), String(next), JSON.stringify(snapshot), String(wakeAt ?? '')];
    return (await redis.eval(SAVE, { keys: [`order:${id}`, 'due-orders'], arguments: values })) === 1;
  },
});

export const dueOrders = (redis: RedisClientType, now: number): Promise<string[]> =>
  redis.zRangeByScore('due-orders', '-inf', now);

export const removeOrder = (redis: RedisClientType, id: string): Promise<unknown> =>
  redis.multi().del(`order:${id}`).zRem('due-orders', id).exec();
