/** @module-tag exhaustive */

import { isSynodError } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, fromPromise, setup } from 'xstate';
import { createSubject, generateTests, machineAdapter, mutationScore, play } from '../../src/index.ts';
import { killedBy, recordTests } from '../../src/mutation/killed.ts';
import { CHART_OPERATORS } from '../../src/mutation/kinds.ts';
import { mutantsOf } from '../../src/mutation/mutants.ts';

/**
 * A parcel locker: a guard, a delay by name and one by number, an actor, entry and exit actions, a history state,
 * a dead transition.
 */
const locker = setup({
  types: {
    context: {} as { readonly code: number; readonly tries: number },
    events: {} as
      | { readonly type: 'ENTER'; readonly code: number }
      | { readonly type: 'CLOSE' }
      | { readonly type: 'POWER_OFF' }
      | { readonly type: 'POWER_ON' }
      | { readonly type: 'NEVER' },
    emitted: {} as { readonly type: 'alarm' },
  },
  actors: { notify: fromPromise(async () => 'told') },
  guards: {
    isRight: ({ context, event }) => event.type === 'ENTER' && event.code === context.code,
    isThird: ({ context }) => context.tries >= 2,
  },
  actions: {
    count: assign({ tries: ({ context }) => context.tries + 1 }),
    clear: assign({ tries: 0 }),
    light: () => {},
    dark: () => {},
    nothing: assign({}),
  },
  delays: { patience: ({ context }) => 1_000 * (context.tries + 1) },
}).createMachine({
  id: 'locker',
  context: { code: 4711, tries: 0 },
  initial: 'on',
  states: {
    on: {
      initial: 'locked',
      on: { POWER_OFF: 'off' },
      states: {
        locked: {
          entry: 'nothing',
          on: {
            ENTER: [
              { guard: 'isRight', target: 'open', actions: 'clear' },
              { guard: 'isThird', target: 'blocked', actions: [emit({ type: 'alarm' }), 'clear'] },
              { actions: 'count' },
            ],
          },
        },
        open: { entry: 'light', exit: 'dark', on: { CLOSE: 'locked' }, after: { patience: 'notifying' } },
        notifying: { invoke: { src: 'notify', id: 'notify', onDone: 'locked', onError: 'blocked' } },
        blocked: { after: { 30000: 'locked' } },
        walled: { on: { NEVER: 'open' } },
        last: { type: 'history' },
      },
    },
    off: { on: { POWER_ON: 'on.last' } },
  },
});

it('mutantsOf returns every mutation of each kind, in document order and named by location', () => {
  const mutants = mutantsOf(locker);
  const count = (operator: string) => mutants.filter((mutant) => mutant.operator === operator).length;
  expect({
    transitions: count('drop-transition'),
    guards: count('negate-guard'),
    targets: count('retarget'),
    actions: count('drop-action'),
    delays: count('change-delay'),
  }).toEqual({ transitions: 11, guards: 2, targets: 10, actions: 7, delays: 2 });
  expect(new Set(mutants.map(({ id }) => id)).size).toBe(mutants.length);
  expect(mutants.map(({ description }) => description)).toEqual(
    expect.arrayContaining([
      'on.locked → on.open on ENTER when isRight: is gone',
      'on.locked → on.open on ENTER when isRight: its guard is turned round',
      'on.locked → on.open on ENTER when isRight: leads to on.notifying',
      'on.locked stays on ENTER: does not count',
      'entry of on.open: does not light',
      'on.blocked: waits 33000 ms instead of 30000',
      'the delay patience is longer by a tenth, and by a millisecond at least',
      'off → on as it was on POWER_ON: leads to on',
    ]),
  );
});

it('a mutant is killed by exactly the tests that fail on it under XState', async () => {
  expect.hasAssertions();
  const { tests } = generateTests(locker, { coverage: ['pairs'] });
  const recordings = recordTests(createSubject(locker), tests);
  for (const mutant of mutantsOf(locker))
    for (const recording of recordings) {
      const failed = await play(machineAdapter(mutant.machine), recording.test).then(
        () => false,
        () => true,
      );
      expect({ mutant: mutant.description, failed }).toEqual({
        mutant: mutant.description,
        failed: killedBy(mutant.machine, [recording]) !== undefined,
      });
    }
});

