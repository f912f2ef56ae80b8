import { describe, expect, it } from 'vitest';
import {
  type AnyActorLogic,
  assign,
  createMachine,
  emit,
  fromCallback,
  fromEventObservable,
  fromObservable,
  fromPromise,
  fromTransition,
  sendTo,
  setup,
  spawnChild,
} from 'xstate';
import { generateTests } from '../../src/generate/generate.ts';
import { machineAdapter } from '../../src/play/machine-adapter.ts';
import { play } from '../../src/play/play.ts';
import type { TestStep } from '../../src/steps/test-case.ts';

const never = (): never => {
  throw new Error('a stand-in takes the place of this');
};

/** Invokes inline logic under the id `job`. */
const invoking = (src: AnyActorLogic) =>
  createMachine({
    id: 'boss',
    context: { got: undefined as unknown },
    initial: 'busy',
    states: {
      busy: {
        invoke: {
          id: 'job',
          src,
          input: { size: 3 },
          onDone: { target: 'done', actions: assign({ got: ({ event }) => event.output }) },
          onError: { target: 'failed', actions: assign({ got: ({ event }) => event.error }) },
          onSnapshot: {
            guard: ({ event }) => (event.snapshot as { context?: unknown }).context !== undefined,
            actions: assign({ got: ({ event }) => (event.snapshot as { context?: unknown }).context }),
          },
        },
        on: {
          TOLD: { actions: assign({ got: ({ event }) => event.word }) },
          TELL: { actions: sendTo('job', { type: 'WORK' }) },
        },
      },
      done: {},
      failed: {},
    },
  });

const LOGICS = {
  promise: fromPromise(never),
  callback: fromCallback(never),
  observable: fromObservable(never),
  events: fromEventObservable(never),
  transition: fromTransition(never, undefined),
};

