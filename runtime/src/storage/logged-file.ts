import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { isSynodError, SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { backUpDirectory } from './backup.ts';
import { DiskSpaceReserve, maxBatchBytes } from './disk-space.ts';
import type { RecordOperation } from './field-writes.ts';
import { closeDataFile, type DataFileHandle, damageErrorOf } from './lmdb-open.ts';
import { PendingOperations } from './pending-operations.ts';
import { addChecksum, encodeRecord, IDENTITY_KEY, STORAGE_FORMAT_VERSION, type StorageIdentity } from './records.ts';
import { frameBytes } from './redo-frames.ts';
import type { StorageCondition } from './storage.ts';
import { backupRefused, isDiskFullError, storageFailedError, storageFullError } from './storage-errors.ts';

/** Operations per transaction when the log is applied to the data file. The limit keeps the event loop responsive. */
const BATCH = 1_000;

/**
 * The data file with its write-ahead log. A commit is durable once it is logged, and a later checkpoint applies it to
 * the data file. Large commits, and all commits when space is low, go directly to the data file.
 */
export class LoggedFile {
  /** The cluster that the next identity record names. */
  cluster: string;
  readonly #file: DataFileHandle;
  readonly #space: DiskSpaceReserve;
  readonly #onFailed: () => void;
  #incarnation: number;
  /** The number of the last commit. */
  #number: number;
  /** The number of the last commit that is fully applied to the data file. */
  #applied: number;
  #pending = new PendingOperations();
  /** The checkpoint in progress. */
  #checkpoint: { readonly operations: PendingOperations; readonly done: Promise<void> } | undefined;
  /** Resolves when the log's last frame is durable. */
  #synced: Promise<void> = Promise.resolve();
  #commits = 0;
  #failure: unknown;
  #closing: Promise<void> | undefined;
  #backup: Promise<unknown> | undefined;
  /** The read transactions that keep pages for the backups of other processes. */
  readonly #readers = new Set<{ done(): void }>();
  readonly #cancelBackup = new AbortController();

  /** @param onFailed called when nothing can be written any more. */
  constructor(file: DataFileHandle, onFailed: () => void) {
    this.cluster = file.identity.cluster;
    this.#file = file;
    this.#space = new DiskSpaceReserve(file);
    this.#onFailed = onFailed;
    this.#incarnation = file.identity.incarnation;
    this.#number = file.redo.number;
    this.#applied = file.identity.number ?? file.redo.number;
    this.#pending.add(file.redo.operations);
    this.unchecked.start((error) =>
      this.#fail(damageErrorOf(file.path, error) ?? storageFailedError(file.path, error)),
    );
  }

  get path(): string {
    return this.#file.path;
  }

  /** The LMDB database. It may lack logged commits until `settle` resolves. */
  get database(): DataFileHandle['database'] {
    return this.#file.database;
  }

  /** The leaves of tables that a reader must check before it uses `database`. */
  get unchecked(): DataFileHandle['check']['deferred'] {
    return this.#file.check.deferred;
  }

  /** The logged operations that `database` may lack, the older ones first. */
  get unapplied(): readonly PendingOperations[] {
    return this.#checkpoint ? [this.#checkpoint.operations, this.#pending] : [this.#pending];
  }

  get commits(): number {
    return this.#commits;
  }

  /** Whether the file accepts writes. `where` is its directory. */
  conditionAt(where: string): StorageCondition {
    const failure = this.#failure as Error | undefined;
    const isFull = failure ? isSynodError(this.#failure, 'STORAGE_FULL') : this.#space.isShort;
    if (isFull) return { state: 'full', where, room: this.#space.left };
    return failure ? { state: 'failed', where, reason: describeError(failure.cause ?? failure) } : { state: 'ready' };
  }

  /** The error that has made the file unwritable, if any. */
  get failure(): unknown {
    return this.#failure;
  }

  /** Applies the recovered log, and stores `incarnation`. Call before the first commit. */
  async begin(incarnation: number): Promise<void> {
    this.#incarnation = incarnation;
    await this.settle();
    await this.#reserveSpace([]);
    await this.#commitToFile([]);
  }

  /**
   * Commits operations as one. Resolves when they are durable. Only one commit may be in progress.
   * @throws SynodError `STORAGE_FULL` or `STORAGE_FAILED`
   */
  async commit(operations: readonly RecordOperation[]): Promise<void> {
    this.#assertWorks();
    if (operations.length > 0 && (await this.#commitToLog(operations))) return;
    await this.settle();
    await this.#reserveSpace(operations);
    if (operations.length > 0) await this.#commitToFile(operations);
  }

  /** Brings the data file up to date with all commits so far. */
  async settle(): Promise<void> {
    // A checkpoint in progress does not include the latest commits.
    await this.#checkpoint?.done;
    this.#assertWorks();
    if (!this.#checkpoint && !this.#pending.isEmpty) this.#startCheckpoint();
    await this.#checkpoint?.done;
    this.#assertWorks();
  }

  /** Whether the data file has all commits, so that `settle` has nothing to do. */
  get isSettled(): boolean {
    return !this.#checkpoint && this.#pending.isEmpty;
  }

  /** Backs up the files. A backup occupies a thread of the pool that commits need, so only one runs at a time. */
  async backUp(to: string): Promise<void> {
    const source = { directory: dirname(this.path), database: this.database, signal: this.#cancelBackup.signal };
    if (this.#backup) throw backupRefused(`Another backup of ${source.directory} is in progress; wait for it.`);
    source.signal.throwIfAborted();
    this.#backup = backUpDirectory(source, to);
    await this.#backup.finally(() => {
      this.#backup = undefined;
    });
  }

  /** Overwrites no page that is in use now or later, until the returned function is called or the file is closed. */
  keepPages(): () => void {
    this.#cancelBackup.signal.throwIfAborted();
    const transaction = this.database.useReadTransaction();
    // Callers may get the same transaction, which counts its users.
    const reader = { done: () => void (this.#readers.delete(reader) && transaction.done()) };
    this.#readers.add(reader);
    return reader.done;
  }

  /** Applies and removes the log, unless the disk fails, and closes the files. Idempotent. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const { log } = this.#file;
    this.#cancelBackup.abort(new SynodError('BACKUP_FAILED', `${this.path} was closed, so no backup was made.`));
    const isWhole = await this.settle()
      .then(() => this.#transact([this.#identity(null)]))
      .then(
        () => true,
        () => false,
      );
    await this.#backup?.catch(() => {});
    for (const reader of this.#readers) reader.done();
    await closeDataFile(this.#file);
    if (isWhole) rmSync(log.path, { force: true });
  }

  /** Returns false if the log lacks space for the commit, or the data file for all pending operations. */
  async #commitToLog(operations: readonly RecordOperation[]): Promise<boolean> {
    const { log, witness } = this.#file;
    const bytes = frameBytes(operations);
    if (!log.takes(bytes)) return false;
    const waiting = this.#pending.bytes + (this.#checkpoint?.operations.bytes ?? 0);
    if (!(await this.#space.reserveForLog(waiting + maxBatchBytes(operations).bytes))) return false;
    while (!log.fits(bytes)) {
      this.#assertWorks();
      if (this.#checkpoint) await this.#checkpoint.done;
      else this.#startCheckpoint();
    }
    try {
      this.#synced = log.append(this.#number + 1, operations, bytes);
    } catch (error) {
      if (isDiskFullError(error)) return false;
      throw this.#fail(storageFailedError(log.path, error));
    }
    // Any checkpoint that starts from now on includes this commit, after waiting for its sync.
    const number = ++this.#number;
    this.#pending.add(operations);
    try {
      await this.#synced;
      witness.note(number);
    } catch (error) {
      throw this.#fail(storageFailedError(log.path, error));
    }
    this.#commits++;
    return true;
  }

  /** Commits directly to the data file. No operations may be pending. */
  async #commitToFile(operations: readonly RecordOperation[]): Promise<void> {
    this.#number++;
    try {
      await this.#transact([...operations, this.#identity()]);
      this.#applied = this.#number;
      this.#file.witness.note(this.#number);
    } catch (error) {
      throw await this.#failOfFile(error);
    }
    this.#commits++;
  }

  /** After a failure only the log is complete, so no checkpoint may run and no part of the log may be discarded. */
  #assertWorks(): void {
    if (this.#failure) throw this.#failure;
  }

  /**
   * Starts a checkpoint: applies the pending operations to the data file, while the log continues in its other half.
   */
  #startCheckpoint(): void {
    const operations = this.#pending;
    const number = this.#number;
    const identity = this.#identity();
    // Each batch says how much of the log it needs, so that a copy of the files can be checked.
    const partial = this.#identity(this.#file.log.id, this.#applied);
    this.#pending = new PendingOperations();
    this.#file.log.turn();
    const move = async () => {
      await this.#synced;
      for (const batch of operations.batches(BATCH)) await this.#transact([partial, ...batch]);
      // The old half of the log may be reused only after this commit.
      await this.#transact([identity]);
      this.#applied = number;
    };
    const done = move()
      .catch((error: unknown) => this.#failOfFile(error))
      .then(() => {
        this.#checkpoint = undefined;
        this.#space.changed();
      });
    this.#checkpoint = { operations, done };
  }

  /**
   * Builds the identity record, which names the data file's last complete commit and the log that has the later ones.
   */
  #identity(log: string | null = this.#file.log.id, number = this.#number): RecordOperation {
    const { cluster } = this;
    const { node } = this.#file.identity;
    const format = STORAGE_FORMAT_VERSION;
    const incarnation = this.#incarnation;
    const touched = this.#number;
    const identity: StorageIdentity = { format, cluster, node, incarnation, number, touched, log };
    return { key: IDENTITY_KEY, record: encodeRecord(identity) };
  }

  async #transact(operations: readonly RecordOperation[]): Promise<void> {
    const { database } = this.#file;
    for (const { key, record } of operations) {
      if (record) this.unchecked.checkAt(key);
      else this.unchecked.checkAround(key);
    }
    await database.batch(() => {
      for (const { key, record } of operations)
        void (record ? database.put(key, addChecksum(key, record)) : database.remove(key));
    });
    // Outside Linux, LMDB's synchronous writes may still be in the drive's cache: the meta page on macOS, and all pages
    // on Windows.
    if (process.platform === 'linux') return;
    await this.#file.reserve.sync().catch((error: unknown) => {
      // The transaction is visible already, so this is not `STORAGE_FULL`, even on a full disk.
      throw this.#fail(storageFailedError(this.path, error));
    });
  }

  /** Reserves space in the data file for a commit. `STORAGE_FULL` leaves the file usable. */
  async #reserveSpace(operations: readonly RecordOperation[]): Promise<void> {
    try {
      await this.#space.make(operations);
    } catch (error) {
      throw isSynodError(error, 'STORAGE_FULL') ? error : this.#fail(error);
    }
  }

  async #failOfFile(error: unknown): Promise<unknown> {
    const cause = await commitError(error);
    const isOutOfSpace = isDiskFullError(cause) || (await this.#space.isExhausted());
    return this.#fail(isOutOfSpace ? storageFullError(this.path, cause) : storageFailedError(this.path, cause));
  }

  /** Makes the file unwritable. Returns the first recorded failure. */
  #fail(reason: unknown): unknown {
    if (this.#failure) return this.#failure;
    this.#failure = reason;
    this.#onFailed();
    return reason;
  }
}

/** Returns the cause of lmdb-js's "Commit failed" error, which it provides as a rejected promise. */
async function commitError(error: unknown): Promise<unknown> {
  const { commitError: reason } = error as { commitError?: Promise<never> };
  if (!reason) return error;
  const soon = new Promise((resolve) => setImmediate(() => resolve(error)));
  return Promise.race([reason.catch((cause: unknown) => cause), soon]);
}
