/** @module-tag slow */

import { deadline, dueAt } from '@synod/protocol';
import { cron } from '@synod/protocol/cron';
import { createMemoryStorage, createSystem, createVirtualClock, type LogEntry, type System } from '@synod/runtime';
import { checkUpgrade } from '@synod/testgen';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createMachine, type EventObject, fromPromise, raise } from 'xstate';
import { entities } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';

const HOUR = 3_600_000;
const DAY = 86_400_000;
const START = Date.UTC(2027, 2, 1);

/** Each deployment is a new system on the same storage. */
function startApp() {
  const clock = createVirtualClock(START);
  const storage = createMemoryStorage();
  const logs = [] as LogEntry[];
  let system: System | undefined;
  const stop = async () => system?.shutdown();
  onTestFinished(stop);
  async function restart(downMs = 0) {
    await stop();
    await clock.advance(downMs);
    system = await createSystem({ node: 'a', clock, storage, log: (entry) => logs.push(entry) });
    return system;
  }
  return {
    clock,
    restart,
    codes: () => [...new Set(logs.map(({ code }) => code))],
    deploy: async (machine: AnyStateMachine, downMs = 0, options = {}) =>
      entities({ system: await restart(downMs), name: 'job', machine, shards: 1, leaseMs: HOUR, ...options }),
  };
}

type Args = { context: { runs: number[] }; event: EventObject };
const record = assign({ runs: ({ context, event }: Args) => [...context.runs, ((dueAt(event) ?? 0) - START) / HOUR] });
const chart = (config: object, implementations = {}): AnyStateMachine =>
  createMachine({ id: 'job', context: { runs: [] }, ...config }, implementations);
const nightly = (catchUp: boolean, hour = 3) => cron(`0 ${hour} * * *`, { timeZone: 'UTC', catchUp });

const jobOf = (catchUp: boolean, { runMs = 1_000, name = 'nightly', after = {}, delays = {} } = {}) =>
  chart(
    {
      initial: 'waiting',
      states: {
        waiting: {
          after: { ...after, [name]: 'running' },
          on: { PAUSE: 'paused', TOUCH: { target: 'waiting', reenter: true } },
        },
        running: { entry: record, after: { run: 'waiting' } },
        reminding: { after: { 1000: 'waiting' } },
        paused: { on: { RESUME: 'waiting' } },
      },
    },
    { delays: { [name]: nightly(catchUp), run: ({ context }: Args) => (context.runs[1] ? 1_000 : runMs), ...delays } },
  );

/** The due times of the runs so far, in hours since the start. */
const runsOf = async (jobs: Awaited<ReturnType<ReturnType<typeof startApp>['deploy']>>) =>
  (await jobs.get('1').getSnapshot())?.context.runs;

describe('dueAt', () => {
  const machine = chart(
    {
      entry: raise({ type: 'LATER' }, { delay: 4 * HOUR }),
      after: Object.fromEntries([HOUR, 'end', 'past', 'nightly'].map((key) => [key, { actions: record }])),
      on: { LATER: { actions: record } },
    },
    { delays: { end: deadline(() => START + 2 * HOUR), past: deadline(() => START - HOUR), nightly: nightly(false) } },
  );

  it('gives the time of each kind of timer after downtime', async () => {
    const app = startApp();
    await (await app.deploy(machine)).get('1').create();
    const jobs = await app.deploy(machine, 3 * DAY);
    await app.clock.advance(HOUR);
    expect(await runsOf(jobs)).toEqual([-1, 1, 2, 3, 4]);
  });

  it('works in a spawned actor that runs as a pure function', async () => {
    const app = startApp();
    const actor = await (await app.restart()).spawn('job', chart({ after: { [HOUR]: { actions: record } } }));
    await app.clock.advance(DAY);
    expect(actor.getSnapshot().context.runs).toEqual([1]);
  });
});

