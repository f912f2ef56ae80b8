import { describe, expect, it } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  fromCallback,
  fromPromise,
  fromTransition,
  sendParent,
  sendTo,
  spawnChild,
  stopChild,
} from 'xstate';
import type { AppRun } from '../../src/app/model/result.ts';
import {
  type AppOptions,
  type AppProperty,
  checkMachine,
  checkRun,
  createSubject,
  explore,
  searchMachine,
} from '../../src/index.ts';

const work = fromPromise(async () => {});
const never = (state: string): AppProperty => ({
  name: `never ${state}`,
  kind: 'always',
  holds: ({ value }) => value !== state,
});
const chart = (states: object, rest = {}): AnyStateMachine =>
  createMachine({ initial: Object.keys(states)[0], states, ...rest } as never);
const kindsOf = async (machine: AnyStateMachine, options: AppOptions = {}) => {
  const { failures, verdict, gaps } = await searchMachine(machine, options);
  return verdict === 'unknown' ? gaps : failures.map(({ kind }) => kind);
};
const NEVER_BAD = { properties: [never('bad')] };

describe('timers', () => {
  /** Two timers of `ms` follow GO. The state `bad` needs a timer of 100 ms from the start to fire between them. */
  const racing = (ms: number) =>
    chart({
      on: {
        initial: 'idle',
        after: { 100: [{ guard: ({ context }: { context: { half: boolean } }) => context.half, target: 'bad' }, 'ok'] },
        states: {
          idle: { on: { GO: 'first' } },
          first: { after: { [ms]: 'second' } },
          second: { entry: assign({ half: true }), after: { [ms]: '#ok' } },
        },
      },
      ok: { id: 'ok' },
      bad: {},
    });

  it('finds an order that needs an event in the middle of a delay', async () => {
    const { failures } = await searchMachine(racing(10), NEVER_BAD);
    expect(failures[0]?.steps.map(({ atMs }) => atMs)).toEqual([80, 90, 100]);
  });

  it.each([
    [99, ['always']],
    [100, []],
    [101, []],
  ])('takes only orders that a delay of %i allows', async (ms, kinds) => {
    expect(await kindsOf(racing(ms), NEVER_BAD)).toEqual(kinds);
  });

  it('needs pauses for a complete search of an app that reads the clock', async () => {
    const machine = chart({ a: { on: { GO: { guard: () => performance.now() > 5_000, target: 'bad' } } }, bad: {} });
    expect(await kindsOf(machine, NEVER_BAD)).toEqual(['always']);
    expect(await kindsOf(machine, { ...NEVER_BAD, complete: true })).toEqual([
      expect.stringContaining('reads the clock'),
    ]);
    expect(await kindsOf(machine, { ...NEVER_BAD, waits: [9_000], maxEvents: 2 })).toEqual(['always']);
  });
});

