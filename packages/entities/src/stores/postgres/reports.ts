import { BEGIN_BRIEFLY, sqlArray, sqlText } from '@synod/runtime/internal/postgres';
import type { EntityTable, StrandedRows } from '../../contract/store.ts';
import type { PostgresSet } from './set.ts';

/** The combinations of states by version, in the form that the view compares. */
function unfitJson({ unfit }: StrandedRows): string {
  const byVersion: Record<string, string[]> = {};
  for (const { details, states } of unfit) {
    const version = String(details?.version);
    byVersion[version] ??= [];
    byVersion[version].push(states.join(' '));
  }
  return JSON.stringify(byVersion);
}

/** The view shows a report only while its author is a member, so none outlives a crash. */
export const postgresReport =
  (set: PostgresSet): NonNullable<EntityTable['report']> =>
  async (member, rows) => {
    const { schema, query } = set.database;
    const isSet = set.conditionOf(set.stored);
    const sql = rows
      ? `INSERT INTO ${schema}.entity_reports
        SELECT ${set.id}, ${sqlText(member)}, ${sqlText(unfitJson(rows))}::jsonb,
          ${sqlArray(rows.senders)}, ${sqlArray(rows.sleepers)}
        WHERE ${isSet}
        ON CONFLICT (set_id) DO UPDATE
        SET member = excluded.member, unfit = excluded.unfit, senders = excluded.senders, sleepers = excluded.sleepers`
      : `DELETE FROM ${schema}.entity_reports WHERE set_id = ${set.id} AND member = ${sqlText(member)} AND ${isSet}`;
    await query(BEGIN_BRIEFLY + sql);
  };
