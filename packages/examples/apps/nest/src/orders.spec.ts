import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import type { INestApplication } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { testRows } from 'synod/stored/test';
import { DataSource } from 'typeorm';
import { AppModule } from './app.module';
import { Mailer } from './mailer';
import { Order } from './order.entity';
import { orderMachine } from './order.machine';
import { orderRows } from './order.rows';
import { OrdersService } from './orders.service';
import { Payment } from './payment.entity';

jest.setTimeout(60_000);

const sendReceipt = jest.fn();
let app: INestApplication;
let id: string;

beforeAll(async () => {
  const builder = Test.createTestingModule({ imports: [AppModule] });
  const module = await builder.overrideProvider(Mailer).useValue({ sendReceipt }).compile();
  app = module.createNestApplication();
  await app.listen(0, '127.0.0.1');
});

afterAll(() => app.close());

beforeEach(() => {
  id = randomUUID();
  sendReceipt.mockClear();
});

const request = async (method: string, path: string) => fetch(`${await app.getUrl()}/orders/${path}`, { method });
const row = () => app.get(DataSource).manager.findOneByOrFail(Order, { id });
const payments = () => app.get(DataSource).manager.countBy(Payment, { orderId: id });
const statusesOf = async (requests: Promise<Response>[]) => (await Promise.all(requests)).map(({ status }) => status);

it('has a correct load and save', () => {
  const { manager } = app.get(DataSource);
  return testRows({
    machine: orderMachine,
    ...orderRows(manager),
    input: (id) => ({ id, payWithinMs: 60_000 }),
    remove: (id) => manager.delete(Order, { id }),
  });
});

it('answers 404 for an order that does not exist', async () => {
  expect((await request('GET', id)).status).toBe(404);
});

it('creates an order once when requests meet', async () => {
  expect(await statusesOf([request('PUT', id), request('PUT', id), request('PUT', id)])).toEqual([200, 200, 200]);
  expect(await row()).toMatchObject({ status: 'open', revision: 1, wakeAt: expect.any(Date) });
});

it('keeps the items of all concurrent requests', async () => {
  await request('PUT', id);
  const items = Array.from({ length: 20 }, (_, index) => `item-${index}`);
  const statuses = await statusesOf(items.map((item) => request('POST', `${id}/items/${item}`)));
  expect(statuses).toEqual(items.map(() => 201));
  expect(await (await request('GET', id)).json()).toEqual({ status: 'open', items: expect.arrayContaining(items) });
  expect(await row()).toMatchObject({ revision: 21 });
});

it('takes one of several concurrent payments, and sends one receipt', async () => {
  await request('PUT', id);
  const statuses = await statusesOf([1, 2, 3].map(() => request('POST', `${id}/payments/${randomUUID()}`)));
  expect(statuses.sort()).toEqual([201, 409, 409]);
  expect(await row()).toMatchObject({ status: 'paid', wakeAt: null });
  expect(await payments()).toBe(1);
  expect(sendReceipt.mock.calls).toEqual([[id]]);
});

it('stores no step and sends no receipt if the transaction fails', async () => {
  const reference = randomUUID();
  await app.get(DataSource).manager.insert(Payment, { reference, orderId: 'another' });
  await request('PUT', id);
  await expect(app.get(OrdersService).pay(id, reference)).rejects.toThrow('duplicate key');
  expect(await row()).toMatchObject({ status: 'open', revision: 1 });
  expect(sendReceipt).not.toHaveBeenCalled();
});

it('lets an unpaid order expire without a request', async () => {
  await app.get(OrdersService).create(id, 500);
  while ((await row()).status === 'open') await setTimeout(50);
  expect(await row()).toMatchObject({ status: 'expired', wakeAt: null });
  expect((await request('POST', `${id}/items/tea`)).status).toBe(409);
});
