import { getEventListeners, once } from 'node:events';
import { describe, expect, it } from 'vitest';
import type { Leadership } from '../../src/coordination/elections.ts';
import { LEASE_MS, LeaseTestCluster } from './world.ts';

/** A job that ends when it is told to. */
function job<T = string>() {
  const runs: { token: number; signal: AbortSignal; end: (value: T) => void; fail: (error: Error) => void }[] = [];
  const run = (leadership: { token: number; signal: AbortSignal }) =>
    new Promise<T>((end, fail) => void runs.push({ ...leadership, end, fail }));
  return { run, runs };
}

describe('an election', () => {
  it('shares one listener among all calls that wait for the same signal, so Node warns of no leak', async () => {
    const world = new LeaseTestCluster();
    const a = world.node('a').coordinator;
    const b = world.node('b').coordinator;
    const names = Array.from({ length: 24 }, (_, index) => `job-${index}`);
    for (const name of names) void a.elect(name, job().run);
    await world.clock.advance(100);
    const stop = new AbortController();
    const calls = names.map((name) => b.elect(name, job().run, { signal: stop.signal }).catch((reason) => reason));
    await world.clock.advance(100);
    expect(getEventListeners(stop.signal, 'abort')).toHaveLength(1);
    stop.abort('enough');
    await world.clock.advance(100);
    expect(await Promise.all(calls)).toEqual(names.map(() => 'enough'));
  });

  it('runs a job on one node, and answers the calls of the others when it is done', async () => {
    const world = new LeaseTestCluster();
    const { run, runs } = job();
    const calls = ['a', 'b', 'c'].map((name) => world.node(name).coordinator.elect('nightly', run));
    await world.clock.advance(5 * LEASE_MS);
    expect(runs).toHaveLength(1);
    runs[0]?.end('done');
    await world.clock.advance(100);
    expect(await Promise.all(calls)).toEqual(['done', undefined, undefined]);
    expect(runs).toHaveLength(1);
    expect(runs[0]?.signal.aborted).toBe(true);
  });

  it("skips the job for a node's first call soon after a run elsewhere, and runs it for later calls", async () => {
    const world = new LeaseTestCluster();
    const a = world.node('a').coordinator;
    const b = world.node('b').coordinator;
    expect(
      await soon(
        world,
        a.elect('nightly', () => 1),
      ),
    ).toBe(1);
    await world.clock.advance(5_000);
    expect(
      await soon(
        world,
        b.elect('nightly', () => 2),
      ),
    ).toBeUndefined();
    expect(
      await soon(
        world,
        b.elect('nightly', () => 3),
      ),
    ).toBe(3);
    await world.clock.advance(11_000);
    expect(
      await soon(
        world,
        a.elect('nightly', () => 4),
      ),
    ).toBe(4);
    expect(
      await soon(
        world,
        b.elect('nightly', () => 5, { once: false }),
      ),
    ).toBe(5);
  });

  it('runs the job elsewhere when its node is cut off, after its signal was aborted', async () => {
    const world = new LeaseTestCluster();
    let isCut = false;
    const a = world.node('a', { delay: () => (isCut ? undefined : 1) }).coordinator;
    const b = world.node('b').coordinator;
    const { run, runs } = job();
    const first = a.elect('nightly', run);
    await world.clock.advance(100);
    const second = b.elect('nightly', run);
    await world.clock.advance(100);
    isCut = true;
    let abortedAt: number | undefined;
    runs[0]?.signal.addEventListener('abort', () => {
      abortedAt = world.clock.now();
      expect(runs).toHaveLength(1);
    });
    await world.clock.advance(2 * LEASE_MS);
    expect(abortedAt).toBeLessThan(LEASE_MS + 200);
    expect(runs).toHaveLength(2);
    expect(runs[1]?.token).toBeGreaterThan(runs[0]?.token as number);
    runs[0]?.end('too late');
    runs[1]?.end('done');
    isCut = false;
    await world.clock.advance(3 * LEASE_MS);
    expect([await first, await second]).toEqual([undefined, 'done']);
  });

  it('gives the error of a job to its caller, and does not run it again on the other nodes', async () => {
    const world = new LeaseTestCluster();
    const a = world.node('a').coordinator;
    const b = world.node('b').coordinator;
    const { run, runs } = job();
    const calls = Promise.allSettled([a.elect('nightly', run), b.elect('nightly', run)]);
    await world.clock.advance(100);
    runs[0]?.fail(new Error('no paper'));
    await world.clock.advance(100);
    expect(await calls).toMatchObject([{ reason: { message: 'no paper' } }, { value: undefined }]);
    expect(runs).toHaveLength(1);
  });

  it.for([
    ['left', { reason: new Error('enough') }],
    [undefined, { status: 'fulfilled', value: undefined }],
  ] as const)("is aborted by its caller's signal, and returns %s", async ([result, outcome]) => {
    const world = new LeaseTestCluster();
    const a = world.node('a').coordinator;
    const b = world.node('b').coordinator;
    const { run, runs } = job();
    const controllers = [new AbortController(), new AbortController()];
    const calls = [a, b].map((node, at) =>
      node.elect('leader', run, { signal: controllers[at]?.signal as AbortSignal }),
    );
    const settled = Promise.allSettled(calls);
    await world.clock.advance(100);
    controllers[1]?.abort(new Error('enough'));
    await expect(calls[1]).rejects.toThrow('enough');
    controllers[0]?.abort(new Error('enough'));
    expect(runs[0]?.signal.aborted).toBe(true);
    runs[0]?.end(result as string);
    await world.clock.advance(10);
    expect(await settled).toMatchObject([outcome, { status: 'rejected' }]);
    expect(world.state.held.size).toBe(0);
  });

  it('passes to another node at once when its node stops', async () => {
    const world = new LeaseTestCluster();
    const a = world.node('a').coordinator;
    const b = world.node('b').coordinator;
    const { run, runs } = job();
    const calls = [a.elect('leader', run), b.elect('leader', run)];
    await world.clock.advance(100);
    const closed = a.close();
    expect(runs[0]?.signal.aborted).toBe(true);
    await world.clock.advance(50);
    // The name is kept until the job has ended.
    expect(runs).toHaveLength(1);
    runs[0]?.fail(runs[0].signal.reason as Error);
    await world.clock.advance(10);
    await closed;
    expect(await calls[0]).toBeUndefined();
    expect(runs).toHaveLength(2);
  });
});

