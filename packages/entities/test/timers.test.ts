/** @module-tag slow */

import { deadline } from '@synod/protocol';
import { cron } from '@synod/protocol/cron';
import { type Clock, createMemoryStorage, createSystem, createVirtualClock, type LogEntry } from '@synod/runtime';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  fromCallback,
  fromPromise,
  raise,
  sendTo,
} from 'xstate';
import { type Entities, entities, sendToEntity } from '../src/index.ts';

const HOUR = 3_600_000;
const DAY = 86_400_000;
const START = Date.UTC(2027, 2, 1);
const END = START + 31 * DAY;

type Args = { context: { periodEnd: number; runs: number[] } };
const record = assign({ runs: ({ context }: Args) => [...context.runs, Date.now()] });
const chart = (config: object, implementations = {}): AnyStateMachine =>
  createMachine({ id: 'plan', context: { periodEnd: END, runs: [] }, ...config }, implementations);

/** A host whose machine can be replaced, and whose time of day can be set apart from its timers. */
async function startHost() {
  const virtual = createVirtualClock(START);
  const logs = [] as LogEntry[];
  let offsetMs = 0;
  const clock: Clock = { ...virtual, wall: () => virtual.now() + offsetMs };
  const system = await createSystem({ node: 'a', clock, log: (entry) => logs.push(entry) });
  let kind: Entities<AnyStateMachine> | undefined;
  onTestFinished(() => system.shutdown());
  return {
    advance: (ms: number) => virtual.advance(ms),
    codes: () => [...new Set(logs.map(({ code }) => code))],
    logs,
    shift(ms: number) {
      offsetMs += ms;
    },
    close: async () => kind?.close(),
    async deploy(machine: AnyStateMachine, options = {}) {
      await kind?.close();
      kind = await entities({ system, name: 'plan', machine, ...options });
      await kind.migrateAll();
      return kind.get('ann');
    },
    runs: async () => (await kind?.get('ann').getSnapshot())?.context.runs,
  };
}

const delays = {
  periodEnd: deadline(({ context }: Args) => context.periodEnd),
  asDate: deadline(({ context }: Args) => new Date(context.periodEnd)),
  now: ({ context }: Args) => Math.max(0, context.periodEnd - Date.now()),
  newDate: ({ context }: Args) => context.periodEnd - Date.parse(new Date().toISOString()),
  length: 31 * DAY,
  nightly: cron('0 3 * * *', { timeZone: 'Europe/Berlin' }),
};
const renewing = (key: string | number) =>
  chart(
    { initial: 'active', states: { active: { after: { [key]: 'renewed' } }, renewed: { entry: record } } },
    { delays },
  );

describe('a timer whose key a migration changes', () => {
  it.each(['periodEnd', 'asDate', 'now', 'newDate', 'length'])('to %s fires at the end of the period', async (key) => {
    const host = await startHost();
    await (await host.deploy(renewing(30 * DAY))).create();
    await host.advance(20 * DAY);
    const migrate = { 1: { delays: { [30 * DAY]: key } } };
    await host.deploy(renewing(key), { version: 2, migrate });
    await host.advance(5 * DAY);
    await host.deploy(renewing('now'), { version: 3, migrate: { ...migrate, 2: { delays: { [key]: 'now' } } } });
    await host.advance(20 * DAY);
    expect(await host.runs()).toEqual([END]);
  });
});

