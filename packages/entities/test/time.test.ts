/** @module-tag slow */

// Time works alike in a row, an entity, a persisted actor, a plain actor and under `createActor`.

import { deadline, dueAt } from '@synod/protocol';
import { createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { storedMachine } from '@synod/stored';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  createActor,
  createMachine,
  enqueueActions,
  fromPromise,
  raise,
  sendParent,
  sendTo,
} from 'xstate';
import { entities } from '../src/index.ts';

const DAY = 86_400_000;
const START = Date.UTC(2030, 0, 1);
const day = (count: number) => START + count * DAY;

interface Running {
  send(event: AnyEventObject): Promise<unknown>;
  pass(days: number): Promise<unknown>;
  context(): Promise<Record<string, unknown>>;
  /** Goes on in another process, if the host stores its machine. */
  restart(machine?: AnyStateMachine): Promise<unknown>;
}

type Host = (machine: AnyStateMachine, input?: unknown) => Promise<Running>;

const row: Host = async (first, input) => {
  let machine = first;
  let now = START;
  let stored: { json: string; revision: number; wakeAt: number | null } | undefined;
  const open = () =>
    storedMachine({
      machine,
      uncheckedShape: true,
      now: () => now,
      load: async () => stored && { snapshot: JSON.parse(stored.json), revision: stored.revision },
      async save(_, { snapshot, wakeAt }, revision) {
        stored = { json: JSON.stringify(snapshot), revision: (revision ?? 0) + 1, wakeAt };
        return true;
      },
    });
  await open().create('1', input);
  return {
    send: (event) => open().send('1', event),
    async pass(days) {
      const end = now + days * DAY;
      while ((stored?.wakeAt ?? Infinity) <= end) {
        now = Math.max(now, stored?.wakeAt as number);
        await open().wake('1');
      }
      now = end;
    },
    context: async () => (await open().get('1'))?.snapshot.context,
    restart: async (next = machine) => (machine = next),
  };
};

function inSystem(kind: 'entity' | 'persist' | 'plain'): Host {
  return async (first, input) => {
    const clock = createVirtualClock(START);
    const storage = createMemoryStorage();
    async function start(machine: AnyStateMachine) {
      const system = await createSystem({ node: 'a', clock, storage, log: false });
      if (kind !== 'entity')
        return { system, actor: await system.spawn('m', machine, { input, persist: kind === 'persist' } as never) };
      const actor = (await entities({ system, name: 'm', machine })).get('1');
      await actor.getOrCreate(input);
      return { system, actor };
    }
    let running = await start(first);
    onTestFinished(() => running.system.shutdown());
    return {
      async send(event) {
        await running.actor.send(event);
        await clock.advance(0);
      },
      pass: (days) => clock.advance(days * DAY),
      context: async () => (await running.actor.getSnapshot())?.context,
      async restart(machine = first) {
        if (kind === 'plain') return;
        await running.system.shutdown();
        running = await start(machine);
      },
    };
  };
}

const underXState: Host = async (machine, input) => {
  vi.useFakeTimers({ now: START });
  onTestFinished(() => void vi.useRealTimers());
  const actor = createActor(machine, { input }).start();
  return {
    send: async (event) => actor.send(event),
    pass: (days) => vi.advanceTimersByTimeAsync(days * DAY),
    context: async () => actor.getSnapshot().context,
    restart: async () => {},
  };
};

const STORING = Object.entries({ 'a row': row, 'an entity': inSystem('entity'), persist: inSystem('persist') });
const IN_SYNOD = [...STORING, ['a plain actor', inSystem('plain')] as [string, Host]];
const ALL = [...IN_SYNOD, ['createActor', underXState] as [string, Host]];

// biome-ignore lint/suspicious/noExplicitAny: each case has fields of its own
type Args = { context: Record<string, any>; event: any };

const note = assign({ fired: ({ context }: Args) => [...context.fired, (Date.now() - START) / DAY] });
const SET = { actions: assign(({ event }: Args) => event.fields) };
const set = (fields: object) => ({ type: 'SET', fields });
const untilOf = ({ context }: Args) => context.until;

/** A machine that notes the days on which its deadline `end` fires. */
const plan = (time: (args: Args) => never | number = untilOf, config: object = {}, actors = {}): AnyStateMachine =>
  createMachine(
    { context: { until: day(5), fired: [] }, after: { end: { actions: note } }, on: { SET }, ...config } as never,
    { delays: { end: deadline(time) }, actors } as never,
  );

/** Sends one event each day from day 1 on, with restarts in between, and returns the days on which timers fire. */
async function firedAfter(running: Running, ...events: AnyEventObject[]) {
  for (const event of events) {
    await running.pass(1);
    await running.restart();
    await running.send(event);
  }
  await running.restart();
  await running.pass(20);
  return (await running.context()).fired;
}

