import type { StoredRows } from '@synod/stored';
import { DataSource, type EntityManager, EntitySchema, LessThanOrEqual } from 'typeorm';
import type { order } from './order.ts';

export const Order = new EntitySchema<{ id: string; snapshot: object | null; revision: number; wakeAt: Date | null }>({
  name: 'orders',
  columns: {
    id: { type: 'text', primary: true },
    snapshot: { type: 'json', nullable: true },
    revision: { type: 'integer', default: 0 },
    wakeAt: { type: 'timestamptz', nullable: true },
  },
});

export async function open(url: string): Promise<EntityManager> {
  return (await new DataSource({ type: 'postgres', url, entities: [Order] }).initialize()).manager;
}

export const orderRows = (manager: EntityManager): StoredRows<typeof order, number> => ({
  load: (id) => manager.findOneBy(Order, { id }),
  async save(id, { snapshot, wakeAt }, revision) {
    const next = Math.ceil(Math.random() * 2e9);
    const row = { id, snapshot, revision: next, wakeAt: wakeAt === null ? null : new Date(wakeAt) };
    if (revision === undefined) {
      const insert = manager.createQueryBuilder().insert().into(Order).values(row).orIgnore();
      return (await insert.returning('id').execute()).raw.length === 1;
    }
    return (await manager.update(Order, { id, revision }, row)).affected === 1;
  },
});

export async function dueOrders(manager: EntityManager, now: number): Promise<string[]> {
  const due = await manager.find(Order, { select: { id: true }, where: { wakeAt: LessThanOrEqual(new Date(now)) } });
  return due.map(({ id }) => id);
}
