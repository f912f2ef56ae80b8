import { accessSync, constants, existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isSynodError } from '@synod/protocol';
import type { open, RootDatabase } from 'lmdb';
import { Preallocator, renameDurably, syncDirectory, UNFINISHED_MARK, WitnessFile } from './data-file.ts';
import { checkDataFile, type DataFileCheck, type OnRecord } from './lmdb-check.ts';
import { CorruptFileError, PAGE_SIZE } from './lmdb-pages.ts';
import {
  addChecksum,
  checkKey,
  checkRecord,
  decodeRecord,
  encodeRecord,
  IDENTITY_KEY,
  RecordError,
  STORAGE_FORMAT_VERSION,
  type StorageIdentity,
  TABLES_PREFIX,
} from './records.ts';
import { createRedoLog, type RedoContent, RedoLog, readRedoLog } from './redo-log.ts';
import {
  errnoOf,
  storageBinaryMissingError,
  storageCorruptError,
  storageForeignError,
  storageOpenError,
  storageVersionError,
} from './storage-errors.ts';

export type Database = RootDatabase<Buffer, Buffer>;

type Owner = Pick<StorageIdentity, 'cluster' | 'node'>;

/** A data file that was checked and opened. */
export interface DataFileHandle {
  readonly path: string;
  readonly database: Database;
  readonly check: DataFileCheck;
  readonly reserve: Preallocator;
  readonly witness: WitnessFile;
  readonly identity: StorageIdentity;
  readonly log: RedoLog;
  /** The logged operations that the data file may lack. */
  readonly redo: RedoContent;
}

/**
 * Loads LMDB with its native binary, which a program without a storage on disk does not need.
 * @throws SynodError `STORAGE_BINARY_MISSING`.
 */
export async function loadLmdb(): Promise<{ readonly open: typeof open }> {
  try {
    return await import('lmdb');
  } catch (error) {
    throw storageBinaryMissingError(error);
  }
}

/**
 * Creates `directory` if it is missing, accessible only to its owner.
 * @throws SynodError `STORAGE_UNAVAILABLE` or `STORAGE_FULL`.
 */
export function makeDirectory(directory: string): void {
  try {
    makeWithParents(resolve(directory));
    if (!statSync(directory).isDirectory()) throw new Error('it is a file');
    accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    throw storageOpenError(directory, error);
  }
}

// Node's `recursive` option hangs if a file system refuses with ENOENT, as /proc does.
function makeWithParents(directory: string): void {
  if (existsSync(directory)) return;
  // On Windows, the root may be a drive that does not exist.
  if (dirname(directory) !== directory) makeWithParents(dirname(directory));
  try {
    mkdirSync(directory, { mode: 0o700 });
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return;
    throw error;
  }
  syncDirectory(dirname(directory));
}

/**
 * Checks and opens the data file and the log in a locked `directory`. Creates them on first use. With `defersTables`,
 * the caller must check the leaves in `check.deferred` before LMDB uses them.
 * @throws SynodError `STORAGE_FOREIGN`, `STORAGE_VERSION`, `STORAGE_CORRUPT`, `STORAGE_UNAVAILABLE` or `STORAGE_FULL`.
 */
export async function openDataFile(
  directory: string,
  expected: Owner,
  maxBytes: number,
  defersTables = false,
): Promise<DataFileHandle> {
  const path = join(directory, 'data.mdb');
  const logPath = join(directory, 'redo.log');
  /** The file being checked, for the error message. */
  let checking = path;
  const closers: (() => unknown)[] = [];
  try {
    if (existsSync(join(directory, UNFINISHED_MARK))) throw new CorruptFileError('it is from an interrupted backup');
    const witness = new WitnessFile(join(directory, 'witness'));
    closers.push(() => witness.close());
    if (!existsSync(path)) {
      // A new file is renamed into place when complete, so a lost or empty file is never mistaken for a new one.
      if (witness.read() > 0) throw new CorruptFileError('it is missing');
      await createDataFile(directory, path, {
        ...expected,
        format: STORAGE_FORMAT_VERSION,
        incarnation: 0,
        number: 0,
        log: null,
      });
    }
    const { identity, check } = await checkFile(path, expected, defersTables);
    closers.push(check.close);
    // Earlier formats had no commit numbers, and used LMDB's transaction numbers instead.
    let redo: RedoContent = { number: identity.number ?? check.transaction, operations: [] };
    if (identity.log) {
      checking = logPath;
      redo = readRedoLog(logPath, identity.log, redo.number);
    }
    if (redo.number < Math.max(witness.read(), identity.touched ?? 0))
      throw new CorruptFileError('it lacks writes that were acknowledged');
    const reserve = await Preallocator.open(path, maxBytes);
    closers.push(() => reserve.close());
    const log = new RedoLog(logPath, identity.log ?? createRedoLog(logPath), maxBytes);
    closers.push(() => log.close());
    return { path, database: await openDatabase(path), check, reserve, witness, identity, log, redo };
  } catch (error) {
    for (const close of closers.reverse()) await close();
    throw damageErrorOf(checking, error) ?? storageOpenError(path, error);
  }
}

