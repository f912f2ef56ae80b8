import pg from 'pg';
import { postgresStore } from 'synod/entities/postgres';

// This module imports none of the app's code, so a hot reload does not open another pool.
const { DATABASE_URL } = process.env;
export const store = DATABASE_URL ? postgresStore(new pg.Pool({ connectionString: DATABASE_URL })) : undefined;