describe('a job whose node stops', () => {
  type Job = (leadership: Leadership, work: Promise<void>) => unknown;
  it.each<[string, Job, number, unknown[]]>([
    [
      'moves if it took its signal, and returns a result',
      ({ signal: _ }, work) => work.then(() => 'a'),
      500,
      [undefined, 'b'],
    ],
    ['returns its result if it never took its signal', (_, work) => work.then(() => 'a'), 500, ['a', undefined]],
    ['is done if it never took its signal', (_, work) => work, 500, [undefined, undefined]],
    ['moves if it took its signal, and returns nothing', ({ signal: _ }, work) => work, 500, [undefined, 'b']],
    ['moves if it returns the abort event', ({ signal }) => once(signal, 'abort'), 500, [undefined, 'b']],
    ['returns no result that was not recorded', (_, work) => work.then(() => 'a'), 2_200, [undefined, 'b']],
  ])('%s', async (_, run, workMs, results) => {
    const world = new LeaseTestCluster();
    let isClosed = false;
    const a = world.node('a', { delay: () => (isClosed ? undefined : 1) }).coordinator;
    const work = new Promise<void>((resolve) => world.clock.setTimer(resolve, workMs));
    const calls = [a.elect('x', (given) => run(given, work)), world.node('b').coordinator.elect('x', () => 'b')];
    await world.clock.advance(100);
    void a.close().then(() => (isClosed = true));
    await world.clock.advance(5 * LEASE_MS);
    expect(await Promise.all(calls)).toEqual(results);
    if (workMs > 2_000) expect(world.logged.shift()).toMatch(/^a LEASE_ABANDONED.*"x"/);
    expect(world.logged).toEqual(results[1] ? [expect.stringMatching(/^a JOB_.*"x".* run it again/)] : []);
  });

  it('is not done if its caller has aborted it too', async () => {
    const world = new LeaseTestCluster();
    const { coordinator } = world.node('a');
    const { run, runs } = job();
    const caller = new AbortController();
    void coordinator.elect('x', run, { signal: caller.signal });
    await world.clock.advance(100);
    caller.abort();
    void coordinator.close();
    runs[0]?.end('half');
    await world.clock.advance(100);
    expect(world.logged).toEqual([expect.stringMatching(/JOB_ABORTED.*"x".* is not done/)]);
    expect(world.state.runs.size).toBe(0);
  });
});

