/** @module-tag slow */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { TraceRecord } from '@synod/protocol';
import { asInspectionEvent } from '@synod/protocol/internal/observer';
import { describe, expect, it } from 'vitest';
import { type AnyActorRef, assign, createActor, createMachine, type InspectionEvent, sendTo, spawnChild } from 'xstate';
import { createSynodInspector } from '../src/record/inspector.ts';
import { AppObserver } from '../src/record/observer.ts';
import type { RecordingOptions } from '../src/record/options.ts';
import { startInspector } from '../src/server/server.ts';

function watch() {
  const observer = new AppObserver('app');
  const records: TraceRecord[] = [];
  observer.subscribe((record) => records.push(JSON.parse(JSON.stringify(record))));
  const inspect = (options?: RecordingOptions) => (event: InspectionEvent) =>
    observer.next(asInspectionEvent(event), options);
  const all = (type: TraceRecord['type']) => records.filter((record) => record.type === type);
  return { observer, inspect, all };
}

const lamp = createMachine({
  id: 'lamp',
  initial: 'off',
  states: { off: { on: { FLIP: { guard: () => true, target: 'on' } } }, on: { on: { FLIP: 'off' } } },
});
const room = createMachine({
  id: 'room',
  context: { email: 'ada@example.test' },
  invoke: { id: 'lamp', src: lamp },
  on: { PRESS: { actions: sendTo('lamp', { type: 'FLIP' }) } },
});

describe('system.inspect() on a running actor', () => {
  it('shows the whole tree with its states and timers, from the first event of any actor', () => {
    const { inspect, all } = watch();
    const house = createActor(createMachine({ id: 'house', invoke: { id: 'room', src: room }, after: { 60000: {} } }));
    const child = house.start().getSnapshot().children.room;
    child?.send({ type: 'PRESS' });
    house.system.inspect(inspect({ redact: ['email'] }));
    child?.send({ type: 'PRESS' });
    expect(all('spawn')).toMatchObject([
      { actor: 'house@app', resumed: true },
      { actor: 'room@app', parent: 'house@app', context: { email: '(secret)' } },
      { actor: 'lamp@app', parent: 'room@app', state: 'on' },
    ]);
    expect(all('timer.set')).toMatchObject([{ actor: 'house@app' }]);
    expect(all('transition')).toMatchObject([{ event: 'PRESS' }, { event: 'FLIP', state: 'off' }]);
    house.stop();
  });

  it('begins after the step in which it is called', async () => {
    const { inspect, all } = watch();
    const machine = createMachine({
      id: 'late',
      initial: 'a',
      states: {
        a: { on: { GO: 'b' } },
        b: { entry: [({ system }) => system.inspect(inspect()), spawnChild(lamp, { id: 'lamp' })] },
      },
    });
    createActor(machine).start().send({ type: 'GO' });
    await nextTurn();
    expect(all('spawn')).toMatchObject([{ state: 'b' }, { actor: 'lamp@app', parent: 'late@app' }]);
    expect([...all('transition'), ...all('note')]).toEqual([]);
  });

  it('marks the gap after an earlier subscription, and shows the present actors', () => {
    const { inspect, all } = watch();
    const states = {
      a: { invoke: { id: 'old', src: lamp }, on: { GO: 'b' } },
      b: { invoke: { id: 'new', src: lamp }, on: { GO: {} } },
    };
    const on = { ADD: { actions: assign({ count: 1 }) } };
    const actor = createActor(createMachine({ id: 'hall', context: { count: 0 }, initial: 'a', states, on } as never));
    const subscription = actor.system.inspect(inspect());
    actor.start();
    subscription.unsubscribe();
    for (const type of ['GO', 'ADD']) actor.send({ type });
    actor.system.inspect(inspect());
    for (const type of ['GO', 'GO']) actor.send({ type });
    expect(all('note')).toMatchObject([{ code: 'TRACE_SKIPPED', actor: 'hall@app' }]);
    expect(all('stop')).toMatchObject([{ actor: 'old@app' }]);
    expect(all('spawn').slice(2)).toMatchObject([
      { actor: 'hall@app', resumed: true, state: 'b', context: { count: 1 } },
      { actor: 'new@app', parent: 'hall@app' },
    ]);
    expect(all('transition').at(-2)).toEqual(expect.objectContaining({ event: 'GO', changed: {} }));
  });

  it('records an event once, with its guard, if it is called twice', () => {
    const { inspect, all } = watch();
    const actor = createActor(lamp).start();
    actor.system.inspect(inspect());
    actor.system.inspect(inspect());
    actor.send({ type: 'FLIP' });
    expect(all('transition')).toMatchObject([{ state: 'on', guards: [{ outcome: true }] }]);
  });

  it('neither shows another system that is sent an event, nor decides its options', () => {
    const { inspect, all } = watch();
    const other = createActor(room).start();
    createActor(createMachine({ entry: sendTo(other, { type: 'PRESS' }) }), { inspect: inspect() }).start();
    expect(all('spawn')).toHaveLength(1);
    other.system.inspect(inspect({ redact: ['email'] }));
    other.send({ type: 'PRESS' });
    expect(all('spawn')[1]).toMatchObject({ context: { email: '(secret)' } });
  });
});

