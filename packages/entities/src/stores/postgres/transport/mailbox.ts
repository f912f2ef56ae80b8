import { createHash } from 'node:crypto';
import { isSynodError, SynodError } from '@synod/protocol';
import {
  BEGIN_BRIEFLY,
  ownLimitsSql,
  type PostgresConnections,
  PostgresListener,
  type PostgresQuery,
  postgresFailedError,
  queryWithin,
  sqlStateOf,
  sqlText,
} from '@synod/runtime/internal/postgres';
import { describeError } from '@synod/statechart/internal';
import { migrateTables } from '../schema-change.ts';
import { grantsSql, strangersSql, TRANSPORT_LAYOUT, TRANSPORT_VERSION } from './schema.ts';

export interface MailboxSettings {
  readonly connections: PostgresConnections;
  readonly schema: string;
  readonly cluster: string;
  /** The time limit of a query, and the duration of a claim. */
  readonly timeoutMs: number;
}

/** Who has a name. */
export interface Claim {
  readonly life: string;
  /** The lineage of the holder's storage, if it has one. */
  readonly lineage: string | null;
  readonly expiresAt: number;
  /** Whether the caller has had the name without a break. */
  readonly isRenewal: boolean;
  /** The nodes of the cluster that have their names. */
  readonly nodes: readonly string[];
}

/** The bytes to or from one node. */
type Letter = readonly [node: string, bytes: Uint8Array];

/** A snapshot that has seen no transaction. */
const NOTHING_SEEN = '1:1:';

/** The time limit of a migration, in milliseconds. It waits for old claims, or for another node that does. */
const MIGRATION_MS = 600_000;
const ANY_WAIT = 'SET LOCAL lock_timeout = 0;';

/** The SQLSTATEs of a missing right, schema, table and routine. */
const NO_ACCESS = ['42501', '3F000', '42P01', '42883'];

/** The queries of one node. It has connections of its own, so that a busy pool delays no heartbeat. */
export class Mailbox {
  readonly listener: PostgresListener;
  readonly #settings: MailboxSettings;
  readonly #name: string;
  readonly #life: string;
  readonly #lineage: string | undefined;
  readonly #release: () => void;
  #seen = NOTHING_SEEN;

  constructor(
    settings: MailboxSettings,
    node: string,
    life: string,
    lineage: string | undefined,
    onNotified: () => void,
  ) {
    const { connections, cluster, timeoutMs } = settings;
    this.#settings = settings;
    this.#name = `${cluster}/${node}`;
    this.#life = life;
    this.#lineage = lineage;
    this.#release = connections.retain();
    const channel = this.#channelOf(this.#name);
    this.listener = new PostgresListener(connections, channel, timeoutMs, onNotified, `node ${life}`);
  }

