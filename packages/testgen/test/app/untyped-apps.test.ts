/** @module-tag slow */

import { afterEach, expect, it, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise } from 'xstate';
import { App } from '../../src/app/model/app.ts';
import type { AppOptions } from '../../src/app/model/options.ts';
import { describeReach } from '../../src/app/search/describe.ts';
import { appChoices } from '../../src/app/steps/choices.ts';
import { startApp } from '../../src/app/steps/transition.ts';
import { searchMachine } from '../../src/findings/check-machine.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;
declare const sessionStorage: Args;
declare const analytics: Args;

const search = (idle: object, context: unknown = {}, options: AppOptions = {}) =>
  searchMachine(
    createMachine({ context, initial: 'idle', states: { idle, hit: {} } } as never) as AnyStateMachine,
    options,
  );
const when = (guard: (args: Args) => unknown) => ({ guard, target: 'hit' });
const NEVER_HIT: AppOptions = {
  properties: [{ name: 'Never hit', kind: 'always', holds: ({ value }) => value !== 'hit' }],
};

afterEach(() => void vi.unstubAllGlobals());

it('does not take an event for a list if code loops over its fields', async () => {
  const copy = ({ event }: Args) => {
    const form: Args = {};
    for (const key in event) form[key] = event[key];
    return { form };
  };
  expect((await search({ on: { SAVE: { actions: assign(copy) } } })).verdict).toBe('holds');
});

it('names a guard that reads unnamed fields of an event', async () => {
  const GO = when(({ event }) => {
    for (const key in event) if (event[key] === 5) return true;
    return false;
  });
  expect((await search({ on: { GO } }, {}, NEVER_HIT)).bounds.join()).toContain('No sample makes');
});

it('tries a list of the code as a value', async () => {
  const level = { route: [{ x: 14 }, { x: 3 }, { x: 58 }] };
  const textOf = (route: Args[]) => route.map(({ x }) => x * 2).join();
  const GO = when(({ event }) => textOf(event.route) === textOf(level.route));
  const { failures } = await search({ on: { GO } }, {}, NEVER_HIT);
  expect(failures[0]?.steps).toMatchObject([{ send: level }]);
});

it('gives an inferred error a string as its message', async () => {
  const onError = { actions: assign({ error: ({ event }: Args) => event.error?.message || 'Failed' }) };
  const RETRY = when(({ context }) => context.error !== null && !context.error.includes('invalid'));
  const { gaps } = await search(
    { invoke: { src: fromPromise(async () => 0), onError }, on: { RETRY } },
    { error: null },
  );
  expect(gaps).toEqual([]);
});

it('names only the growing context that decides something when the search is cut off', async () => {
  const add = ({ context: { score, clicks, turn } }: Args) => ({
    score: score + 1,
    clicks: clicks + 1,
    turn: (turn + 1) % 9,
  });
  const on = { ADD: { actions: assign(add) }, END: when(({ context }) => context.score < context.turn) };
  const { gaps } = await search({ on }, { score: 0, clicks: 0, turn: 0 }, { maxStates: 600 });
  expect(gaps).toEqual([expect.stringContaining('Context that keeps taking new values: score. ')]);
});

it('states the bounds of a search in which the clock and chance decide', async () => {
  const result = await search({ on: { GO: when(() => Date.now() * Math.random() > 5) } }, {}, { complete: true });
  expect(describeReach(result)).toBe('no violation in runs without pauses, with one sequence of random numbers');
});

it('reports a missing global once', async () => {
  const track = { actions: assign({ id: () => analytics.id }) };
  const { gaps } = await search({ on: { A: track, B: track, C: 'hit' } });
  expect(gaps).toEqual([expect.stringContaining('globalThis.analytics')]);
});

it('has a gap for a storage only if the machine both reads and writes it', async () => {
  vi.stubGlobal('sessionStorage', { getItem: () => null, setItem: () => {} });
  const SAVE = { actions: assign({ saved: () => sessionStorage.setItem('seen', 'yes') }) };
  const GO = when(() => sessionStorage.getItem('seen'));
  const gap = expect.stringContaining('reads and changes "sessionStorage"');
  expect((await search({ on: { SAVE } })).gaps).toEqual([]);
  expect((await search({ on: { GO, SAVE } })).gaps).toContainEqual(gap);
  expect((await search({ on: { SAVE } }, () => ({ seen: sessionStorage.getItem('seen') }))).gaps).toContainEqual(gap);
});

it('counts the choice of samples as work, by the size of the context', () => {
  const workFor = (cells: number) => {
    const GO = when(({ context, event }) => event.cell < context.board.length);
    const context = { board: Array(cells).fill(0) };
    const app = new App(createMachine({ context, initial: 'idle', states: { idle: { on: { GO } }, hit: {} } }), {});
    const { state } = startApp(app, undefined);
    app.budget.charge(() => appChoices(app, state));
    return app.budget.spent;
  };
  expect(workFor(1_000)).toBeGreaterThan(5 * workFor(10));
});

it('reads a helper whose blocks use the same names for other variables', async () => {
  const pick = new Function(`return (all) => {
    { const team = globalThis.teams?.(); const player = team?.best(); }
    { const team = player.club; return team.size; }
    var player = team.best();
    return player.size;
  }`)();
  const { steps } = await search({ on: { GO: when(() => 'teams' in globalThis && pick([]) > 1) } });
  expect(steps).toBeGreaterThan(0);
});
