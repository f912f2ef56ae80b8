import { SynodError } from '@synod/protocol';
import { isPool, type PostgresPool } from '@synod/runtime/internal/postgres';
import { type CallDetails, detailsOf, type Prepared } from '../call.ts';
import { packOperation, unpackOperation } from '../codec.ts';
import type { Resource, ResourceCall } from '../types.ts';
import { Branch } from './branch.ts';
import { type Database, openDatabase } from './database.ts';
import { Keys } from './keys.ts';
import { WorkReport } from './work-report.ts';

/** The client's type where it is not inferred from the pool. Apps without PostgreSQL lack the types of `pg`. */
interface QueryClient {
  // biome-ignore lint/suspicious/noExplicitAny: the default of pg
  query<Row = any>(
    query: string | { text: string; name?: string; values?: unknown[] },
    values?: unknown[],
  ): Promise<{ rows: Row[]; rowCount: number | null }>;
}

/** A `pg.Pool`. TypeScript infers its client only if both overloads are listed. */
interface PoolOf<Client> extends Omit<PostgresPool, 'connect'> {
  connect(): Promise<Client>;
  connect(callback: never): void;
}

/** An owner and an id have at most 64 bytes each, and PostgreSQL allows 199. */
const prefixOf = ({ owner }: ResourceCall): string => `synod:${owner}:`;

const LIST_PREPARED = `SELECT json_build_object('owner', part[1], 'id', part[2], 'ageMs', round(1000 * extract(epoch FROM now() - prepared)))
  FROM pg_prepared_xacts, regexp_matches(gid, '^synod:([^:]+):(.*)$') part WHERE database = current_database() ORDER BY prepared`;

/** Returns the operation, then copies of its first value, because `work` may change it before it is called again. */
function unchanged<Operation>(operation: Operation): () => Operation {
  try {
    const bytes = packOperation('', operation);
    let calls = 0;
    return () => (calls++ === 0 ? operation : (unpackOperation(bytes) as Operation));
  } catch {
    // An app's wrapper has passed an object of its own.
    return () => operation;
  }
}

/** Logs a recent stall, because the reason for an abort may come from a node that does not know of it. */
function warnOfPooler({ pooler }: Database, { resource, prepareTimeoutMs, warn }: CallDetails): void {
  const text = pooler.explainDelay(performance.now() - prepareTimeoutMs);
  if (text) warn('POSTGRES_POOLER_FULL', `A transaction on ${resource} has aborted. ${text}`);
}

const keysOf = new WeakMap<object, Keys>();

const NOTHING_HELD = { async commit() {}, async abort() {} };

/**
 * A resource that runs `work` in a PostgreSQL transaction, and holds it with `PREPARE TRANSACTION`. `work` refuses by
 * returning `false` or by throwing. While the pool is full, the resource opens up to four more connections. It never
 * ends the pool. It handles the pool's `error` events. A commit or abort waits `prepareTimeoutMs` for a connection, but
 * 5 to 60 seconds, or the pool's shorter `connectionTimeoutMillis`; set that if `pool` is a wrapper that awaits before
 * it connects. A renamed resource finishes what was prepared under its old name, unless another has that name now.
 * @throws SynodError `POSTGRES_INVALID`
 */
export function postgresResource<Operation = unknown, Client = QueryClient>(
  pool: PoolOf<Client>,
  work: (client: Client, operation: Operation, id: string) => unknown,
): Required<Resource<Operation>> {
  if (!isPool(pool) || typeof work !== 'function')
    throw new SynodError(
      'POSTGRES_INVALID',
      'postgresResource needs a pool and a function; pass new pg.Pool({ connectionString }) and async (client, operation) => { … }.',
    );
  const database = openDatabase(pool as PostgresPool);
  const keys = new Keys(database);
  const branches = new Map<string, Pick<Branch, 'commit' | 'abort'>>();
  const enter = (call: ResourceCall) => {
    const details = detailsOf(call);
    if (details) database.allowConnecting(details.prepareTimeoutMs);
    return details;
  };
  const finish = async (decision: 'commit' | 'abort', id: string, call: ResourceCall) => {
    const gid = prefixOf(call) + id;
    const details = enter(call);
    if (details && decision === 'abort') warnOfPooler(database, details);
    await (branches.get(gid) ?? new Branch(database, gid))[decision]();
    branches.delete(gid);
  };
  const resource: Required<Resource<Operation>> = {
    async prepare(id, operation, call) {
      const gid = prefixOf(call) + id;
      const details = enter(call);
      const beganAt = performance.now();
      if (details) details.explainDelay = () => database.pooler.explainDelay(beganAt);
      // Until the key is bound, the database holds nothing that `abort` must undo.
      branches.set(gid, NOTHING_HELD);
      if (details?.key !== undefined) {
        await keys.claim(id, details.key, details);
        // The later resources would otherwise bind the key while this one holds its locks.
        for (const each of details.later ?? []) keysOf.get(each)?.claimEarly(id, details.key, details.keyTtlMs);
      }
      const report = new WorkReport(resource, details);
      const branch = new Branch(database, gid, report);
      branches.set(gid, branch);
      const next = unchanged(operation);
      const run = (client: unknown) => report.follow(() => work(client as Client, next(), id));
      return branch.prepare(call.signal, run, details?.prepareTimeoutMs).finally(() => report.end());
    },
    commit: (id, _operation, call) => finish('commit', id, call),
    abort: (id, _operation, call) => finish('abort', id, call),
    async prepared(call) {
      const details = enter(call);
      // A host calls this method when it starts, and then at intervals.
      const [all] = await Promise.all([database.transact<Prepared>(LIST_PREPARED), database.tracking.refresh(details)]);
      details?.others?.push(...all.filter(({ owner }) => owner !== call.owner));
      return all.filter(({ owner }) => owner === call.owner).map(({ id }) => id);
    },
  };
  keysOf.set(resource, keys);
  return resource;
}
