import pg from 'pg';
import { postgresStore } from 'synod/entities/postgres';
import { createLmdbStorage, createSystem, createWebSocketTransport } from 'synod/runtime';
import { createApi } from './api.ts';

const { DATABASE_URL } = process.env;
const store = DATABASE_URL ? postgresStore(new pg.Pool({ connectionString: DATABASE_URL })) : undefined;
const options = store
  ? { node: crypto.randomUUID(), transport: createWebSocketTransport({ cluster: 'shop' }) }
  : { node: 'shop', storage: createLmdbStorage({ cluster: 'shop', directory: 'data' }) };
// With `reuse`, a hot reload keeps the system, and gives the running orders the new code.
export const system = await createSystem({ ...options, reuse: 'shop' });
export const api = await createApi({ system, store });