describe('the mutation score', () => {
  it('excludes equivalent mutants, and transition-pair tests kill all others that are reached', async () => {
    const { mutants, scores, equivalent, idle, survivors, complete } = await mutationScore(locker, {
      operators: CHART_OPERATORS,
      coverage: ['states', 'transitions', 'pairs'],
    });
    expect({ mutants, complete }).toEqual({ mutants: 32, complete: true });
    expect(equivalent.map(({ description }) => description)).toEqual(['entry of on.locked: does not nothing']);
    expect(idle).toEqual([]);
    const score = Object.fromEntries(scores.map((each) => [each.kind, each.score]));
    expect(score).toMatchObject({ pairs: 29 / 31 });
    expect(score.states).toBeLessThan(score.transitions ?? 0);
    // The chart alone cannot prove this state dead, because history might enter it.
    const reason = /^on.walled was not reached in the \d+ worlds/;
    expect(survivors.filter(({ of }) => of.includes('pairs'))).toMatchObject([
      { mutant: { description: 'on.walled → on.open on NEVER: is gone' }, unreached: expect.stringMatching(reason) },
      {
        mutant: { description: 'on.walled → on.open on NEVER: leads to on.notifying' },
        unreached: expect.stringMatching(reason),
      },
    ]);
  });

  it('names, for each reached survivor, a run or a test of another coverage kind that exposes it', async () => {
    const { survivors } = await mutationScore(locker, { coverage: ['states', 'transitions'] });
    expect(survivors.every(({ seenBy, unreached }) => (seenBy ?? unreached) !== undefined)).toBe(true);
    const only = await mutationScore(locker, { coverage: ['states'] });
    const run = only.survivors.find(({ mutant }) => mutant.id === 'drop-transition locker.on.open#CLOSE[0]');
    expect(run?.seenBy).toEqual({
      input: undefined,
      steps: [{ send: { type: 'ENTER', code: 4711 } }, { send: { type: 'CLOSE' } }],
    });
  });

  it('excludes an action without effect, even if the context grows forever', async () => {
    const note = createMachine({
      id: 'note',
      context: { length: 0, error: '' },
      initial: 'open',
      states: {
        open: {
          entry: { type: 'clear' },
          on: { TYPE: { actions: assign({ length: ({ context }) => context.length + 1 }) }, SEND: 'sending' },
        },
        sending: { on: { FAIL: { target: 'failed', actions: assign({ error: 'offline' }) } } },
        failed: { on: { BACK: { target: 'open', actions: { type: 'clear' } }, RETRY: 'sending' } },
      },
    }).provide({ actions: { clear: assign({ error: '' }) } });
    const { equivalent, survivors, scores } = await mutationScore(note, {
      operators: CHART_OPERATORS,
      coverage: ['pairs'],
      pairs: 100,
    });
    expect({ equivalent: equivalent.map(({ description }) => description), survivors }).toEqual({
      equivalent: ['entry of open: does not clear', 'failed → open on BACK: does not clear'],
      survivors: [],
    });
    expect(scores).toMatchObject([{ kind: 'pairs', score: 1 }]);
  });

  it('excludes a nondeterministic transition and reports it once', async () => {
    let tickets = 0;
    const queue = createMachine({
      id: 'queue',
      context: { ticket: 0, isOpen: false },
      on: { TAKE: { actions: assign({ ticket: () => ++tickets }) }, OPEN: { actions: assign({ isOpen: true }) } },
    });
    const { leftOut, idle, scores } = await mutationScore(queue, { coverage: ['transitions', 'pairs'] });
    expect(leftOut).toEqual([expect.stringContaining('queue#TAKE[0]')]);
    expect(idle.map(({ description }) => description)).toEqual([
      'queue stays on TAKE: is gone',
      'queue stays on TAKE: does not assign',
    ]);
    expect(scores).toMatchObject([
      { killed: 2, total: 2 },
      { killed: 2, total: 2 },
    ]);
  });

  it('throws if the original machine fails its tests', async () => {
    const badge = createMachine({
      id: 'badge',
      context: { by: '' },
      on: { STAMP: { actions: assign({ by: ({ self }) => self.sessionId }) }, SHOW: {} },
    });
    const error: unknown = await mutationScore(badge, { coverage: ['transitions'] }).catch((thrown: unknown) => thrown);
    expect(isSynodError(error, 'TESTS_FAIL')).toBe(true);
    expect((error as Error).message).toMatch(
      /^1 of 2 generated tests fail on badge itself, .*"it stays on STAMP" \(Step 1, send .*: context\.by: expected .*, received /,
    );
  });

  it('can be aborted, and is then marked incomplete', async () => {
    const controller = new AbortController();
    const { complete, mutants } = await mutationScore(locker, {
      coverage: ['states'],
      signal: controller.signal,
      onProgress: ({ done }) => {
        if (done === 3) controller.abort();
      },
    });
    expect({ complete, mutants }).toEqual({ complete: false, mutants: 4 });
  });
});
