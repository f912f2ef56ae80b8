import { storedMachine } from '@synod/stored';
import { createActor, type EventFrom, type Snapshot } from 'xstate';
import { benchOrderMachine } from '../entities/order.ts';
import type { Table } from './tables.ts';

/** Stores one step of an order. */
export type Send = (id: string, event: EventFrom<typeof benchOrderMachine>) => Promise<unknown>;

export function handWrittenApp(table: Table): Send {
  return async (id, event) => {
    for (;;) {
      const { snapshot, revision } = await table.load(id);
      const actor = createActor(benchOrderMachine, { snapshot: snapshot as Snapshot<unknown> }).start();
      actor.send(event);
      if (await table.save(id, actor.getPersistedSnapshot(), null, revision)) return actor.getSnapshot();
    }
  };
}

export function storedApp(table: Table): Send {
  const orders = storedMachine({
    machine: benchOrderMachine,
    load: table.load,
    save: (id, { snapshot, wakeAt }, revision) => table.save(id, snapshot, wakeAt, revision as number),
  });
  return orders.send;
}
