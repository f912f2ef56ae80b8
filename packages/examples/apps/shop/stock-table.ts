import type { Pool } from 'pg';

/** Creates the shop's own table. The lock lets several instances start at once. */
export async function createStockTable(pool: Pool): Promise<void> {
  await pool.query(`
    SELECT pg_advisory_xact_lock(hashtext('stock'));
    CREATE TABLE IF NOT EXISTS stock (item text PRIMARY KEY, count integer NOT NULL CHECK (count >= 0));
    INSERT INTO stock VALUES ('tea', 1000), ('cup', 1000), ('pot', 1000) ON CONFLICT DO NOTHING;
  `);
}
