// Ordered lists. Their index has one hash of the fields and states that they select by, the sort key, and the id.

import { BEGIN_BRIEFLY, sqlText } from '@synod/runtime/internal/postgres';
import { type ListShape, SORTED_TEXT_BYTES, shapeOf } from '../../contract/order.ts';
import type { EntityTable, OrderedQuery, RowOrder, RowPlace } from '../../contract/store.ts';
import { decodeSummary, SUMMARY_JSON, type SummaryJson } from './columns.ts';
import { fieldSql, hashSql, indexNameOf, type WantedIndex } from './field-indexes.ts';
import { detailConditions, hashesSql, scan, sqlNumber } from './search.ts';
import type { PostgresSet } from './set.ts';

const TIME_COLUMNS = { createdAt: 'created_at', updatedAt: 'updated_at' };

/** These settings leave only the plan that reads the index in its order. */
const WITHOUT_SORTS = 'SET LOCAL enable_sort = off; SET LOCAL enable_incremental_sort = off;';

const timeKey = (time: string): string[] => [`coalesce(${time}, '${-(2 ** 53)}')`];

/** An index may not call `convert_to`, so `decode` gets the bytes of a text. */
const fieldKey = (json: string): string[] => [
  `CASE jsonb_typeof(${json}) WHEN 'null' THEN 1 WHEN 'boolean' THEN 2 + (${json})::boolean::integer WHEN 'number' THEN 4 WHEN 'string' THEN 5 ELSE 0 END`,
  `CASE jsonb_typeof(${json}) WHEN 'number' THEN (${json})::numeric ELSE 0 END`,
  `CASE jsonb_typeof(${json}) WHEN 'string' THEN substr(decode(replace((${json}) #>> '{}', chr(92), repeat(chr(92), 2)), 'escape'), 1, ${SORTED_TEXT_BYTES}) ELSE '' END`,
];

const jsonSql = (value: RowPlace['value']): string => (value === undefined ? 'NULL' : sqlText(JSON.stringify(value)));

/** The expressions by which rows are sorted. None is ever null. */
const keyOfRows = (by: RowOrder['by']): string[] =>
  (typeof by === 'string' ? timeKey(TIME_COLUMNS[by]) : fieldKey(fieldSql(by.field))).concat('id');

const keyOfPlace = (by: RowOrder['by'], { id, value }: RowPlace): string[] =>
  (typeof by === 'string' ? timeKey(`${jsonSql(value)}::bigint`) : fieldKey(`${jsonSql(value)}::jsonb`)).concat(
    sqlText(id),
  );

/**
 * The server has no statistics for this expression, and takes each of its values for rare.
 * So it never prefers the index of a list with fewer conditions.
 */
function groupSql({ fields, hasState, hasStatus }: ListShape, jsonOf: (field: string) => string, stateHash: string) {
  const hashes = fields.map((field) => hashSql(jsonOf(field))).concat(hasState || hasStatus ? stateHash : []);
  return hashes.length > 0 ? hashes.map((hash, at) => `hashint8extended(${hash}, ${at})`).join(' # ') : undefined;
}

const entitiesOf = (set: PostgresSet): string => `set_id = ${set.id} AND status IS NOT NULL`;

function indexOf(set: PostgresSet, shape: ListShape): WantedIndex {
  const columns = [groupSql(shape, fieldSql, 'state_hash') ?? [], keyOfRows(shape.by)].flat();
  const definition = `(${columns.map((each) => `(${each})`).join(', ')}) WHERE ${entitiesOf(set)}`;
  return { name: indexNameOf('order', definition), definition, purpose: `in the order of ${JSON.stringify(shape.by)}` };
}

function orderSql({ order, limit }: OrderedQuery): string {
  const key = keyOfRows(order.by).map((each) => (order.isDescending ? `${each} DESC` : each));
  return `ORDER BY ${key} LIMIT ${sqlNumber(limit)}`;
}

/** The conditions on the sort key. */
function rangeSql({ filter: { updatedAfter, updatedBefore }, order: { by, isDescending }, after }: OrderedQuery) {
  const key = keyOfRows(by);
  const conditions = [
    after && `(${key}) ${isDescending ? '<' : '>'} (${keyOfPlace(by, after)})`,
    // The server could begin at a bound instead of the cursor, so a later page has only the bound at its end.
    by === 'updatedAt' && updatedAfter !== undefined && (!after || isDescending) && `${key[0]} > ${updatedAfter}`,
    by === 'updatedAt' && updatedBefore !== undefined && !(after && isDescending) && `${key[0]} < ${updatedBefore}`,
  ];
  return conditions.filter(Boolean).join(' AND ') || 'true';
}

/** Reads a page for each combination of states that passes the filter, and merges them. */
function indexedPageSql(set: PostgresSet, shape: ListShape, query: OrderedQuery): string {
  const { filter } = query;
  const wanted = groupSql(shape, (field) => jsonSql(filter.where?.[field]), 'hash');
  const conditions = [entitiesOf(set), ...detailConditions(filter), rangeSql(query)];
  if (wanted) conditions.push(`(${groupSql(shape, fieldSql, 'state_hash')}) = (${wanted})`);
  const rows = `SELECT * FROM ${set.database.schema}.entities WHERE ${conditions.join(' AND ')}`;
  if (!shape.hasState && !shape.hasStatus) return `${rows} ${orderSql(query)}`;
  return `SELECT e.* FROM unnest(${hashesSql(set, filter)}) hash,
    LATERAL (${rows} AND state_hash = hash ${orderSql(query)}) e ${orderSql(query)}`;
}

/** Whether the index decides all conditions, so that the query skips no rows. */
function isBrief({ filter, order }: OrderedQuery): boolean {
  const { version, error, enteredBefore, lacks, updatedAfter, updatedBefore } = filter;
  const hasOthers = (version ?? error ?? enteredBefore ?? lacks) !== undefined;
  return !hasOthers && (order.by === 'updatedAt' || (updatedAfter ?? updatedBefore) === undefined);
}

export function postgresOrdered(
  set: PostgresSet,
  build: (index: WantedIndex) => void,
): NonNullable<EntityTable['ordered']> {
  const { schema, query: briefQuery, scanQueries } = set.database;

  /** The rows are null unless the index is valid. Anybody may drop it at any time. */
  const readIndex = ({ name }: WantedIndex, shape: ListShape, query: OrderedQuery) =>
    set.checked(async (stored) => {
      const page = indexedPageSql(set, shape, query);
      const text = `${WITHOUT_SORTS} SELECT json_build_object('rows', CASE
          WHEN (SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass('${schema}.${name}'))
          THEN ARRAY(SELECT ${SUMMARY_JSON} FROM (${page}) page) END)
        WHERE ${set.conditionOf(stored)}`;
      const [answer] = await (isBrief(query) ? briefQuery(BEGIN_BRIEFLY + text) : scanQueries.search(text));
      return answer as { rows: SummaryJson[] | null } | undefined;
    });

  return async (query) => {
    const { filter, order, mayIndex } = query;
    const shape = shapeOf(filter, order);
    const index = indexOf(set, shape);
    const { rows } = await readIndex(index, shape, query);
    if (rows) return rows.map(decodeSummary);
    if (mayIndex) build(index);
    const plan = (passed: string) => ({
      select: `SELECT ${SUMMARY_JSON} FROM (SELECT * ${passed} AND ${rangeSql(query)} ${orderSql(query)}) page`,
    });
    return (await scan<SummaryJson>(set, filter, { lane: 'search', plan })).map(decodeSummary);
  };
}
