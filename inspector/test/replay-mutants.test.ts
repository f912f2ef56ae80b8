/** @module-tag slow */

import { runInThisContext } from 'node:vm';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as xstate from 'xstate';
import { replayTest } from '../src/model/app/replay-test.ts';
import { previewOf } from '../src/model/values/shape.ts';
import * as replay from '../src/record/replay.ts';
import { observeApp } from './support/observed-app.ts';

const evaluate = (code: string, names: object) =>
  runInThisContext(`({ ${Object.keys(names)} }) => {\n${code}\n}`)(names);

/** Each call evaluates the machine's module anew, as another process does. */
function machineOf(source: string): xstate.AnyStateMachine {
  const { assign, createMachine, emit, fromCallback, raise, sendParent, sendTo, spawnChild, stopChild } = xstate;
  const module = `const uuid = () => crypto.randomUUID(), SESSION = uuid(); let next = 1; return createMachine(${source});`;
  return evaluate(module, {
    assign,
    cancel: xstate.cancel,
    createMachine,
    emit,
    fromCallback,
    raise,
    sendParent,
    sendTo,
    spawnChild,
    stopChild,
  });
}

/** Copies the test of the last event. It must pass on the machine, and fail after each replacement in its source. */
function expectKills(
  source: string,
  use: (actor: xstate.AnyActorRef) => void,
  mutations: readonly (readonly string[])[],
  isExported = true,
  lastEvent?: string,
) {
  const { actor, records } = observeApp(machineOf(source), { redact: ['email'] });
  use(actor);
  if (isExported) Object.assign(records[0] ?? {}, { exported: { file: 'machine.ts', name: 'machine' } });
  const { code } = replayTest(
    records,
    records.findLastIndex((each) => each.type === 'receive' && (lastEvent ?? each.event.type) === each.event.type),
  );
  const test = (_: string, body: () => void) => body();
  const body = code.replace(/^(import |vi\.|const reloaded ).*/gm, '');
  const runOn = (text: string) => () =>
    evaluate(body, { ...replay, expect, test, machine: machineOf(text), reloaded: { machine: machineOf(text) } });
  expect(runOn(source), code).not.toThrow();
  for (const [from = '', to = ''] of mutations)
    expect(runOn(source.replace(from, to)), `${to}\n${code}`).toThrow(/^(\w+: )?expected|no longer behaves/);
  return code;
}

