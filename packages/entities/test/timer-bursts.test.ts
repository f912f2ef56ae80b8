/** @module-tag slow */
/** @module-tag core */

import { deadline } from '@synod/protocol';
import { describe, expect, it, vi } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  fromPromise,
  sendParent,
} from 'xstate';
import { type EntitiesOptions, type EntityTable, sendToEntity } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { stateOfRow } from '../src/row/state.ts';
import { SCAN_ROW_ID, STRANDED_ROW_ID } from '../src/values/ids.ts';
import { range, TestInstances } from './instances.ts';

const MINUTE = 60_000;
const DAY = 86_400_000;

/** No scan of all rows falls into the bursts. */
const DUE = 12 * MINUTE;

/** Entities that sleep until `DUE`, or the time in their input, then make a call, and sleep for `nextMs`. */
async function site({ callMs = 1, nextMs = DAY, calling = {} } = {}, options: Partial<EntitiesOptions> = {}) {
  const t = new TestInstances();
  const calls: { id: string; lateMs: number }[] = [];
  const call = fromPromise<void, { id: string; due: number }>(({ input: { id, due } }) => {
    calls.push({ id, lateMs: t.clock.now() - due });
    return t.sleep(callMs);
  });
  const machine: AnyStateMachine = createMachine(
    {
      id: 'plan',
      context: ({ input }: { input: object }) => ({ ...input, pings: 0 }),
      on: { PING: { actions: assign({ pings: ({ context }) => context.pings + 1 }) } },
      initial: 'new',
      states: {
        new: { after: { first: 'calling' } },
        calling: { invoke: { src: 'call', input: ({ context }: never) => context, onDone: 'waiting' }, ...calling },
        waiting: { after: { [nextMs]: 'calling' } },
      },
    } as never,
    { actors: { call }, delays: { first: deadline(({ context }) => context.due) } },
  );
  const open = () => t.open('a', machine, { leaseMs: 120_000, ...options });
  const plans = await open();
  const table = t.tables.get('plan') as EntityTable;
  const { metrics } = observeEntities(plans);
  const create = (ids: readonly unknown[], due = DUE) =>
    t.settle(Promise.all(ids.map((id) => plans.get(`${id}`).create({ id: `${id}`, due }))));
  const until = (time: number) => t.clock.advance(time - t.clock.now());
  const active = async () => Number(/^synod_entities_active\{.*\} (\d+)$/m.exec(await metrics())?.[1]);
  function watchStore() {
    const load = vi.spyOn(table, 'load');
    const commit = vi.spyOn(table, 'commit');
    return {
      loads: () => load.mock.calls.flatMap(([ids]) => ids),
      writes: () => commit.mock.calls.flatMap(([writes]) => writes),
    };
  }
  return { t, plans, calls, open, create, until, active, watchStore };
}

describe('many timers that are due at once', () => {
  it('cost one load and two writes each, and few entities are in memory at a time', async () => {
    const { t, calls, create, until, active, watchStore } = await site();
    await create(range(1_500));
    await until(DUE - 10_000);
    const { loads, writes } = watchStore();
    await until(DUE - 1);
    const counts = [await active()];
    expect(calls.length).toBe(0);
    for (const _ of range(100)) counts.push(await t.clock.advance(1).then(active));
    // For their summary, the metrics read one row of the kind.
    expect(loads().filter((id) => !/^\d+$/.test(id))).toEqual([STRANDED_ROW_ID]);
    expect([calls.length, loads().length, writes().length]).toEqual([1_500, 1_500 + 1, 3_000]);
    expect(writes().filter(({ data }) => stateOfRow({ data } as never, '').attempts).length).toBe(0);
    expect([counts[0], counts.at(-1), t.logs]).toEqual([256, 0, []]);
    expect(Math.max(...counts)).toBeLessThanOrEqual(3 * 256);
  });

  it('wait for no slow promise, nor do those that fall due during the burst', async () => {
    const { t, calls, create, until } = await site({ callMs: MINUTE });
    await create(range(2_100));
    await create(
      range(300).map((id) => `later ${id}`),
      DUE + 2_500,
    );
    await until(DUE - 1);
    const table = t.tables.get('plan') as EntityTable;
    const load = table.load.bind(table);
    table.load = (...values) => t.sleep(800).then(() => load(...values));
    await until(DUE + 9_900);
    expect(calls.length).toBe(2_400);
    expect(calls.at(-1)?.lateMs).toBeGreaterThan(2_000);
  });

  it('are punctual in a steady stream that exceeds the entities loaded ahead', async () => {
    const { calls, create, until } = await site();
    for (const at of range(40))
      await create(
        range(40).map((id) => `${at} ${id}`),
        DUE + 100 * at,
      );
    await until(DUE + 5_000);
    // The call follows the commit of the timer's step, which may wait for another one.
    expect([calls.length, calls.filter(({ lateMs }) => lateMs < 1 || lateMs > 2).length]).toEqual([1_600, 0]);
  });

  it('are counted as attempts by an owner that has inherited them, and leave its memory too', async () => {
    const { t, calls, open, create, until, watchStore } = await site();
    await create(range(3));
    await t.kill('a');
    await until(DUE + 1);
    const { writes } = watchStore();
    const { metrics } = observeEntities(await open());
    await until(DUE + 5_000);
    const deaths = writes().map(({ data }) => stateOfRow({ data } as never, '').attempts?.deaths);
    expect([calls.length, deaths.slice(0, 3)]).toEqual([3, [1, 1, 1]]);
    expect(await metrics()).toContain('synod_entities_active{name="plan"} 0');
  });
});