describe('outside events', () => {
  const parentOf = (event: never) =>
    chart({
      a: { on: { GO: 'b', TAKE: 'bad' } },
      b: { invoke: { src: createMachine({ entry: sendParent(event) }) } },
      bad: {},
    });
  const type = 'TAKE';

  it.each([{ type }, () => ({ type })])('leaves out what a child sends, unless it is listed', async (event) => {
    expect(await kindsOf(parentOf(event as never), NEVER_BAD)).toEqual([]);
    expect(await kindsOf(parentOf(event as never), { ...NEVER_BAD, outside: [type] })).toEqual(['always']);
  });

  it('are left out of property tests too, unless they have cases', async () => {
    const machine = parentOf({ type } as never);
    const options = { ...(NEVER_BAD as object), runs: 10, roundTrip: false };
    expect((await explore(machine, options)).failures).toEqual([]);
    expect((await explore(machine, { ...options, values: { events: { TAKE: [{}] } } })).failures).toHaveLength(1);
  });

  it('sends an event that machines only pass down', async () => {
    const passOn = { actions: sendTo(({ self }) => self.getSnapshot().children.c ?? 'c', { type }) };
    const child = createMachine({ invoke: { id: 'c', src: createMachine({}) }, on: { TAKE: passOn } });
    const machine = chart(
      { a: { on: { TAKE: { ...passOn, target: 'bad' } } }, bad: {} },
      { invoke: { id: 'c', src: child } },
    );
    expect(await kindsOf(machine, NEVER_BAD)).toEqual(['always']);
  });

  it('sends a child the event that it passes up', async () => {
    const src = createMachine({ on: { TAKE: { actions: sendParent({ type }) } } });
    const { failures } = await searchMachine(
      chart({ a: { invoke: { id: 'c', src }, on: { TAKE: 'bad' } }, bad: {} }),
      NEVER_BAD,
    );
    expect(failures[0]?.steps).toMatchObject([{ send: { type }, to: 'c' }]);
  });

  it('tells the events that an action raises from those that it sends or emits', async () => {
    const actions = enqueueActions(({ enqueue }) => {
      enqueue.raise({ type: 'TAKE' });
      enqueue.emit({ type: 'GO' });
      enqueue.sendParent({ type: 'GO' });
    });
    const machine = chart({ a: { on: { GO: { target: 'b', actions }, TAKE: 'bad' } }, b: {}, bad: {} });
    expect(await kindsOf(machine, NEVER_BAD)).toEqual([]);
  });

  it('leaves out the built-in events of XState 4', async () => {
    expect(await kindsOf(chart({ a: { on: { GO: 'a', 'done.invoke.old': 'bad' } }, bad: {} }), NEVER_BAD)).toEqual([]);
  });

  it('says where an endless search was cut off, and holds within a stated bound', async () => {
    const counter = createMachine({
      context: { n: 0 },
      on: { UP: { guard: ({ context }) => context.n >= 0, actions: assign({ n: ({ context }) => context.n + 1 }) } },
    });
    await expect(checkMachine(counter, { maxStates: 10 })).rejects.toThrow('all runs of up to 9 steps');
    expect((await checkMachine(counter, { maxEvents: 3 })).bounds.join()).toContain('at most 3 events');
  });
});

describe('states', () => {
  it('differ by private fields', async () => {
    class Flag {
      readonly #isSet: boolean;
      constructor(isSet: boolean) {
        this.#isSet = isSet;
      }
      read() {
        return this.#isSet;
      }
    }
    const guard = ({ context }: { context: { flag: Flag } }) => context.flag.read();
    const GO = [{ guard, target: 'bad' }, { actions: assign({ flag: () => new Flag(true) }) }];
    expect(
      await kindsOf(chart({ a: { on: { GO } }, bad: {} }, { context: { flag: new Flag(false) } }), NEVER_BAD),
    ).toEqual(['always']);
  });

  it('differ by the last snapshot of a stopped child', async () => {
    const machine = createMachine({
      context: ({ spawn }) => ({ form: spawn(chart({ clean: { on: { EDIT: 'dirty' } }, dirty: {} }), { id: 'f' }) }),
      initial: 'a',
      states: {
        a: { on: { CLOSE: { target: 'b', actions: stopChild('f') } } },
        b: { on: { GO: { guard: ({ context }) => context.form.getSnapshot().value === 'dirty', target: 'bad' } } },
        bad: {},
      },
    });
    expect(await kindsOf(machine, NEVER_BAD)).toEqual(['always']);
  });

  it.each([
    ['a record', {}, (all: never, key: string) => ({ ...Object(all), [key]: 1 }), Object.keys],
    ['a set', new Set(), (all: never, key: string) => new Set([...(all as []), key]), (all: []) => [...all]],
  ])('differ by the order within %s', async (_, all, add, list) => {
    const note = { actions: assign(({ context, event }) => ({ all: add(context.all as never, event.type) })) };
    const guard = ({ context }: { context: { all: never } }) => list(context.all).join('') === 'BA';
    const machine = chart(
      { a: { on: { A: note, B: note, END: { guard, target: 'bad' } } }, bad: {} },
      { context: { all } },
    );
    expect(await kindsOf(machine, NEVER_BAD)).toEqual(['always']);
  });

  it.each([{ complete: true }, { seeds: { from: 1, to: 5 } }])(
    'have no verdict with random numbers until draws are set: %j',
    async (more) => {
      const machine = chart({
        a: { on: { GO: [{ guard: () => Math.random() < 0.05, target: 'bad' }, 'b'] } },
        b: {},
        bad: {},
      });
      expect(await kindsOf(machine, { ...NEVER_BAD, ...more })).toEqual([expect.stringContaining('random numbers')]);
      const seeds = 'seeds' in more && { seeds: { from: 1, to: 100 } };
      expect(await kindsOf(machine, { ...NEVER_BAD, ...seeds, draws: 100 })).toEqual(['always']);
    },
  );
});