describe('a copied test passes on its machine, and fails on mutants', () => {
  const go = (actor: xstate.AnyActorRef) => actor.send({ type: 'GO' });
  const onGo = (actions: string) => `{ context: {}, on: { GO: { actions: ${actions} } } }`;

  it.each([
    [
      'an invoked input',
      `{ initial: 'a', states: { a: { on: { GO: 'b' } }, b: { invoke: { src: fromCallback(() => {}), input: { cents: 100 } } } } }`,
    ],
    ['a spawned input', onGo(`assign({ child: ({ spawn }) => spawn(createMachine({}), { input: 100 }) })`)],
    [
      'the output',
      `{ initial: 'a', states: { a: { on: { GO: 'b' } }, b: { type: 'final' } }, output: { cents: 100 } }`,
    ],
    [
      'a cancelled event',
      `{ entry: raise({ type: 'P' }, { id: 'p' + 10 * 10, delay: 1e6 }), on: { GO: { actions: cancel('p100') } } }`,
    ],
  ])('of %s', (_, source) => {
    expectKills(source, (actor) => [go(actor), actor.stop()], [['100', '10']]);
  });

  it.each([
    ['password', 'event.password', `''`, 'null', '7', '{}'],
    ['accessToken', `'SEKRET'`, `''`, 'undefined', 'true'],
    ['link', `'https://ann:' + event.password + '@shop.test'`, `''`, '7'],
    ['pin', '1000 + 234', `''`, 'null'],
    ['pin', 'event.pin', `''`],
    ['email', `({ at: 'SEKRET' })`, `''`],
    ['email', `new Map([['pin', 1234]])`, `''`],
    ['codes', `new Map([['pin', 1234]])`, `new Map([['pin', '']])`],
    ['email', 'null', `'SEKRET'`],
    ['email', 'String()', `'SEKRET'`],
  ])('of the hidden field %s with the value %s', (field, value, ...others) => {
    const source = `{ context: { ${field}: '' }, on: { GO: { actions: assign({ ${field}: ({ event }) => ${value} }) } } }`;
    const mutations = others.map((other) => [`=> ${value}`, `=> (${other})`]);
    const code = expectKills(source, (actor) => actor.send({ type: 'GO', password: 'SEKRET', pin: 1234 }), mutations);
    expect(code).not.toMatch(/SEKRET|1234/);
  });

  it.each(['password', 'pin'])('of an input that copies the hidden %s', (field) => {
    const source = onGo(`spawnChild(fromCallback(() => {}), { input: ({ event }) => ({ copy: event.${field} }) })`);
    const send = (actor: xstate.AnyActorRef) => actor.send({ type: 'GO', password: 'SEKRET', pin: 1234 });
    expectKills(source, send, [[`event.${field}`, `''`]]);
  });

  it.each(['sort', 'toSorted'])('of a shuffle with %s, in an engine that compares in another order', (sort) => {
    // Each load of the module draws another number of values for one comparison.
    const compare = `() => [...SESSION.slice(0, parseInt(SESSION[0], 16) + 1)].map(() => Math.random()).at(-1) - 0.5`;
    const source = onGo(`assign({ deck: () => [...Array(30).keys()].${sort}(${compare}), die: () => Math.random() })`);
    expectKills(source, go, [
      [compare, '(a, b) => a - b'],
      ['30', '31'],
    ]);
  });

  it('of a fraction, but not of its last digit', () => {
    const { recorded } = replay.replayTwice(() => ({ x: 0.8414709848078965, n: 2 ** 50 }));
    expect(0.8414709848078965).toEqual(recorded(0.8414709848078966));
    expect(0.8414709848078965).not.toEqual(recorded(0.84147098481));
    expect(2 ** 50).not.toEqual(recorded(2 ** 50 + 1));
  });

  it.each([
    ['10 / 3', '10 / 7'],
    ['2 ** 40', '2 ** 41'],
    ['"sku-1234"', '"sku-1235"'],
    ['"a1b2c3d4"', '"a1b2c3d5"'],
    ['new Set([7])', 'new Set()', 'new Set([8])'],
    ['new Map([[uuid(), 1 / 3]])', 'new Map([[uuid(), 2 / 3]])', 'new Map([["a", 1 / 3]])'],
    ['{ [uuid()]: 1 / 3, line1: 1 }', '{ [uuid()]: 2 / 3, line1: 1 }', '{ [uuid()]: 1 / 3, line2: 1 }'],
    ['event.at', 'Date.now()'],
    ['new Date(event.at + 1000)', 'new Date(event.at + 2000)'],
    ['Temporal.Instant.fromEpochMilliseconds(event.at)', 'Temporal.Instant.fromEpochMilliseconds(event.at + 1)'],
    ['Temporal.PlainDate.from("2030-01-01")', 'Temporal.PlainDate.from("2030-01-02")'],
    ['Temporal.Now.instant()', 'Temporal.Instant.fromEpochMilliseconds(0)'],
    ['Date.now()', '0', 'new Date()'],
    ['new Date()', 'new Date(0)', 'Date.now()'],
    ['new Date().toISOString().slice(0, 10)', '"2020-01-01"'],
    ['[Math.random(), 1 / 3]', '[0.5, 1 / 3]', '[Math.random(), 2 / 3]'],
    ['{ id: Math.random().toString(36).slice(2) }', '{ id: "" }', '{ id: Math.random() }'],
    ['[next++, uuid()]', '[++next, uuid()]'],
    ['"Order " + Date.now() + " paid"', '"Order " + Date.now() + " FAILED"', '"Order " + Date.now()'],
    ['"order-" + uuid()', '"user-" + uuid()'],
    ['new Date().toLocaleString() + " x 5"', 'new Date().toLocaleString() + " x 6"'],
    ['"at " + new Date()', '"on " + new Date()'],
    ['"3b241101-e2bb-4255-8caf-4136c566a962"', '"9f1c2d3e-5a6b-4c7d-8e9f-0a1b2c3d4e5f"'],
    ['new Uint8Array([2])', 'new Uint8Array([1])', 'new Int8Array([2])'],
    ['crypto.getRandomValues(new Uint8Array(8))', 'new Uint8Array(8)', 'crypto.getRandomValues(new Uint8Array(9))'],
    [
      'Object.assign(Error(), { at: Date.now(), status: 404 })',
      'Object.assign(Error(), { at: Date.now(), status: 500 })',
    ],
    ['new URLSearchParams("t=a&t=" + Date.now())', 'new URLSearchParams("t=b&t=" + Date.now())'],
    ['{ "/a?token=made-up": 1 }', '{ "/a?token=made-up": 2 }'],
    ['SESSION', '"none"'],
    ['[context.seed]', '[null]'],
    ['(context.all.push(Math.random()), context.all)', 'context.all'],
    ['Array(150).fill(1)', 'Array(151).fill(1)', 'Array(150).fill(2)'],
    ['new Set(Array(150).keys())', 'new Set(Array(151).keys())'],
  ])('that assign something other than %s', (value, ...mutants) => {
    expectKills(
      `{ on: { GO: { actions: assign({ data: ({ context, event }) => (${value}) }) } }, context: { all: [], seed: Math.random() } }`,
      (actor) => actor.send({ type: 'GO', at: 1.7e12 }),
      mutants.map((mutant) => [value, mutant]),
    );
  });

  it.each(['uuid()', 'Date.now() * 10 + next++ + Math.random()'])('if an event names an item by the id %s', (id) => {
    const source = `{ context: { items: [] }, on: {
      ADD: { actions: assign({ items: ({ context }) => [...context.items, { id: ${id} }] }) },
      TICK: { actions: assign({ items: ({ context, event }) => context.items.map(({ id }) => ({ id, done: id === event.id })) }) },
    } }`;
    const use = (actor: xstate.AnyActorRef) => {
      for (const type of ['ADD', 'ADD']) actor.send({ type });
      actor.send({ type: 'TICK', id: actor.getSnapshot().context.items[1].id });
    };
    expectKills(source, use, [
      ['===', '!=='],
      ['event.id', 'event.key'],
    ]);
  });

  const assigning = (context: string, value: string, others = '') =>
    `{ id: 'm', context: ${context}, on: { GO: { actions: assign({ v: ({ context, event }) => ${value} }) }, ${others} } }`;

  it.each([
    ['[1, 2, 3, 4, 5, 6, 7, 8].map((n) => [Math.random(), n]).sort().map(([, n]) => n)', 'sort()', 'sort().reverse()'],
    ['Math.floor(Math.random() * 6) + 1', '+ 1', '+ 2'],
    ['Date.now() + 1000', '1000', '2000'],
    ['new Date().getMilliseconds() + 1', '+ 1', '+ 2'],
    ['Math.round(performance.now()) + 1', '+ 1', '+ 2'],
    ['crypto.getRandomValues(new Uint16Array(2))[1] + 1', '+ 1', '+ 2'],
    ['uuid().slice(0, 3)', '0, 3', '0, 4'],
  ])('that compute something other than %s from the same draws', (value, from, to) => {
    const source = assigning(`() => ({ first: ${value} })`, `[context.first, ${value}]`);
    expectKills(source, (actor) => [actor, actor].map(go), [[`first, ${value}`, `first, ${value.replace(from, to)}`]]);
  });

  it('that have other effects', () => {
    const source = `{ invoke: { id: 'old', src: createMachine({ on: { HI: {} } }) }, on: { GO: { actions: [
      'save', emit(() => ({ type: 'OUT', roll: Math.random(), n: 1 })), sendTo('old', { type: 'HI', n: 2 }),
      spawnChild(createMachine({}), { id: 'new' }), stopChild('old'), raise({ type: 'LATER' }, { delay: 60000 }),
    ] } } }`;
    const use = (actor: xstate.AnyActorRef) => {
      go(actor);
      onTestFinished(() => void actor.stop());
    };
    expectKills(
      source,
      use,
      [
        ["'save',", ''],
        ['n: 1', 'n: 3'],
        ['n: 2', 'n: 3'],
        ["'new'", "'other'"],
        ["stopChild('old'),", ''],
        ['60000', '50000'],
      ],
      true,
      'GO',
    );
  });

  it('that change another field too', () => {
    const code = expectKills(assigning('{ cart: [Math.random()] }', '1'), go, [['v:', 'cart: [], v:']]);
    expect(code).toContain("test('m after GO',");
  });

  it('that start with another fraction', () => {
    expectKills(assigning('{ rate: 1 / 3 }', 'context.rate'), go, [['1 / 3', '2 / 3']]);
  });

  it('if the module is unknown and draws values once', () => {
    expectKills(assigning('{ seed: Math.random() }', '[SESSION, context.seed]'), go, [['SESSION', '"a"']], false);
  });

  it.each([URLSearchParams, FormData, Headers])('if an event holds a %o', (Class) => {
    const data = new Class();
    for (const value of ['a', 'b']) data.append('t', value);
    const source = assigning('{}', '[event.data.constructor.name, ...event.data]');
    expectKills(source, (actor) => actor.send({ type: 'GO', data }), [['...event.data', '']]);
    const { context } = observeApp(xstate.createMachine({ context: { data } })).last('spawn');
    expect(previewOf(Object(context).data)).toContain(`${Class.name}(`);
  });

  it('if an event holds an object of the context', () => {
    const source = assigning('{ v: [{ n: 1 }, { n: 2 }] }', 'context.v.filter((item) => item !== event.item)');
    const use = (actor: xstate.AnyActorRef) => actor.send({ type: 'GO', item: actor.getSnapshot().context.v[1] });
    expect(expectKills(source, use, [['!==', '===']])).toContain('If the app sent a copy');
  });

  it('if a custom action has changed a list in place', () => {
    const add = 'ADD: { actions: ({ context }) => context.list.push(1) }';
    const use = (actor: xstate.AnyActorRef) => {
      for (const type of ['ADD', 'ADD', 'GO']) actor.send({ type });
    };
    const code = expectKills(assigning('{ list: [] }', 'context.list.length', add), use, [['length', 'length + 1']]);
    expect(code).toContain('may fail');
  });

  const echoing = (target: string) => `{ context: { v: '' },
    invoke: [
      { id: 'echo', src: fromCallback(({ sendBack, receive }) => receive(() => ['A', 'C'].map((type) => sendBack({ type })))) },
      { id: 'child', src: createMachine({ on: { B: { actions: sendParent({ type: 'B' }) } } }) },
    ],
    on: {
      GO: { actions: [sendTo('echo', { type: 'X' }), sendTo(${target}, { type: 'B' })] },
      '*': { actions: assign({ v: ({ context, event }) => context.v + event.type }) },
    } }`;

  it.each(['({ self }) => self', '"child"'])('if a callback answers ahead of an event from %s', (target) => {
    const code = expectKills(echoing(target), (actor) => [actor, actor].map(go), [['context.v + ', '']]);
    expect(code).toContain("'ACBACB'");
  });

  it('or says that it cannot keep the order of events', () => {
    const { actor, records } = observeApp(
      machineOf(echoing('"child"').replace('[sendTo', "[sendTo('child', { type: 'B' }), sendTo")),
    );
    go(actor);
    expect(
      replayTest(
        records,
        records.findLastIndex(({ type }) => type === 'receive'),
      ).code,
    ).toContain("handled 'A' ahead of 'B'");
  });

  it('that change a delayed event or the params of an action', () => {
    const source = `{ invoke: { id: 'kid', src: createMachine({}) }, on: { GO: { actions: [
      sendTo('kid', { type: 'PING', n: 2 }, { delay: 90000 }),
      raise({ type: 'LATER', resetToken: 'QZX1' }, { delay: 90000, id: 'later' }),
      { type: 'charge', params: { amount: 5, password: 'QZX2' } },
    ] } } }`;
    const code = expectKills(source, go, [
      ["sendTo('kid', ", 'raise('],
      ['PING', 'PONG'],
      ['n: 2', 'n: 3'],
      ['LATER', 'NEVER'],
      ['amount: 5', 'amount: 500'],
    ]);
    expect(code).not.toContain('QZX');
  });

  it('that select another generated id', () => {
    const source = `{ context: () => ({ ids: [uuid(), uuid()] }), on: { GO: { actions: assign({ selected: ({ context }) => context.ids[1] }) } } }`;
    expectKills(source, (actor) => actor.send({ type: 'GO' }), [['ids[1]', 'ids[0]']]);
  });

  it.each(['"task"', 'TASK'])('of a child with a generated id and the logic %s', (logic) => {
    const task = `createMachine({ context: ({ input }) => input, on: { TICK: { actions: assign({ n: ({ context }) => context.n + 1 }) } } })`;
    const spawn = `spawnChild(${logic.replace('TASK', task)}, { id: uuid, input: ({ event }) => ({ n: event.n }) })`;
    const use = (actor: xstate.AnyActorRef) => {
      for (const n of [10, 20, 30]) actor.send({ type: 'ADD', n });
      Object.values<xstate.AnyActorRef>(actor.getSnapshot().children)[1]?.send({ type: 'TICK' });
    };
    expectKills(`{ on: { ADD: { actions: ${spawn} } } }, { actors: { task: ${task} } }`, use, [
      ['n + 1', 'n + 2'],
      ['ADD', 'OTHER'],
    ]);
  });
});