describe('a named delay', () => {
  const after = { grace: { actions: record } };
  const inState = (days: number) =>
    chart({ initial: 'late', states: { late: { after } } }, { delays: { grace: days * DAY } });
  const inParent = chart({ initial: 'late', after, states: { late: {} } }, { delays: { grace: 2 * DAY } });

  it.each([
    ['keeps its time if its value changes', 1, inState(5), {}, [2]],
    ['gets its new value if it is mapped to itself', 1, inState(5), { grace: 'grace' }, [5]],
    ['keeps its time in a parent', 1, inParent, {}, [2]],
    ['does not fire again in a parent', 3, inParent, {}, [2]],
    ['starts again in a parent if it is mapped to null', 1, inParent, { grace: null }, [3]],
  ])('%s', async (_, day, machine, delays, days) => {
    const host = await startHost();
    await (await host.deploy(inState(2))).create();
    await host.advance(day * DAY);
    await host.deploy(machine, { version: 2, migrate: { 1: { delays } } });
    await host.advance(10 * DAY);
    expect([await host.runs(), host.codes()]).toEqual([days.map((each) => START + each * DAY), []]);
  });
});

describe('a deadline', () => {
  it.each([
    ['of new Date(null)', 0, ['DELAY_INVALID']],
    ['of last year', START - 365 * DAY, []],
  ])('%s fires at once, and is logged if it lies decades back', async (_, periodEnd, codes) => {
    const host = await startHost();
    const machine = chart({ ...renewing('periodEnd').config, context: { periodEnd, runs: [] } }, { delays });
    await (await host.deploy(machine)).create();
    await host.advance(1);
    expect([await host.runs(), host.codes()]).toEqual([[START], codes]);
  });

  it('in seconds is refused', async () => {
    const host = await startHost();
    const machine = chart({ ...renewing('periodEnd').config, context: { periodEnd: END / 1_000 } }, { delays });
    await expect((await host.deploy(machine)).create()).rejects.toThrow(/"periodEnd" .* is a deadline in seconds/);
  });

  it('is stored as its time, and fires at once if that has passed', async () => {
    const host = await startHost();
    const plan = await host.deploy(renewing('periodEnd'));
    expect((await plan.create()).waiting.timers).toMatchObject([{ dueAt: END }]);
    await plan.delete();
    await host.advance(40 * DAY);
    await plan.create();
    await host.advance(1);
    expect(await host.runs()).toEqual([START + 40 * DAY]);
  });

  it.each([-DAY, DAY])('follows a clock that is set by %i ms, in memory and after a restart', async (ms) => {
    const host = await startHost();
    await (await host.deploy(renewing('periodEnd'), { idleMs: 100 * DAY })).create();
    host.shift(ms);
    await (await host.deploy(renewing('periodEnd'), { idleMs: 100 * DAY })).send({ type: 'PING' });
    host.shift(ms);
    await host.advance(40 * DAY);
    expect(await host.runs()).toEqual([END]);
  });

  const whole = (key: string) =>
    chart({ initial: 'active', states: { active: { after: { [key]: { actions: record } } } } }, { delays });
  const split = (key: string) => {
    const part = { after: { [key]: { actions: record } }, on: { UPGRADE: 'paid' } };
    return chart(
      { initial: 'active', states: { active: { initial: 'free', states: { free: part, paid: part } } } },
      { delays },
    );
  };

  it.each([20, 35])('fires once if its state is split on day %i', async (day) => {
    const host = await startHost();
    await (await host.deploy(whole('periodEnd'))).create();
    await host.advance(day * DAY);
    await host.deploy(split('periodEnd'), { version: 2, migrate: { 1: { states: { active: 'active.free' } } } });
    await host.deploy(whole('periodEnd'), {
      version: 3,
      migrate: { 1: {}, 2: { states: { 'active.free': 'active' } } },
    });
    await host.deploy(split('periodEnd'), { version: 4, migrate: { 3: {} } });
    await host.advance(20 * DAY);
    expect([await host.runs(), host.codes()]).toEqual([[END], []]);
  });

  it('of a schedule is not skipped if its state is split during downtime', async () => {
    const host = await startHost();
    await (await host.deploy(whole('nightly'))).create();
    await host.close();
    await host.advance(5 * HOUR);
    await host.deploy(split('nightly'), { version: 2 });
    await host.advance(HOUR);
    expect(await host.runs()).toHaveLength(1);
  });

  it.each([
    ['periodEnd', 1, []],
    ['now', 2, ['MACHINE_CHANGED']],
  ])('that has fired and moves to a parent is not repeated in silence: %s', async (key, count, codes) => {
    const host = await startHost();
    const after = (target: string) => ({ [key]: { target, actions: record } });
    await (
      await host.deploy(chart({ initial: 'out', states: { out: { after: after('late') }, late: {} } }, { delays }))
    ).create();
    await host.advance(35 * DAY);
    const next = chart({ initial: 'out', after: after('.late'), states: { out: {}, late: {} } }, { delays });
    await host.deploy(next, { version: 2 });
    await host.advance(DAY);
    expect([(await host.runs()).length, host.codes()]).toEqual([count, codes]);
  });

  it('that is new fires and is logged, although another has fired at its time', async () => {
    const host = await startHost();
    await (await host.deploy(renewing('periodEnd'))).create();
    await host.advance(35 * DAY);
    const machine = chart({ ...renewing('periodEnd').config, after: { asDate: { actions: record } } }, { delays });
    await host.deploy(machine, { version: 2 });
    await host.advance(DAY);
    expect([(await host.runs()).length, host.codes()]).toEqual([2, ['MACHINE_CHANGED']]);
  });

  it('that has fired leaves its state again if a migration has put the entity back there', async () => {
    const host = await startHost();
    await (await host.deploy(renewing('periodEnd'))).create();
    await host.advance(35 * DAY);
    const migrate = { 1: { states: { renewed: 'active' } } };
    const plan = await host.deploy(renewing('periodEnd'), { version: 2, migrate });
    await host.advance(DAY);
    expect([(await plan.getSnapshot())?.value, host.codes()]).toEqual(['renewed', ['MACHINE_CHANGED']]);
  });

  it('that has fired does not fire again after it was removed and restored', async () => {
    const host = await startHost();
    await (await host.deploy(whole('periodEnd'))).create();
    await host.advance(35 * DAY);
    await host.deploy(chart({ initial: 'active', states: { active: {} } }), { version: 2 });
    await host.deploy(whole('periodEnd'), { version: 3 });
    await host.advance(DAY);
    expect([await host.runs(), host.codes()]).toEqual([[END], []]);
  });

  it.each([
    [{ 1000: 2000 }, 1, []],
    [{ 1000: null }, 2, []],
  ])(
    'or a delay that has fired runs under a new key only if it is mapped to null: %j',
    async (delays, count, codes) => {
      const host = await startHost();
      await (await host.deploy(whole('1000'))).create();
      await host.advance(DAY);
      const options = { version: 2, migrate: { 1: { delays } } };
      await host.deploy(whole('2000'), options);
      await host.advance(DAY);
      const plan = await host.deploy(whole('2000'), options);
      expect(await plan.send({ type: 'PING' })).toMatchObject({ status: 'active' });
      await host.advance(DAY);
      expect([(await host.runs()).length, host.codes()]).toEqual([count, codes]);
    },
  );

  it('or a delay that has fired parks its entity under a new key, until a migration maps it', async () => {
    const host = await startHost();
    await (await host.deploy(whole('1000'))).create();
    await host.advance(DAY);
    const plan = await host.deploy(whole('2000'), { version: 2 });
    await expect(plan.send({ type: 'PING' })).rejects.toThrow('has lost a timer that has fired');
    await (await host.deploy(whole('2000'), { version: 2, migrate: { 1: { delays: { 1000: null } } } })).send({
      type: 'PING',
    });
    await host.advance(DAY);
    expect(await host.runs()).toHaveLength(2);
  });

  it.each([
    ['has fired', 2 * HOUR],
    ['is waiting', HOUR / 2],
  ])('or a delay that %s goes on as a schedule, once its name stands for one', async (_, age) => {
    const named = (job: unknown) => chart({ after: { job: { actions: record } } }, { delays: { job } });
    const host = await startHost();
    await (await host.deploy(named(HOUR))).create();
    await host.advance(age);
    await host.deploy(named(cron('0 12 * * *', { timeZone: 'UTC' })), { version: 2 });
    await host.advance(2 * DAY);
    expect(await host.runs()).toEqual([START + HOUR, START + 12 * HOUR, START + 36 * HOUR]);
  });

  const later = (old: Args['context']) => ({ ...old, periodEnd: END + 9 * DAY });

  it.each([
    ['is replaced by another if it is mapped to null', 'asDate', { periodEnd: null }, END + 9 * DAY, []],
    ['keeps its time with a converted context', 'periodEnd', {}, END, ['MACHINE_CHANGED']],
    ['moves if its name is mapped to itself', 'periodEnd', { periodEnd: 'periodEnd' }, END + 9 * DAY, []],
  ])('%s', async (_, key, delays, dueAt, codes) => {
    const host = await startHost();
    await (await host.deploy(renewing('periodEnd'))).create();
    await host.advance(20 * DAY);
    await host.deploy(renewing(key), { version: 2, migrate: { 1: { context: later, delays } } });
    await host.advance(30 * DAY);
    expect([await host.runs(), host.codes()]).toEqual([[dueAt], codes]);
  });

  it.each([
    ['keeps its time under a new name', (old: object) => old, 'renewed', [END]],
    ['is not mapped to one with another time', later, 'active', []],
  ])('%s', async (_, context, value, runs) => {
    const host = await startHost();
    await (await host.deploy(renewing('periodEnd'))).create();
    const migrate = { 1: { context, delays: { periodEnd: 'asDate' } } };
    const plan = await host.deploy(renewing('asDate'), { version: 2, migrate });
    await host.advance(50 * DAY);
    const error = runs.length > 0 ? undefined : expect.stringContaining('map it to null');
    const snapshot = await plan.getSnapshot();
    expect([snapshot?.value, snapshot?.context.runs, snapshot?.error ?? undefined]).toEqual([value, runs, error]);
  });

  it.each([
    [0, ['DEADLINE_REPEATED']],
    [DAY, []],
  ])('that is overdue, and advances by %i ms, logs %j', async (ms, codes) => {
    const host = await startHost();
    const advance = assign({ periodEnd: ({ context }: Args) => context.periodEnd + ms });
    const states = {
      active: { after: { periodEnd: 'charging' } },
      charging: { entry: advance, after: { 300: 'active' } },
    };
    await host.advance(50 * DAY);
    await (await host.deploy(chart({ initial: 'active', states }, { delays }))).create();
    await host.advance(30_000);
    expect(host.codes()).toEqual(codes);
  });

  it('serves raise and sendTo, also in enqueueActions', async () => {
    const host = await startHost();
    const event = { type: 'DUE' };
    const entry = [
      raise(event, { delay: 'periodEnd' as never }),
      sendTo(({ self }) => self, event, { delay: delays.asDate }),
      enqueueActions(({ enqueue }) => enqueue.raise(event, { delay: 'periodEnd' as never })),
    ];
    await (
      await host.deploy(chart({ entry, on: { DUE: { actions: record } } }, { delays }), { idleMs: 100 * DAY })
    ).create();
    host.shift(-DAY);
    await host.advance(40 * DAY);
    expect(await host.runs()).toEqual([END, END, END]);
  });
});