describe('built-in checks', () => {
  const waiter = chart({ a: { on: { PING: { actions: sendParent({ type: 'PONG' }) } } } });
  const waiting = (more = {}) =>
    chart({
      a: { invoke: { id: 'c', src: waiter }, on: { PONG: { actions: sendTo('c', { type: 'PING' }) } }, ...more },
      b: {},
    });
  const stopping = createMachine({
    context: ({ spawn }) => ({ ref: spawn(createMachine({}), { id: 'c' }) }),
    on: { STOP: { actions: stopChild('c') }, TELL: { actions: sendTo(({ context }) => context.ref, { type: 'HI' }) } },
  });

  it.each([
    ['a rejection without onError', chart({ a: { invoke: { src: fromPromise(() => fetch('/')) } } }), ['error']],
    ['a missing child', chart({ a: { on: { GO: { actions: sendTo('gone', { type: 'HI' }) } } } }), ['error']],
    ['a stopped child', stopping, ['stopped']],
    ['eventless transitions', chart({ a: { on: { GO: 'b' } }, b: { always: 'c' }, c: { always: 'b' } }), ['loop']],
    ['timers without delay', chart({ a: { after: { 0: 'b' } }, b: { after: { 0: 'a' } } }), ['loop']],
    ['endless answers', waiting({ after: { 5: { actions: sendTo('c', { type: 'PING' }) } } }), ['loop']],
    ['a circular wait', waiting(), ['deadlock']],
    ['a circular wait with a timeout', waiting({ after: { 5: 'b' } }), []],
  ])('judges %s', async (_, machine, kinds) => expect(await kindsOf(machine)).toEqual(kinds));

  it('does not blame the machine for a function that an inferred input lacks', async () => {
    const seal = (library: { seal(): object }) => library.seal();
    const machine = createMachine({
      context: ({ input }) => ({ library: (input as { library: never }).library }),
      on: { GO: { actions: assign(({ context }) => seal(Object(context.library))) } },
    });
    expect(await searchMachine(machine)).toMatchObject({ verdict: 'unknown', failures: [], gaps: [] });
    expect(await kindsOf(machine, { complete: true })).toEqual([expect.stringContaining('inferred input')]);
    expect(await kindsOf(machine, { cases: { inputs: [{ library: {} }] } })).toEqual(['error']);
  });

  const tokenOf = (value: unknown) => (value as { user: { token: string } }).user.token;
  const signIn = (assigner: (args: { context: never; event: never }) => object, more = {}) =>
    chart(
      {
        a: {
          invoke: { id: 'p', src: work, onDone: { target: 'b', actions: assign(assigner as never) }, onError: 'c' },
        },
        b: more,
        c: {},
      },
      { context: { kept: null } },
    );
  const outputOf = (event: object) => Object.values(event)[1];

  it.each([
    ['at once', signIn(({ event }) => ({ kept: tokenOf(outputOf(event)) }))],
    [
      'later',
      signIn(({ event }) => ({ kept: outputOf(event) }), {
        after: { 5: { guard: ({ context }: never) => tokenOf(Object(context).kept) } },
      }),
    ],
  ])('does not blame the machine for a guessed result that it reads %s', async (_, machine) => {
    expect(await searchMachine(machine)).toMatchObject({ verdict: 'unknown', failures: [], gaps: [] });
    expect(await kindsOf(machine, { complete: true })).toEqual([expect.stringContaining('actors["p"].done')]);
    expect(await kindsOf(machine, { cases: { actors: { p: { done: [{}] } } } })).toEqual(['error']);
  });

  it('blames the machine for an error that no result avoids', async () => {
    expect(await kindsOf(signIn(({ context }) => ({ kept: tokenOf(Object(context).kept) })))).toEqual(['error']);
  });

  it('names the logic and the value of an unhandled rejection', async () => {
    const cases = { actors: { load: { fail: [{ status: 500 }] } } };
    await expect(checkMachine(chart({ a: { invoke: { src: 'load' } } }), { cases })).rejects.toThrow(
      'the error { status: 500 } of load;',
    );
  });

  it('names the custom actions that it did not run', async () => {
    const machine = chart({ a: { on: { GO: { actions: 'beep' } } } });
    const { bounds } = await checkMachine(machine.provide({ actions: { beep: () => void fetch('/beep') } }));
    expect(bounds).toContain('Custom actions that were not run: beep.');
  });

  it('throws, as XState does, if the target of sendTo is not an actor', () => {
    const machine = createMachine({ entry: sendTo(() => ({}) as string, { type: 'HI' }) });
    expect(() => createSubject(machine).start(undefined)).toThrow('not an actor');
  });
});

