import { Module } from '@nestjs/common';
import { TypeOrmModule } from '@nestjs/typeorm';
import { Mailer } from './mailer';
import { Order } from './order.entity';
import { OrdersController } from './orders.controller';
import { OrdersService } from './orders.service';
import { OrdersTimers } from './orders.timers';
import { Payment } from './payment.entity';

const url = process.env.DATABASE_URL;
if (!url) throw new Error('Set DATABASE_URL to an empty PostgreSQL database.');

@Module({
  // `synchronize` creates and alters the tables. Use TypeORM's migrations in production.
  imports: [TypeOrmModule.forRoot({ type: 'postgres', url, entities: [Order, Payment], synchronize: true })],
  controllers: [OrdersController],
  providers: [Mailer, OrdersService, OrdersTimers],
})
export class AppModule {}
