/** @module-tag slow */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { childPidsOf, isAlive } from '@synod/test-support/command/processes';
import { runCluster, WITHIN } from '@synod/test-support/command/synod';
import { KeyWriter, patientClient } from '@synod/test-support/command/writer';
import { describe, expect, it, vi } from 'vitest';
import { ForgetfulDisk, forgetfulDiskLacks } from './support/forgetful-disk.ts';

const CUTS = 3;
const WRITERS = 8;
/** Writes that are acknowledged before each cut. */
const WRITES = 200;

type Cluster = Awaited<ReturnType<typeof runCluster>>;

/** Ends all processes of a cluster at once. */
async function killAll({ launcher }: Cluster): Promise<void> {
  const pids = [...(await childPidsOf(launcher.child.pid as number)), launcher.child.pid as number];
  for (const pid of pids) if (isAlive(pid)) process.kill(pid, 'SIGKILL');
  await launcher.ended;
  await vi.waitUntil(() => !pids.some(isAlive), WITHIN);
}

/** Reads the whole store, including every write acknowledged so far. */
async function entriesOf(endpoints: readonly string[]): Promise<Map<string, string>> {
  const lines = (await text(patientClient(endpoints).backup())).trimEnd().split('\n');
  const entries = lines.slice(1, -1).map((line) => JSON.parse(line));
  return new Map(entries.map(({ key, value }) => [key, value]));
}

/** The entries of one map that the other one does not have. */
const missing = (entries: ReadonlyMap<string, string>, from: ReadonlyMap<string, string>) =>
  [...entries].filter(([key, value]) => from.get(key) !== value);

const lack = forgetfulDiskLacks();

describe(`a simultaneous power cut on all nodes${lack ? ` (skipped: ${lack})` : ''}`, () => {
  it.skipIf(lack)(
    'loses no acknowledged write, and leaves no value that was never written',
    {
      tags: 'exhaustive',
    },
    async () => {
      const disk = await ForgetfulDisk.create();
      const acknowledged = new Map<string, string>();
      const begun = new Map<string, string>();
      for (let cut = 0; ; cut++) {
        const cluster = await runCluster(disk.path, '--nodes', '3', '--no-inspector');
        const endpoints = (await cluster.nodes()).flatMap(({ api }) => api ?? []);
        const entries = await entriesOf(endpoints);
        expect(missing(acknowledged, entries)).toEqual([]);
        expect(missing(entries, begun)).toEqual([]);
        if (cut === CUTS) return;

        const writers = Array.from({ length: WRITERS }, (_, at) => new KeyWriter(endpoints, `cut${cut}-${at}`, 1_000));
        for (const writer of writers) writer.start();
        const written = () => writers.reduce((sum, writer) => sum + writer.acknowledged.size, 0);
        await vi.waitUntil(() => written() >= WRITES, WITHIN);
        const unsynced = join(disk.path, `unsynced-${cut}`);
        await writeFile(unsynced, 'x'.repeat(10_000));
        await disk.cutPower();
        await killAll(cluster);
        await Promise.all(writers.map((writer) => writer.stop()));
        await disk.restorePower();
        // Confirms that the disk loses unsynced writes.
        expect(await readFile(unsynced, 'utf8').catch(() => '')).not.toContain('x');
        for (const writer of writers) {
          for (const entry of writer.acknowledged) acknowledged.set(...entry);
          for (const entry of writer.begun) begun.set(...entry);
        }
      }
    },
  );
});