describe('an entity that its timer has loaded', () => {
  it('stays while its promise runs', async () => {
    const { calls, create, until, active } = await site({ callMs: 5_000 });
    await create(['1']);
    const counts = [await until(DUE + 4_000).then(active), await until(DUE + 5_100).then(active)];
    expect([counts, calls]).toEqual([[1, 0], [{ id: '1', lateMs: 1 }]]);
  });

  it.each(['request', 'subscriber'])('stays for a %s', async (user) => {
    const { t, plans, create, until, active, watchStore } = await site({ callMs: 5_000 });
    await create(['1']);
    await until(DUE + 1_000);
    const { writes } = watchStore();
    if (user === 'request') await t.settle(plans.get('1').send({ type: 'PING' }));
    else plans.get('1').snapshots$.subscribe({ error() {} });
    await until(DUE + 50_000);
    expect([await active(), writes().at(-1)?.states]).toEqual([1, ['waiting']]);
  });

  it('stays if its next timer is due within idleMs', async () => {
    const { calls, create, until, watchStore } = await site({ nextMs: 10_000 });
    await create(['1']);
    await until(DUE - 10_000);
    const { loads } = watchStore();
    await until(DUE + 45_000);
    expect([calls.length, loads()]).toEqual([5, ['1']]);
  });

  it('leaves once its message is delivered', async () => {
    const calling = { exit: sendToEntity('plan', 'receiver', { type: 'PING' }) };
    const { t, plans, create, until, active } = await site({ calling });
    await create(['1']);
    await create(['receiver'], DAY);
    await until(DUE + 500);
    expect([await active(), (await t.settle(plans.get('receiver').getSnapshot()))?.context.pings]).toEqual([1, 1]);
  });

  it.each([
    [9 * MINUTE, true],
    [DUE, false],
  ])('keeps the answer to its request from %i ms ago: %s', async (due, isKept) => {
    const { t, open, create, until, watchStore } = await site();
    await create(['1'], due);
    await t.shutdown('a');
    await open();
    const { writes } = watchStore();
    await until(due + 500);
    // The new host also records its scan of the sleeping entities.
    const steps = writes().filter(({ id }) => id !== SCAN_ROW_ID);
    expect(steps.map(({ data }) => !!stateOfRow({ data } as never, '').answers)).toEqual([isKept, isKept]);
  });
});

describe('an event that the step of a timer sends to its own machine later', () => {
  type Plan = ReturnType<Awaited<ReturnType<typeof site>>['plans']['get']>;
  type Code = (args: { self: AnyActorRef }) => object;
  const pingsAfter = async (wrap: (code: Code) => unknown, meanwhile?: (plan: Plan) => Promise<unknown>) => {
    const ping = async (self: AnyActorRef) => {
      await t.sleep(1_000);
      for (const _ of range(2)) if (self.getSnapshot().status === 'active') self.send({ type: 'PING' });
    };
    const entry = wrap(({ self }) => {
      void ping(self);
      return {};
    });
    const { t, plans, create, until } = await site({ calling: { entry } });
    await create(['a']);
    await until(DUE + 500);
    if (meanwhile) await t.settle(meanwhile(plans.get('a')));
    await until(DUE + 2_000);
    expect(t.logs).toEqual([]);
    return (await t.settle(plans.get('a').getSnapshot()))?.context.pings;
  };

  it.each<[string, (code: Code) => unknown]>([
    ['a custom action', (code) => (args: never) => void code(args)],
    ['assign', (code) => assign(code)],
    ['enqueueActions', (code) => enqueueActions((args) => void code(args))],
  ])('arrives from %s', async (_, wrap) => expect(await pingsAfter(wrap)).toBe(2));

  it('arrives after a request', async () =>
    expect(await pingsAfter(assign, (plan) => plan.send({ type: 'PING' }))).toBe(3));

  it('does not reach a new entity with the same id', async () => {
    const replace = (plan: Plan) => plan.delete().then(() => plan.create({ id: 'a', due: DUE + DAY }));
    expect(await pingsAfter(assign, replace)).toBe(0);
  });

  it('arrives at a child machine', async () => {
    const src = createMachine({
      entry: enqueueActions(({ self }) => void t.sleep(1_000).then(() => self.send({ type: 'GO' }))),
      on: { GO: { actions: sendParent({ type: 'PING' }) } },
    });
    const { t, plans, create, until } = await site({ calling: { invoke: { src } } });
    await create(['a']);
    await until(DUE + 2_000);
    expect((await t.settle(plans.get('a').getSnapshot()))?.context.pings).toBe(1);
  });
});
