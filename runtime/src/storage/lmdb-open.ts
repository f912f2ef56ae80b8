import { accessSync, constants, existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isSynodError } from '@synod/protocol';
import type { open, RootDatabase } from 'lmdb';
import { Reserve, renameDurably, syncDirectory, Witness } from './data-file.ts';
import { checkDataFile } from './lmdb-check.ts';
import { Damage, PAGE_SIZE } from './lmdb-pages.ts';
import {
  checkRecord,
  decodeRecord,
  encodeRecord,
  FORMAT,
  IDENTITY_KEY,
  type Identity,
  placeOf,
  RecordError,
  seal,
} from './records.ts';
import { createRedoLog, type Redo, RedoLog, readRedoLog } from './redo-log.ts';
import {
  errnoOf,
  storageBinaryMissing,
  storageCorrupt,
  storageForeign,
  storageUnavailable,
  storageVersion,
} from './storage-errors.ts';

export type Database = RootDatabase<Buffer, Buffer>;

/** A data file that was checked and opened. */
export interface OpenFile {
  readonly path: string;
  readonly database: Database;
  readonly reserve: Reserve;
  readonly witness: Witness;
  readonly identity: Identity;
  readonly log: RedoLog;
  /** What the log holds that the data file may lack. */
  readonly redo: Redo;
}

/**
 * Loads LMDB with its native binary, which a program without a storage on disk does not need.
 * @throws SynodError `STORAGE_BINARY_MISSING`.
 */
export async function loadLmdb(): Promise<{ readonly open: typeof open }> {
  try {
    return await import('lmdb');
  } catch (error) {
    throw storageBinaryMissing(error);
  }
}

/**
 * Makes `directory` if it is not there, for its owner alone.
 * @throws SynodError `STORAGE_UNAVAILABLE` or `STORAGE_FULL`.
 */
export function makeDirectory(directory: string): void {
  try {
    makeWithParents(resolve(directory));
    if (!statSync(directory).isDirectory()) throw new Error('it is a file');
    accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    throw storageUnavailable(directory, error);
  }
}

// Node's own `recursive` never returns where a file system denies with ENOENT, as /proc does.
function makeWithParents(directory: string): void {
  if (existsSync(directory)) return;
  makeWithParents(dirname(directory));
  try {
    mkdirSync(directory, { mode: 0o700 });
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return;
    throw error;
  }
  syncDirectory(dirname(directory));
}

/**
 * Checks and opens the data file and the log below a locked `directory`, and makes them first where there never were any.
 * @throws SynodError `STORAGE_FOREIGN`, `STORAGE_VERSION`, `STORAGE_CORRUPT`, `STORAGE_UNAVAILABLE` or `STORAGE_FULL`.
 */
export async function openDataFile(
  directory: string,
  expected: { readonly cluster: string; readonly node: string },
  maxBytes: number,
): Promise<OpenFile> {
  const path = join(directory, 'data.mdb');
  const logPath = join(directory, 'redo.log');
  /** What is looked at, and damaged if it has to be. */
  let looked = path;
  const closers: (() => unknown)[] = [];
  try {
    const witness = new Witness(join(directory, 'witness'));
    closers.push(() => witness.close());
    if (!existsSync(path)) {
      // A new file comes under its name complete, so that one that is missing or empty is never taken for a new one.
      if (witness.read() > 0) throw new Damage('it is missing');
      await createDataFile(directory, path, { ...expected, format: FORMAT, incarnation: 0, number: 0, log: null });
    }
    const { identity, transaction } = await checkAll(path, expected);
    // Earlier versions had no numbers of their own, and noted those of LMDB's transactions.
    let redo: Redo = { number: identity.number ?? transaction, operations: [] };
    if (identity.log) {
      looked = logPath;
      redo = readRedoLog(logPath, identity.log, redo.number);
    }
    if (redo.number < witness.read()) throw new Damage('it lacks writes that were acknowledged');
    const reserve = await Reserve.open(path, maxBytes);
    closers.push(() => reserve.close());
    const log = new RedoLog(logPath, identity.log ?? createRedoLog(logPath), maxBytes);
    closers.push(() => log.close());
    return { path, database: await openDatabase(path), reserve, witness, identity, log, redo };
  } catch (error) {
    for (const close of closers.reverse()) await close();
    if (isSynodError(error)) throw error;
    if (error instanceof Damage || error instanceof RecordError) throw storageCorrupt(looked, error.message);
    throw errnoOf(error) === 'EIO'
      ? storageCorrupt(looked, 'the disk cannot read it')
      : storageUnavailable(path, error);
  }
}

/** Checks all pages and all records. */
async function checkAll(path: string, expected: { readonly cluster: string; readonly node: string }) {
  let identity: Identity | undefined;
  const { transaction } = await checkDataFile(path, (key, record) => {
    if (identity) {
      checkRecord(key, record);
      placeOf(key);
      return;
    }
    if (!key.equals(IDENTITY_KEY)) throw new Damage('it does not say whose it is');
    identity = decodeRecord(key, record) as Identity;
    checkIdentity(path, identity, expected);
  });
  if (!identity) throw new Damage('it is empty');
  return { identity, transaction };
}

function checkIdentity(path: string, found: Identity, expected: { readonly cluster: string; readonly node: string }) {
  if (!(found.format >= 1 && found.format <= FORMAT)) throw storageVersion(path, found.format, FORMAT);
  if (found.cluster === expected.cluster && found.node === expected.node) return;
  throw storageForeign(
    path,
    `node ${found.node} of cluster ${found.cluster}`,
    `node ${expected.node} of cluster ${expected.cluster}`,
  );
}

async function createDataFile(directory: string, path: string, identity: Identity): Promise<void> {
  const fresh = join(directory, 'new.mdb');
  rmSync(fresh, { force: true });
  const database = await openDatabase(fresh);
  await database.put(IDENTITY_KEY, seal(IDENTITY_KEY, encodeRecord(identity)));
  await database.close();
  renameDurably(fresh, path, directory);
  rmSync(`${fresh}-lock`, { force: true });
}

/*
 * `overlappingSync: false`: LMDB's own order. The thread that commits writes the pages and calls fdatasync, and then writes the
 * meta page through a descriptor opened with O_DSYNC; only after that the promise of a write resolves. So a promise that
 * resolved means that the transaction survives a power failure. With lmdb-js's default, overlapping syncs, it would mean that
 * the transaction is visible, and what is durable hangs on a third meta page besides.
 * The map grows by itself, as no `mapSize` bounds it.
 * `eventTurnBatching: false`: all writes are in batches. With lmdb-js's default, each turn of the event loop has one more, and nobody handles the
 * rejection of its promise when a commit fails.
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

export async function closeFile({ database, reserve, witness, log }: OpenFile): Promise<void> {
  await database.close();
  await reserve.close();
  log.close();
  witness.close();
}