describe('a machine under XState', () => {
  const start = { state: 'busy', context: { got: undefined }, actors: [{ path: 'job', input: { size: 3 } }] };

  describe.each(Object.entries(LOGICS))('has a stand-in for a %s given inline', (_, logic) => {
    const steps: Readonly<Record<string, readonly TestStep[]>> = {
      'that ends': [{ done: 'job', output: new Date(5), state: 'done', context: { got: new Date(5) }, actors: [] }],
      'that fails': [
        { fail: 'job', error: new Error('no'), state: 'failed', context: { got: new Error('no') }, actors: [] },
      ],
      'that speaks': [{ relay: 'job', event: { type: 'TOLD', word: 'hi' }, state: 'busy', context: { got: 'hi' } }],
      'that has a next value': [
        { next: 'job', value: new Map([[1, 2n]]), state: 'busy', context: { got: new Map([[1, 2n]]) } },
      ],
      'that is told something': [
        { send: { type: 'TELL' }, state: 'busy', told: [{ to: 'job', event: { type: 'WORK' } }] },
      ],
    };
    it.each(Object.entries(steps))('%s', async (_, taken) => {
      await play(machineAdapter(invoking(logic as AnyActorLogic)), { start, steps: taken });
    });
  });

  it('has a stand-in for a named actor without an implementation', async () => {
    const machine = createMachine({
      initial: 'busy',
      states: { busy: { invoke: { id: 'job', src: 'missing', onDone: 'done' } }, done: { type: 'final' } },
    });
    await play(machineAdapter(machine), {
      start: { state: 'busy', actors: [{ path: 'job' }] },
      steps: [{ done: 'job', output: 1, state: 'done', status: 'done', actors: [] }],
    });
  });

  it('has stand-ins for actors from spawn() and spawnChild()', async () => {
    const machine = createMachine({
      context: ({ spawn }) => ({ own: spawn(fromPromise(never), { id: 'first' }) }),
      entry: spawnChild(fromPromise(never), { id: 'second', input: 7 }),
      on: { 'xstate.done.actor.second': { actions: emit({ type: 'over' }) } },
    });
    await play(machineAdapter(machine), {
      start: { state: {}, actors: [{ path: 'first' }, { path: 'second', input: 7 }] },
      steps: [{ done: 'second', state: {}, emitted: [{ type: 'over' }], actors: [{ path: 'first' }] }],
    });
  });

  it('runs real child machines with their timers, and stand-ins for their actors', async () => {
    const child = setup({ actors: { load: fromPromise(never) } }).createMachine({
      initial: 'waiting',
      states: {
        waiting: { after: { 100: 'loading' } },
        loading: { invoke: { id: 'load', src: 'load', onDone: 'over' } },
        over: { type: 'final' },
      },
      output: { loaded: true },
    });
    const machine = setup({ actors: { child } }).createMachine({
      context: { result: null as unknown },
      initial: 'running',
      states: {
        running: {
          invoke: {
            id: 'child',
            src: 'child',
            onDone: { target: 'ended', actions: assign({ result: ({ event }) => event.output }) },
          },
        },
        ended: {},
      },
    });
    await play(machineAdapter(machine), {
      start: { state: 'running', actors: [{ path: 'child' }] },
      steps: [
        { wait: 99, state: 'running' },
        { wait: 1, state: 'running', actors: [{ path: 'child' }, { path: 'child/load' }] },
        { done: 'child/load', state: 'ended', context: { result: { loaded: true } }, actors: [] },
      ],
    });
  });

  it('records named and inline custom actions with their params, without running them', async () => {
    const machine = setup({
      actions: { save: (_, __: { readonly where: string }) => never(), ring: never },
    }).createMachine({
      initial: 'a',
      states: {
        a: {
          on: { GO: { target: 'b', actions: ['ring', { type: 'save', params: { where: 'here' } }, () => never()] } },
        },
        b: { entry: function shout() {} },
      },
    });
    await play(machineAdapter(machine), {
      steps: [
        {
          send: { type: 'GO' },
          state: 'b',
          actions: ['ring', { type: 'save', params: { where: 'here' } }, '(inline)', 'shout'],
        },
      ],
    });
  });

  it('fires every tick of a repeating timer during one wait', async () => {
    const machine = setup({}).createMachine({
      context: { beats: 0 },
      initial: 'on',
      states: {
        on: {
          after: {
            10: { target: 'on', reenter: true, actions: assign({ beats: ({ context }) => context.beats + 1 }) },
          },
        },
      },
    });
    await play(machineAdapter(machine), { steps: [{ wait: 100, state: 'on', context: { beats: 10 } }] });
  });

  it('reports a thrown error as the status "error"', async () => {
    const machine = setup({}).createMachine({ on: { GO: { guard: never } } });
    await play(machineAdapter(machine), { steps: [{ send: { type: 'GO' }, status: 'error' }] });
  });

  it('lists the running actors if a step names an unknown one', async () => {
    await expect(
      play(machineAdapter(invoking(LOGICS.promise)), { start, steps: [{ done: 'jab', state: 'done' }] }),
    ).rejects.toMatchObject({ code: 'ACTOR_NOT_RUNNING', message: expect.stringContaining('running: job') });
  });
});

it('generated tests pass on a machine that creates new closures for its context and actors in each step', async () => {
  const machine = setup({ actors: { request: fromCallback(() => {}) } }).createMachine({
    context: { count: 0, undo: () => 0 },
    initial: 'idle',
    states: {
      idle: {
        on: {
          SAVE: {
            target: 'saving',
            actions: assign({
              undo:
                ({ context }) =>
                () =>
                  context.count,
            }),
          },
        },
      },
      saving: {
        invoke: { src: 'request', input: ({ context }) => ({ run: () => context.count + 1 }) },
        on: { STOP: 'idle' },
      },
    },
  });
  const { tests, coverage } = generateTests(machine, { coverage: ['transitions'] });
  expect(coverage).toEqual([{ kind: 'transitions', covered: 2, total: 2 }]);
  for (const test of tests) await play(machineAdapter(machine), test);
});
