/** @module-tag slow */

import { runInNewContext } from 'node:vm';
import { asAssign } from '@synod/protocol';
import { createMemoryStorage, createSystem, createVirtualClock, type LogEntry } from '@synod/runtime';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  createActor,
  createMachine,
  enqueueActions,
  fromTransition,
  raise,
  sendTo,
} from 'xstate';
import { type Entities, entities } from '../src/index.ts';

type Args = { context: { notes: string[] }; event: { type: string; text?: string } };

const push = ({ context, event }: Args) => void context.notes.push(event.text ?? 'entered');
const pushing = assign({ notes: (args: Args) => (push(args) ?? args.context.notes) as string[] });
const chart = (config: object, implementations = {}): AnyStateMachine =>
  createMachine({ id: 'room', context: { notes: [] }, ...config }, implementations);

async function startHost() {
  const logs: LogEntry[] = [];
  const log = (entry: LogEntry) => logs.push(entry);
  const clock = createVirtualClock(0);
  const system = await createSystem({ node: 'a', clock, storage: createMemoryStorage(), log });
  onTestFinished(() => system.shutdown());
  let kind: Entities<AnyStateMachine> | undefined;
  return {
    system,
    clock,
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

describe('a migration', () => {
  const empty: string[] = [];

  it.each([
    ['returns', (old: object) => ({ ...old, notes: empty })],
    ['puts into the old context', (old: object) => Object.assign(old, { notes: empty })],
  ])('gives each entity its own copy of a constant that it %s', async (_, context) => {
    const host = await startHost();
    const machine = chart({ on: { NOTE: { actions: pushing } } });
    const old = await host.deploy(machine);
    for (const id of ['ann', 'bob']) await old.get(id).create();
    const rooms = await host.deploy(machine, { version: 2, migrate: { 1: { context } } });
    await rooms.get('ann').send({ type: 'NOTE', text: 'private' });
    expect((await rooms.get('bob').send({ type: 'NOTE', text: 'own' })).context).toEqual({ notes: ['own'] });
  });
});

interface Room {
  /** Returns the context of the answer. */
  send(event: Args['event'] & Record<string, unknown>): Promise<Record<string, unknown>>;
  /** Restarts it from what is stored, and returns its context. */
  reload(): Promise<Record<string, unknown>>;
}

type Host = Awaited<ReturnType<typeof startHost>>;

async function openEntity(host: Host, machine: AnyStateMachine, id: string): Promise<Room> {
  const open = async () => (await entities({ system: host.system, name: id, machine })) as Entities<AnyStateMachine>;
  let kind = await open();
  await kind.get(id).create();
  return {
    send: async (event) => (await kind.get(id).send(event)).context,
    async reload() {
      await kind.close();
      kind = await open();
      return (await kind.get(id).getSnapshot())?.context;
    },
  };
}

async function openPersisted({ system }: Host, machine: AnyStateMachine, id: string): Promise<Room> {
  const open = () => system.spawn(id, machine, { persist: true });
  let actor = await open();
  return {
    send: async (event) => (await actor.dispatch(event)).context,
    async reload() {
      await actor.stop();
      actor = await open();
      return actor.getSnapshot().context;
    },
  };
}

describe.each([
  ['an entity', openEntity],
  ['a persisted actor', openPersisted],
])('in %s', (_, open) => {
  const roomOf = async (config: object, implementations = {}) =>
    open(await startHost(), chart(config, implementations), 'ann');
  const JOIN = { type: 'JOIN', text: 'ann' };

  describe('a change in place', () => {
    type Change = (context: { notes?: unknown }) => unknown;

    it.each<[string, unknown, Change, object]>([
      ['a replaced field', 0, (context) => Object.assign(context, { notes: 1 }), { notes: 1 }],
      ['a deleted field', { a: 1 }, ({ notes }) => delete Object(notes).a, { notes: {} }],
      ['a nested list', { all: [[]] }, ({ notes }) => Object(notes).all[0].push(1), { notes: { all: [[1]] } }],
      ['a Map', new Map(), ({ notes }) => Object(notes).set(1, 2), { notes: new Map([[1, 2]]) }],
      ['a Set', new Set(), ({ notes }) => Object(notes).add(1), { notes: new Set([1]) }],
      ['a Date', new Date(0), ({ notes }) => Object(notes).setTime(1), { notes: new Date(1) }],
      ['bytes', new Uint8Array(1), ({ notes }) => Object(notes).fill(1), { notes: Uint8Array.of(1) }],
    ])(
      'of %s is refused in an action, stored by an assign, and undone with its step',
      async (_, notes, change, changed) => {
        const act = ({ context }: Args) => void change(context);
        const join = asAssign(act);
        const fail = () => expect.unreachable('refused');
        const room = await roomOf({
          context: { notes },
          on: { JOIN: { actions: join }, ACT: { actions: act }, FAIL: { actions: [join, fail] } },
        });
        await expect(room.send({ type: 'FAIL' })).rejects.toThrow('refused');
        await expect(room.send({ type: 'ACT' })).rejects.toThrow('changes the context field "notes" in place');
        expect(await room.send({ type: 'OTHER' })).toEqual({ notes });
        expect(await room.send(JOIN)).toEqual(changed);
        expect(await room.reload()).toEqual(changed);
      },
    );

    it.each([
      ['a guard that refuses', { guard: (args: Args) => !!push(args), actions: () => {} }],
      ['enqueueActions', { actions: enqueueActions((args) => push(args as never)) }],
      ['an assign after an assign', { actions: [assign({ other: 1 }), asAssign(push)] }],
      ['an assign before a timer starts', { actions: asAssign(push), target: '.waiting' }],
    ])('by %s is stored each time', async (_, transition) => {
      const states = { idle: {}, waiting: { after: { 1000: 'idle' } } };
      const room = await roomOf({ initial: 'idle', states, on: { JOIN: transition } });
      for (let count = 0; count < 25; count++) await room.send(JOIN);
      expect((await room.reload()).notes).toHaveLength(25);
    });

    it('by a later assign is hidden from an earlier action', async () => {
      const seen: unknown[] = [];
      const look = ({ context }: Args) => void seen.push(structuredClone(context));
      const reset = assign(({ context }) => Object.assign(context, { notes: [] }));
      const room = await roomOf({ on: { JOIN: { actions: [look, pushing, look, reset, look] } } });
      expect(await room.send(JOIN)).toEqual({ notes: [] });
      expect(seen).toEqual([{ notes: [] }, { notes: ['ann'] }, { notes: [] }]);
    });

    it('after an await is reported, and not stored', async () => {
      const host = await startHost();
      const join = async (args: Args) => push(await Promise.resolve(args));
      const room = await open(host, chart({ on: { JOIN: { actions: 'join' } } }, { actions: { join } }), 'ann');
      await room.send(JOIN);
      await vi.waitFor(() => expect(host.texts()).toEqual([expect.stringMatching(/async action "join" .* "notes"/)]));
      await room.send({ type: 'OTHER' });
      expect(await room.reload()).toEqual({ notes: [] });
    });

    it('is not reported for an action that only reads', async () => {
      const host = await startHost();
      const read = async ({ context }: Args) => [...context.notes];
      const room = await open(host, chart({ on: { JOIN: { actions: [read, assign({ notes: ['a'] })] } } }), 'ann');
      await room.send(JOIN);
      await room.send(JOIN);
      expect(host.texts()).toEqual([]);
    });
  });

  describe('an object from outside', () => {
    const empty: string[] = [];
    const shared = { type: 'JOIN', text: 'own', list: empty };

    it.each([
      ['a constant in an assign', assign({ notes: empty })],
      ['the result of a function', assign(() => ({ notes: empty }))],
      ['an enqueued assign', enqueueActions(({ enqueue }) => enqueue.assign({ notes: empty }))],
      ['a part of the event', assign({ notes: ({ event }) => event.list })],
    ])('is copied before the next action can change it, if it is %s', async (_, clear) => {
      const host = await startHost();
      const machine = chart({
        entry: [assign({ notes: empty }), pushing],
        on: { JOIN: { actions: [clear, pushing] } },
      });
      for (const id of ['ann', 'bob'])
        expect(await (await open(host, machine, id)).send(shared)).toEqual({ notes: ['own'] });
      expect([empty, shared.list]).toEqual([[], []]);
    });

    it('is copied if an assign puts it in place', async () => {
      const clear = ({ context }: Args) => void Object.assign(context, { notes: empty });
      const room = await roomOf({ on: { JOIN: { actions: [clear, push].map((each) => asAssign(each)) } } });
      expect([await room.send(JOIN), empty]).toEqual([{ notes: ['ann'] }, []]);
    });

    it('is copied if it is the input of a child, or the result of a reducer', async () => {
      const child = chart({ context: ({ input }: { input: object }) => input, entry: pushing });
      const reducer = fromTransition((list: string[], { type }) => {
        if (type === 'CLEAR') return empty;
        list.push(type);
        return list;
      }, []);
      const invoke = [
        { src: 'child', input: { notes: empty } },
        { id: 'reducer', src: 'reducer' },
      ];
      const actions = ['CLEAR', 'ADD'].map((type) => sendTo('reducer', { type }));
      await (await roomOf({ invoke, on: { JOIN: { actions } } }, { actors: { child, reducer } })).send(JOIN);
      expect(empty).toEqual([]);
    });

    it('stays one object with the rest of its event, and with a delayed event', async () => {
      const host = await startHost();
      const later = raise(({ event }) => ({ type: 'LATER', job: Object(event).order.job }), { delay: 10 });
      const keep = assign({ jobs: ({ event }) => [event.order.job] });
      const find = assign({ now: ({ context, event }) => context.jobs.indexOf(event.order.job) });
      const findLater = assign({ later: ({ context, event }) => context.jobs.indexOf(event.job) });
      const on = { JOIN: { actions: [later, keep, find] }, LATER: { actions: findLater } };
      const room = await open(host, chart({ on }), 'ann');
      await room.send({ type: 'JOIN', order: { job: {} } });
      await host.clock.advance(10);
      expect(await room.reload()).toMatchObject({ now: 0, later: 0 });
    });
  });

  class Declined extends Error {}
  const FREE = Object.freeze({ seats: 1 });

  it.each<[string, () => unknown, (value: never) => unknown]>([
    ['a constant', () => FREE, (value) => value === FREE],
    ['the class of an error', () => [new Declined()], ([error]: unknown[]) => error instanceof Declined],
    ['a subclass', () => new (class extends Map {})(), (map: object) => map.constructor !== Map],
    ['a hidden field', () => Object.defineProperty({}, 'isFree', { value: true }), ({ isFree }) => isFree],
    [
      'a getter',
      () => ({
        get a() {
          return 1;
        },
      }),
      (value) => Object.getOwnPropertyDescriptor(value, 'a')?.get,
    ],
  ])('a guard on %s decides the same before and after a reload', async (_, make, test) => {
    const guard = ({ context }: { context: { kept: never } }) => !!test(context.kept);
    const ASK = [{ guard, actions: assign({ answer: true }) }, { actions: assign({ answer: false }) }];
    const room = await roomOf({ on: { KEEP: { actions: assign({ kept: make }) }, ASK } });
    await room.send({ type: 'KEEP' });
    const before = (await room.send({ type: 'ASK' })).answer;
    await room.reload();
    expect([before, (await room.send({ type: 'ASK' })).answer]).toEqual([false, false]);
  });

  it('an action sees the class of an error that its own step has assigned', async () => {
    const seen: unknown[] = [];
    const look = ({ context }: { context: { error: unknown } }) => void seen.push(context.error instanceof Declined);
    const room = await roomOf({ on: { JOIN: { actions: [assign({ error: () => new Declined() }), look] } } });
    await room.send(JOIN);
    expect(seen).toEqual([true]);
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
