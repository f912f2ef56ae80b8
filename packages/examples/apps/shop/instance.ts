import { createApi, openOrders } from './api.ts';
import { instance, pool } from './setup.ts';
import { unlimitedStock } from './stock.ts';
import { createStockTable } from './stock-table.ts';

if (pool) await createStockTable(pool);
export const orders = await openOrders(instance, pool ? {} : unlimitedStock);
export const api = createApi(orders);