describe.each(ALL)('in %s, a waiting deadline', (_, host) => {
  it.each<[string, unknown[], number]>([
    ['moves back', [day(9)], 9],
    ['moves forward', [day(3)], 3],
    ['moves twice', [day(9), day(4)], 4],
    ['fires at once if its time moves into the past', [day(-1)], 1],
    ['stays if there is no time', [null], 5],
    ['moves once there is a time again', [undefined, day(9)], 9],
    ['takes an Instant', [Temporal.Instant.fromEpochMilliseconds(day(9))], 9],
    ['takes a ZonedDateTime', [Temporal.ZonedDateTime.from('2030-01-08T09:00[Asia/Tokyo]')], 7],
  ])('%s', async (_, times, fired) => {
    expect(await firedAfter(await host(plan()), ...times.map((until) => set({ until })))).toEqual([fired]);
  });

  it('keeps the clock of its start', async () => {
    const machine = plan(({ context }) => Date.now() + (context.days ?? 5) * DAY);
    const events = [set({ other: 1 }), set({ days: Infinity }), set({ days: 8 }), set({ other: 2 })];
    expect(await firedAfter(await host(machine), ...events)).toEqual([8]);
  });

  it('does not draw its random part again', async () => {
    const random = vi.spyOn(Math, 'random').mockReturnValue(0.25);
    onTestFinished(() => random.mockRestore());
    const running = await host(plan(({ context }) => context.until + Math.random() * 4 * DAY));
    let draws = 0;
    random.mockImplementation(() => 0.5 + (++draws % 100) / 1_000);
    expect(await firedAfter(running, set({ other: 1 }))).toEqual([6]);
  });

  it('stays if it reads its event', async () => {
    const machine = plan(({ context, event }) => event.at ?? context.until, {
      after: {},
      on: { SET, WAIT: { actions: raise({ type: 'END' }, { delay: 'end' as never }) }, END: { actions: note } },
    });
    expect(await firedAfter(await host(machine), { type: 'WAIT', at: day(7) }, set({ until: day(9) }))).toEqual([7]);
  });

  it('does not start again once it has fired', async () => {
    expect(await firedAfter(await host(plan()), set({ until: day(1.5) }), set({ until: day(9) }))).toEqual([1.5]);
  });

  it('can be cancelled after it has moved', async () => {
    const states = { a: { after: { end: { actions: note } }, on: { LEAVE: 'b' } }, b: {} };
    const machine = plan(untilOf, { after: {}, initial: 'a', states });
    expect(await firedAfter(await host(machine), set({ until: day(9) }), { type: 'LEAVE' })).toEqual([]);
  });

  it('follows a later assignment of the step that starts it', async () => {
    const machine = plan(untilOf, { initial: 'a', states: { a: { entry: assign({ until: day(9) }) } } });
    expect(await firedAfter(await host(machine))).toEqual([9]);
  });

  it('follows a change in place within assign', async () => {
    const extend = assign(({ context }: Args) => {
      context.term.until += DAY;
      return {};
    });
    const context = () => ({ term: { until: day(5) }, fired: [] });
    const machine = plan(({ context }) => context.term.until, { context, on: { EXTEND: { actions: extend } } });
    expect(await firedAfter(await host(machine), { type: 'EXTEND' }, { type: 'EXTEND' })).toEqual([7]);
  });

  it.each<[string, unknown, number]>([
    ['raise', raise({ type: 'END' }, { delay: 'end' as never }), 9],
    ['sendTo', sendTo(({ self }) => self, { type: 'END' }, { delay: 'end' as never, id: 'end' }), 9],
    ['enqueue.raise', enqueueActions(({ enqueue }) => enqueue.raise({ type: 'END' }, { delay: 'end' } as never)), 9],
    ['a raise without a name in delays', raise({ type: 'END' }, { delay: deadline(untilOf) }), 5],
  ])('of %s', async (_, entry, fired) => {
    const machine = plan(untilOf, { after: {}, entry, on: { SET, END: { actions: note } } });
    expect(await firedAfter(await host(machine), set({ until: day(8) }), set({ until: day(9) }))).toEqual([fired]);
  });

  it('of a child follows the context of that child', async () => {
    const child = plan(untilOf, { after: { end: { actions: sendParent({ type: 'END' }) } } });
    const on = { SET: { actions: sendTo('child', ({ event }) => event) }, END: { actions: note } };
    const machine = plan(untilOf, { invoke: { id: 'child', src: 'child' }, on }, { child });
    expect(await firedAfter(await host(machine), set({ until: day(9) }))).toEqual([5, 9]);
  });

  it('tells its step the new time', async () => {
    const actions = assign({ fired: ({ event }) => dueAt(event) });
    const machine = plan(untilOf, { after: { end: { actions } } });
    expect(await firedAfter(await host(machine), set({ until: day(9) }))).toBe(day(9));
  });
});

