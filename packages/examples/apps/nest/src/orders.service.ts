import { ConflictException, Injectable } from '@nestjs/common';
import { type StoredMachine, storedMachine } from 'synod/stored';
import { DataSource } from 'typeorm';
import { Mailer } from './mailer';
import { orderMachine } from './order.machine';
import { versions } from './order.machine.versions';
import { orderRows } from './order.rows';
import { Payment } from './payment.entity';

const HALF_AN_HOUR_MS = 30 * 60_000;

@Injectable()
export class OrdersService {
  private readonly orders: StoredMachine<typeof orderMachine, number>;

  constructor(
    private readonly database: DataSource,
    mailer: Mailer,
  ) {
    const machine = orderMachine.provide({
      actions: { sendReceipt: ({ context }) => mailer.sendReceipt(context.id) },
    });
    this.orders = storedMachine({ machine, ...versions, ...orderRows(database.manager) });
  }

  async create(id: string, payWithinMs = HALF_AN_HOUR_MS) {
    const { snapshot } = await this.orders.create(id, { id, payWithinMs });
    return snapshot;
  }

  async add(id: string, item: string) {
    const { snapshot, outcome } = await this.orders.send(id, { type: 'ADD', item });
    if (!outcome.taken) throw new ConflictException(`The order is ${snapshot.value}.`);
    return snapshot;
  }

  /** Stores the step and the payment together, or neither. The receipt is sent only after the COMMIT. */
  async pay(id: string, reference: string) {
    const deferred: (() => Promise<void>)[] = [];
    const paid = await this.database.transaction(async (manager) => {
      const { snapshot, outcome } = await this.orders.send(
        id,
        { type: 'PAY' },
        { rows: orderRows(manager), defer: (effects) => deferred.push(effects) },
      );
      if (!outcome.taken) throw new ConflictException(`The order is ${snapshot.value}.`);
      await manager.insert(Payment, { reference, orderId: id });
      return snapshot;
    });
    for (const effects of deferred) await effects();
    return paid;
  }

  /** Fires the order's timers that are due, and returns its state. */
  async wake(id: string) {
    const { snapshot } = await this.orders.wake(id);
    return snapshot;
  }
}
