/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromCallback, fromPromise } from 'xstate';
import type { AppRun } from '../../src/app/model/result.ts';
import { type AppProperty, checkRun, searchMachine } from '../../src/index.ts';

const set = (field: string, next: (old: number) => number) => ({
  actions: assign(({ context }) => ({ [field]: next(context[field]) })),
});
const count = (field: string) => set(field, (old) => old + 1);
/** A page whose load can fail, while a callback keeps ticking. */
const page = (TICK: object, failed: object = {}) =>
  createMachine({
    context: { ticks: 0, tries: 0 },
    invoke: { src: fromCallback(({ sendBack, receive }) => receive(() => sendBack({ type: 'TICK' }))) },
    on: { TICK },
    initial: 'loading',
    states: {
      loading: { invoke: { id: 'load', src: fromPromise(async () => {}), onDone: 'shown', onError: 'failed' } },
      failed,
      shown: { type: 'final' },
    },
  } as never);
const FLAG = set('ticks', () => 1);
const eventually: AppProperty = { name: 'Shown', kind: 'eventually', holds: ({ value }) => value === 'shown' };
const leadsTo: AppProperty = { ...eventually, kind: 'leadsTo', when: ({ value }) => value === 'loading' };
const seeds = { from: 1, to: 12 };

describe.each([{ maxEvents: 3 }, { seeds, maxDepth: 8 }, { seeds, maxEvents: 1 }])('with the bound %j', (bound) => {
  it.each([eventually, leadsTo])('a stuck state violates $kind, also in the saved run', async (property) => {
    const options = { ...bound, properties: [property] };
    const { failures } = await searchMachine(page(FLAG), options);
    expect(failures[0]?.steps[0]).toMatchObject({ fail: 'load' });
    expect(() => checkRun(page(FLAG), failures[0] as AppRun, options)).toThrow(
      `"Shown" is violated after ${failures[0]?.steps.length} step`,
    );
  });

  it('a missed withinSteps is no way out', async () => {
    const properties = [{ ...leadsTo, withinSteps: 20 }];
    expect((await searchMachine(page(FLAG), { ...bound, properties })).verdict).toBe('violated');
  });

  it.each([
    ['counts', count('ticks')],
    ['reads the clock', set('ticks', () => Date.now())],
  ])('a stuck machine that %s leaves only that property unknown', async (_, tick) => {
    const guard = ({ context }: { context: { ticks: number } }) => context.ticks >= 0;
    const { properties, gaps } = await searchMachine(page({ ...tick, guard }), {
      ...bound,
      waits: [],
      properties: [leadsTo],
    });
    expect(properties.filter(({ verdict }) => verdict !== 'holds')).toEqual([{ name: 'Shown', verdict: 'unknown' }]);
    expect(gaps).toEqual([expect.stringContaining('may be stuck in failed')]);
  });

  it('a way out far beyond the bound counts', async () => {
    const RETRY = { guard: ({ context }: never) => Object(context).tries >= 80, target: 'loading' };
    const machine = page(count('ticks'), { on: { TRY: count('tries'), RESET: set('tries', () => 0), RETRY } });
    const few: AppProperty = { name: 'Few', kind: 'always', holds: ({ context }) => Object(context).tries < 50 };
    expect((await searchMachine(machine, { ...bound, properties: [eventually, few] })).verdict).toBe('holds');
  });
});

it('a random run violates leadsTo although an outside event rescues it', async () => {
  const machine = page(FLAG, { on: { SHOW: 'shown' } });
  expect((await searchMachine(machine, { seeds, properties: [leadsTo] })).verdict).toBe('violated');
});