it.each(ALL.slice(3))('in %s, a deadline follows an action that changes the context in place', async (_, host) => {
  const actions = ({ context }: Args) => Object.assign(context, { until: day(9) });
  const machine = plan(untilOf, { on: { EXTEND: { actions } } });
  expect(await firedAfter(await host(machine), { type: 'EXTEND' })).toEqual([9]);
});

it.each(STORING)('in %s, new code alone moves no deadline', async (_, host) => {
  const running = await host(plan());
  await running.restart(plan(({ context }) => context.until + DAY));
  await running.send(set({ other: 1 }));
  await running.pass(20);
  expect((await running.context()).fired).toEqual([5]);
});

it.each(STORING.slice(0, 2))('in %s, a step that is refused moves no deadline', async (_, host) => {
  const running = await host(plan());
  await expect(running.send(set({ until: day(9), code() {} }))).rejects.toThrow();
  await expect(running.send(set({ until: day(9) / 1_000 }))).rejects.toThrow('in seconds');
  const failing = { actions: assign({ until: day(9), grid: () => new (class Grid {})() }) };
  await running.restart(plan(untilOf, { on: { SET, FAIL: failing } }));
  await expect(running.send({ type: 'FAIL' })).rejects.toThrow('Grid');
  await running.send(set({ other: 1 }));
  await running.pass(20);
  expect((await running.context()).fired).toEqual([5]);
});

describe.each(ALL)('in %s, a delay function', (_, host) => {
  const delay = ({ event }: Args) => event.ms;
  it.each([
    ['raise', raise({ type: 'END' }, { delay })],
    ['sendTo', sendTo(({ self }) => self, { type: 'END' }, { delay })],
  ])('of %s may give no delay', async (_, actions) => {
    const machine = plan(untilOf, { after: {}, on: { GO: { actions }, END: { actions: note } } });
    const events = [undefined, null, DAY].map((ms) => ({ type: 'GO', ms }));
    expect(await firedAfter(await host(machine), ...events)).toEqual([1, 2, 4]);
  });
});

it('a raise refuses a delay that is a date', async () => {
  const actions = raise({ type: 'END' }, { delay: () => new Date() as never });
  await expect(row(plan(untilOf, { entry: actions }))).rejects.toThrow('use deadline() for a date');
});

describe('a Temporal value', () => {
  const zoned = Temporal.ZonedDateTime.from('2031-03-01T10:00:00.123456789[Europe/Berlin]');
  const date = zoned.toPlainDate();
  const values = [
    ...[zoned, zoned.toInstant(), date, date.withCalendar('hebrew'), zoned.toPlainTime(), zoned.toPlainDateTime()],
    ...[date.toPlainYearMonth(), date.toPlainMonthDay(), Temporal.Duration.from('-P1Y2M3W4DT5H')],
  ];
  const shown = (list: unknown) => Array.from(list as object[], (each) => [each.constructor, String(each)]);

  it.each(STORING)('is stored by %s in an input, an event, a timer, an error and a result', async (_, host) => {
    const keep = (field: string, of: (args: Args) => unknown) => ({ actions: assign({ [field]: of }) });
    const machine = createMachine(
      {
        context: ({ input }) => ({ input }),
        entry: raise({ type: 'LATER', values } as AnyEventObject, { delay: DAY }),
        invoke: { src: 'load', onDone: keep('result', ({ event }) => event.output) },
        on: { SET, LATER: keep('timer', ({ event }) => event.values) },
      },
      { actors: { load: fromPromise(async () => values) } },
    );
    const running = await host(machine, values);
    await firedAfter(running, set({ set: new Set(values), error: Object.assign(new Error(), { values }) }));
    const { input, result, timer, set: inSet, error } = await running.context();
    for (const each of [input, result, timer, inSet, Object(error).values]) expect(shown(each)).toEqual(shown(values));
  });

  it.each(values.slice(2))('without a point in time is no deadline: %s', async (until) => {
    const cause = { code: 'DELAY_INVALID', message: expect.stringContaining(`Temporal.${until.constructor.name};`) };
    await expect(row(plan(() => until as never))).rejects.toMatchObject({ cause });
  });

  it('is imported, and selects entities by their fields', async () => {
    const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
    onTestFinished(() => system.shutdown());
    const machine = createMachine({ context: { zoned, date } });
    const kind = await entities({ system, name: 'm', machine, fields: ({ context }) => context });
    await kind.get('1').createFrom(createActor(machine).getPersistedSnapshot(), { enteredAt: Temporal.Now.instant() });
    expect(shown(Object.values((await kind.get('1').getSnapshot())?.context ?? {}))).toEqual(shown([zoned, date]));
    const items = await Array.fromAsync(
      kind.list({ where: { zoned: zoned.withTimeZone('UTC'), date }, updatedAfter: new Temporal.Instant(0n) }),
    );
    expect(items).toMatchObject([{ fields: { zoned: '2031-03-01T09:00:00.123Z', date: '2031-03-01' } }]);
  });
});
