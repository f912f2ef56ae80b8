/** @module-tag slow */

import { describe, expect, test, vi } from 'vitest';
import { type AnyStateMachine, createMachine, fromPromise } from 'xstate';
import type { Entities, EntityListQuery } from '../src/index.ts';
import { TestInstances } from './instances.ts';

// A migration removes the last open region of a parallel state.

const HOUR = 3_600_000;

const region = (name: string) => ({
  initial: 'open',
  states: { open: { on: { [name]: 'ok' } }, ok: { type: 'final' } },
});

describe.each([
  ['a parallel state', 'services'],
  ['a parallel root', ''],
])('%s that loses its last open region', (_, path) => {
  const within = (state: string) => (path ? `${path}.${state}` : state);
  const FINISHED = path ? 'approved' : 'staff.ok';

  async function deployment() {
    const late = vi.fn();
    const signals: AbortSignal[] = [];
    const call = fromPromise(({ signal }) => new Promise(() => signals.push(signal)));
    function bookingOf(names: string[], hasPromise: boolean): AnyStateMachine {
      const parallel = {
        type: 'parallel',
        states: Object.fromEntries(names.map((name) => [name, region(name)])),
        after: { [HOUR]: { actions: late } },
        ...(hasPromise && { invoke: { id: 'call', src: 'call' } }),
      };
      const states = { services: { ...parallel, onDone: 'approved' }, approved: { type: 'final' } };
      const config = path ? { initial: 'services', states } : parallel;
      return createMachine({ id: 'booking', ...config } as never, { actors: { call } } as never) as never;
    }
    const t = new TestInstances();
    /** The booking "ready" waits only for the removed region. */
    async function upgrade(hasPromise = false) {
      const old = await t.open('a', bookingOf(['staff', 'security'], hasPromise));
      for (const id of ['ready', 'waiting']) await t.settle(old.get(id).create());
      await t.settle(old.get('ready').send({ type: 'staff' }));
      await t.kill('a');
      signals.length = 0;
      const states = { [within('security.open')]: path, [within('security.ok')]: path };
      return t.open('a', bookingOf(['staff'], hasPromise), { version: 2, migrate: { 1: { states } } });
    }
    async function expectLists(bookings: Entities): Promise<void> {
      const ids = (query: EntityListQuery) => t.ids(bookings.list(query));
      expect(await ids({ state: FINISHED, status: 'done' })).toEqual(['ready']);
      expect(await ids({ state: FINISHED, status: 'active' })).toEqual([]);
      expect(await ids({ state: within('staff.open') })).toEqual(['waiting']);
      expect(await ids({ state: FINISHED })).toEqual(['ready']);
      const all = await t.settle(Array.fromAsync(bookings.list()));
      expect(all.toSorted((a, b) => a.id.localeCompare(b.id))).toMatchObject([
        { id: 'ready', status: 'done', states: expect.arrayContaining([FINISHED]) },
        { id: 'waiting', status: 'active', states: expect.arrayContaining([within('staff.open')]) },
      ]);
      expect(await ids({ status: 'done' })).toEqual(['ready']);
      expect(await ids({ status: 'active' })).toEqual(['waiting']);
      expect(await t.settle(bookings.count({ status: 'done' }))).toMatchObject({ total: 1, states: { [FINISHED]: 1 } });
      expect(await t.settle(bookings.count({ status: 'active' }))).toMatchObject({ total: 1 });
    }
    return { t, upgrade, expectLists, late, signals };
  }

  test('is done in reads, lists and counts, before and after migrateAll', async () => {
    const { t, upgrade, expectLists } = await deployment();
    const bookings = await upgrade();
    for (const migrated of [2, 0]) {
      const snapshot = await t.settle(bookings.get('ready').getSnapshot());
      expect(snapshot).toMatchObject({ status: 'done', error: undefined, waiting: { timers: [] } });
      expect(snapshot?.matches(FINISHED)).toBe(true);
      expect(await t.settle(bookings.get('waiting').getSnapshot())).toMatchObject({ status: 'active' });
      await expectLists(bookings);
      expect(await t.settle(bookings.migrateAll())).toEqual({ checked: 2, migrated, failed: 0 });
    }
  });

  test('is stored as done when its old timer wakes it, which does not fire', async () => {
    const { t, upgrade, expectLists, late } = await deployment();
    const bookings = await upgrade();
    await t.clock.advance(HOUR + 60_000);
    expect(late).toHaveBeenCalledOnce();
    expect(await t.tables.get('booking')?.load(['ready'])).toMatchObject([{ status: 'done', wakeAt: null }]);
    await expectLists(bookings);
  });

  test('leaves no promise running', async () => {
    const { t, upgrade, signals } = await deployment();
    const bookings = await upgrade(true);
    await t.clock.advance(120_000);
    expect(await t.tables.get('booking')?.load(['ready'])).toMatchObject([{ status: 'done', wakeAt: null }]);
    const snapshot = await t.settle(bookings.get('ready').getSnapshot());
    expect(snapshot).toMatchObject({ status: 'done', waiting: { timers: [], promises: [] } });
    // The booking that still waits has one.
    expect(signals.filter(({ aborted }) => !aborted)).toHaveLength(1);
  });
});
