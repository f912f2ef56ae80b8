import { LOCK_CLASS } from '../../releases/postgres-schema-1.ts';
import { checkSchemaName } from '../../values/ids.ts';

export const lacksTable = (schema: string, table: string): string =>
  `NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = '${schema}' AND tablename = '${table}')`;

/**
 * One statement that creates the schema if it is missing, and runs `parts` under the schema's lock.
 * @throws SynodError `POSTGRES_INVALID`
 */
export function changeSchema(schema: string, ...parts: ((schema: string) => string)[]): string {
  checkSchemaName(schema);
  // Releases up to 0.4.0 take the lock 0 exclusively. The schema's own lock is negative, unlike those of sets.
  return `DO $schema$ DECLARE
  usual_timeout text := current_setting('lock_timeout');
  granting text;
BEGIN
PERFORM pg_advisory_xact_lock_shared(${LOCK_CLASS}, 0);
PERFORM pg_advisory_xact_lock(${LOCK_CLASS}, -1 - (hashtext('${schema}') & 2147483647));
IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = '${schema}') THEN CREATE SCHEMA "${schema}"; END IF;
${parts.map((part) => part(schema)).join('\n')}
PERFORM set_config('lock_timeout', usual_timeout, true);
END $schema$;
`;
}
