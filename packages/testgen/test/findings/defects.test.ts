/** @module-tag slow */

// biome-ignore-all lint/suspicious/noExplicitAny: the machines are written as in JavaScript
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, enqueueActions, fromCallback, fromPromise, raise } from 'xstate';
import { searchLoadedMachine } from '../../src/findings/findings.ts';
import type { AppOptions } from '../../src/index.ts';

const machineOf = (states: object, given: object = {}): AnyStateMachine =>
  createMachine({ context: { n: 0 }, initial: Object.keys(states)[0], states } as never, given as never);
const check = (machine: AnyStateMachine, options: AppOptions = {}) =>
  searchLoadedMachine(machine, { module: 'none.js', name: 'machine' }, options);
const onGo = (actions: unknown, given?: object) => machineOf({ a: { on: { GO: { actions } } } }, given);

describe('a name without an implementation, beside a similar one that is used', () => {
  const using = (given: string, ...others: string[]) => onGo([given, ...others], { actions: { [given]() {} } });

  it.each(['clearTutoral', 'claerTutorial', 'cleartutorial'])('is misspelt as %s', async (name) => {
    const findingNames = [`missing:${name}`];
    expect(await check(using('clearTutorial', name))).toMatchObject({ verdict: 'violated', findingNames });
  });

  it.each([
    ['addItem', 'addItems'],
    ['addItemToCart', 'addItemsToCart'],
    ['getUser', 'setUser'],
    ['step1Done', 'step2Done'],
    ['moveXAxis', 'moveYAxis'],
    ['setRole', 'setRule', 'notify'],
  ])('is left to the app with %s and %s', async (given, ...others) => {
    expect((await check(using(given, ...others))).defects).toEqual([]);
  });
});

describe('an action that creates a built-in action', () => {
  const ignore = (_: unknown) => {};
  const drops = () => {
    assign({ n: 1 });
  };
  const dropsSometimes = ({ context }: any) => {
    if (context.n === 0) raise({ type: 'GO' });
  };

  it.each([drops, dropsSometimes])('violates if it drops it: %o', async (action) => {
    expect(await check(onGo(action))).toMatchObject({ verdict: 'violated', findingNames: ['returned:a#GO'] });
  });

  it.each([
    enqueueActions(({ enqueue }) => {
      enqueue(assign({ n: 1 }) as never);
      enqueue.assign({ n: 2 });
    }),
    () => {
      ignore(assign({ n: 1 }));
    },
    () => {
      const assign = ignore;
      assign({ n: 1 });
    },
  ])('may pass it on, and may have a function of the same name: %#', async (action) => {
    expect((await check(onGo(action))).defects).toEqual([]);
  });
});

describe('a transition that is never taken', () => {
  it('is one finding with the other candidates behind the same one', async () => {
    const { defects, findingNames } = await check(machineOf({ a: { always: ['b', 'c', 'd'] }, b: {}, c: {}, d: {} }));
    expect(defects).toMatchObject([{ message: expect.stringMatching(/"a → c always" or "a → d always"/) }]);
    expect(findingNames).toEqual(['overridden:a#always[1]', 'overridden:a#always[2]']);
  });

  it('is a warning in a state that is left at once', async () => {
    const machine = machineOf({ a: { always: 'b', on: { STOP: 'c' } }, b: { on: { GO: 'c' } }, c: {} });
    expect(await check(machine)).toMatchObject({ verdict: 'holds', obstacles: [{ name: 'untaken:a#STOP' }] });
  });
});

describe('a timer whose guards all fail', () => {
  const when = (n: number, target: string) => ({ guard: ({ context }: any) => context.n === n, target });
  const waiting = (...candidates: object[]) =>
    machineOf({
      a: { on: { GO: 'b', UP: { actions: assign({ n: 1 }) }, OUT: { actions: assign({ n: 2 }) } } },
      b: { after: { 5: candidates } },
      c: {},
    });

  it('violates if it chooses among several exits', async () => {
    expect((await check(waiting(when(0, 'a'), when(1, 'c')))).findingNames).toEqual(['stuck:b']);
  });

  it('is a warning with one exit, such as a retry', async () => {
    expect(await check(waiting(when(0, 'c')))).toMatchObject({ verdict: 'holds', findingNames: ['dead-end:b'] });
  });
});

describe('a promise without onDone, in a state that an event leaves', () => {
  const src = fromPromise(() => fetch('/'));
  const loading = (invoke: object = {}, rest: object = {}) => ({
    loading: { invoke: { src, onError: {}, ...invoke }, on: { CANCEL: 'closed' }, ...rest },
    closed: {},
  });
  const loaded = { on: { CLOSE: 'closed' } };
  const machine = machineOf({ ...loading(), loaded });

  it('makes the verdict unknown if no transition leads to a sibling', async () => {
    const doubts = [{ name: 'guess:stuck:loading', message: expect.stringContaining('leads to loaded') }];
    expect(await check(machine)).toMatchObject({ verdict: 'unknown', doubts });
  });

  it.each<[string, AnyStateMachine, AppOptions?]>([
    ['each state can be reached', machineOf(loading())],
    ['the state has other work', machineOf({ ...loading({}, { on: { TYPE: { actions: assign({}) } } }), loaded })],
    ['a timer leaves it', machineOf({ ...loading({}, { after: { 5: 'closed' } }), loaded })],
    ['the actor is a callback', machineOf({ ...loading({ src: fromCallback(() => {}) }), loaded })],
    ['the cases accept the sibling', machine, { cases: { accept: ['unreached:loaded'] } }],
    ['the rule is ignored', machine, { ignore: ['stuck'] }],
  ])('is in order if %s', async (_, given, options) => {
    expect((await check(given, options)).verdict).toBe('holds');
  });
});
