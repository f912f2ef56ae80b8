/** @module-tag slow */

import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromCallback, fromPromise, raise, sendParent } from 'xstate';
import { checkMachine, checkRun, searchMachine } from '../../src/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;

const job = fromPromise(() => fetch('/'));
const store = { actions: assign({ isStored: true }) };
const invoke = { id: 'job', src: job, onDone: 'idle', onError: store };
const chart = (busy: object, root = {}) => ({
  initial: 'idle',
  states: { idle: { on: { GO: 'busy' } }, busy: { id: 'busy', invoke, ...busy } },
  ...root,
});
const handlers = (given: object, busy = {}) => chart({ invoke: { ...invoke, ...given }, ...busy });
const machineOf = (config: object): AnyStateMachine => createMachine({ context: { tries: 0 }, ...config } as never);
const beside = (side: object) => ({ type: 'parallel', states: { main: chart({}), side } });
const count = assign({ tries: ({ context }: Args) => context.tries + 1 });
const hasTries = ({ context }: Args) => context.tries < 2;
const loadsAtRoot = (given: object) => ({
  invoke: { src: job, ...given },
  initial: 'busy',
  states: { busy: { id: 'busy' }, other: {} },
});
const parentOfStuck = (on: object) => ({
  initial: 'a',
  states: { a: { invoke: { src: machineOf(chart({})) }, on }, b: {} },
});
const page = { isOnline: false };

it.each<[string, object]>([
  ['an onError without a target', chart({})],
  ['an onError that does not enter its state again', handlers({ onError: 'busy' })],
  ['a handler of the root that stays', chart({}, { on: { NOTE: store } })],
  ['a handler of the root that the state forbids', chart({ on: { RESET: {} } }, { on: { RESET: '.idle' } })],
  ['substates that go on', chart({ initial: 'a', states: { a: { after: { 5: 'b' } }, b: { after: { 5: 'a' } } } })],
  ['a region that goes on', beside({ initial: 'a', states: { a: { on: { FLIP: 'b' } }, b: { on: { FLIP: 'a' } } } })],
  ['a callback that goes on', chart({ invoke: [invoke, { src: fromCallback(() => {}) }] })],
  [
    'retries that run out',
    chart({ on: { RETRY: { guard: hasTries, target: 'busy', reenter: true, actions: count } } }),
  ],
  [
    'an onDone whose guard fails',
    handlers({ onDone: { guard: hasTries, target: 'idle', actions: count }, onError: 'idle' }),
  ],
  ['an invoke of its parent', loadsAtRoot({ onDone: '.other', onError: store })],
  ['a parent that cannot stop it', parentOfStuck({})],
])('finds a stuck state with %s', async (_, config) => {
  const machine = machineOf(config);
  for (const mode of [{}, { seeds: { from: 1, to: 30 }, maxDepth: 20 }]) {
    const { failures } = await searchMachine(machine, mode);
    expect(failures).toMatchObject([{ kind: 'stuck', place: 'busy' }]);
    for (const run of failures) expect(() => checkRun(machine, run)).toThrow('Nothing leaves the state busy');
  }
});

it.each<[string, object]>([
  ['a handler of the root that leaves', chart({}, { on: { RESET: '.idle' } })],
  ['a timer', chart({ after: { 5: 'idle' } })],
  ['a retry', chart({ on: { RETRY: { target: 'busy', reenter: true } } })],
  ['a transition of another region', beside({ on: { RESET: 'main.idle' } })],
  ['a parent that can stop it', parentOfStuck({ CANCEL: 'b' })],
  ['an actor whose result does not matter', handlers({ onDone: undefined, onError: {} })],
  ['a view that loads its data', handlers({ onDone: store, onError: 'idle' }, { on: { SORT: store } })],
  ['an invoke of the root', loadsAtRoot({ onDone: store, onError: store })],
  ['a substate for the error', handlers({ onError: '.failed' }, { initial: 'a', states: { a: {}, failed: {} } })],
])('finds no stuck state with %s', async (_, config) => {
  expect(await searchMachine(machineOf(config))).toMatchObject({ verdict: 'holds', warnings: [] });
});