describe('a job that outlasts its lease', () => {
  async function runOnThree(options: { once: boolean }, after: (signal: AbortSignal) => void) {
    const world = new LeaseTestCluster();
    const ran: string[] = [];
    const results: unknown[] = [];
    for (const name of ['a', 'b', 'c']) {
      const { coordinator, block } = world.node(name);
      const run = async ({ signal }: Leadership) => {
        ran.push(name);
        await block(1.2 * LEASE_MS);
        after(signal);
        return 'done';
      };
      void coordinator
        .elect('backup', run, options)
        .catch(({ code }) => code)
        .then((result) => results.push(result));
    }
    await world.clock.advance(30 * LEASE_MS);
    expect(world.logged.filter((line) => /LEASE_LOST: The job "backup".*blocked/.test(line))).toHaveLength(ran.length);
    return { ran, results: results.sort() };
  }

  it.each([true, false])('is not repeated by a node on which it has finished (once: %s)', async (once) => {
    const { ran, results } = await runOnThree({ once }, () => {});
    expect(ran).toEqual([...new Set(ran)]);
    expect(results).toEqual(once ? ['done', undefined, undefined] : ['done', 'done', 'done']);
  });

  it.each([true, false])('fails each call after three runs that were aborted (once: %s)', async (once) => {
    const { ran, results } = await runOnThree({ once }, (signal) => signal.throwIfAborted());
    expect(ran).toHaveLength(9);
    expect(results).toEqual(Array(3).fill('JOB_OUTLASTS_LEASE'));
  });

  it.each([true, false])('fails each call after two aborted runs with a result (once: %s)', async (once) => {
    const { ran, results } = await runOnThree({ once }, (signal) => signal.aborted);
    expect(ran).toHaveLength(6);
    expect(results).toEqual(Array(3).fill('JOB_OUTLASTS_LEASE'));
  });

  it.each([
    { once: false, minutes: 1, outcome: ['JOB_OUTLASTS_LEASE', 10] },
    { once: true, minutes: 1, outcome: ['JOB_OUTLASTS_LEASE', 10] },
    { once: false, minutes: 11, outcome: ['still leads', 12] },
    { once: true, minutes: 11, outcome: ['still leads', 12] },
  ])('blocked after $minutes minutes of each run (once: $once): $outcome', async ({ once, minutes, outcome }) => {
    const world = new LeaseTestCluster();
    const { coordinator, clock, block } = world.node('a', { leaseMs: 60_000 });
    let runs = 0;
    const run = async ({ signal }: Leadership) => {
      if (++runs === 12) return 'still leads';
      await new Promise<void>((resolve) => clock.setTimer(resolve, minutes * 60_000));
      await block(15 * 60_000);
      return signal.throwIfAborted();
    };
    const call = coordinator.elect('x', run, { once }).catch(({ code }) => code);
    await world.clock.advance(6 * 3_600_000);
    expect([await call, runs]).toEqual(outcome);
  });

  it.each([
    { fault: 'partition', options: { once: false } },
    { fault: 'pause', options: { once: false } },
    { fault: 'partition', options: {} },
    { fault: 'pause', options: {} },
  ])('leads again after each $fault, with $options', async ({ fault, options }) => {
    const world = new LeaseTestCluster();
    let cutUntil = 0;
    let runs = 0;
    const { coordinator, block } = world.node('a', { delay: () => (world.clock.now() < cutUntil ? undefined : 1) });
    const lead = ({ signal }: Leadership) => {
      runs++;
      return once(signal, 'abort');
    };
    void coordinator.elect('leader', lead, options);
    for (let round = 1; round <= 6; round++) {
      await world.clock.advance(6 * LEASE_MS);
      expect(runs).toBe(round);
      if (fault === 'pause') void block(2 * LEASE_MS);
      else cutUntil = world.clock.now() + 2 * LEASE_MS;
    }
  });
});

it.each([
  { lost: 'its release', passing: 0 },
  { lost: 'the answer to its release', passing: 1 },
])('a job returns its result, and is done, although $lost is lost', async ({ passing }) => {
  const world = new LeaseTestCluster();
  let left = Infinity;
  const { run, runs } = job();
  const call = world.node('a', { delay: () => (left-- > 0 ? 1 : undefined) }).coordinator.elect('x', run);
  await world.clock.advance(100);
  left = passing;
  runs[0]?.end('done');
  await world.clock.advance(2 * LEASE_MS);
  left = Infinity;
  await world.clock.advance(3 * LEASE_MS);
  expect(await call).toBe('done');
  expect([runs.length, world.state.runs.has('job/x')]).toEqual([1, true]);
});

async function soon<T>(world: LeaseTestCluster, promise: Promise<T>): Promise<T> {
  await world.clock.advance(20);
  return promise;
}

it.each([true, false])('a shutdown names a returned job only if its run is not recorded: %s', async (isLost) => {
  const cluster = new LeaseTestCluster();
  let isCut = false;
  const { coordinator } = cluster.node('a', { leaseMs: 10_000, delay: () => (isCut ? undefined : 1) });
  void coordinator.elect('report', () => new Promise((resolve) => cluster.clock.setTimer(() => resolve(1), 200)));
  await cluster.clock.advance(100);
  isCut = isLost;
  const logged = coordinator.close().then(() => [...cluster.logged]);
  await cluster.clock.advance(3_000);
  expect((await logged).some((line) => /LEASE_ABANDONED: .*job "report"/.test(line))).toBe(isLost);
});

it('a job that has waited for a majority gets a whole lease', async () => {
  const cluster = new LeaseTestCluster();
  const delays = [0.85 * LEASE_MS];
  const { coordinator } = cluster.node('a', { delay: () => delays.shift() ?? 40 });
  const { run, runs } = job();
  void coordinator.elect('report', run);
  await cluster.clock.advance(5 * LEASE_MS);
  expect([runs.map(({ signal }) => signal.aborted), cluster.logged]).toEqual([[false], []]);
});

it('a shutdown logs an election that a running job begins', async () => {
  const cluster = new LeaseTestCluster();
  const { coordinator } = cluster.node('a');
  const inner = job();
  void coordinator.elect('outer', ({ signal }) =>
    once(signal, 'abort').then(() => coordinator.elect('inner', inner.run)),
  );
  await cluster.clock.advance(100);
  void coordinator.close();
  await cluster.clock.advance(3_000);
  expect(inner.runs).toEqual([]);
  expect(cluster.logged).toContainEqual(expect.stringMatching(/JOB_SKIPPED: The job "inner"/));
});
