import { sqlText } from '@synod/runtime/internal/postgres';
import type { CallFailure, EntityTable, TroubleSigns } from '../../contract/store.ts';
import { UNSENT_FIELD } from '../../row/marks.ts';
import { KEPT_FROM } from '../../row/state.ts';
import { successor } from '../sorted/keys.ts';
import { decodeSummary, SUMMARY_JSON, type SummaryJson, safeTime } from './columns.ts';
import { lateMessagesSql } from './inbox.ts';
import { hashesSql } from './search.ts';
import type { PostgresSet } from './set.ts';

export function postgresTrouble(set: PostgresSet): Required<Pick<EntityTable, 'failed' | 'troubleSigns'>> {
  const rows = `FROM ${set.database.schema}.entities WHERE set_id = ${set.id}`;
  // The order makes the server read that index. For EXISTS, it could hope for an early match in the whole table.
  const has = (condition: string, order: string) =>
    `(SELECT true ${rows} AND ${condition} ORDER BY ${order} LIMIT 1) IS NOT NULL`;
  return {
    async failed({ after, limit }) {
      const found = await set.read<[SummaryJson, CallFailure]>(
        `SELECT json_build_array(${SUMMARY_JSON}, failure)::text ${rows}
        AND failure IS NOT NULL AND id >= ${sqlText(successor(after))} ORDER BY id LIMIT ${limit}`,
      );
      return found.map(([summary, failure]) => ({ ...decodeSummary(summary), failure }));
    },
    async troubleSigns(overdueBefore) {
      const late = safeTime(Math.floor(overdueBefore));
      const isLate = `wake_at <= ${late} AND status = 'active' AND (wake_at > 0 OR timer_at <= ${late})`;
      const isLeftOver = `wake_at = 0 AND status IS NULL AND position('${UNSENT_FIELD}'::bytea IN data) > 0`;
      const [signs] = await set.read<TroubleSigns>(`SELECT json_build_object(
        'parked', cardinality(${hashesSql(set, { status: 'parked' })}) > 0,
        'failed', ${has('failure IS NOT NULL', 'id')},
        'overdue', ${has(isLate, 'wake_at')},
        'messages', ${has(isLeftOver, 'wake_at, id')} OR EXISTS (SELECT ${lateMessagesSql(set, late)}),
        'deadLetters', ${has(`wake_at >= ${KEPT_FROM}`, 'wake_at')})::text`);
      return signs as TroubleSigns;
    },
  };
}
