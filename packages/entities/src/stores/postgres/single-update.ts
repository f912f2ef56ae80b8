// The commit of one changed row, which is what a host with few requests makes, and each transaction of `fromSql`.
// Plain parameters save the server a quarter of its time. The checks and locks are those of `entity_write_if`.

import type { EntityWrite } from '../../contract/store.ts';
import { storableText } from '../../values/values.ts';
import { safeTime } from './columns.ts';
import { BEGIN_WRITE, epochOf, INDEX_PLANS, LOCK_CLASS, UPDATED_COLUMNS } from './routine-parts.ts';

const PARAMETERS = {
  the_set: 'integer',
  the_identity: 'uuid',
  epoch: 'text',
  the_id: 'text',
  the_shard: 'integer',
  token: 'bigint',
  new_revision: 'bigint',
  new_status: 'text',
  new_states: 'text[]',
  new_wake_at: 'bigint',
  new_data: 'bytea',
  new_updated_at: 'bigint',
  new_entered_at: 'bigint[]',
  new_version: 'bigint',
  new_error: 'text',
  new_fields: 'jsonb',
  new_created_at: 'bigint',
  new_failure: 'jsonb',
  new_timer_at: 'bigint',
};

const NAMES = Object.keys(PARAMETERS);
const DECLARATIONS = Object.entries(PARAMETERS).map((each) => each.join(' '));
const NEW_NAMES = NAMES.filter((name) => name.startsWith('new_')).map((name) => name.slice(4));
const NEW_COLUMNS = NEW_NAMES.map((name) => `new_${name} AS ${name}`);

/** A procedure with settings cannot commit, so a function has them. */
export const createSingleUpdate = (schema: string): string => `
CREATE OR REPLACE FUNCTION ${schema}.entity_update_row(${DECLARATIONS}) RETURNS text
LANGUAGE plpgsql ${INDEX_PLANS} SET lock_timeout = '4s' AS $$
DECLARE
  locked text := pg_advisory_xact_lock_shared(${LOCK_CLASS}, the_set);
  current_token bigint;
BEGIN
  SELECT tokens[the_shard + 1] INTO current_token FROM ${schema}.entity_sets
    WHERE id = the_set AND identity = the_identity;
  IF NOT FOUND OR epoch <> ${epochOf(schema)} THEN RETURN NULL; END IF;
  LOCK ${schema}.entities IN ROW EXCLUSIVE MODE;
  SET LOCAL lock_timeout = '500ms';
  UPDATE ${schema}.entities e SET ${UPDATED_COLUMNS}
    FROM (SELECT ${NEW_COLUMNS}, hashtextextended(new_status || new_states::text, 0) AS state_hash) u
    WHERE e.set_id = the_set AND e.id = the_id AND e.revision = u.revision - 1 AND token = current_token;
  IF FOUND THEN RETURN '[]'; END IF;
  RETURN json_build_array(the_id);
END
$$;

CREATE OR REPLACE PROCEDURE ${schema}.entity_update(${DECLARATIONS}, history jsonb, bytes bytea, INOUT result text)
LANGUAGE plpgsql AS $$
BEGIN
  ${BEGIN_WRITE}
  result := ${schema}.entity_update_row(${NAMES});
  IF history IS NOT NULL AND result = '[]' THEN PERFORM ${schema}.entity_record(the_set, history, bytes, '[]'); END IF;
  COMMIT;
END
$$;`;

/** Makes the write that `sql-transaction.ts` has put into settings. A refused write fails the whole transaction. */
export const createStagedCommit = (schema: string): string => `
CREATE OR REPLACE PROCEDURE ${schema}.entity_commit_staged() LANGUAGE plpgsql AS $$
DECLARE
  w jsonb := current_setting('synod.write');
  u ${schema}.entities := jsonb_populate_record(NULL::${schema}.entities, w);
BEGIN
  u.data := decode(current_setting('synod.data'), 'base64');
  IF ${schema}.entity_update_row(u.set_id, (w->>'identity')::uuid, w->>'epoch', u.id, u.shard, (w->>'token')::bigint,
    ${NEW_NAMES.map((name) => `u.${name}`)}) IS DISTINCT FROM '[]'
  THEN RAISE serialization_failure USING MESSAGE = 'the entity has changed during the transaction'; END IF;
END
$$;`;

const PLACEHOLDERS = Array.from({ length: NAMES.length + 2 }, (_, at) => `$${at + 1}`).join();

/** Its values are the set's id, identity and epoch, then `valuesOfUpdate`, and then the history with its bytes. */
export const singleUpdateSql = (schema: string): string => `CALL ${schema}.entity_update(${PLACEHOLDERS},NULL)`;

type RowUpdate = EntityWrite & { readonly data: Uint8Array };

export const isUpdate = (write: EntityWrite): write is RowUpdate => write.revision > 1 && write.data !== null;

export function valuesOfUpdate({ id, shard, token, revision, status, states, wakeAt, data, details }: RowUpdate) {
  const { updatedAt, enteredAt, version, error, fields, createdAt, failure, timerAt } = details ?? {};
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
  const columns = [id, shard, token, revision, status, states, wakeAt && safeTime(wakeAt), bytes];
  const errorText = error && storableText(error);
  const fieldsJson = fields && JSON.stringify(fields);
  const marks = [failure && JSON.stringify(failure), timerAt];
  return [...columns, updatedAt, enteredAt, version, errorText, fieldsJson, createdAt, ...marks];
}
