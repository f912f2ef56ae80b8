import { emptyDirectory } from '@synod/test-support/command/synod';
import { BehaviorSubject } from 'rxjs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  assign,
  createMachine,
  emit,
  fromCallback,
  fromObservable,
  fromPromise,
  sendParent,
  sendTo,
  setup,
  spawnChild,
} from 'xstate';
import { createLmdbStorage, createMemoryStorage, createSystem } from '../src/index.ts';
import { crashable } from './support.ts';

const persist = { persist: true };

const counter = (effect = () => {}) =>
  createMachine({
    context: { count: 0 },
    entry: emit({ type: 'created' }),
    initial: 'open',
    states: {
      open: {
        on: {
          ADD: { actions: [assign({ count: ({ context }) => context.count + 1 }), () => effect()] },
          END: 'closed',
        },
      },
      closed: { type: 'final' },
    },
  });

describe.each(['memory', 'LMDB'])('persisted machines in %s', (kind) => {
  async function started() {
    const storage =
      kind === 'LMDB'
        ? createLmdbStorage({ cluster: 'shop', directory: await emptyDirectory() })
        : createMemoryStorage();
    const system = await createSystem({ node: 'a', storage, log: false });
    onTestFinished(() => system.shutdown());
    return { system, storage };
  }

  it('are listed, without other records', async () => {
    const { system } = await started();
    await system.storage.write('order:0', [{ field: 'actor', kind: 'value', value: 'of the app' }]);
    await system.spawn('zoë@example.com', counter(), persist);
    await system.spawn('order:10', counter(), { ...persist, version: 3 });
    await (await system.spawn('order:1', counter(), persist)).dispatch({ type: 'END' });
    expect(await system.stored({ prefix: 'order:' })).toEqual([
      { name: 'order:1', version: 1, status: 'done', value: 'closed' },
      { name: 'order:10', version: 3, status: 'active', value: 'open' },
    ]);
    expect(await system.stored()).toHaveLength(3);
  });

  it.each(['system', 'system.storage', 'storage'] as const)(
    'stay erased after %s.erase while they run',
    async (way) => {
      const { system, storage } = await started();
      const actor = await system.spawn('m', counter(), persist);
      const sent = Promise.allSettled([actor.dispatch({ type: 'ADD' }), actor.dispatch({ type: 'ADD' })]);
      await Promise.resolve();
      await { system, 'system.storage': system.storage, storage }[way].erase('m');
      await sent;
      await expect(actor.dispatch({ type: 'ADD' })).rejects.toMatchObject({ code: 'ACTOR_UNKNOWN' });
      expect(await system.stored()).toEqual([]);
      expect((await system.spawn('m', counter(), persist)).getSnapshot().context.count).toBe(0);
    },
  );

  it('emit their first events after spawn, and handle the events that were sent before a shutdown', async () => {
    const { system } = await started();
    const effect = vi.fn();
    const created = vi.fn();
    const actor = await system.spawn('m', counter(effect), persist);
    actor.on('created', created);
    for (let times = 0; times < 3; times++) actor.send({ type: 'ADD' });
    await system.shutdown();
    expect([created.mock.calls.length, effect.mock.calls.length]).toEqual([1, 3]);
  });

  it('handle the events of their effects before the next message', async () => {
    const { system } = await started();
    const machine = createMachine({
      initial: 'a',
      states: {
        a: { on: { GO: 'b' } },
        b: { invoke: { src: fromCallback(({ sendBack }) => sendBack({ type: 'READY' })) }, on: { READY: 'c' } },
        c: { on: { GO: 'd' } },
        d: {},
      },
    });
    const { dispatch } = await system.spawn('m', machine, persist);
    expect(await Promise.all([dispatch({ type: 'GO' }), dispatch({ type: 'GO' })])).toMatchObject([
      { value: 'c' },
      { value: 'd' },
    ]);
  });
});

it('references to a parent and to a sibling work after a restart', async () => {
  const node = await crashable();
  const link = createMachine({
    context: ({ input }) => ({ known: new Map([['next', input]]) }),
    on: { PASS: { actions: sendTo(({ context }) => context.known.get('next'), { type: 'PASS' }) } },
  });
  const machine = setup({ actors: { link } }).createMachine({
    context: ({ spawn, self }) => ({ first: spawn('link', { input: spawn('link', { input: self }) }) }),
    initial: 'asking',
    states: {
      asking: { on: { GO: { actions: sendTo(({ context }) => context.first, { type: 'PASS' }) }, PASS: 'back' } },
      back: {},
    },
  });
  await node.system.spawn('m', machine, persist);
  await node.restart();
  expect((await (await node.system.spawn('m', machine, persist)).dispatch({ type: 'GO' })).value).toBe('back');
});

it('all children that spawnChild made without an id are restored', async () => {
  const node = await crashable();
  const job = createMachine({ after: { 10: { actions: sendParent({ type: 'DONE' }) } } });
  const machine = setup({ actors: { job } }).createMachine({
    context: { done: 0 },
    entry: [spawnChild('job'), spawnChild('job'), spawnChild('job')],
    on: { DONE: { actions: assign({ done: ({ context }) => context.done + 1 }) } },
  });
  await node.system.spawn('m', machine, persist);
  await node.restart();
  const actor = await node.system.spawn('m', machine, persist);
  await node.clock.advance(10);
  expect(actor.getSnapshot().context.done).toBe(3);
});

it('the values of an observable arrive in order', async () => {
  const onSnapshot = { actions: assign({ value: ({ event }) => event.snapshot.context }) as never };
  const machine = createMachine({ invoke: { src: fromObservable(() => new BehaviorSubject(42)), onSnapshot } });
  expect((await (await crashable()).system.spawn('m', machine, persist)).getSnapshot().context).toEqual({ value: 42 });
});

it('a finished child needs no storable result, and frees its systemId', async () => {
  const node = await crashable();
  const job = vi.fn(() => new Promise(() => {})).mockResolvedValueOnce(new URL('https://example.org'));
  const machine = setup({ actors: { job: fromPromise(job) } }).createMachine({
    entry: spawnChild('job', { id: '20', systemId: 'job' }),
    on: { 'xstate.done.actor.20': { actions: spawnChild('job', { id: '10', systemId: 'job' }) } },
  });
  await node.system.spawn('m', machine, persist);
  await node.clock.advance(0);
  await node.restart();
  const actor = await node.system.spawn('m', machine, persist);
  expect([actor.system.get('job').id, node.log]).toEqual(['10', []]);
});

it('Buffers, and the classes and causes of errors, survive a restart', async () => {
  const node = await crashable();
  const context = { bytes: Buffer.from('hi'), error: new TypeError('no', { cause: new Error('why') }) };
  await node.system.spawn('m', createMachine({ context }), persist);
  await node.restart();
  expect((await node.system.spawn('m', createMachine({}), persist)).getSnapshot().context).toStrictEqual(context);
});

it('an actor whose final step cannot be written restarts', async () => {
  const { system, storage, clock } = await crashable();
  const actor = await system.spawn('m', counter(), persist);
  vi.spyOn(storage, 'write').mockRejectedValueOnce(new Error('The disk is gone.'));
  await expect(actor.dispatch({ type: 'END' })).rejects.toMatchObject({ code: 'ACTOR_CRASHED' });
  await clock.advance(1_000);
  expect(await actor.dispatch({ type: 'ADD' })).toMatchObject({ value: 'open' });
});

it('spawn rejects if the actor is stopped before it has started', async () => {
  const { system } = await crashable();
  await expect(Promise.all([system.spawn('m', counter(), persist), system.stop('m')])).rejects.toThrow('ended');
});
