import type { EventEmitter } from 'node:events';
import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { type PostgresSettings, queryWithSettings } from './settings.ts';
import type { PostgresClient } from './types.ts';

/**
 * Runs a statement whose rows have one column of JSON text, and returns the parsed values.
 * Without values, it may run several.
 */
export type PostgresQuery = <Row>(text: string, ...values: unknown[]) => Promise<Row[]>;

/**
 * A literal for a query of several statements, which cannot have parameters.
 * All but harmless characters are escaped, whatever the client's encoding.
 */
export const sqlText = (text: string): string =>
  `E'${text.replace(/[^\w ",./:[\]{}-]/gu, (each) => Buffer.from(each).toString('hex').replace(/../g, '\\x$&'))}'`;

/**
 * One literal for a whole list. `pg_stat_statements` has an entry for each length of `IN (…)`, `ARRAY[…]` and `VALUES`.
 */
export function sqlArray(values: readonly (string | number | boolean | null | undefined)[], type = 'text'): string {
  const items = values.map((each) =>
    each === null || each === undefined ? 'NULL' : `"${String(each).replace(/["\\]/g, '\\$&')}"`,
  );
  return `${sqlText(`{${items}}`)}::${type}[]`;
}

/** The SQLSTATE of a query that has failed. */
export const sqlStateOf = (error: unknown): string => String((error as { cause?: { code?: unknown } }).cause?.code);

export const isLockTimeout = (error: unknown): boolean => sqlStateOf(error) === '55P03';

/** Returns rows as lists of text, and so bypasses the app's type parsers. */
const AS_TEXT = { rowMode: 'array', types: { getTypeParser: () => String } };

export function postgresFailedError(cause: unknown, definite: boolean): SynodError {
  const what = definite ? 'Cannot get a connection to PostgreSQL' : 'A query to PostgreSQL failed';
  return new SynodError(
    'POSTGRES_FAILED',
    `${what} (${describeError(cause)}); check the database and the pool's settings.`,
    {
      cause,
      definite,
    },
  );
}

/**
 * PostgreSQL reports success, with a warning, for a commit whose wait for a synchronous standby was cancelled.
 * With `settings`, the rules of `queryWithSettings` apply.
 */
export async function queryDurably(
  client: PostgresClient,
  text: string,
  values: unknown[],
  settings?: PostgresSettings,
): Promise<unknown[]> {
  let isDurable = true;
  // The message may be translated, and a fork may have renamed the routine.
  const onNotice = ({ routine, message }: { routine?: string; message?: string }) => {
    if (/^SyncRep|synchronous replication/.test(`${routine} ${message}`)) isDurable = false;
  };
  const events = client as unknown as EventEmitter;
  events.on('notice', onNotice);
  try {
    // `pg.native` cannot send single messages of the protocol.
    const results =
      settings && 'connection' in client
        ? await queryWithSettings(client, text, settings, AS_TEXT).then(() => ({ rows: [] }))
        : await client.query({ text, values, ...AS_TEXT });
    if (!isDurable) throw new Error('the wait for a synchronous standby was cancelled');
    return Array.isArray(results) ? results.flatMap(({ rows }) => rows) : results.rows;
  } finally {
    events.off('notice', onNotice);
  }
}

/** @throws SynodError `POSTGRES_FAILED`. */
export function queryWithin(
  client: PostgresClient,
  ms: number,
  text: string,
  values: unknown[],
  settings?: PostgresSettings,
): Promise<unknown[]> {
  return new Promise((resolve, reject) => {
    const fail = (cause: unknown) => reject(postgresFailedError(cause, false));
    const answered = queryDurably(client, text, values, settings).then(resolve, fail);
    const timer = setTimeout(() => fail(new Error(`no response within ${ms} ms`)), ms);
    void answered.then(() => clearTimeout(timer));
  });
}
