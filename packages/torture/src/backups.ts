import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { restoreCluster } from '@synod/cluster/backup/restore';
import { kvKind, type LaunchedKvCluster } from '@synod/cluster/launcher/cluster';
import { Launcher } from '@synod/cluster/launcher/launcher';
import { writeChunks } from '@synod/files/internal';
import { readKvBackup } from '@synod/kv';
import type { Output } from '@synod/terminal/output';
import { longTimeoutClient, newClient, OperationRecorder } from './clients.ts';
import type { RecordedOperation } from './history.ts';

/** Retry delay of a backup, and its timeout after all faults have ended, in milliseconds. */
const RETRY_MS = 200;
const TIMEOUT_MS = 60_000;

/** Name and size of the cluster that is restored from a backup. */
const CLUSTER = 'restored';
const NODES = 3;

/** The HTTP API of each node. */
type Apis = () => Readonly<Record<string, string>>;

/** A backup that was taken during a run. */
interface Taken {
  readonly file: string;
  readonly begunAt: number;
  readonly endedAt: number;
}

/** Takes backups of a cluster, and restores the latest into a new cluster. */
export class RestoreCheck {
  readonly #directory: string;
  readonly #recorder: OperationRecorder;
  readonly #output: Output;
  readonly #shards: number;
  /** All complete backups, oldest first. */
  readonly taken: Taken[] = [];
  #count = 0;

  constructor(directory: string, recorder: OperationRecorder, output: Output, shards = 1) {
    this.#shards = shards;
    this.#output = output;
    this.#directory = directory;
    this.#recorder = recorder;
  }

  /** Retries until a node returns a complete backup, or the signal is aborted. */
  async take(apis: Apis, signal: AbortSignal): Promise<void> {
    const file = join(this.#directory, `backup-${++this.#count}.jsonl`);
    while (!signal.aborted) {
      const begunAt = this.#recorder.now;
      try {
        await writeChunks(file, newClient(Object.values(apis())).backup(), { isPrivate: true, signal });
        this.taken.push({ file, begunAt, endedAt: this.#recorder.now });
        return;
      } catch {
        await setTimeout(RETRY_MS);
      }
    }
  }

  /**
   * Restores the latest backup into a new cluster, and reads all its keys. The reads are added to the history with
   * the backup's time span, and checked with it. Returns any problem that this check would miss.
   */
  async check(keys: readonly string[], apis: Apis): Promise<string | undefined> {
    // Faults may have prevented every backup so far.
    if (this.taken.length === 0) await this.take(apis, AbortSignal.timeout(TIMEOUT_MS));
    const latest = this.taken.at(-1);
    if (!latest) return 'After all faults had ended, no node gave a backup';
    const { file, begunAt, endedAt } = latest;
    const directory = join(this.#directory, 'restored');
    await restoreCluster(
      file,
      { directory, cluster: CLUSTER, nodes: NODES, shards: this.#shards },
      this.#output,
      new AbortController().signal,
    );
    const found = await readRestored(directory, keys);
    const failed = found.find(({ outcome }) => outcome !== 'returned');
    if (failed)
      return `A new cluster that was founded with a backup does not show ${failed.input.key}: ${failed.error}`;
    const reads = found.map((read) => ({ ...read, invokedAt: begunAt, returnedAt: endedAt }));
    const { revision } = await readKvBackup(createReadStream(file));
    // The revisions of several shards cannot be compared.
    const missing = this.#shards > 1 ? undefined : writeMissingInBackup(revision, reads, this.#recorder.operations);
    this.#recorder.operations.push(...reads);
    return missing;
  }
}

/** Starts the new cluster, and reads the keys. */
async function readRestored(directory: string, keys: readonly string[]): Promise<readonly RecordedOperation[]> {
  const launcher = new Launcher<LaunchedKvCluster>({
    ...{ kind: kvKind, cluster: CLUSTER, directory, nodes: NODES },
    ...{ host: '127.0.0.1', port: 0, inspector: false, tell: () => {}, ended: () => {} },
  });
  try {
    const cluster = await launcher.start();
    const kv = longTimeoutClient(Object.values(cluster.apis));
    const reads = new OperationRecorder();
    for (const [at, key] of keys.entries()) await reads.record('backup', at + 1, kv, { type: 'get', key });
    return reads.operations;
  } finally {
    await launcher.stop();
  }
}

/** Describes the first write at or below the backup's revision that the backup lacks, if any. */
export function writeMissingInBackup(
  revision: number,
  reads: readonly RecordedOperation[],
  operations: readonly RecordedOperation[],
): string | undefined {
  const found = new Map(reads.map(({ input, output }) => [input.key, output]));
  for (const { input, output } of operations) {
    if (output?.type !== 'written' && output?.type !== 'deleted') continue;
    const entry = found.get(input.key);
    if (entry?.type === 'value' && entry.revision < output.revision && output.revision <= revision)
      return `The backup at revision ${revision} has revision ${entry.revision} of ${input.key}, but not the later revision ${output.revision}`;
  }
  return undefined;
}
