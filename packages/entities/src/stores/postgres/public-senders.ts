import { sqlText } from '@synod/runtime/internal/postgres';
import type { PostgresSet } from './set.ts';

/** The functions that every role may send with. That is intended only if every role may also write entities. */
const publicSendersSql = (schemaName: string) => `
  SELECT to_json(proname) FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace
    JOIN pg_class c ON relnamespace = n.oid AND relname = 'entities'
  WHERE nspname = ${sqlText(schemaName)} AND proname IN ('entity_send', 'entity_create')
    AND has_function_privilege('public', p.oid, 'EXECUTE') AND NOT has_table_privilege('public', c.oid, 'INSERT')`;

/**
 * A restore without privileges gives PUBLIC its default right to call functions, and these run as their owner.
 * The returned function reports that. It looks once in each epoch of the store, and never rejects.
 */
export function publicSendersCheck(set: PostgresSet, logError: (code: string, text: string) => void) {
  const { query, schema, schemaName } = set.database;
  let checkedEpoch: string | undefined;
  return async (): Promise<void> => {
    if (checkedEpoch === set.stored.epoch) return;
    checkedEpoch = set.stored.epoch;
    try {
      if ((await query(publicSendersSql(schemaName))).length === 0) return;
      const functions = `${schema}.entity_send, ${schema}.entity_create`;
      logError(
        'POSTGRES_PUBLIC_SEND',
        `Every role that may use the schema ${schema} can create entities and send events as any user, as after a restore without privileges. Grant EXECUTE on these functions to the roles that send, and run as their owner: REVOKE EXECUTE ON FUNCTION ${functions} FROM PUBLIC;`,
      );
    } catch {
      // The next heartbeat tries again, and reports an outage.
      checkedEpoch = undefined;
    }
  };
}
