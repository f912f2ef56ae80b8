// The files of a running node cannot be copied at one moment. They are whole if the log has every commit of which the
// data file has a part. They then hold the storage as it was after some commit.

import { constants, existsSync, readFileSync } from 'node:fs';
import { copyFile, mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeWitness, syncDirectory } from './data-file.ts';
import { lockDirectory } from './directory-lock.ts';
import { changedFirstRecord, type OnRecord } from './lmdb-check.ts';
import { checkFile, damageErrorOf } from './lmdb-open.ts';
import { assertIntact } from './lmdb-pages.ts';
import { joinRedoLogs } from './redo-log.ts';
import { errnoOf, storageOpenError } from './storage-errors.ts';

/** Reads a file of a data directory. A missing file counts as empty. */
export function readIfExists(directory: string, name: string): Buffer {
  try {
    return readFileSync(join(directory, name));
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return Buffer.alloc(0);
    throw error;
  }
}

export const readWitness = (directory: string): number => decodeWitness(readIfExists(directory, 'witness'));

/**
 * Checks all of the data file `path`, and that readings of its log complete it. Returns the log that does so, the
 * number of the last commit, and whether there were later commits. `see` gets the records of the data file.
 * @throws CorruptFileError, RecordError, or SynodError `STORAGE_VERSION`.
 */
export async function checkCopy(path: string, logs: readonly Buffer[], witnessed: number, see?: OnRecord) {
  const { identity, check } = await checkFile(path, undefined, false, see);
  const after = identity.number ?? check.transaction;
  if (!identity.log) return { identity, log: undefined, number: after, lacksWrites: after < witnessed };
  const { log, number, hasGap } = await joinRedoLogs(logs, identity.log, after);
  const lacksWrites = hasGap || number < witnessed;
  // Releases up to 0.6.0 do not store `touched`. They end each checkpoint by writing the identity, the first record.
  const isWhole =
    identity.touched === undefined ? !lacksWrites || changedFirstRecord(path) : number >= identity.touched;
  assertIntact(isWhole, 'it has a part of some writes, and redo.log lacks the rest');
  return { identity, log, number, lacksWrites };
}

/** A storage that opens, made from the files of a directory that does not. That directory is locked until `close`. */
export interface CopyDraft {
  readonly directory: string;
  /** Replaces the original files. The draft's storage must be closed. */
  commit(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Checks the files in `directory` without changing them. Returns a draft if they are whole, but lack later writes.
 * @throws SynodError `STORAGE_CORRUPT`, `STORAGE_LOCKED`, `STORAGE_VERSION`, `STORAGE_FULL`, `STORAGE_UNAVAILABLE`.
 */
export async function acceptCopy(directory: string): Promise<CopyDraft | undefined> {
  const path = join(directory, 'data.mdb');
  const draft = join(directory, 'synod-recovery.partial');
  const fail = (error: unknown): never => {
    throw damageErrorOf(path, error) ?? storageOpenError(directory, error);
  };
  const lock = await lockDirectory(directory).catch(fail);
  const close = () => rm(draft, { recursive: true, force: true }).finally(lock.release).catch(fail);
  const commit = async () => {
    // A draft that was closed cleanly has no log, and its data file needs none.
    for (const name of ['redo.log', 'data.mdb', 'witness']) {
      if (existsSync(join(draft, name))) await rename(join(draft, name), join(directory, name));
      syncDirectory(directory);
    }
  };
  try {
    const { log, lacksWrites } = await checkCopy(path, [readIfExists(directory, 'redo.log')], readWitness(directory));
    if (!lacksWrites) return await close().then(() => undefined);
    await rm(draft, { recursive: true, force: true });
    await mkdir(draft, { mode: 0o700 });
    await copyFile(path, join(draft, 'data.mdb'), constants.COPYFILE_FICLONE);
    if (log) await writeFile(join(draft, 'redo.log'), log, { mode: 0o600 });
    return { directory: draft, commit: () => commit().catch(fail), close };
  } catch (error) {
    await close();
    return fail(error);
  }
}