/** Returns the coded error for a failed check of `path`, or undefined if the failure is no sign of damage. */
export function damageErrorOf(path: string, error: unknown): Error | undefined {
  if (isSynodError(error)) return error;
  if (error instanceof CorruptFileError || error instanceof RecordError)
    return storageCorruptError(path, error.message);
  return errnoOf(error) === 'EIO' ? storageCorruptError(path, 'the disk cannot read it') : undefined;
}

/** Checks the identity, the pages and the records. With `defers`, the leaves of large tables are left for later. */
export async function checkFile(path: string, expected?: Owner, defers = false, see?: OnRecord) {
  let identity: StorageIdentity | undefined;
  const onRecord: OnRecord = (key, record) => {
    if (identity) {
      checkRecord(key, record);
      checkKey(key);
      see?.(key, record);
      return;
    }
    if (!key.equals(IDENTITY_KEY)) throw new CorruptFileError('it has no identity record');
    identity = decodeRecord(key, record) as StorageIdentity;
    checkIdentity(path, identity, expected ?? identity);
  };
  const check = await checkDataFile(path, onRecord, defers ? TABLES_PREFIX : undefined);
  if (!identity) throw new CorruptFileError('it is empty');
  return { identity, check };
}

function checkIdentity(path: string, found: StorageIdentity, expected: Owner) {
  if (!(found.format >= 1 && found.format <= STORAGE_FORMAT_VERSION))
    throw storageVersionError(path, found.format, STORAGE_FORMAT_VERSION);
  // A JavaScript program may have left out the cluster, which then has the name "undefined".
  if (String(found.cluster) === String(expected.cluster) && found.node === expected.node) return;
  throw storageForeignError(
    path,
    `node ${found.node} of cluster ${found.cluster}`,
    `node ${expected.node} of cluster ${expected.cluster}`,
  );
}

async function createDataFile(directory: string, path: string, identity: StorageIdentity): Promise<void> {
  const fresh = join(directory, 'new.mdb');
  rmSync(fresh, { force: true });
  const database = await openDatabase(fresh);
  await database.put(IDENTITY_KEY, addChecksum(IDENTITY_KEY, encodeRecord(identity)));
  await database.close();
  renameDurably(fresh, path, directory);
  rmSync(`${fresh}-lock`, { force: true });
}

/*
 * Opens LMDB with two non-default options. Without a `mapSize`, the map grows as needed.
 * - `overlappingSync: false`: a commit writes its pages, calls fdatasync, and writes the meta page with O_DSYNC before
 *   its promise resolves, so on Linux the transaction survives a power failure. By default, it would only be visible
 *   by then, and durability would depend on a third meta page.
 * - `eventTurnBatching: false`: all writes use explicit batches. By default, each event loop turn adds a batch whose
 *   rejection would be unhandled if the commit failed.
 */
async function openDatabase(path: string): Promise<Database> {
  const lmdb = await loadLmdb();
  return lmdb.open<Buffer, Buffer>({
    path,
    noSubdir: true,
    overlappingSync: false,
    eventTurnBatching: false,
    pageSize: PAGE_SIZE,
    keyEncoding: 'binary',
    encoding: 'binary',
    permissionsMode: 0o600,
  } as Parameters<typeof open>[0] & { path: string }) as unknown as Database;
}

export async function closeDataFile({ database, check, reserve, witness, log }: DataFileHandle): Promise<void> {
  check.close();
  await database.close();
  await reserve.close();
  log.close();
  witness.close();
}
