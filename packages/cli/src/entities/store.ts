import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { localAccess, postgresAccess, type StoreAccess } from '@synod/entities/internal/operator';
import { isSynodError, SynodError } from '@synod/protocol';
import { createLmdbStorage, createSystem, type LogEntry, type System } from '@synod/runtime';
import { usageError } from '@synod/terminal/options';
import { loadPg } from '@synod/torture/entities/database';
import { printWarning } from './text.ts';

export interface StoreFlags {
  readonly postgres?: string;
  readonly schema?: string;
  readonly data?: string;
  readonly node?: string;
  readonly cluster?: string;
  readonly json?: boolean;
}

const CONNECT_MS = 10_000;

const STORAGE_FILES = ['witness', 'data.mdb', 'data.mdb-lock'];

/** A migration reports each mismatch itself. */
const logOf = (flags: StoreFlags) => (entry: LogEntry) => {
  if (entry.code !== 'SNAPSHOT_MISMATCH') printWarning(flags, entry.text);
};

async function openDirectory(directory: string, flags: StoreFlags, call: string): Promise<System> {
  const open = (node = 'unknown', cluster = 'unknown') =>
    createSystem({ node, storage: createLmdbStorage({ directory, cluster }), log: logOf(flags) });
  const isNamed = flags.node !== undefined && flags.cluster !== undefined;
  if (!isNamed && !existsSync(join(directory, 'data.mdb')))
    throw usageError(
      call === 'importEntities'
        ? `${directory} holds no data yet; give the names with which the app will open it, with --node and --cluster.`
        : `${directory} holds no data; give the directory that the app passes to createLmdbStorage.`,
    );
  return open(flags.node, flags.cluster).catch((cause: unknown) => {
    if (isSynodError(cause, 'STORAGE_LOCKED'))
      throw new SynodError('STORAGE_LOCKED', `An app is using ${directory}; stop it, or call ${call}() in the app.`, {
        cause,
      });
    if (isNamed || !isSynodError(cause, 'STORAGE_FOREIGN')) throw cause;
    // A storage opens only for its own node, which its refusal names.
    const [, node, cluster] = /^node (\S+) of cluster (\S+)$/.exec(String(cause.details?.found)) ?? [];
    return open(node, cluster);
  });
}

async function openPool(url: string | undefined) {
  if (!url) throw usageError('Name the store with --data DIRECTORY, --postgres URL or the variable DATABASE_URL.');
  // The driver would take a part of a malformed password for the host or the database, which errors name.
  if (!/^postgres(ql)?:\/\/[^/?#]*(\/[^@?#]*)?(\?[^@#]*)?$/.test(url))
    throw usageError(
      'The URL of the database must look like postgres://user:password@host/name; percent-encode special characters.',
    );
  const { Pool } = await loadPg();
  // A lost connection fails its query.
  const ignore = () => {};
  const pool = new Pool({ connectionString: url, connectionTimeoutMillis: CONNECT_MS });
  return pool.on('error', ignore).on('connect', (client) => client.on('error', ignore));
}

/** Opens the store that the flags name while `work` runs. `call` is the function that does the same in an app. */
export async function withStore<T>(flags: StoreFlags, call: string, work: (access: StoreAccess) => Promise<T>) {
  const { data, postgres = process.env.DATABASE_URL, schema } = flags;
  const pool = data ? undefined : await openPool(postgres);
  const files = data ? STORAGE_FILES.map((name) => join(data, name)) : [];
  let isUnused = !files.some((file) => existsSync(file));
  const system = await (data ? openDirectory(data, flags, call) : createSystem({ node: 'command', log: logOf(flags) }));
  try {
    const result = await work(
      pool ? postgresAccess(system, pool, schema) : await localAccess(system, `call ${call}() in the app`),
    );
    isUnused = false;
    return result;
  } finally {
    await system.shutdown();
    await pool?.end();
    // A storage that a failed command has created would bind the directory to its --node.
    if (isUnused) for (const file of files) await rm(file, { force: true });
  }
}