it.each<[string, object]>([
  ['outside the check', handlers({ onError: { actions: sendParent({ type: 'FAILED' }) } })],
  [
    'an invented value',
    handlers({ onDone: { guard: ({ event }: Args) => event.output.kind === 'ok', target: 'idle' }, onError: 'idle' }),
  ],
  ['outside the machine', chart({ on: { BACK: { guard: () => page.isOnline, target: 'idle' } } })],
  ['also comes from outside', chart({ on: { BACK: 'idle' } }, { entry: raise({ type: 'BACK' }) })],
  [
    'no sample',
    chart({
      on: { BACK: { guard: ({ event }: Args) => btoa(event.code) === 'c2VzYW1l', target: 'idle' } },
    }),
  ],
])('doubts that a state is stuck, and says "%s"', async (text, config) => {
  const doubts = [{ kind: 'stuck', message: expect.stringContaining(text) }];
  expect(await searchMachine(machineOf(config))).toMatchObject({ verdict: 'unknown', doubts });
});

const is = (role: string) => ({ guard: ({ context }: Args) => context.role === role, target: 'door' });
const enter = (role: unknown) => ({ target: 'routing', actions: assign({ role } as never) });
const routed = (routing: object, on: object = { ADMIN: enter('admin'), GUEST: enter('guest') }, root = {}) => ({
  initial: 'door',
  states: { door: { on }, routing: { id: 'routing', ...routing } },
  ...root,
});
const choice = (root: object, on?: object) => routed({ always: is('admin') }, on, root);
const RESET = { RESET: '.door' };
const promote = assign({ role: 'admin' });

it.each<[string, object]>([
  ['an onDone without a target', handlers({ onDone: store, onError: 'idle' })],
  ['no onDone', handlers({ onDone: undefined, onError: 'idle' })],
  ['only eventless exits', routed({ always: is('admin') })],
])('finds a stuck state with %s', async (_, config) => {
  expect(await searchMachine(machineOf(config))).toMatchObject({ verdict: 'violated', failures: [{ kind: 'stuck' }] });
});

it('doubts that a choice is stuck on an invented value', async () => {
  const config = routed({ always: is('admin') }, { AS: enter(({ event }: Args) => event.role) });
  expect(await searchMachine(machineOf(config))).toMatchObject({ verdict: 'unknown', doubts: [{ kind: 'stuck' }] });
});

it.each<[string, object]>([
  ['eventless exits and other work', routed({ always: is('admin'), on: { NOTE: store } })],
  ['eventless exits of a region', { type: 'parallel', states: { main: routed({ always: is('admin') }), side: {} } }],
  ['an exit on an event', routed({ on: { GO: is('admin'), NOTE: store } })],
  ['an exit of the root', choice({ on: RESET })],
  ['a guarded exit of the root', choice({ on: { RESET: { guard: hasTries, target: '.door' } } })],
  [
    'an exit of its parent',
    { initial: 'main', states: { main: choice({ on: { QUIT: 'end' } }), end: { type: 'final' } } },
  ],
  ['a timer', routed({ after: { 5: is('admin') } })],
  ['a callback', routed({ invoke: { src: fromCallback(() => {}) }, always: is('admin') })],
  ['a final substate', routed({ initial: 'end', states: { end: { type: 'final' } }, onDone: is('admin') })],
])('warns of a dead end with %s', async (_, config) => {
  const { verdict, warnings } = await searchMachine(machineOf(config));
  expect(verdict).toBe('holds');
  expect(warnings).toMatchObject([{ kind: 'stuck', name: expect.stringMatching(/^dead-end:routing/) }]);
  expect(warnings[0]?.steps[0]).toMatchObject({ send: { type: 'GUEST' } });
});

it.each<[string, object, boolean?]>([
  ['no exit', routed({ on: { NOTE: store } })],
  ['an exit of the root and a choice that always passes', choice({ on: RESET }, { ADMIN: enter('admin') })],
  ['an event of the root that opens the guard', choice({ on: { ...RESET, UP: { actions: promote } } })],
  [
    'an event of the root that enters the choice again',
    choice({ on: { ...RESET, UP: { target: '.routing', actions: promote } } }),
  ],
  ['a timer of its parent', { initial: 'main', states: { main: choice({ on: RESET, after: { 5: 'end' } }), end: {} } }],
  [
    'an exit of the root beside other work',
    routed({ always: is('admin'), on: { NOTE: store } }, undefined, { on: RESET }),
  ],
  ['an exit of the root for a region', { type: 'parallel', states: { main: choice({ on: RESET }), side: {} } }],
  [
    'an exit of the root and an invented value',
    choice({ on: RESET }, { AS: enter(({ event }: Args) => event.role) }),
    true,
  ],
  [
    'an event that opens the guard',
    routed({ always: is('admin'), on: { UP: { actions: assign({ role: 'admin' }) } } }),
  ],
  ['an exit that enters again', routed({ on: { AGAIN: { guard: hasTries, target: 'routing', reenter: true } } })],
  ['a guard that reads the page', routed({ on: { GO: { guard: () => page.isOnline, target: 'door' } } }), true],
  [
    'a payload that no sample has',
    routed({ on: { GO: { guard: ({ event }: Args) => btoa(event.code) === 'c2VzYW1l', target: 'door' } } }),
    true,
  ],
  [
    'a guard that reads a live object',
    routed({ on: { GO: { guard: ({ context }: Args) => context.signal.aborted, target: 'door' } } }, undefined, {
      context: { signal: new AbortController().signal },
    }),
    true,
  ],
  [
    'a payload of the root that no sample has',
    choice({ on: { AS: { target: '.routing', actions: assign({ role: ({ event }: Args) => btoa(event.code) }) } } }),
    true,
  ],
  ['an invented value', routed({ on: { GO: is('admin') } }, { AS: enter(({ event }: Args) => event.role) }), true],
])('finds no dead end with %s', async (_, config, isAssumed) => {
  const { warnings, properties } = await searchMachine(machineOf(config));
  expect(warnings).toEqual([]);
  expect(properties.at(-1)?.caveat).toBe(isAssumed && 'a way out of 1 state is only assumed');
});

