/** @module-tag slow */

import { runInNewContext } from 'node:vm';
import { createMemoryStorage, createSystem, createVirtualClock, type LogEntry } from '@synod/runtime';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyStateMachine, assign, createActor, createMachine, enqueueActions, fromTransition } from 'xstate';
import { type Entities, entities } from '../src/index.ts';

type Args = { context: { notes: string[] }; event: { type: string; text?: string } };

const push = ({ context, event }: Args) => void context.notes.push(event.text ?? 'entered');
const pushing = assign({ notes: (args: Args) => (push(args) ?? args.context.notes) as string[] });
const chart = (config: object, implementations = {}): AnyStateMachine =>
  createMachine({ id: 'room', context: { notes: [] }, ...config }, implementations);

async function startHost() {
  const logs: LogEntry[] = [];
  const log = (entry: LogEntry) => logs.push(entry);
  const system = await createSystem({ node: 'a', clock: createVirtualClock(0), storage: createMemoryStorage(), log });
  onTestFinished(() => system.shutdown());
  let kind: Entities<AnyStateMachine> | undefined;
  return {
    system,
    logs,
    texts: () => logs.filter(({ code }) => code === 'CONTEXT_MUTATED').map(({ text }) => text),
    async deploy(machine: AnyStateMachine, options = {}) {
      await kind?.close();
      kind = await entities({ system, name: 'room', machine, ...options });
      return kind;
    },
  };
}

describe('the initial context', () => {
  const defaults = { notes: [] };

  it.each([
    ['an object', { notes: [] }],
    ['a frozen object with a list that is not frozen', Object.freeze({ notes: [] })],
    ['a function that returns a constant', () => ({ ...defaults })],
  ])('is copied for each entity, before its entry actions, if it is %s', async (_, context) => {
    const machine = chart({ context, entry: pushing, on: { NOTE: { actions: pushing } } });
    const { config } = machine;
    const rooms = await (await startHost()).deploy(machine);
    await rooms.get('ann').create();
    await rooms.get('ann').send({ type: 'NOTE', text: 'private' });
    expect((await rooms.get('bob').create()).context).toEqual({ notes: ['entered'] });
    expect(machine.config).toBe(config);
  });

  it('is copied for each child', async () => {
    const seen: number[] = [];
    const count = ({ context }: Args) => void seen.push(context.notes.length);
    const child = chart({ entry: [pushing, count] });
    const reducer = fromTransition((notes: string[]) => {
      seen.push(notes.push('event'));
      return notes;
    }, []);
    const invoke = [{ src: 'child' }, { id: 'reducer', src: 'reducer' }];
    const actions = enqueueActions(({ enqueue }) => enqueue.sendTo('reducer', { type: 'NOTE' }));
    const machine = chart({ invoke, on: { NOTE: { actions } } }, { actors: { child, reducer } });
    const rooms = await (await startHost()).deploy(machine);
    for (const id of ['ann', 'bob']) {
      await rooms.get(id).create();
      await rooms.get(id).send({ type: 'NOTE' });
    }
    expect(seen).toEqual([1, 1, 1, 1]);
  });

  it('is copied for the fields that a restore adds', async () => {
    const host = await startHost();
    const old = await host.deploy(chart({ context: {} }));
    for (const id of ['ann', 'bob']) await old.get(id).create();
    const rooms = await host.deploy(chart({ on: { NOTE: { actions: pushing } } }));
    await rooms.get('ann').send({ type: 'NOTE', text: 'private' });
    expect((await rooms.get('bob').send({ type: 'NOTE', text: 'own' })).context).toEqual({ notes: ['own'] });
  });

  it('keeps the identity of a frozen constant', async () => {
    const free = Object.freeze({ seats: 1 });
    const entry = assign({ isFree: ({ context }) => context.plan === free });
    const rooms = await (await startHost()).deploy(chart({ context: { plan: free }, entry }));
    expect((await rooms.get('ann').create()).context.isFree).toBe(true);
  });

  it('stays shared and unwatched in an actor that is not stored, as in XState', async () => {
    const host = await startHost();
    const notes: string[] = [];
    const machine = chart({ context: { notes }, entry: push });
    await host.system.spawn('room', machine);
    createActor(machine).start();
    expect(notes).toEqual(['entered', 'entered']);
    expect(host.texts()).toEqual([]);
  });
});