describe('actors', () => {
  it('runs reducers, and actions that only send', async () => {
    const machine = createMachine({
      invoke: {
        systemId: 'n',
        src: fromTransition((n) => n + 1, 0),
        onSnapshot: { guard: ({ event }) => Object(event.snapshot).context === 2, target: '.bad' },
      },
      initial: 'a',
      states: { a: { on: { GO: { actions: ({ system }) => system.get('n').send({ type: 'UP' }) } } }, bad: {} },
    });
    expect(await kindsOf(machine, NEVER_BAD)).toEqual(['always']);
  });

  it('lets a callback send only its own events, and only while it runs', async () => {
    const src = fromCallback(({ sendBack }) => sendBack({ type: 'TICK' }));
    const machine = chart({ a: { invoke: { src }, on: { TICK: 'b' } }, b: { on: { TICK: 'bad' } }, bad: {} });
    expect((await checkMachine(machine, NEVER_BAD)).unreached).toEqual(['(machine).bad']);
  });

  it.each([{}, { seeds: { from: 1, to: 30 } }])(
    'finds the late answer of an actor whose id was reused, with %j',
    async (random) => {
      const machine = createMachine({
        context: { asked: 0, shown: 0 },
        on: {
          ASK: {
            actions: [
              assign({ asked: ({ context }) => context.asked + 1 }),
              spawnChild(work, { id: 'ask', input: ({ context }: { context: { asked: number } }) => context.asked }),
            ],
          },
          'xstate.done.actor.ask': { actions: assign({ shown: ({ event }) => event.output }) },
        },
      });
      const { failures } = await searchMachine(machine, {
        ...random,
        maxEvents: 2,
        ignore: ['error'],
        fakes: { ask: ({ input }) => input },
        properties: [{ name: 'newer', kind: 'step', holds: (a, b) => a.context.shown <= b.context.shown }],
      });
      expect(failures[0]?.steps.slice(2)).toMatchObject([{ done: 'ask', nth: 1 }, { done: 'ask' }]);
    },
  );

  it.each([
    ['its actor has stopped', { invoke: { id: 'save', src: work }, on: { CANCEL: 'b' } }],
    ['it has rejected', { invoke: { id: 'save', src: work, onError: 'b' } }],
  ])('lets a promise have its effect after %s, or never', async (_, a) => {
    const machine = chart({ a, b: {} });
    const checked = checkMachine(machine, {
      shared: { saves: 0 },
      fakes: { save: ({ shared }) => shared.saves++ },
      properties: [
        { name: 'quiet', kind: 'step', holds: (a, b) => a.value === 'a' || a.shared.saves === b.shared.saves },
        { name: 'saved', kind: 'leadsTo', when: ({ value }) => value === 'b', holds: ({ shared }) => shared.saves > 0 },
      ],
    });
    await expect(checked).rejects.toThrow('the abandoned call of save takes effect');
    await expect(checked).rejects.toThrow('"saved" is violated');
  });
});

