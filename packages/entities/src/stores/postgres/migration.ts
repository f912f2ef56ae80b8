import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import { BEGIN_BRIEFLY, type PostgresQuery, sqlStateOf } from '@synod/runtime/internal/postgres';
import { isUpgraded } from '../../releases/hosts.ts';
import type { PostgresDatabase } from './query.ts';
import { postgresSchema } from './schema.ts';
import { LOOK_MS, type PostgresSet } from './set.ts';

/** A schema names the oldest `version` that can still use it. */
const SCHEMA_VERSION = 1;

/** The longest pause after a migration has failed, in milliseconds. */
const MAX_PAUSE_MS = 300_000;

/** A member counts as dead once its heartbeat has not changed for this many leases. Nobody evicts it if its name is no longer opened. */
const DEAD_LEASES = 2;

const INSUFFICIENT_PRIVILEGE = '42501';

/** Returns 0 if the schema is missing. @throws SynodError `POSTGRES_INVALID`, `POSTGRES_SCHEMA_VERSION`. */
export async function schemaNumberOf(query: PostgresQuery, name: string): Promise<number> {
  const [encoding, exists] = await query(`SELECT to_json(current_setting('server_encoding'));
    SELECT 'true' FROM pg_tables WHERE schemaname = '${name}' AND tablename = 'entity_schema'`);
  if (!/^(UTF8|SQL_ASCII)$/.test(String(encoding)))
    throw new SynodError(
      'POSTGRES_INVALID',
      `The database's encoding ${encoding} cannot store every id; use a database with the encoding UTF8.`,
    );
  if (!exists) return 0;
  const [row] = await query<{ version: number; migration?: number }>(
    `SELECT to_json(s) FROM "${name}".entity_schema s`,
  );
  if (row?.version === SCHEMA_VERSION) return row.migration ?? 1;
  throw new SynodError(
    'POSTGRES_SCHEMA_VERSION',
    `The schema "${name}" has version ${row?.version}, but this release uses version ${SCHEMA_VERSION}; use the release that wrote it.`,
    { details: { schema: name, found: row?.version, wanted: SCHEMA_VERSION } },
  );
}

/** Creates the schema, and migrates schema 1 once no instance of 0.3.0 runs. */
export class PostgresMigration {
  readonly #database: PostgresDatabase;
  readonly #name: string;
  readonly #sql: string;
  /** When each member's current heartbeat was first seen. */
  #seenAt = new Map<string, number>();
  #isMigrated = Promise.resolve(false);
  #lookAt = 0;
  #tryAt = 0;
  #pauseMs = LOOK_MS;

  constructor(database: PostgresDatabase, name: string) {
    this.#database = database;
    this.#name = name;
    // At a higher isolation level, an instance that has waited for the lock would not see what another has created.
    this.#sql = BEGIN_BRIEFLY + postgresSchema(name);
  }

  /** Creates the schema if it is missing. @throws SynodError `POSTGRES_INVALID`, `POSTGRES_SCHEMA_VERSION`. */
  async prepare(): Promise<void> {
    const { query } = this.#database;
    if ((await schemaNumberOf(query, this.#name)) > 0) return;
    await query(this.#sql);
    // Another release may have created it first.
    await schemaNumberOf(query, this.#name);
  }

  /** Migrates if it is time, and tells `set` about anybody's migration. Never rejects: the set's own calls report an outage. */
  async advance(set: PostgresSet): Promise<void> {
    if (performance.now() >= this.#lookAt) {
      this.#lookAt = Number.POSITIVE_INFINITY;
      this.#isMigrated = this.#look(set).finally(() => {
        this.#lookAt = performance.now() + LOOK_MS;
      });
    }
    await this.#isMigrated.then((isMigrated) => (isMigrated ? set.check() : undefined)).catch(() => {});
  }

  async #look(set: PostgresSet): Promise<boolean> {
    const { schema } = this.#database;
    const [[isMigrated, members] = [false, []]] = await set.read<[boolean, OwnershipMember[]]>(
      () => `SELECT json_build_array(to_regclass('${schema}.entity_history') IS NOT NULL,
        ARRAY(SELECT member FROM ${schema}.entity_members))::text`,
    );
    return isMigrated || (isUpgraded(this.#living(members)) && performance.now() >= this.#tryAt && this.#migrate(set));
  }

  #living(members: readonly OwnershipMember[]): OwnershipMember[] {
    const [now, before] = [performance.now(), this.#seenAt];
    this.#seenAt = new Map();
    return members.filter(({ id, heartbeat, leaseMs }) => {
      const key = `${id} ${heartbeat}`;
      const since = before.get(key) ?? now;
      this.#seenAt.set(key, since);
      return now - since < DEAD_LEASES * leaseMs;
    });
  }

  async #migrate({ options: { warn } }: PostgresSet): Promise<boolean> {
    try {
      await this.#database.query(this.#sql);
      return true;
    } catch (error) {
      const isForbidden = sqlStateOf(error) === INSUFFICIENT_PRIVILEGE;
      this.#tryAt = isForbidden ? Number.POSITIVE_INFINITY : performance.now() + this.#pauseMs;
      this.#pauseMs = Math.min(MAX_PAUSE_MS, 2 * this.#pauseMs);
      warn(
        'POSTGRES_MIGRATION_NEEDED',
        `The migration of "${this.#name}" to schema 2 has failed (${describeError((error as Error).cause)}). The entities keep running on schema 1${isForbidden ? '' : ', and will try again'}; to migrate, run the SQL of postgresSchema('${this.#name}') as the schema's owner.`,
      );
      return false;
    }
  }
}
