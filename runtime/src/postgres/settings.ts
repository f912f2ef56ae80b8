// Settings for a statement that cannot run in a transaction, and so cannot use SET LOCAL.

import type { PostgresClient } from './types.ts';

/** Values by name. A setting that the server does not know is skipped. */
export type PostgresSettings = Readonly<Record<string, string | number>>;

/** The part of `pg.Connection` that sends the messages of the extended query protocol. */
interface Wire {
  readonly stream: { cork?(): void; uncork?(): void };
  parse(message: { text: string }): void;
  bind(message: { values: string[] }): void;
  execute(message: object): void;
  flush(): void;
  sync(): void;
}

const CHANGE = `SELECT key, current_setting(key), set_config(key, value, false)
  FROM json_each_text($1) WHERE current_setting(key, true) IS NOT NULL`;

/** Null resets a setting, so that it follows the server's configuration again. */
const RESTORE = `SELECT FROM json_each_text($1)
  WHERE CASE WHEN set_config(key, NULL, false) <> value THEN set_config(key, value, false) IS NULL END`;

/** Commits the statement before it. A lone COMMIT would log a warning. */
const COMMIT = [['BEGIN'], ['COMMIT']];

/** Each statement is a text, followed by its values. */
function send(wire: Wire, statements: string[][], end: 'flush' | 'sync'): void {
  wire.stream.cork?.();
  for (const [text = '', ...values] of statements) {
    wire.parse({ text });
    wire.bind({ values });
    wire.execute({});
  }
  wire[end]();
  wire.stream.uncork?.();
}

/** The driver takes a `query_timeout` of 0 for the pool's limit. */
const UNLIMITED = { query_timeout: 2 ** 31 - 1 };

/** The clients for which no direct connection to the server could be shown. */
const pooled = new WeakSet<PostgresClient>();

/**
 * Changes the session's settings, runs one statement that returns no rows, and restores the settings.
 * The pool's `query_timeout` does not apply. After a failure, the caller must close the connection.
 * `format` makes the driver return rows as lists of text.
 */
export async function queryWithSettings(
  client: PostgresClient & { pipeline?: boolean; processID?: number },
  text: string,
  settings: PostgresSettings,
  format: object,
): Promise<void> {
  const query = (text: string, ...values: unknown[]) => client.query({ ...format, ...UNLIMITED, text, values });
  if (!pooled.has(client)) {
    // A pooler tells its clients a process id of its own, so this changes nothing behind one.
    const { rows } = await query(`${CHANGE} AND pg_backend_pid() = $2`, JSON.stringify(settings), client.processID);
    if (rows.length > 0) {
      await query(text);
      await query(RESTORE, JSON.stringify(Object.fromEntries(rows as [string, string][])));
      return;
    }
    pooled.add(client);
  }
  if (!client.pipeline) return submit(client, text, settings);
  // In its pipeline mode, the driver refuses a query with two round trips. The empty query waits for all earlier ones.
  await query('');
  client.pipeline = false;
  await submit(client, text, settings);
  client.pipeline = true;
}

/**
 * A pooler keeps a client on one server connection until the message Sync, with which each ordinary query ends.
 * This one sends it only with the restoration. If the client leaves before that, the pooler closes the server
 * connection. So no other client gets the settings.
 */
function submit(client: PostgresClient, text: string, settings: PostgresSettings): Promise<void> {
  const statements = [[CHANGE, JSON.stringify(settings)], ...COMMIT, [text], ...COMMIT];
  const previous: Record<string, string> = {};
  let completed = 0;
  return new Promise((resolve, reject) => {
    const query = {
      text,
      values: [],
      ...UNLIMITED,
      // The driver wraps this function to clear its timer. It may do so in a tracer's copy, which is then `this`.
      callback: (error?: unknown) => (error ? reject(error) : resolve()),
      submit: (wire: Wire) => send(wire, statements, 'flush'),
      handleDataRow({ fields: [name, value] }: { fields: [string, string] }) {
        previous[name] = value;
      },
      handleCommandComplete(_: unknown, wire: Wire) {
        if (++completed === statements.length) send(wire, [[RESTORE, JSON.stringify(previous)]], 'sync');
      },
      handleError(error: unknown) {
        this.callback(error);
      },
      handleReadyForQuery() {
        this.callback();
      },
    };
    Promise.resolve(client.query(query)).catch(reject);
  });
}