it('hides default and listed names in bodies, entries, keys and errors', async () => {
  const { inspect, all } = watch();
  const fail = () => {
    throw new Error('Refused {"email":"ZZZ"}');
  };
  const actor = createActor(createMachine({ on: { GET: { actions: fail } } }), {
    inspect: inspect({ redact: ['email'] }),
  });
  actor.subscribe({ error: () => {} });
  const paths = { 'user[password]': 'ZZZ', 'user[email]': 'ZZZ', 'card[number]': 'ZZZ', 'a[pin][0]': 'ZZZ' };
  const fields = { email: 'ZZZ', cookie: 'ZZZ', page: '1', ...paths };
  const form = String(new URLSearchParams(fields));
  const touched = ['password', 'email'];
  actor.start().send({
    type: 'GET',
    touched,
    fields,
    query: new URLSearchParams(fields),
    all: [JSON.stringify(fields), form, Object.entries(fields), { [form]: 1 }],
  });
  await nextTurn();
  expect(all('receive')).toMatchObject([{ event: { touched } }]);
  expect(all('crash')).toHaveLength(1);
  expect(JSON.stringify([all('receive'), all('crash')])).not.toContain('ZZZ');
});

it('does not record a transition that another region preempts', () => {
  const { inspect, all } = watch();
  const regions = { first: { on: { GO: '#m.won' } }, second: { on: { GO: '#m.lost' } }, third: { on: { GO: {} } } };
  const machine = createMachine({
    id: 'm',
    initial: 'both',
    states: { both: { type: 'parallel', states: regions }, won: {}, lost: {} },
  });
  createActor(machine, { inspect: inspect() }).start().send({ type: 'GO' });
  expect(all('transition')).toMatchObject([{ transitions: ['m.both.first#GO[0]', 'm.both.third#GO[0]'] }]);
});

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  // A pending job of V8's background compiler keeps its function's closure alive.
  setFlagsFromString('--allow-natives-syntax');
  runInNewContext('%FinalizeOptimization()');
  setFlagsFromString('--no-allow-natives-syntax');
  runInNewContext('gc')();
}

it('lets the garbage collector take an actor that the app drops without stopping it', async () => {
  const { observer, inspect, all } = watch();
  const owner = createMachine({
    id: 'owner',
    on: { '*': { guard: () => true, actions: assign({ child: ({ spawn }) => spawn(lamp) }) } },
  });
  const drop = () => {
    const filter: RecordingOptions['filter'] = ({ event }) => event?.type !== actor.id;
    const actor: AnyActorRef = createActor(owner, { inspect: inspect({ filter }) });
    actor.start();
    actor.send({ type: 'SHOWN' });
    actor.send({ type: actor.id });
    return new WeakRef(actor);
  };
  const kept = createActor(lamp, { id: 'kept', inspect: inspect() }).start();
  const dropped = drop();
  await nextTurn();
  collectGarbage();
  expect(dropped.deref() === undefined).toBe(true);

  for (const to of ['owner@app', 'kept@app']) observer.deliver(to, () => ({ type: 'FLIP' }));
  expect(all('note').at(-1)).toMatchObject({ text: expect.stringContaining('the app dropped owner@app') });
  expect(kept.getSnapshot().value).toBe('on');
  const present: TraceRecord[] = [];
  observer.subscribe((record) => present.push(record));
  expect(present).toMatchObject([{ type: 'spawn', actor: 'kept@app' }]);
});

it.for([true, false])(
  'keeps the ten latest actors alive only with acceptEvents (%s)',
  async (acceptEvents, context) => {
    const server = await startInspector({ port: 0 });
    const inspect = createSynodInspector({ url: server.appUrl, acceptEvents });
    context.onTestFinished(() => inspect.stop().then(() => server.stop()));
    const actors = Array.from({ length: 12 }, () => new WeakRef(createActor(lamp, { inspect }).start()));
    actors[5]?.deref()?.stop();
    await nextTurn();
    collectGarbage();
    expect(actors.flatMap((actor, at) => (actor.deref() ? [at] : []))).toEqual(
      acceptEvents ? [2, 3, 4, 6, 7, 8, 9, 10, 11] : [],
    );
  },
);

it('reports no lost event for a system that is released within a step', async () => {
  const { observer, inspect, all } = watch();
  const actor = createActor(lamp);
  const subscription = actor.system.inspect(inspect());
  actor.start().system.inspect(() => {
    subscription.unsubscribe();
    observer.release(actor.system, 'the reason');
  });
  actor.send({ type: 'FLIP' });
  await nextTurn();
  expect(all('note')).toMatchObject([{ text: 'the reason' }]);
  expect(all('drop')).toEqual([]);
});