describe('a change in place', () => {
  async function textsAfter(join: unknown, context: object = { notes: [], other: [] }) {
    const host = await startHost();
    const rooms = await host.deploy(chart({ context, on: { JOIN: { actions: 'join' } } }, { actions: { join } }));
    await rooms.get('ann').create();
    for (const text of ['a', 'b']) await rooms.get('ann').send({ type: 'JOIN', text });
    return host.texts;
  }

  type Change = (context: { notes?: unknown }) => unknown;

  it.each<[string, unknown, Change]>([
    ['a replaced field', 0, (context) => Object.assign(context, { notes: 1 })],
    ['a deleted field', 0, (context) => delete context.notes],
    ['a nested list', { all: [[]] }, ({ notes }) => Object(notes).all[0].push(1)],
    ['a Map', new Map(), ({ notes }) => Object(notes).set(1, 2)],
    ['a Set', new Set(), ({ notes }) => Object(notes).add(1)],
    ['a Date', new Date(0), ({ notes }) => Object(notes).setTime(1)],
    ['bytes', new Uint8Array(1), ({ notes }) => Object(notes).fill(1)],
  ])('of %s is logged once, with the action and the field', async (_, notes, change) => {
    const texts = await textsAfter(({ context }: Args) => void change(context), { notes, other: [] });
    expect(texts()).toEqual([
      expect.stringContaining('The action "join" of the machine "room" changes the context field "notes" in place'),
    ]);
  });

  it('is logged for enqueueActions', async () => {
    const texts = await textsAfter(enqueueActions((args) => push(args as never)));
    expect(texts()).toEqual([expect.stringMatching(/"join" .* "notes"/)]);
  });

  it('is logged after an await', async () => {
    const texts = await textsAfter(async (args: Args) => push(await Promise.resolve(args)));
    await vi.waitFor(() => expect(texts()).toEqual([expect.stringMatching(/"notes" .* async action "join"/)]));
  });

  it('is not logged for an action that only reads', async () => {
    expect((await textsAfter(async ({ context }: Args) => [...context.notes]))()).toEqual([]);
  });

  it('is looked for only in the first runs', async () => {
    const host = await startHost();
    const late = (args: Args) => args.event.text && push(args);
    const rooms = await host.deploy(chart({ on: { JOIN: { actions: late } } }));
    await rooms.get('ann').create();
    for (let run = 0; run < 20; run++) await rooms.get('ann').send({ type: 'JOIN' });
    await rooms.get('ann').send({ type: 'JOIN', text: 'late' });
    expect(host.texts()).toEqual([]);
  });
});

describe('the values of an event', () => {
  const keeping = () => chart({ on: { KEEP: { actions: assign({ kept: ({ event }) => event.value }) } } });

  it('may come from another realm', async () => {
    const host = await startHost();
    const rooms = await host.deploy(keeping());
    await rooms.get('ann').create(runInNewContext('({ id: 1 })'));
    const code = `({ type: 'KEEP', value: [
      { a: [1] }, new Date(5), new Map([[1, {}]]), new Set([2]), Uint8Array.of(3), new TypeError('bad')] })`;
    await rooms.get('ann').send(runInNewContext(code));
    const snapshot = await (await host.deploy(keeping())).get('ann').getSnapshot();
    const expected = [
      { a: [1] },
      new Date(5),
      new Map([[1, {}]]),
      new Set([2]),
      Uint8Array.of(3),
      new TypeError('bad'),
    ];
    expect(snapshot?.context.kept).toStrictEqual(expected);
    expect(host.logs.filter(({ level }) => level === 'warning')).toEqual([]);
  });

  it('may not be class instances, and the error says what to do', async () => {
    const rooms = await (await startHost()).deploy(keeping());
    await rooms.get('ann').create();
    const value: unknown = runInNewContext('new (class User {})()');
    await expect(async () => rooms.get('ann').send({ type: 'KEEP', value })).rejects.toMatchObject({
      code: 'NOT_SERIALISABLE',
      message: expect.stringMatching(/event\.value holds an instance of User; .* Copy the fields that you need/),
    });
  });
});