describe('liveness', () => {
  const loader = (onError: string, more = {}) =>
    chart({
      idle: { on: { GO: 'busy' } },
      busy: { invoke: { src: work, onDone: 'ok', onError }, ...more },
      pause: { after: { 10: 'busy' } },
      stuck: { on: { GO: 'busy' } },
      spin: { after: { 5: { target: 'spin', reenter: true } } },
      ok: {},
    });
  const ends = (more = {}): AppOptions => ({
    properties: [
      {
        name: 'ends',
        kind: 'leadsTo',
        when: ({ matches }) => matches('busy'),
        holds: ({ value }) => value === 'ok',
        ...more,
      },
    ],
  });

  it.each([
    ['pause', {}, []],
    ['stuck', {}, ['leadsTo']],
    ['spin', {}, ['leadsTo']],
    ['pause', { withinSteps: 3 }, ['leadsTo']],
    ['ok', { withinMs: 50 }, []],
    ['ok', { withinMs: 49 }, ['leadsTo']],
    ['stuck', { kind: 'eventually' }, []],
    ['spin', { kind: 'eventually' }, ['eventually']],
  ])('judges a failure that leads to %s, with %j', async (onError, more, kinds) => {
    const machine = loader(onError, { after: { 50: 'ok' } });
    expect(await kindsOf(machine, ends(more))).toEqual(kinds);
  });

  it('gives no verdict on a property that was never due', async () => {
    await expect(checkMachine(loader('ok'), ends({ when: () => false }))).rejects.toMatchObject({
      code: 'CHECK_INCOMPLETE',
    });
  });

  it('refuses a bound that is not a number', async () => {
    await expect(checkMachine(loader('ok'), ends({ withinMs: '5s' }))).rejects.toMatchObject({
      code: 'PROPERTY_INVALID',
    });
  });

  it('keeps a random run as a test that fails until the fix', async () => {
    const { failures } = await searchMachine(loader('spin'), { ...ends(), seeds: { from: 1, to: 30 }, maxDepth: 8 });
    const run = failures[0] as AppRun;
    expect(() => checkRun(loader('spin'), run, ends())).toThrow('"ends" is violated');
    expect(() => checkRun(loader('pause'), run, ends())).not.toThrow();
    expect(() => checkRun(chart({ other: {}, busy: {}, ok: {} }), run, ends())).toThrow('No step of the run');
  });
});

it('refuses an unknown option', () =>
  expect(searchMachine(chart({ a: {} }), { maxEvent: 1 } as AppOptions)).rejects.toMatchObject({
    code: 'OPTION_UNKNOWN',
  }));

it.each([{ outside: ['TYPO'] }, { crashes: 1 }, { deploy: [] }, { fakes: { p: async () => {} } }])(
  'refuses the options %j',
  async (options) => {
    const machine = chart({ a: { invoke: { id: 'p', src: work } } });
    await expect(searchMachine(machine, options as AppOptions)).rejects.toMatchObject({ code: 'CHECK_OPTIONS' });
  },
);

it('says how to define a global that the start needs', async () => {
  const machine = createMachine({ context: () => ({ title: new Function('return document.title')() }) });
  await expect(searchMachine(machine)).rejects.toThrow('Define the global with --dom or --setup.');
});