describe.each([true, false])('a schedule with catchUp: %s', (catchUp) => {
  const expected = (all: number[], some: number[]) => (catchUp ? [all, []] : [some, ['SCHEDULE_SKIPPED']]);

  it('after downtime, also if that comes again while it catches up', async () => {
    const app = startApp();
    const job = jobOf(catchUp, { runMs: HOUR });
    await (await app.deploy(job)).get('1').create();
    await app.deploy(job, 3 * DAY);
    await app.clock.advance(HOUR / 2);
    const jobs = await app.deploy(job);
    await app.clock.advance(DAY);
    expect([await runsOf(jobs), app.codes()]).toEqual(expected([3, 27, 51, 75], [3, 75]));
  });

  it('after a long run', async () => {
    const app = startApp();
    const jobs = await app.deploy(jobOf(catchUp, { runMs: 30 * HOUR }));
    await jobs.get('1').create();
    await app.clock.advance(catchUp ? 80 * HOUR : 60 * HOUR);
    expect([await runsOf(jobs), app.codes()]).toEqual(expected([3, 27, 51, 75], [3, 51]));
  });

  it.each([
    ['left', 'reminding'],
    ['reentered', { target: 'waiting', reenter: true }],
  ])('after another timer has %s its state before its first time', async (_, remind) => {
    const delays = { remind: () => (Date.now() === START ? HOUR : 100 * DAY) };
    const app = startApp();
    const job = jobOf(catchUp, { after: { remind }, delays });
    await (await app.deploy(job)).get('1').create();
    const jobs = await app.deploy(job, 5 * HOUR);
    await app.clock.advance(DAY);
    expect([await runsOf(jobs), app.codes()]).toEqual(expected([3, 27], [27]));
  });

  it('after a pause, in which a migration has renamed it', async () => {
    const app = startApp();
    const job = (await app.deploy(jobOf(catchUp))).get('1');
    await job.create();
    await job.send({ type: 'PAUSE' });
    const migration = { version: 2, migrate: { 1: { delays: { nightly: 'daily' } } } };
    const jobs = await app.deploy(jobOf(catchUp, { name: 'daily' }), 2 * DAY, migration);
    await jobs.get('1').send({ type: 'RESUME' });
    await app.clock.advance(DAY);
    expect([await runsOf(jobs), app.codes()]).toEqual(expected([3, 27, 51], [51]));
  });

  it('in a child of a persisted actor', async () => {
    const app = startApp();
    const parent = chart({ invoke: { id: 'job', src: 'job' } }, { actors: { job: jobOf(catchUp) } });
    await (await app.restart()).spawn('parent', parent, { persist: true });
    await app.clock.advance(3 * HOUR + 500);
    const actor = await (await app.restart(2 * DAY + HOUR)).spawn('parent', parent, { persist: true });
    await app.clock.advance(HOUR);
    const { runs } = actor.getSnapshot().children.job.getSnapshot().context;
    expect([runs, app.codes()]).toEqual(expected([3, 27, 51], [3]));
  });

  it('has missed nothing if it starts again with another hour while it waits', async () => {
    const app = startApp();
    let hour = 3;
    const delays = { nightly: cron(() => `0 ${hour} * * *`, { timeZone: 'UTC', catchUp }) };
    const jobs = await app.deploy(jobOf(catchUp, { delays }), 0, { idleMs: DAY });
    await jobs.get('1').create();
    await app.clock.advance(12 * HOUR);
    hour = 4;
    await jobs.get('1').send({ type: 'TOUCH' });
    await app.clock.advance(DAY);
    expect([await runsOf(jobs), app.codes()]).toEqual([[3, 28], []]);
  });
});

describe('catchUp', () => {
  const region = (name: string) => ({
    initial: 'waiting',
    states: { waiting: { after: { [name]: { target: 'waiting', reenter: true, actions: record } } } },
  });
  const delays = { early: nightly(true, 1), late: nightly(true) };
  const both = (second: string) =>
    chart({ type: 'parallel', states: { a: region('early'), b: region(second) } }, { delays });

  it('keeps two schedules apart', async () => {
    const app = startApp();
    await (await app.deploy(both('late'))).get('1').create();
    const jobs = await app.deploy(both('late'), 3 * DAY);
    await app.clock.advance(HOUR / 2);
    expect([await runsOf(jobs), app.codes()]).toEqual([[1, 3, 25, 27, 49, 51], []]);
  });

  it.each([
    ['after downtime', 0, 2 * DAY, 3, [51], true],
    ['between the new and the old hour', 0, 2 * HOUR, 1, [25], true],
    ['after downtime during a run', 3 * HOUR + 500, 2 * DAY, 3, [3, 75], true],
    ['before both hours', 0, HOUR / 2, 1, [1], false],
    ['on the day after a run, with a later hour', 4 * HOUR, 22 * HOUR, 5, [3, 29], false],
  ])('logs if a migration to null skips a time: %s', async (_, upMs, downMs, hour, runs, isSkipped) => {
    const app = startApp();
    await (await app.deploy(jobOf(true))).get('1').create();
    await app.clock.advance(upMs);
    const migration = { version: 2, migrate: { 1: { delays: { nightly: null } } } };
    const jobs = await app.deploy(jobOf(true, { delays: { nightly: nightly(true, hour) } }), downMs, migration);
    await jobs.migrateAll();
    await app.clock.advance(DAY);
    expect([await runsOf(jobs), app.codes()]).toEqual([runs, isSkipped ? ['SCHEDULE_SKIPPED'] : []]);
  });

  it('reports one name with two timers, and refuses a schedule without a name', async () => {
    const app = startApp();
    await (await app.deploy(both('early'))).get('1').create();
    expect(app.codes()).toEqual(['DELAY_INVALID']);
    const unnamed = chart({ entry: raise({ type: 'RUN' }, { delay: nightly(true) }) });
    await expect((await app.deploy(unnamed, 0, { name: 'other' })).get('1').create()).rejects.toThrow('needs a name');
  });
});

