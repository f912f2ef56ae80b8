import type { StoredRows } from 'synod/stored';
import type { EntityManager } from 'typeorm';
import { Order } from './order.entity';
import type { orderMachine } from './order.machine';

/** Reads and writes orders through a manager, which may be that of a transaction. */
export function orderRows(manager: EntityManager): StoredRows<typeof orderMachine, number> {
  return {
    load: (id) => manager.findOneBy(Order, { id }),

    async save(id, { snapshot, state, wakeAt }, revision) {
      const columns = { snapshot, status: state.value, wakeAt: wakeAt === null ? null : new Date(wakeAt) };
      if (revision === undefined) {
        const insert = manager.createQueryBuilder().insert().into(Order);
        const { raw } = await insert
          .values({ id, ...columns, revision: 1 })
          .orIgnore()
          .returning('id')
          .execute();
        return raw.length === 1;
      }
      const { affected } = await manager.update(Order, { id, revision }, { ...columns, revision: revision + 1 });
      return affected === 1;
    },
  };
}
