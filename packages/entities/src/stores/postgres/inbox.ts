import { type PostgresQuery, sqlText } from '@synod/runtime/internal/postgres';
import type { EntityInbox, InboxPage } from '../../contract/inbox.ts';
import { type InboxRow, MAX_ROW_BYTES } from '../../contract/store.ts';
import { type InboxFeed, READ_COMMITTED } from './inbox-feed.ts';
import { INBOX_ROW_JSON } from './inbox-schema.ts';
import type { PostgresSet, StoredSet } from './set.ts';

const PAGE = 1_000;

type InboxRowJson = [id: string, sequence: number, key: string, at: number, message: string, data: string];

function decodeInboxRow([id, sequence, key, at, message, data]: InboxRowJson): InboxRow {
  return { id, sequence, key, at, message, data: new Uint8Array(Buffer.from(data, 'base64')) };
}

/** Selects about a megabyte of the rows that meet a condition, in their order. */
const pageSql = (schema: string, condition: string) =>
  `SELECT ${INBOX_ROW_JSON} FROM (
    SELECT *, sum(size) OVER (ORDER BY id, sequence) - size AS start FROM (
      SELECT *, octet_length(message) + length(data) AS size FROM ${schema}.entity_inbox
      WHERE ${condition} ORDER BY id, sequence LIMIT ${PAGE}) page) r
  WHERE start < ${MAX_ROW_BYTES} ORDER BY id, sequence`;

export const lateMessagesSql = ({ database, options }: PostgresSet, before: number): string =>
  `FROM ${database.schema}.entity_inbox WHERE name = ${sqlText(options.name)} AND sent_at < to_timestamp(${before / 1e3})`;

const jsonOfRows = (rows: readonly InboxRow[]): string =>
  JSON.stringify(rows.map((row) => ({ ...row, data: Buffer.from(row.data).toString('base64') })));

/** Reads all waiting messages of one kind, in pages. */
export async function* readInbox(query: PostgresQuery, schema: string, name: string): AsyncGenerator<InboxRow[]> {
  const sql = pageSql(schema, 'name = $1 AND (id, sequence) > ($2, $3)');
  for (let last: InboxRow | undefined; ;) {
    const page = await query<InboxRowJson>(sql, name, last?.id ?? '', last?.sequence ?? 0);
    const rows = page.map(decodeInboxRow);
    last = rows.at(-1);
    if (!last) return;
    yield rows;
  }
}

/** Adds the messages of a dump. They get new numbers in the same order. */
export const restoreInbox = (query: PostgresQuery, schema: string, set: unknown, rows: readonly InboxRow[]) =>
  query(
    `INSERT INTO ${schema}.entity_inbox (name, id, key, sent_at, message, data)
    SELECT name, r.id, key, to_timestamp(at / 1e3), message, decode(data, 'base64') FROM ${schema}.entity_sets s,
      jsonb_to_recordset($2) AS r (id text, sequence bigint, key uuid, at bigint, message text, data text)
    WHERE s.id = $1 ORDER BY sequence`,
    set,
    jsonOfRows(rows),
  );

export function postgresInbox(set: PostgresSet, feed: InboxFeed): EntityInbox {
  const { schema, schemaName, query } = set.database;
  const name = sqlText(set.options.name);

  /** Calls a routine that returns rows of JSON. `holds` is a further condition on the server that it reaches. */
  function call<Row>(routine: string, holds = (_: StoredSet) => true) {
    return set.checked(async (stored) => {
      if (!holds(stored)) throw new Error('the database has restarted');
      // A deletion that is lost only causes a duplicate, which the receiver filters.
      const [rows] = await query<Row[]>(`${READ_COMMITTED} SET LOCAL synchronous_commit = off;
        SELECT '[' || array_to_string(ARRAY(SELECT ${schema}.${routine}), ',') || ']' WHERE ${set.conditionOf(stored)}`);
      return rows && { rows, epoch: stored.epoch };
    });
  }

  return {
    schema: schemaName,
    watch: (onSent) => feed.watch({ name: set.options.name, onSent, warn: set.options.warn }),
    receivers: async (after, limit) =>
      (await call<string>(`entity_receivers(${name}, ${sqlText(after)}, ${limit})`)).rows,
    lateReceivers: ({ before, after, limit }) =>
      set.read(`SELECT json_build_array(id, round(1000 * date_part('epoch', min(sent_at))))::text
        ${lateMessagesSql(set, before)} AND id > ${sqlText(after)} GROUP BY id ORDER BY id LIMIT ${limit}`),
    async load(ids) {
      // PostgreSQL refuses a text with NUL, so no message can name such an entity.
      const wanted = sqlText(JSON.stringify([...new Set(ids)].filter((id) => !id.includes('\0'))));
      const { rows, epoch } = await call<InboxRowJson | string>(`entity_waiting(${name}, ${wanted})`);
      const pages = new Map(ids.map((id) => [id, { id, epoch, rows: [] as InboxRow[], hasMore: false }]));
      for (const row of rows)
        if (typeof row === 'string') Object.assign(pages.get(row) as InboxPage, { hasMore: true });
        else pages.get(row[0])?.rows.push(decodeInboxRow(row));
      return ids.map((id) => pages.get(id) as InboxPage);
    },
    async remove(pages) {
      const rows = pages.flatMap((page) => page.rows.map(({ id, sequence, key }) => ({ id, sequence, key })));
      const isCurrent = ({ epoch }: StoredSet) => pages.every((page) => page.epoch === epoch);
      await call(`entity_delivered(${name}, ${sqlText(JSON.stringify(rows))})`, isCurrent);
    },
    async waitingFor(id, after) {
      if (id.includes('\0')) return [];
      const sql = pageSql(schema, 'name = $1 AND id = $2 AND sequence > $3');
      return (await query<InboxRowJson>(sql, set.options.name, id, after)).map(decodeInboxRow);
    },
    async replace(rows) {
      await query(
        `UPDATE ${schema}.entity_inbox i SET message = r.message, data = decode(r.data, 'base64')
        FROM jsonb_to_recordset($2) AS r (id text, sequence bigint, key uuid, message text, data text)
        WHERE (i.name, i.id, i.sequence, i.key) = ($1, r.id, r.sequence, r.key)`,
        set.options.name,
        jsonOfRows(rows),
      );
    },
    all: () => readInbox(query, schema, set.options.name),
    async backlog() {
      const [[count, seconds] = [0, 0]] = await set.read<[number, number]>(
        `SELECT json_build_array(count(*), greatest(0, date_part('epoch', now() - min(sent_at))))::text
        FROM ${schema}.entity_inbox WHERE name = ${name}`,
      );
      return { count, seconds };
    },
    members: () => set.read(`SELECT member::text FROM ${schema}.entity_members WHERE set_id = ${set.id}`),
  };
}
