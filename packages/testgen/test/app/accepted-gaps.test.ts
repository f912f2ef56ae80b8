/** @module-tag slow */

import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise, setup } from 'xstate';
import { type AppOptions, checkMachine, searchMachine } from '../../src/index.ts';

let failures = 0;
let visits = 0;
const login = createMachine({
  initial: 'open',
  states: {
    open: {
      on: {
        FAIL: [{ guard: () => failures >= 2, target: 'locked' }, { actions: () => failures++ }],
        VISIT: [{ guard: () => visits >= 2, target: 'locked' }, { actions: () => visits++ }],
        QUIT: 'gone',
      },
    },
    locked: {},
    gone: {},
  },
});
const BOTH = ['variable:failures', 'variable:visits'];

const search = (machine: AnyStateMachine, assume: readonly string[], options: AppOptions = {}) =>
  searchMachine(machine, { ...options, cases: { assume } });

it('names each gap, and accepts only the named ones', async () => {
  const open = await searchMachine(login);
  expect(open.namedGaps?.map(({ name }) => name).sort()).toEqual(BOTH);
  await expect(checkMachine(login)).rejects.toThrow(/assume: \[.*'variable:failures'/);
  expect(await search(login, ['variable:visits'])).toMatchObject({
    verdict: 'unknown',
    gaps: [expect.stringContaining('"failures"')],
  });
  const accepted = await search(login, BOTH);
  expect(accepted).toMatchObject({ verdict: 'holds', gaps: [] });
  expect(accepted.bounds.join('\n')).toMatch(/Gaps that the cases accept.*variable:failures/);
});

it('lists the names that exist for a name without a gap', async () => {
  const { verdict, warnings } = await search(login, ['variable:failure']);
  expect(verdict).toBe('unknown');
  expect(warnings.map(({ message }) => message)).toEqual([
    expect.stringMatching(/^'variable:failure' .*'variable:failures'/),
  ]);
});

it('hides no violation, no cut-off and no interruption', async () => {
  const properties: AppOptions['properties'] = [{ name: 'Stays', kind: 'always', holds: (s) => !s.matches('gone') }];
  expect((await search(login, BOTH, { properties })).verdict).toBe('violated');
  expect((await search(login, BOTH, { maxStates: 1 })).verdict).toBe('unknown');
  expect((await search(login, BOTH, { signal: AbortSignal.abort() })).verdict).toBe('unknown');
});

const hashOf = (text: string) => createHash('sha256').update(text).digest('hex');
const safeWith = (on: object) =>
  setup({ types: { events: {} as { type: 'TRY'; code: string } | { type: 'KNOCK' } } }).createMachine({
    id: 'safe',
    initial: 'shut',
    states: {
      shut: { on: { ...on, TRY: { guard: ({ event }) => hashOf(event.code).startsWith('abcdef01'), target: 'a' } } },
      a: { on: { KNOCK: 'b' } },
      b: {},
    },
  });

it('accepts a closed guard only if some run took a transition', async () => {
  const moving = safeWith({ KNOCK: { actions: assign({}) } });
  const names = (await searchMachine(moving)).namedGaps?.map(({ name }) => name) ?? [];
  expect(names).toEqual([expect.stringMatching(/^guard:\D*TRY$/)]);
  expect((await search(moving, names)).verdict).toBe('holds');
  expect(await search(safeWith({}), names)).toMatchObject({
    verdict: 'unknown',
    warnings: expect.arrayContaining([
      expect.objectContaining({ message: expect.stringContaining('no run took a transition') }),
    ]),
  });
});

it('takes all stages of the search after an accepted gap', async () => {
  const counter = setup({ types: { context: {} as { n: number } } }).createMachine({
    context: { n: 0 },
    invoke: { src: 'laod' } as never,
    on: { UP: { guard: ({ context }) => context.n >= 0, actions: assign({ n: ({ context }) => context.n + 1 }) } },
  });
  const misspelt = counter.provide({ actors: { load: fromPromise(async () => 1) } as never });
  const { verdict, states, runs } = await searchMachine(counter, { allowPassed: true });
  const accepted = await search(misspelt, ['missing:laod'], { allowPassed: true });
  expect([accepted.verdict, accepted.states, accepted.runs, accepted.warnings[0]]).toEqual([
    verdict,
    states,
    runs,
    undefined,
  ]);
});

it('refuses an "assume" that is not a list of names', async () => {
  await expect(search(login, 'clock' as never)).rejects.toMatchObject({ code: 'PAYLOAD_INVALID' });
});
