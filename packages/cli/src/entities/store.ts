import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { localAccess, postgresAccess, type StoreAccess } from '@synod/entities/internal/operator';
import { isSynodError, SynodError } from '@synod/protocol';
import { createSystem, type LogEntry, type System } from '@synod/runtime';
import { usageError } from '@synod/terminal/options';
import { loadPg } from '@synod/torture/entities/database';
import { hasStorage, openAs, openAsOwner } from '../data-directory.ts';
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
  const { node, cluster } = flags;
  const isNamed = node !== undefined && cluster !== undefined;
  if (!isNamed && !hasStorage(directory))
    throw usageError(
      call === 'importEntities'
        ? `${directory} holds no data yet; give the names with which the app will open it, with --node and --cluster.`
        : `${directory} holds no data; give the directory that the app passes to createLmdbStorage.`,
    );
  const opening = isNamed ? openAs(directory, node, cluster, logOf(flags)) : openAsOwner(directory, logOf(flags));
  return opening.catch((cause: unknown) => {
    if (isSynodError(cause, 'STORAGE_LOCKED'))
      throw new SynodError('STORAGE_LOCKED', `An app is using ${directory}; stop it, or call ${call}() in the app.`, {
        cause,
      });
    throw cause;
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