describe('a schedule', () => {
  const job = chart(
    {
      initial: 'waiting',
      states: { waiting: { after: { nightly: 'ran' } }, ran: { entry: record, after: { 1000: 'waiting' } } },
    },
    { delays },
  );
  const times = async (host: { runs(): Promise<number[]> }) =>
    (await host.runs()).map((at) => new Date(at).toISOString().slice(5, 16));

  it('keeps its local time when daylight saving time begins, and runs once after downtime', async () => {
    const host = await startHost();
    await host.advance(26 * DAY);
    await (await host.deploy(job)).create();
    await host.advance(2 * DAY);
    await host.close();
    await host.advance(4 * DAY + 12 * HOUR);
    await host.deploy(job);
    await host.advance(DAY);
    expect(await times(host)).toEqual(['03-27T02:00', '03-28T01:00', '04-02T12:00', '04-03T01:00']);
  });

  it.each([
    ['to an earlier time', 25, 20, 'nightly', ['03-25T00:00']],
    ['to an earlier time that has passed', 25, 27, 'nightly', ['03-28T00:00']],
    ['to a later time', 15, 20, 'nightly', ['04-15T00:00']],
    ['to a later time while its run is due', 5, 32, 'nightly', ['04-05T00:00']],
    ['to the same time while its run is due', 1, 32, 'nightly', ['04-02T00:00']],
    ['by null', 10, 5, null, ['03-10T00:00', '04-10T00:00']],
  ])('that a migration moves %s skips no run, and repeats none', async (_, date, day, nightly, runs) => {
    const host = await startHost();
    const monthly = (each: number) =>
      job.provide({ delays: { nightly: cron(`0 0 ${each} * *`, { timeZone: 'UTC' }) } });
    await (await host.deploy(monthly(1))).create();
    await host.close();
    await host.advance(day * DAY);
    await host.deploy(monthly(date), { version: 2, migrate: { 1: { delays: { nightly } } } });
    await host.advance((50 - day) * DAY);
    expect([await times(host), host.codes()]).toEqual([runs, []]);
  });

  it.each([
    ['has no target', {}],
    ['targets its own state', { target: 'waiting' }],
    ['enters its state again', { target: 'waiting', reenter: true }],
    ['is refused at first', { guard: () => Date.now() > START + DAY }],
  ])('whose transition %s runs each time, also after a restart', async (name, transition) => {
    const host = await startHost();
    const actions = assign({ runs: ({ context }) => [...context.runs, Date.now()] });
    const states = { waiting: { after: { nightly: { ...transition, actions } } } };
    const machine = chart({ context: { runs: [] }, initial: 'waiting', states }, { delays });
    await (await host.deploy(machine)).create();
    await host.advance(2 * DAY);
    await host.deploy(machine);
    await host.advance(DAY);
    const runs = ['03-01T02:00', '03-02T02:00', '03-03T02:00'].slice(name === 'is refused at first' ? 1 : 0);
    expect([await times(host), host.codes()]).toEqual([runs, []]);
  });

  it.each([1, 2])('that reads the context, and changes without an entry, is logged (version %i)', async (version) => {
    const host = await startHost();
    await (await host.deploy(job)).create();
    await host.deploy(job.provide({ delays: { nightly: cron(() => '0 3 * * *', { timeZone: 'UTC' }) } }), { version });
    await host.advance(3 * HOUR);
    expect(host.codes()).toEqual(['MACHINE_CHANGED']);
  });

  it('does not repeat a run on a host whose clock is behind', async () => {
    const host = await startHost();
    await (await host.deploy(job)).create();
    await host.advance(2 * HOUR + 500);
    await host.close();
    host.shift(-60_000);
    await (await host.deploy(job)).send({ type: 'PING' });
    await host.advance(DAY + HOUR);
    expect(await times(host)).toEqual(['03-01T02:00', '03-02T02:00']);
  });
});

