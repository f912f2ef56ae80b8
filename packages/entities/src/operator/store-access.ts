import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import { SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { connectionsOf, createPostgresQuery } from '@synod/runtime/internal/postgres';
import type { EntityStore, EntityTable } from '../contract/store.ts';
import { isHostMember } from '../hosts/members.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { localStore } from '../stores/local/index.ts';
import { type PostgresPool, postgresStore } from '../stores/postgres/index.ts';
import { SCHEMA_VERSION } from '../stores/postgres/version.ts';
import { localVersion, storedKinds } from '../stores/sorted/node-data.ts';
import { BatchedTable } from '../table/batched-table.ts';
import { packBytes, storableText, unpackArgument } from '../values/values.ts';

/** The time limit of each call to a shared store, in milliseconds. */
const CALL_MS = 60_000;

/** The ownership of a kind in a shared store. */
export interface Deployment {
  readonly hosts: readonly OwnershipMember[];
  readonly tokens: readonly number[];
  /** The highest version of the machine that has owned each shard. */
  readonly versions: readonly number[];
}

/** An operator's event for the entity `id`, with its packed values. */
export interface QueuedEvent {
  readonly id: string;
  readonly event: Uint8Array;
  readonly by: Uint8Array;
  readonly key?: string | undefined;
  readonly version?: number | undefined;
}

/** A store for a process that is no instance. Only `addToInbox` writes. */
export interface StoreAccess {
  readonly system: System;
  readonly store: EntityStore;
  kinds(): Promise<readonly string[]>;
  /** The highest version of a kind's machine that may have stored an entity. */
  newestVersion?(name: string): Promise<number>;
  /** Missing for the local store, which no host can have open. */
  deployment?(name: string): Promise<Deployment>;
  /** Missing for a store without an inbox. */
  addToInbox?(name: string, event: QueuedEvent): Promise<void>;
  /** Whether a message with this idempotency key waits for the entity. */
  isInInbox?(name: string, id: string, key: string): Promise<boolean>;
}

/** An existing kind of entities, without its machine. */
export interface StoredKind {
  readonly name: string;
  readonly access: StoreAccess;
  readonly opened: EntityTable;
  readonly table: BatchedTable;
}

/** `advice` says what to do for a replicated store. @throws SynodError `ENTITY_UNSUPPORTED`. */
export async function localAccess(system: System, advice: string): Promise<StoreAccess> {
  const kinds = await storedKinds(system);
  if (kinds.some(({ isReplicated }) => isReplicated))
    throw new SynodError('ENTITY_UNSUPPORTED', `The directory holds one replica of a replicated store; ${advice}.`);
  return {
    system,
    store: localStore(),
    kinds: async () => kinds.map(({ name }) => name).sort(),
    newestVersion: (name) => localVersion(system, name),
  };
}

export function postgresAccess(system: System, pool: PostgresPool, schema = 'synod'): StoreAccess {
  // This call also checks the name of the schema.
  const store = postgresStore(pool, { schema, timeoutMs: CALL_MS });
  const query = createPostgresQuery(connectionsOf(pool), 'rows', CALL_MS);
  const sets = `"${schema}".entity_sets`;
  return {
    system,
    store,
    async kinds() {
      const [exists] = await query<boolean>('SELECT to_json(to_regclass($1) IS NOT NULL)', sets);
      return exists ? (await query<string>(`SELECT to_json(name) FROM ${sets}`)).sort() : [];
    },
    async newestVersion(name) {
      const [versions = []] = await query<number[]>(`SELECT to_json(versions) FROM ${sets} WHERE name = $1`, name);
      return Math.max(0, ...versions);
    },
    async deployment(name) {
      const [[members, tokens, versions] = [[], [], []]] = await query<[OwnershipMember[], number[], number[]]>(
        `SELECT json_build_array(ARRAY(SELECT member FROM "${schema}".entity_members WHERE set_id = s.id), tokens, versions)
        FROM ${sets} s WHERE name = $1`,
        name,
      );
      return { hosts: members.filter(isHostMember), tokens, versions };
    },
    async isInInbox(name, id, key) {
      const found = await query<boolean>(
        `SELECT to_json(true) FROM "${schema}".entity_inbox WHERE name = $1 AND id = $2 AND message::jsonb->>'key' = $3 LIMIT 1`,
        name,
        id,
        key,
      );
      return found.length > 0;
    },
    async addToInbox(name, { id, key = null, version = null, ...values }) {
      const json = JSON.stringify({ type: storableText((unpackArgument(values.event) as { type: string }).type) });
      await query(
        `SELECT to_json("${schema}".entity_send($1, $2, $3, key => $4, version => $5, packed => decode($6, 'base64'),
          packed_for => ${SCHEMA_VERSION}))`,
        name,
        id,
        json,
        key,
        version,
        Buffer.from(packBytes(values)).toString('base64'),
      );
    },
  };
}

/** Opens a kind while `work` runs. It never creates one. @throws SynodError `ENTITY_INVALID`. */
export async function openKind<T>(access: StoreAccess, name: string, work: (kind: StoredKind) => Promise<T>) {
  const { system, store } = access;
  const names = await access.kinds();
  if (!names.includes(name))
    throw entityInvalidError(`kind ${JSON.stringify(name)}`, `this store has ${names.join(', ') || 'no entities'}`);
  const opened = await store.open({ system, name, shards: 1 });
  try {
    const table = new BatchedTable(opened, { system, leaseMs: CALL_MS, timeoutMs: CALL_MS }, store);
    return await work({ name, access, opened, table });
  } finally {
    await opened.close();
  }
}
