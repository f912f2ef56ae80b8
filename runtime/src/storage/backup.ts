// A backup is a data directory with LMDB's copy of the data file, and the commits of the log that the copy lacks.
// It only reads the node's files, so another process can take it without the node's help.

import { existsSync, lstatSync, realpathSync, rmSync, statfsSync, statSync } from 'node:fs';
import { copyFile, mkdtemp, open, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve, sep } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { isSynodError, SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { checkCopy, readIfExists, readWitness } from './copied-files.ts';
import { encodeWitness, syncDirectory } from './data-file.ts';
import { usedBytesOf } from './lmdb-check.ts';
import { type Database, openDatabase } from './lmdb-open.ts';
import { assertIntact, CorruptFileError } from './lmdb-pages.ts';
import { isDiskFullError, storageFullError } from './storage-errors.ts';

export { acceptCopy, type CopyDraft } from './copied-files.ts';

/** An empty file that marks a backup until it is first opened. */
const BACKUP_MARK = 'is-backup';

/** Removes the mark of a backup, and returns whether `directory` had one. */
export function takeBackupMark(directory: string): boolean {
  const isBackup = existsSync(join(directory, BACKUP_MARK));
  if (isBackup) rmSync(join(directory, BACKUP_MARK));
  return isBackup;
}

/** How often to copy. A copy is not whole if the node overwrites a part of its log before that has been read. */
const ATTEMPTS = 5;

export const backupRefused = (text: string) => new SynodError('BACKUP_REFUSED', `${text} Nothing was written.`);

interface Source {
  readonly directory: string;
  /** Cancels the backup, but only after LMDB has finished its copy. */
  readonly signal: AbortSignal;
  /** The data file, if this process has it open. */
  readonly database?: Database;
  /** Other files of the directory to include, if they exist. */
  readonly files?: readonly string[];
}

/** Like `backUpStorage`, for a data directory whose node runs or is stopped. */
export async function backUpDirectory(source: Source, to: string): Promise<void> {
  const { directory, signal, files = [] } = source;
  const target = resolve(to);
  let draft: string | undefined;
  try {
    checkTarget(directory, target);
    draft = await mkdtemp(`${target}.partial-`);
    await copyUntilWhole(source, draft);
    for (const name of files)
      if (existsSync(join(directory, name))) await copyFile(join(directory, name), join(draft, name));
    await writeFile(join(draft, BACKUP_MARK), '');
    for (const name of await readdir(draft)) {
      const file = await open(join(draft, name), 'r+');
      await Promise.all([file.chmod(0o600), file.sync()]).finally(() => file.close());
    }
    syncDirectory(draft);
    signal.throwIfAborted();
    // A rename would replace an empty directory, and fails for anything else.
    checkTarget(directory, target);
    await rename(draft, target);
    draft = target;
    syncDirectory(dirname(target));
  } catch (cause) {
    if (draft) await rm(draft, { recursive: true, force: true }).catch(() => {});
    if (isSynodError(cause)) throw cause;
    if (isDiskFullError(cause)) throw storageFullError(target, cause);
    const text = `Cannot back up ${directory} to ${target} (${describeError(cause)}). No backup was made.`;
    throw new SynodError('BACKUP_FAILED', text, { cause });
  }
}

function checkTarget(directory: string, target: string): void {
  const parent = dirname(target);
  if (lstatSync(target, { throwIfNoEntry: false })) throw backupRefused(`${target} exists; choose a new name.`);
  if (!existsSync(parent)) throw backupRefused(`The directory ${parent} is missing; create it first.`);
  if (join(realpathSync.native(parent), sep).startsWith(join(realpathSync.native(directory), sep)))
    throw backupRefused(`${target} is inside the data directory; choose a place outside of it.`);
}

async function copyUntilWhole(source: Source, draft: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await copyOnce(source, draft);
    } catch (error) {
      if (!(error instanceof CorruptFileError)) throw error;
      if (attempt === ATTEMPTS) throw new Error(`data.mdb is damaged, or changes too fast: ${error.message}`);
      await rm(join(draft, 'data.mdb'), { force: true });
    }
  }
}

async function copyOnce({ directory, database, signal }: Source, draft: string): Promise<void> {
  const from = join(directory, 'data.mdb');
  const path = join(draft, 'data.mdb');
  const acknowledged = readWitness(directory);
  const earlierLog = readIfExists(directory, 'redo.log');
  // The node may share the disk, so a backup that cannot fit must not fill it.
  const { blocks, bavail, bsize } = statfsSync(draft);
  if (usedBytesOf(from) + earlierLog.length > bavail * bsize && blocks > 0) throw storageFullError(dirname(draft));
  let isCopying = true;
  const copied = copyDataFile(from, path, database).finally(() => {
    isCopying = false;
  });
  const readLog = async () => {
    // LMDB has chosen the moment of its copy when it writes the first page.
    while (isCopying && !statSync(path, { throwIfNoEntry: false })?.size) await setTimeout(1);
    return { witnessed: readWitness(directory), laterLog: readIfExists(directory, 'redo.log') };
  };
  const [{ witnessed, laterLog }] = await Promise.all([readLog(), copied]).finally(() => copied);
  signal.throwIfAborted();
  const { log, number } = await checkCopy(path, [earlierLog, laterLog], witnessed);
  assertIntact(number >= acknowledged, 'it lacks writes that were acknowledged');
  if (log) await writeFile(join(draft, 'redo.log'), log);
  await writeFile(join(draft, 'witness'), encodeWitness(number));
}

/** Copies without compaction, because that would follow pages that have not been checked. */
async function copyDataFile(from: string, to: string, database: Database | undefined): Promise<void> {
  if (database) return database.backup(to, false);
  // No process has the file open. LMDB would create its lock file, whose owner might then lock the node out.
  if (!existsSync(`${from}-lock`)) return copyFile(from, to);
  const reader = await openDatabase(from, true);
  await reader.backup(to, false).finally(() => reader.close());
}