describe('an invalid delay', () => {
  const values = [Number.NaN, undefined, null, '1000', new Date(END)];
  const invalid = values.flatMap((value) => [
    () => value,
    deadline(() => (value instanceof Date ? 'soon' : value) as never),
  ]);
  /** For `raise` and `sendTo`, the functions that give `undefined` or `null` mean no delay. */
  const mayLack: unknown[] = [invalid[2], invalid[4]];
  const places = (delay: unknown) => [{ after: { bad: 'done' } }, ...(mayLack.includes(delay) ? [] : actions(delay))];
  const actions = (delay: unknown) => [
    { entry: raise({ type: 'DUE' }, { delay: 'bad' as never }) },
    { entry: sendTo(({ self }) => self, { type: 'DUE' }, { delay: (delay ?? 'bad') as never }) },
    { entry: enqueueActions(({ enqueue }) => enqueue.raise({ type: 'DUE' }, { delay: (delay ?? 'bad') as never })) },
  ];

  it.each([undefined, ...invalid].map((bad, at) => ({ bad, at })))('number $at refuses the event', async ({ bad }) => {
    const host = await startHost();
    for (const waiting of places(bad)) {
      const states = { idle: { on: { GO: 'waiting' } }, waiting: { ...waiting, on: { DUE: 'done' } }, done: {} };
      const plan = await host.deploy(chart({ initial: 'idle', states }, { delays: bad && { bad } }));
      await plan.getOrCreate();
      const message = expect.stringMatching(/delay.* is (unknown|NaN|undefined|null|a value)|A deadline is/);
      await expect(plan.send({ type: 'GO' })).rejects.toMatchObject({ code: 'EVENT_REFUSED', message });
      expect((await plan.getSnapshot())?.value).toBe('idle');
    }
  });

  it.each([undefined, null])('that is declared as %s refuses the event', async (bad) => {
    const host = await startHost();
    const states = { idle: { on: { GO: 'waiting' } }, waiting: { after: { bad: 'idle' } } };
    const plan = await host.deploy(chart({ initial: 'idle', states }, { delays: { bad } }));
    await plan.create();
    await expect(plan.send({ type: 'GO' })).rejects.toThrow(`is ${bad}; return milliseconds, or 0 to fire at once`);
  });

  it.each(['absent', null])('that is undefined in a restore stops the entity, by the entry %s', async (to) => {
    const host = await startHost();
    await (await host.deploy(renewing(DAY))).create();
    const machine = renewing('absent').provide({ delays: { absent: () => undefined as never } });
    const plan = await host.deploy(machine, { version: 2, migrate: { 1: { delays: { [DAY]: to } } } });
    await expect(plan.send({ type: 'PING' })).rejects.toThrow(/"absent" .* is undefined/);
  });

  it('after a promise parks the entity, and the promise runs once', async () => {
    const host = await startHost();
    let charges = 0;
    const states = {
      charging: { invoke: { src: 'charge', onDone: 'active' } },
      active: { after: { period: 'charging' } },
    };
    const parts = { actors: { charge: fromPromise(async () => charges++) }, delays: { period: () => Number.NaN } };
    const plan = await host.deploy(chart({ initial: 'charging', states }, parts));
    await plan.create();
    await host.advance(HOUR);
    expect(await plan.getSnapshot()).toMatchObject({ status: 'parked', error: expect.stringContaining('"period"') });
    expect(charges).toBe(1);
  });

  it('that a state gains parks the entity', async () => {
    const host = await startHost();
    await (await host.deploy(chart({ initial: 'active', states: { active: {} } }))).create();
    const plan = await host.deploy(renewing('misspelt'), { version: 2 });
    expect(await plan.getSnapshot()).toMatchObject({ value: 'active', error: expect.stringContaining('is unknown') });
  });
});

