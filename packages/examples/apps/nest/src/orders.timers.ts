import { setTimeout } from 'node:timers/promises';
import { Injectable, Logger, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { DataSource, LessThanOrEqual } from 'typeorm';
import { Order } from './order.entity';
import { OrdersService } from './orders.service';

const PAUSE_MS = 1_000;

/** Wakes the orders whose timers are due. Every instance of the app may run this loop. */
@Injectable()
export class OrdersTimers implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger(OrdersTimers.name);
  private isStopping = false;
  private loop: Promise<void> | undefined;

  constructor(
    private readonly database: DataSource,
    private readonly orders: OrdersService,
  ) {}

  onApplicationBootstrap() {
    this.loop = this.run();
  }

  async onModuleDestroy() {
    this.isStopping = true;
    await this.loop;
  }

  private async run() {
    while (!this.isStopping) {
      await this.wakeDueOrders().catch((error) => this.logger.error(error));
      await setTimeout(PAUSE_MS);
    }
  }

  private async wakeDueOrders() {
    const where = { wakeAt: LessThanOrEqual(new Date()) };
    const due = await this.database.manager.find(Order, { select: { id: true }, where });
    // An order that fails must not hold up the others.
    for (const { id } of due) await this.orders.wake(id).catch((error) => this.logger.error(error));
  }
}
