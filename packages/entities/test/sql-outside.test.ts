import type { PostgresPool } from '@synod/runtime/internal/postgres';
import { expect, it } from 'vitest';
import { withoutPools } from '../src/stores/postgres/sql-outside.ts';

const pool = { totalCount: 0, connect: async () => 'connected' } as unknown as PostgresPool;
const REFUSED = 'POSTGRES_WORK_OUTSIDE';

const call = (source: object, work: () => Promise<unknown>) =>
  withoutPools(pool, work, { source, onRefused() {} }).catch(({ code }) => code);
const usePool = (source: object) => call(source, () => pool.connect());

it('refuses the pool in each call of a function that has used it', async () => {
  const source = {};
  const results = new Set();
  for (let count = 0; count < 1_010; count++) results.add(await usePool(source));
  expect([...results]).toEqual([REFUSED]);
});

it('watches each call from Node 24 on, and before that the first 1,000 of each function', async () => {
  const often = {};
  for (let count = 0; count < 1_000; count++) await call(often, async () => {});
  expect(await usePool(often)).toBe(Number.parseInt(process.versions.node, 10) < 24 ? 'connected' : REFUSED);
  expect(await usePool({})).toBe(REFUSED);
});

it('leaves the pool to other code while a function runs', async () => {
  const other = new Promise((resolve) => setImmediate(() => resolve(pool.connect())));
  expect(await call({}, () => other)).toBe('connected');
});