it('a migration that turns a date into an invalid one is refused', async () => {
  const host = await startHost();
  const machine = chart({ context: () => ({ start: new Date(START) }) });
  await (await host.deploy(machine)).create();
  const context = (old: { strat: Date }) => ({ start: new Date(old.strat) });
  const snapshot = await (await host.deploy(machine, { version: 2, migrate: { 1: { context } } })).getSnapshot();
  expect(snapshot).toMatchObject({
    context: { start: new Date(START) },
    error: expect.stringContaining('NaN for start'),
  });
});

it('Date follows the clock in steps and migrations, but not in promises and callbacks', async () => {
  const host = await startHost();
  const RealDate = Date;
  const realNow = Date.now;
  const seen: Record<string, boolean> = {};
  const note = (place: string) => {
    seen[place] = Date.now() === START + DAY && new Date().toISOString().startsWith('2027-03-02T00:00:00');
    return {};
  };
  const machine = chart(
    {
      context: () => ({ times: [Date.now(), new Date(), `${Temporal.Now.plainDateISO('UTC')}`] }),
      entry: [assign(() => note('assign')), () => note('action')],
      invoke: ['promise', 'callback'].map((src) => ({ src, input: () => note('input') })),
      on: { PING: { guard: () => !note('guard') } },
    },
    {
      actors: {
        promise: fromPromise(async () => note('promise')),
        callback: fromCallback(() => void note('callback')),
      },
    },
  );
  await host.advance(DAY);
  const created = await (await host.deploy(machine)).create();
  expect(created.context).toEqual({ times: [START + DAY, new Date(START + DAY), '2027-03-02'] });
  const migrate = { 1: { context: (old: object) => ({ ...old, ...note('migration') }) } };
  await (await host.deploy(machine, { version: 2, migrate })).send({ type: 'PING' });
  const inStep = { assign: true, action: true, input: true, guard: true, migration: true };
  expect(seen).toEqual({ ...inStep, promise: false, callback: false });
  expect([Date, Date.now, new Date().constructor]).toEqual([RealDate, realNow, RealDate]);
});