describe('a promise whose state an overdue timer leaves', () => {
  function contractOf(charges: unknown[]) {
    const charging = { invoke: { src: 'charge', onDone: 'waiting' } };
    const running = {
      after: { end: 'ended' },
      initial: 'waiting',
      states: { waiting: { after: { nightly: 'charging' } }, charging },
    };
    return chart(
      { initial: 'running', states: { running, ended: { type: 'final' } } },
      {
        delays: { nightly: nightly(false), end: deadline(() => START + 4 * HOUR) },
        actors: { charge: fromPromise(async () => charges.push('charge')) },
      },
    );
  }

  it.each([
    [0, ['charge'], []],
    [5 * HOUR, [], ['ENTITY_PROMISE_ABANDONED']],
  ])('is logged by an entity (%i ms of downtime)', async (downMs, expected, codes) => {
    const app = startApp();
    const charges: unknown[] = [];
    await (await app.deploy(contractOf(charges))).get('1').create();
    await app.deploy(contractOf(charges), downMs);
    await app.clock.advance(DAY);
    expect([charges, app.codes()]).toEqual([expected, codes]);
  });

  it('is logged by a persisted actor', async () => {
    const app = startApp();
    const charges: unknown[] = [];
    await (await app.restart()).spawn('job', contractOf(charges), { persist: true });
    await (await app.restart(5 * HOUR)).spawn('job', contractOf(charges), { persist: true });
    await app.clock.advance(DAY);
    expect([charges, app.codes()]).toEqual([[], ['PROMISE_ABANDONED']]);
  });
});

it('an expression from the context with ? as its month is refused', async () => {
  const app = startApp();
  const delays = { nightly: cron(() => '0 3 * * ? *', { timeZone: 'UTC' }) };
  await expect((await app.deploy(jobOf(false, { delays }))).get('1').create()).rejects.toThrow('month ?');
});

it('a metric shows how late timers are', async () => {
  const app = startApp();
  await (await app.deploy(jobOf(false))).get('1').create();
  const observed = observeEntities(await app.deploy(jobOf(false), 5 * HOUR));
  await app.clock.advance(HOUR);
  const text = await observed.metrics();
  expect(text).toContain('synod_entities_timer_lateness_seconds_bucket{name="job",le="3600"} 1\n');
  expect(text).toContain('synod_entities_timer_lateness_seconds_count{name="job"} 2\n');
});

it.each([true, false])('checkUpgrade compares the steps of a schedule with catchUp: %s', async (catchUp) => {
  const app = startApp();
  const job = jobOf(catchUp);
  const jobs = await app.deploy(job, 0, { historyMs: 30 * DAY });
  await jobs.get('1').create();
  await app.clock.advance(2 * DAY);
  const check = (next: AnyStateMachine) => checkUpgrade(job, next, { entities: jobs });
  expect((await check(job)).steps).toMatchObject({ same: 5, different: 0, unchecked: 0 });
  const states = { ...job.config.states, running: { after: { run: 'waiting' } } };
  const changed = chart({ ...job.config, states }, job.implementations);
  expect((await check(changed)).steps).toMatchObject({ same: 3, different: 2, unchecked: 0 });
});

describe.each([{}, { version: 2 }])('an edited cron, with %j', (versions) => {
  const editedTo = (hour: number) => jobOf(false, { delays: { nightly: nightly(false, hour) } });

  it.each([2, 4])('runs once a night, at %i o’clock', async (hour) => {
    const app = startApp();
    await (await app.deploy(jobOf(false))).get('1').create();
    const jobs = await app.deploy(editedTo(hour), 0, versions);
    await app.clock.advance(3.5 * HOUR);
    expect((await jobs.summary()).overdue.count).toBe(0);
    await app.clock.advance(DAY + 2 * HOUR);
    expect(await runsOf(jobs)).toEqual([hour, 24 + hour]);
  });
});
