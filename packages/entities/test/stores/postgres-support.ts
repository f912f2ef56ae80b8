import { createSchema1 } from '../../src/releases/postgres-schema-1.ts';
import { MEMBER } from './support.ts';

export const SCHEMA_1 = `CREATE SCHEMA synod; ${createSchema1('synod')}`;

/** Adds an instance of 0.3.0 under another name. It prevents the migration for two leases. */
export const oldMemberSql = (leaseMs = 3_600_000): string =>
  `INSERT INTO synod.entity_members VALUES (999, 'a', 1, '${JSON.stringify({ ...MEMBER, leaseMs })}');`;