describe('a custom action that returns', () => {
  const credit = () => sendToEntity('invoice', '1', { type: 'CREDIT' });
  const debit = assign({ cents: 0 });

  async function transfer(credit: unknown) {
    const host = await startHost();
    const config = { context: { cents: 30 }, on: { TRANSFER: { actions: [debit, 'credit'] } } };
    const plan = await host.deploy(chart(config, { actions: { credit } }));
    await plan.create();
    const refusal: unknown = await plan.send({ type: 'TRANSFER' }).then(() => undefined, String);
    return { refusal, cents: (await plan.getSnapshot())?.context.cents, codes: host.codes() };
  }

  it.each([
    ['an action', credit],
    ['a list with one', () => [assign({})]],
  ])('%s fails the call, and its step is undone', async (_, action) => {
    const refusal = expect.stringContaining('The action "credit" of the machine "plan" returns an action');
    expect(await transfer(action)).toMatchObject({ refusal, cents: 30 });
  });

  it('nothing, but calls sendToEntity, fails the call', async () => {
    const refusal = expect.stringContaining('"credit" of the machine "plan" calls sendToEntity(), whose result never');
    for (const action of [() => void credit(), async () => credit()])
      expect(await transfer(action)).toMatchObject({ refusal, cents: 30 });
  });

  it('nothing keeps its step if it opens a machine with sendToEntity', async () => {
    const system = await createSystem({ node: 'other', storage: createMemoryStorage(), log() {} });
    const opened: Promise<unknown>[] = [];
    const open = () => void opened.push(entities({ system, name: 'tenant', machine: chart({ entry: credit() }) }));
    expect(await transfer(open)).toEqual({ refusal: undefined, cents: 0, codes: [] });
    expect(await Promise.all(opened)).toHaveLength(1);
    await system.shutdown();
  });

  it('an action from enqueueActions fails the call, unless it has enqueued it', async () => {
    const refusal = expect.stringContaining('returns an action, which never runs; pass it to enqueue()');
    expect(await transfer(enqueueActions(credit))).toMatchObject({ refusal, cents: 30 });
    const enqueuing = enqueueActions(({ enqueue }) => [assign({})].filter((each) => enqueue(each) ?? true));
    expect(await transfer(enqueuing)).toMatchObject({ refusal: undefined, cents: 0 });
  });

  it.each([
    ['a promise of an action', () => Promise.resolve().then(credit), ['ACTION_RETURNED']],
    ['another function', () => () => {}, []],
  ])('%s keeps its step', async (_, action, codes) => {
    expect(await transfer(action)).toEqual({ refusal: undefined, cents: 0, codes });
  });
});