it('warns of a choice although an event that leaves it can set what its guard reads', async () => {
  const on = {
    SET: { target: '.running', actions: assign({ left: ({ event }: Args) => event.seconds }) },
    PLAN: { target: '.running', actions: assign({ all: ({ event }: Args) => event.seconds }) },
    RESET: { target: '.running', actions: assign({ left: ({ context }: Args) => context.all }) },
  };
  const TICK = { target: 'checking', actions: assign({ left: ({ context }: Args) => Math.max(0, context.left - 1) }) };
  const always = { guard: ({ context }: Args) => context.left === 0, target: 'done' };
  const states = { running: { on: { TICK } }, checking: { always }, done: {} };
  const { warnings } = await searchMachine(machineOf({ context: { left: 2, all: 2 }, on, initial: 'running', states }));
  expect(warnings).toMatchObject([{ name: 'dead-end:checking' }]);
});

it('finds a stuck state in a search that is cut off', async () => {
  const ADD = { guard: ({ context }: Args) => context.tries >= 0, actions: count };
  const { failures } = await searchMachine(machineOf(chart({}, { on: { ADD } })), { maxStates: 20 });
  expect(failures).toMatchObject([{ kind: 'stuck', steps: [{ send: { type: 'GO' } }, { fail: 'job' }] }]);
});

it('passes the run of a stuck state after the fix, and can ignore the rule', async () => {
  const { failures } = await searchMachine(machineOf(chart({})));
  checkRun(machineOf(handlers({ onError: 'idle' })), failures[0] as never);
  expect((await searchMachine(machineOf(chart({})), { ignore: ['stuck'] })).verdict).toBe('holds');
});

it('fails a strict check with guards that never pass again, until the cases accept them', async () => {
  const states = {
    trying: { entry: count, on: { FAIL: 'failed' } },
    failed: { on: { RETRY: { guard: hasTries, target: 'trying' } } },
  };
  const machine = machineOf({ initial: 'trying', states });
  await expect(checkMachine(machine, { strict: true })).rejects.toThrow(/fails on 1 warning.*'dead-end:failed'/s);
  await checkMachine(machine, { strict: true, cases: { accept: ['dead-end:failed'] } });
});

it('names an actor that has ended, also if its state has only guarded exits', async () => {
  const BACK = { guard: () => page.isOnline, target: 'idle' };
  const machine = machineOf(handlers({ onDone: BACK }, { on: { BACK } }));
  await expect(checkMachine(machine)).rejects.toThrow(/Unknown: .*after its actor/s);
});

it('warns of a choice without a fallback although an outer handler makes the states endless', async () => {
  const combat = (needed: 'enemy' | 'health') =>
    createMachine({
      context: { enemy: 0, health: 0 },
      initial: 'turn',
      on: {
        SKIP: '.turn',
        HEAL: {
          guard: ({ context }) => context.health !== -1,
          actions: assign(({ context }) => ({ health: context.health + 1 })),
        },
      },
      states: {
        turn: { on: { ATTACK: 'checking' } },
        checking: { always: { guard: ({ context }) => context[needed] >= 3, target: 'over' } },
        over: {},
      },
    });
  const deadEndsOf = async (machine: ReturnType<typeof combat>) =>
    (await searchMachine(machine, { maxEvents: 4 })).warnings.filter(({ name }) => name.startsWith('dead-end:'));
  expect(await deadEndsOf(combat('enemy'))).toMatchObject([{ message: expect.stringContaining('within its limit') }]);
  expect(await deadEndsOf(combat('health'))).toEqual([]);
});
