// A dump changes nothing, so it reads the PostgreSQL schemas of earlier releases as they are.
// 0.3.0 has written version 1, 0.4.0 and 0.5.0 version 2, and 0.6.0 to 0.8.0 version 3.

/** The columns of `entities` that each version after the first has added. */
const ADDED_COLUMNS = [
  { updated_at: 'bigint', entered_at: 'bigint[]', version: 'bigint', error: 'text', fields: 'jsonb' },
  { created_at: 'bigint' },
  { failure: 'jsonb', timer_at: 'bigint' },
];

/** The tables of a schema of this version. `entities` is that table with today's columns. */
export function tablesOfVersion(schema: string, version: number) {
  const lacking = ADDED_COLUMNS.slice(version - 1).flatMap((columns) => Object.entries(columns));
  const columns = ['*', ...lacking.map(([name, type]) => `NULL::${type} AS ${name}`)];
  return {
    entities: `(SELECT ${columns} FROM ${schema}.entities) entities`,
    hasHistory: version >= 2,
    hasInbox: version >= 3,
  };
}