  /**
   * Creates or migrates the tables.
   * @throws SynodError `POSTGRES_FAILED`, `POSTGRES_INVALID`, and those of `migrateTables`.
   */
  async prepare(): Promise<void> {
    const { schema } = this.#settings;
    const role = await this.#query<string>('SELECT to_json(quote_ident(current_user))');
    const query: PostgresQuery = async (text) => [await this.#query<never>(text)];
    let isMigration = false;
    try {
      await migrateTables(query, schema, TRANSPORT_LAYOUT, (sql, exist) => {
        isMigration = exist;
        return exist
          ? this.#query(ownLimitsSql(MIGRATION_MS) + ANY_WAIT + sql, [], MIGRATION_MS)
          : query(BEGIN_BRIEFLY + sql);
      });
      // Without a claim, these take no messages.
      await this.exchange([]);
      await this.#query(`SELECT FROM "${schema}".node_messages LIMIT 0`);
    } catch (error) {
      if (isSynodError(error, 'POSTGRES_MIGRATION_NEEDED') ? isMigration : !NO_ACCESS.includes(sqlStateOf(error)))
        throw error;
      const { cause } = error as Error;
      const text = `The role ${role} cannot use the tables of the transport (${describeError(cause)}). As an administrator, run the SQL that postgresTransportSchema('${schema}') returns, and then: GRANT USAGE ON SCHEMA "${schema}" TO ${role}; ${grantsSql(`"${schema}"`, role)}`;
      throw new SynodError('POSTGRES_INVALID', text, { cause });
    }
  }

  /** Returns a warning if a later grant, or a restore, has opened the messages to other roles. */
  async exposure(): Promise<string | undefined> {
    const { schema } = this.#settings;
    const roles = (await this.#query<string[]>(strangersSql(schema))).join(', ');
    if (roles === '') return undefined;
    return `${roles} may use the messages between nodes, but is no role of the app; run: REVOKE ALL ON "${schema}".node_names, "${schema}".node_messages FROM ${roles};`;
  }

  /** Claims the name for `leaseMs`, unless another process has it. 0 gives it up. */
  async claim(leaseMs = this.#settings.timeoutMs): Promise<Claim> {
    const { schema, cluster } = this.#settings;
    const lineage = this.#lineage === undefined ? 'NULL' : sqlText(this.#lineage);
    const call = `"${schema}".node_claim(${sqlText(this.#name)}, ${sqlText(this.#life)}, ${Math.ceil(leaseMs)}, ${TRANSPORT_VERSION}, ${lineage})`;
    const { names, ...claim } = await this.#query<Claim & { names: string[] }>(`${BEGIN_BRIEFLY} SELECT ${call}`);
    // After a crash or a failover, the server may use the ids of transactions again.
    if (!claim.isRenewal) this.#seen = NOTHING_SEEN;
    return { ...claim, nodes: names.filter((name) => name.startsWith(`${cluster}/`)).map(nodeOfName) };
  }

  /** Sends and receives in one statement. Returns undefined if this process does not have the name. */
  async exchange(letters: readonly Letter[]): Promise<Letter[] | undefined> {
    const { schema, cluster } = this.#settings;
    let end = 0;
    const parts = letters.map(([node, { length: size }]) => {
      const receiver = `${cluster}/${node}`;
      end += size;
      return { receiver, channel: this.#channelOf(receiver), start: end - size, size };
    });
    const sent = end > 0 ? [JSON.stringify(parts), Buffer.concat(letters.map(([, bytes]) => bytes))] : [null, null];
    const result = await this.#query<[string, [string, string][] | null] | null>(
      `CALL "${schema}".node_exchange($1, $2, $3, $4, $5, NULL)`,
      [this.#name, this.#life, this.#seen, ...sent],
    );
    if (!result) return undefined;
    this.#seen = result[0];
    return (result[1] ?? []).map(([sender, data]) => [nodeOfName(sender), Buffer.from(data, 'base64')]);
  }

  close(): void {
    this.listener.close(Infinity);
    this.#release();
  }

  /** The name of a channel has at most 63 bytes. */
  #channelOf(name: string): string {
    return `synod_${createHash('sha256').update(`${this.#settings.schema}/${name}`).digest('hex').slice(0, 32)}`;
  }

  /** Returns the JSON in the first row. */
  async #query<Result>(text: string, values: unknown[] = [], limitMs = this.#settings.timeoutMs): Promise<Result> {
    const { connections, timeoutMs } = this.#settings;
    const purpose = `node ${this.#life}` as const;
    const connecting = connections.fromSpare(purpose, timeoutMs) ?? connections.connect(purpose, timeoutMs);
    const client = await connecting.catch((error: unknown) => Promise.reject(postgresFailedError(error, true)));
    try {
      const [row] = (await queryWithin(client, limitMs, text, values)) as [string | null][];
      client.release();
      return JSON.parse(row?.[0] ?? 'null');
    } catch (error) {
      client.release(true);
      throw error;
    }
  }
}

const nodeOfName = (name: string): string => name.slice(name.indexOf('/') + 1);
