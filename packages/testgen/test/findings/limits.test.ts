/** @module-tag slow */

// biome-ignore-all lint/suspicious/noExplicitAny: the machines are written as in JavaScript
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromCallback, fromPromise } from 'xstate';
import { searchLoadedMachine } from '../../src/findings/findings.ts';
import { type AppOptions, explore } from '../../src/index.ts';

const machineOf = (states: object, rest: object = {}, given: object = {}): AnyStateMachine =>
  createMachine({ initial: Object.keys(states)[0], states, ...rest } as never, given as never);
const check = (machine: AnyStateMachine, options: AppOptions = {}) =>
  searchLoadedMachine(machine, { module: 'none.js', name: 'machine' }, options);

describe('a field that a look-up has left unset', () => {
  const saving = {
    invoke: {
      src: fromPromise(async () => {}),
      input: ({ context }: any) => context.open.id,
      onDone: 'list',
      onError: 'list',
    },
  };
  const notes = (actions: unknown, target: string, open: unknown = null) =>
    machineOf(
      {
        list: { on: { OPEN: { target, actions } } },
        ...(target === 'editing' && { editing: { on: { SAVE: 'saving' } } }),
        saving,
      },
      { context: { notes: [], byId: {}, open, title: '' } },
    );
  const find = ({ context, event }: any) => context.notes.find(({ id }: any) => id === event.id) || null;
  const inList = assign({ open: find });
  const inRecord = assign({ open: ({ context, event }: any) => context.byId[event.id] ?? null });
  const withTitle = assign((args: any) => ({ title: args.event.title, open: find(args) }));

  it.each([
    ['in the same step', notes(inList, 'saving')],
    ['in an earlier step', notes(inList, 'editing')],
    ['in a record', notes(inRecord, 'saving')],
    ['beside another field', notes(withTitle, 'saving')],
    ['after it had a value', notes(inList, 'saving', { id: 'draft' })],
  ])('rests on the invented id: %s', async (_, machine) => {
    const { verdict, doubts } = await check(machine);
    expect([verdict, doubts[0]?.message]).toEqual(['unknown', expect.stringContaining('an invented value (id)')]);
  });

  const listWith = (on: object, rest: object) =>
    machineOf(
      { list: { on: { ...on, OPEN: { target: 'saving', actions: inList } } }, saving },
      { context: { notes: [], open: null, ...rest } },
    );

  it('rests on an id that only another part of the context has', async () => {
    const machine = listWith({}, { open: { id: 'id-1' } });
    expect(await check(machine)).toMatchObject({ verdict: 'unknown', failures: [] });
  });

  it('is a violation after the item has gone', async () => {
    const machine = listWith({ CLEAR: { actions: assign({ notes: [] }) } }, { notes: [{ id: 'first' }] });
    expect((await check(machine)).failures[0]?.message).toContain("reading 'id'");
  });

  it('does not excuse another field, which nothing sets', async () => {
    expect((await check(notes(assign({ title: find }), 'saving'))).verdict).toBe('violated');
  });
});

describe('a name that is not defined', () => {
  const reading = (name: string) =>
    machineOf({ a: { on: { GO: { guard: new Function(`return ${name}.isOk`), target: 'b' } } }, b: {} });

  it.each(['event', 'context'])('is an error if a function has not taken %s from its argument', async (name) => {
    const { verdict, gaps } = await check(reading(name));
    expect([verdict, gaps.join()]).toEqual(['violated', expect.not.stringContaining('globalThis')]);
  });

  it('is no violation in random runs if it may be a global', async () => {
    const { failure, doubts } = await explore(reading('document'), { runs: 5, length: 3 });
    expect([failure, doubts]).toEqual([undefined, [expect.stringContaining('--setup')]]);
  });
});

describe('an action without an implementation', () => {
  const using = (given: string, ...others: string[]) =>
    machineOf({ a: { on: { GO: { actions: [given, ...others] } } } }, {}, { actions: { [given]() {} } });

  it.each([
    ['store', 'stores'],
    ['clearBoxes', 'clearBox'],
    ['clearTutorial', 'clearTutoral', 'notify'],
  ])('is a gap if %s is used beside %s', async (given, missing, ...others) => {
    const machine = using(given, missing, ...others);
    const name = `missing:${missing}`;
    expect(await check(machine)).toMatchObject({ verdict: 'unknown', defects: [], namedGaps: [{ name }] });
    expect(await check(machine, { cases: { assume: [name] } })).toMatchObject({ verdict: 'holds', warnings: [] });
  });

  it.each([
    ['getUser', 'setUser'],
    ['lock', 'unlock'],
    ['step1', 'step2'],
    ['step', 'step2'],
  ])('is assumed to come later with %s and %s', async (given, missing) => {
    const { verdict, bounds } = await check(using(given, missing));
    expect(verdict).toBe('holds');
    expect(bounds).toContain(`The check assumes that the app provides these actions later: ${missing}.`);
    expect(bounds.filter((each) => each.includes('not run')).join()).not.toContain(missing);
  });
});

describe('an event of a callback', () => {
  const invoke = { src: fromCallback(({ sendBack }) => void setTimeout(() => sendBack({ type: 'job.end' }))) };
  const on = { 'job.end': {} };
  const unhandledIn = async (machine: AnyStateMachine) =>
    (await check(machine)).findingNames.filter((name) => name.startsWith('unhandled:'));

  it('gets a warning if only states without that callback handle it', async () => {
    const machine = machineOf({ a: { invoke, on: { 'job.ended': 'b' } }, b: { on } });
    expect(await unhandledIn(machine)).toEqual(['unhandled:job.end']);
  });

  it.each([
    ['its state', machineOf({ a: { invoke, on } })],
    ['a parent', machineOf({ a: { invoke } }, { on })],
    ['a child', machineOf({ a: { invoke, initial: 'x', states: { x: { on } } } })],
    ['another region', machineOf({ a: { invoke }, b: { on } }, { type: 'parallel', initial: undefined })],
    ['a wildcard', machineOf({ a: { invoke, on: { 'job.*': {} } } })],
    ['another state that invokes it', machineOf({ a: { invoke, on: { GO: 'b' } }, b: { invoke, on } })],
  ])('may be handled by %s', async (_, machine) => {
    expect(await unhandledIn(machine)).toEqual([]);
  });
});
