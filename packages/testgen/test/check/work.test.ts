/** @module-tag slow */
import fs from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import { App } from '../../src/app/model/app.ts';
import { findStuckStates } from '../../src/app/report/stuck.ts';
import { searchInStages } from '../../src/check/stages.ts';
import { CheckProgress, DEFAULT_WORK } from '../../src/check/work.ts';
import { Allowance } from '../../src/interpreter/allowance.ts';
import { ModuleSyntax } from '../../src/load/module-syntax.ts';
import { inferEventModel } from '../../src/payloads/infer/model.ts';
import { contextLookup } from '../../src/payloads/lookup.ts';
import { canReject, showsRejection } from '../../src/summary/rejections.ts';
import { summaryOf } from '../../src/summary/summary.ts';
import { returns } from '../../src/values/returns.ts';
import { Budget, WORK } from '../../src/world/work.ts';

/** Returns the steps and the counted work of a check whose two states are soon searched, unlike its values. */
async function searchLock(work: typeof DEFAULT_WORK) {
  const digest = (code: unknown) => [...String(code)].reduce((sum, each) => sum * 31 + each.charCodeAt(0), 7);
  const lock = createMachine({
    initial: 'shut',
    states: {
      shut: { on: { TRY: { guard: ({ event }) => digest(event.code) % 2 === 0.5, target: 'open' } } },
      open: {},
    },
  });
  const app = new App(lock, {});
  const check = new CheckProgress(work);
  const take = vi.spyOn(app.main, 'take');
  await searchInStages(app, check);
  return { steps: take.mock.calls.length, spent: check.spent };
}

it('counts the steps of the search for values after a complete search', async () => {
  const { steps, spent } = await searchLock(DEFAULT_WORK);
  expect(steps).toBeGreaterThan(250);
  expect(spent).toBeGreaterThan(steps * WORK.step);
});

it('gives that search only the work that the check has left', async () => {
  const { steps } = await searchLock({
    ...DEFAULT_WORK,
    completeValues: 400,
    values: 0,
    chart: 0,
    model: 0,
    random: 0,
    all: 0,
  });
  expect(steps).toBeLessThan(100 / WORK.step);
});

it('limits and counts the values that it derives from arithmetic with the items of a list', () => {
  type Args = { context: { at: number[] }; event: { n: number } };
  const guard = ({ context: { at }, event }: Args) =>
    ((event.n - (at[0] as number)) * (at[1] as number) - (at[2] as number)) * (at[3] as number) + (at[4] as number) > 0;
  const context = { at: [1, 2, 3, 4, 5, 6, 7, 8] };
  const { ways } = inferEventModel(createMachine({ context, on: { ADD: { guard } } } as never), 'ADD', [], context);
  const budget = new Budget({ work: 1e6, countsOverhead: true });
  const counts = budget.charge(() => ways.flat(2).map(({ draw }) => draw(contextLookup(context)).length));
  expect(Math.max(...counts)).toBeGreaterThan(8);
  expect(Math.max(...counts)).toBeLessThan(1_000);
  expect(budget.spent).toBeGreaterThan(0);
});

it('resolves an import once, however often code uses it', () => {
  const countLookups = (uses: number) => {
    const source = `import { f } from 'a-missing-package';${'f();'.repeat(uses)}`;
    const syntax = ModuleSyntax.of(`${import.meta.dirname}/uses-${uses}.ts`, source) as ModuleSyntax;
    stat.mockClear();
    expect(syntax.nodes.filter((node) => syntax.importOf(node)?.name === 'f').length).toBeGreaterThanOrEqual(uses);
    return stat.mock.calls.length;
  };
  const stat = vi.spyOn(fs, 'statSync');
  onTestFinished(() => stat.mockRestore());
  const once = countLookups(1);
  expect(once).toBeGreaterThan(0);
  expect(countLookups(20)).toBeLessThanOrEqual(once);
});

it('does not interpret the code of a stub', () => {
  const api = { load: returns({ id: 1 }) };
  const spend = vi.spyOn(Allowance, 'spend');
  onTestFinished(() => spend.mockRestore());
  const { calls } = summaryOf(async ({ input }: { input: string }) => api.load(input));
  expect(calls).toMatchObject([{ kind: 'foreign', title: 'api.load' }]);
  expect(spend.mock.calls.reduce((sum, [items]) => sum + items, 0)).toBeLessThan(1_000);
});

it('takes a promise that awaits a stub as one that may reject, without showing it', () => {
  const api = { load: returns({ id: 1 }) };
  const load = async () => (await api.load()) as unknown;
  expect([canReject(load), showsRejection(load, undefined)]).toEqual([true, false]);
});

it('shares a fixed amount of work among the states that only guards leave', async () => {
  const room = {
    on: {
      UP: { actions: assign({ n: ({ context }) => context.n + 1 }) },
      LEAVE: { guard: ({ context }: { context: { n: number } }) => context.n ** 2 === 2, target: 'hall' },
    },
  };
  const names = Array.from({ length: 30 }, (_, at) => `room${at}`);
  const states = Object.fromEntries(names.map((name) => [name, room]));
  const hall = { on: Object.fromEntries(names.map((name) => [name, name])) };
  const app = new App(createMachine({ context: { n: 0 }, initial: 'hall', states: { hall, ...states } } as never), {});
  await searchInStages(app, new CheckProgress({ ...DEFAULT_WORK, all: 0, chart: 8_000, model: 0, random: 0 }));
  const take = vi.spyOn(app.main, 'take');
  expect(findStuckStates(app).findings).toEqual([]);
  const steps = take.mock.calls.length;
  expect(steps).toBeGreaterThan(10_000);
  expect(steps).toBeLessThan(40_000);
});
