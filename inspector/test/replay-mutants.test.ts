import { runInThisContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import * as xstate from 'xstate';
import * as replay from '../src/apps/replay.ts';
import { replayTest } from '../src/pure/app/replay-test.ts';
import { observeApp } from './support/observed-app.ts';

const evaluate = (code: string, names: object) =>
  runInThisContext(`({ ${Object.keys(names)} }) => {\n${code}\n}`)(names);

/** Each call evaluates the machine's module anew, as another process does. */
function machineOf(source: string): xstate.AnyStateMachine {
  const { assign, createMachine, spawnChild } = xstate;
  const module = `const uuid = () => crypto.randomUUID(), SESSION = uuid(); let next = 1; return createMachine(${source});`;
  return evaluate(module, { assign, createMachine, spawnChild });
}

/** Copies the test of the last event. It must pass on the machine, and fail after each replacement in its source. */
function expectKills(
  source: string,
  use: (actor: xstate.AnyActorRef) => void,
  mutations: readonly (readonly string[])[],
) {
  const { actor, records } = observeApp(machineOf(source));
  use(actor);
  const { code } = replayTest(
    records,
    records.findLastIndex(({ type }) => type === 'receive'),
  );
  const test = (_: string, body: () => void) => body();
  const runOn = (machine: unknown) => () =>
    evaluate(code.replace(/^import .*/gm, ''), { ...replay, expect, test, machine });
  expect(runOn(machineOf(source)), code).not.toThrow();
  for (const [from = '', to = ''] of mutations)
    expect(runOn(machineOf(source.replace(from, to))), `${to}\n${code}`).toThrow(/^expected|no longer behaves/);
}

describe('a copied test passes on its machine, and fails on mutants', () => {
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
    ['Date.now()', '0', 'new Date()'],
    ['new Date()', 'new Date(0)', 'Date.now()'],
    ['new Date().toISOString().slice(0, 10)', '"2020-01-01"'],
    ['[Math.random(), 1 / 3]', '[0.5, 1 / 3]', '[Math.random(), 2 / 3]'],
    ['{ id: Math.random().toString(36).slice(2) }', '{ id: "" }', '{ id: Math.random() }'],
    ['[next++, uuid()]', '[++next, uuid()]'],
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
