/** @module-tag exhaustive */
/** @module-tag upgrade */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { describe, expect, it } from 'vitest';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';

const HOUR = 3_600_000;
const DAY = 86_400_000;

describe.each(releasesFrom('0.6.0').slice(0, 1))('a schedule with catchUp', (release) => {
  it('repeats no run of a host of 0.6.0 that has taken over meanwhile', needsBuildOf('0.6.0'), async () => {
    const { createVirtualClock, createMemoryStorage } = NEW_BUILD.runtime;
    const clock = createVirtualClock(Date.UTC(2027, 2, 1));
    const storage = createMemoryStorage();
    const days: number[] = [];
    async function run({ runtime, xstate, cron, entities }: Build, options: { catchUp?: true }, ms: number) {
      const entry = () => days.push(new Date().getUTCDate());
      const machine = xstate.createMachine(
        {
          initial: 'waiting',
          states: { waiting: { after: { nightly: 'running' } }, running: { entry, after: { [HOUR]: 'waiting' } } },
        },
        { delays: { nightly: cron('0 3 * * *', { timeZone: 'UTC', ...options }) } },
      );
      const system = await runtime.createSystem({ node: 'a', clock, storage });
      await (await entities({ system, name: 'job', machine, shards: 1, leaseMs: HOUR })).get('1').getOrCreate();
      await clock.advance(ms);
      await system.shutdown();
    }
    // Each host stops during a run.
    await run(NEW_BUILD, { catchUp: true }, 3.5 * HOUR);
    await run(await loadOldBuild(release), {}, 2 * DAY);
    await run(NEW_BUILD, { catchUp: true }, 2 * DAY);
    expect(days).toEqual([1, 2, 3, 4, 5]);
  });
});
