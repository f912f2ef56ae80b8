import { describe, expect, it } from 'vitest';
import { LEASE_MS, LeaseTestCluster } from './world.ts';

describe('a node that stops', () => {
  async function stopHolder() {
    const world = new LeaseTestCluster();
    const a = world.node('a').coordinator;
    const b = world.node('b').coordinator;
    const events: string[] = [];
    const lock = a.lock('x');
    void b.lock('x').then(() => events.push('b holds'));
    await world.clock.advance(100);
    void a.close().then(() => events.push(...world.logged, 'closed'));
    return { world, events, lock: await lock };
  }

  it('aborts the signal of a lock, and keeps the lock until its release', async () => {
    const { world, events, lock } = await stopHolder();
    expect(lock.signal.reason).toMatchObject({ code: 'SYSTEM_STOPPED' });
    await world.clock.advance(1_500);
    expect(events).toEqual([]);
    void lock.release();
    await world.clock.advance(10);
    expect(events.sort()).toEqual(['b holds', 'closed']);
  });

  it('names a lock that is not released in time, and lets its lease expire', async () => {
    const { world, events } = await stopHolder();
    await world.clock.advance(2_100);
    expect(events).toEqual([expect.stringMatching(/LEASE_ABANDONED.*lock "x"/), 'closed']);
    await world.clock.advance(2 * LEASE_MS);
    expect(events.at(-1)).toBe('b holds');
    expect(world.logged).toHaveLength(1);
  });

  it.each([0, 2 * LEASE_MS])('names each job that still runs, after a pause of %i ms', async (pauseMs) => {
    const world = new LeaseTestCluster();
    const { coordinator, block } = world.node('a');
    for (const name of ['x', 'y']) void coordinator.elect(name, () => new Promise(() => {}));
    await world.clock.advance(100);
    void block(pauseMs);
    await world.clock.advance(3 * LEASE_MS);
    const logged = coordinator.close().then(() => world.logged.join());
    await world.clock.advance(2_100);
    expect(await logged).toMatch(/LEASE_ABANDONED.*job "x".*job "y"/);
  });

  it('passes on a job that throws an error of its own, and gives that error to the caller', async () => {
    const world = new LeaseTestCluster();
    const a = world.node('a').coordinator;
    const fail = () => new Promise((_, reject) => world.clock.setTimer(() => reject('pool closed'), 500));
    const calls = Promise.allSettled([a.elect('x', fail), world.node('b').coordinator.elect('x', () => 'b')]);
    await world.clock.advance(100);
    void a.close();
    await world.clock.advance(LEASE_MS);
    expect(await calls).toMatchObject([{ reason: 'pool closed' }, { value: 'b' }]);
  });
});
