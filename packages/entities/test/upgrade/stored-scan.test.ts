/** @module-tag exhaustive */
/** @module-tag upgrade */

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { releasesFrom } from '@synod/test-support/old-build';
import { releasedData } from '@synod/test-support/released-data';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { CLUSTER, listedIds } from './deployment.ts';

const HOUR_MS = 3_600_000;
const START = Date.UTC(2027, 0, 1);

/** In version 2, a paused plan gains a timer. So the scan reports a paused plan, and clears an active one. */
const planOf = ({ xstate }: Build, version: number): AnyStateMachine =>
  xstate.createMachine({
    initial: 'active',
    on: { PAUSE: '.paused' },
    states: {
      active: { after: { [1_000 * HOUR_MS]: {} } },
      paused: version === 1 ? {} : { after: { [24 * HOUR_MS]: 'active' } },
    },
  });

/** Starts a host on the local store. Its clock is virtual, because the scan begins only after half a minute. */
async function startHost(build: Build, directory: string, { version, hour }: { version: number; hour: number }) {
  const clock = build.runtime.createVirtualClock(START + hour * HOUR_MS);
  const storage = build.runtime.createLmdbStorage({ directory, cluster: CLUSTER });
  const system = await build.runtime.createSystem({ node: 'a', clock, storage, log: false });
  const kill = () => system.kill().then(() => storage.close());
  onTestFinished(kill);

  /** Advances the clock in small steps, between which the disk can answer. */
  async function pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 100) await clock.advance(100).then(() => setTimeout(1));
  }
  async function settle<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    while (!isSettled) await pass(100);
    return promise;
  }

  const options = { version, migrate: version === 1 ? {} : { 1: {} }, shards: 2, leaseMs: 120_000, timeoutMs: 600_000 };
  const plans = await settle(build.entities({ system, name: 'plan', machine: planOf(build, version), ...options }));
  const stop = () => settle(system.shutdown()).then(kill);
  return { plans, pass, settle, stop };
}

async function writeScan(old: Build, directory: string): Promise<void> {
  const first = await startHost(old, directory, { version: 1, hour: 0 });
  for (const id of ['active', 'paused']) await first.settle(first.plans.get(id).create());
  await first.settle(first.plans.get('paused').send({ type: 'PAUSE' }));
  await first.stop();
  const second = await startHost(old, directory, { version: 2, hour: 1 });
  await second.pass(60_000);
  await second.stop();
}

describe.each(releasesFrom('0.7.0'))('the record of a scan that $version stored', (release) => {
  it('is no entity, and hides none that has gained a timer', async () => {
    const archive = new URL(`released/${release.version}/scan-local.tar.br`, import.meta.url);
    const { directory } = await releasedData(archive, async (empty) => writeScan(await loadOldBuild(release), empty));
    const files = await Promise.all((await readdir(directory)).map((file) => readFile(join(directory, file))));
    expect(Buffer.concat(files).includes('reported'), 'the fixture has the record').toBe(true);

    const { plans, pass, settle } = await startHost(NEW_BUILD, directory, { version: 2, hour: 2 });
    const dueAt = async () => (await settle(plans.get('paused').getSnapshot()))?.waiting.timers[0]?.dueAt;
    await pass(60_000);
    // The timer counts from the scan, and not from this first read.
    expect(await dueAt()).toBeLessThan(START + 26 * HOUR_MS + 55_000);
    expect(await settle(listedIds(plans.list()))).toEqual(['active', 'paused']);
    expect(await settle(plans.migrateAll())).toMatchObject({ migrated: 2 });
    expect((await settle(plans.get('paused').getSnapshot()))?.waiting.timers).toHaveLength(1);
  });
});
