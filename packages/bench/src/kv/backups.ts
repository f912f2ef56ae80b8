import { setTimeout } from 'node:timers/promises';
import { createKvClient, type KvClient } from '@synod/kv/client';
import type { KvBenchOptions } from './plan.ts';
import { SynodCluster } from './synod.ts';
import { memoryMb } from './usage.ts';

const VALUE_BYTES = 10_000;
/** The number of keys written per batch while the store is filled. */
const BATCH = 100;
const SAMPLE_MS = 20;
/** How long the store is observed before the backup, in milliseconds. */
const BASELINE_MS = 10_000;

interface StoreLoad {
  /** The largest resident memory of the node that sends the backup. */
  readonly peakMb: number;
  readonly longestPutMs: number;
}

export interface BackupMeasurement {
  readonly shards: number;
  readonly megabytes: number;
  readonly firstByteMs: number;
  readonly totalMs: number;
  readonly before: StoreLoad;
  readonly during: StoreLoad;
}

/** Fills three nodes, with one shard and then with eight, and reads a backup while a client writes. */
export async function measureBackups(
  { site, progress }: KvBenchOptions,
  megabytes: number,
): Promise<BackupMeasurement[]> {
  const results: BackupMeasurement[] = [];
  for (const shards of [1, 8]) {
    const cluster = new SynodCluster(site, shards);
    await cluster.start();
    const writer = createKvClient({ endpoints: cluster.endpoints, timeoutMs: 120_000 });
    const value = 'x'.repeat(VALUE_BYTES);
    for (let mb = 0; mb < megabytes; mb += (BATCH * VALUE_BYTES) / 1e6) {
      if (mb % 200 === 0) progress(`backup, ${shards} shards: ${mb} MB written`);
      await Promise.all(Array.from({ length: BATCH }, (_, at) => writer.put(`${mb}/${at}`, value)));
    }
    const pids = (await cluster.servers()).slice(0, 1).map(({ pid }) => pid);
    const before = await observe(writer, pids, setTimeout(Math.min(BASELINE_MS, 50 * megabytes)));
    const backup = readBackup(createKvClient({ endpoints: cluster.endpoints.slice(0, 1) }));
    const during = await observe(writer, pids, backup);
    results.push({ shards, ...(await backup), before, during });
    await cluster.kill();
  }
  return results;
}

async function readBackup(client: KvClient) {
  const begun = performance.now();
  let bytes = 0;
  let firstByteMs = 0;
  for await (const chunk of client.backup()) {
    firstByteMs ||= performance.now() - begun;
    bytes += chunk.length;
  }
  return { megabytes: bytes / 1e6, firstByteMs, totalMs: performance.now() - begun };
}

/** Writes and samples the memory until `work` is done. */
async function observe(writer: KvClient, pids: readonly number[], work: Promise<unknown>): Promise<StoreLoad> {
  const done = work.then(() => true);
  const highest = async (sample: (count: number) => Promise<number>) => {
    let count = 0;
    let most = 0;
    do most = Math.max(most, await sample(count++));
    while (!(await Promise.race([done, setTimeout(SAMPLE_MS)])));
    return most;
  };
  const timePut = async (count: number) => {
    const begun = performance.now();
    await writer.put(`probe/${count}`, 'x');
    return performance.now() - begun;
  };
  const [peakMb, longestPutMs] = await Promise.all([highest(() => memoryMb(pids)), highest(timePut)]);
  return { peakMb, longestPutMs };
}
