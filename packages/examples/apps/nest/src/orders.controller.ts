import { Controller, Get, NotFoundException, Param, Post, Put } from '@nestjs/common';
import { SynodError } from 'synod';
import type { SnapshotFrom } from 'xstate';
import type { orderMachine } from './order.machine';
import { OrdersService } from './orders.service';

@Controller('orders/:id')
export class OrdersController {
  constructor(private readonly orders: OrdersService) {}

  @Put()
  create(@Param('id') id: string) {
    return answer(this.orders.create(id));
  }

  @Get()
  read(@Param('id') id: string) {
    return answer(this.orders.wake(id));
  }

  @Post('items/:item')
  add(@Param('id') id: string, @Param('item') item: string) {
    return answer(this.orders.add(id, item));
  }

  @Post('payments/:reference')
  pay(@Param('id') id: string, @Param('reference') reference: string) {
    return answer(this.orders.pay(id, reference));
  }
}

/** Gives the client its view of an order, or the status 404. */
async function answer(call: Promise<SnapshotFrom<typeof orderMachine>>) {
  try {
    const { value, context } = await call;
    return { status: value, items: context.items };
  } catch (error) {
    if (error instanceof SynodError && error.code === 'STORED_NOT_FOUND') throw new NotFoundException();
    throw error;
  }
}
