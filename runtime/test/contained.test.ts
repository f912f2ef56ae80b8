/** @module-tag slow */

import { chandyLamport } from '@synod/machines/chandy-lamport';
import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine, emit, fromCallback, fromPromise, sendTo, setup, toPromise } from 'xstate';
import { crashable, throws } from './support.ts';

const add = assign({ count: ({ context }) => context.count + 1 }) as never;

describe.each([false, true])('an event on which a machine throws, with persist: %s', (persist) => {
  it.each([
    { where: 'an assign', action: assign(throws), definite: true },
    { where: 'a custom action', action: throws, definite: false },
    { where: 'a child', action: sendTo('child', { type: 'BAD' }), definite: false },
  ])('changes nothing if it throws in $where', async ({ action, definite }) => {
    const node = await crashable();
    const call = vi.fn(() => new Promise(() => {}));
    const heard = vi.fn();
    const child = createMachine({ on: { BAD: { actions: throws } } });
    const machine = setup({ actors: { child, call: fromPromise(call) } }).createMachine({
      context: { count: 0 },
      invoke: [{ id: 'child', src: 'child' }, { src: 'call' }],
      initial: 'open',
      on: { ADD: { actions: add } },
      states: {
        open: {
          after: { 100: 'late' },
          on: { BAD: { target: 'bad', actions: [add, emit({ type: 'x' }), action as never] } },
        },
        bad: {},
        late: {},
      },
    });
    let actor = await node.system.spawn('m', machine, { persist });
    actor.on('*', heard);
    await actor.dispatch({ type: 'ADD' });
    for (let times = 0; times < 12; times++)
      await expect(node.system.ask('m@a', { type: 'BAD' })).rejects.toMatchObject({
        code: 'EVENT_REFUSED',
        definite,
        cause: { message: 'no such item' },
      });
    expect([call.mock.calls.length, heard.mock.calls, node.log]).toEqual([1, [], []]);
    if (persist) {
      await node.restart();
      actor = await node.system.spawn('m', machine, { persist });
    }
    actor.send({ type: 'BAD' });
    await node.clock.advance(100);
    expect(actor.getSnapshot()).toMatchObject({ value: 'late', context: { count: 1 } });
    expect(node.log).toMatchObject([{ code: 'EVENT_REFUSED' }]);
  });

  it('goes to onError of the parent if a custom action of its child throws', async () => {
    const { system } = await crashable();
    const machine = setup({ actors: { child: createMachine({ entry: throws }) } }).createMachine({
      initial: 'idle',
      states: { idle: { on: { GO: 'busy' } }, busy: { invoke: { src: 'child', onError: 'failed' } }, failed: {} },
    });
    const actor = await system.spawn('m', machine, { persist });
    expect((await actor.dispatch({ type: 'GO' })).value).toBe('failed');
  });

  it('rejects its dispatch if the machine sends it to itself endlessly', async () => {
    const { system } = await crashable();
    const machine = createMachine({ on: { GO: { actions: ({ self }) => self.send({ type: 'GO' }) } } });
    await expect((await system.spawn('m', machine, { persist })).dispatch({ type: 'GO' })).rejects.toThrow(
      'without end',
    );
  });
});

it('an event whose result cannot be stored is refused', async () => {
  const { system } = await crashable();
  const machine = createMachine({ on: { SET: { actions: assign({ note: ({ event }) => event.note }) } } });
  const actor = await system.spawn('m', machine, { persist: true });
  for (const note of [() => {}, { synod$$actor: [] }])
    await expect(actor.dispatch({ type: 'SET', note })).rejects.toMatchObject({ cause: { code: 'NOT_SERIALISABLE' } });
  expect((await actor.dispatch({ type: 'SET', note: 'fine' })).context).toEqual({ note: 'fine' });
});

it('a step stays stored if it fails after one of its effects has started', async () => {
  const { system, clock } = await crashable();
  const listen = vi.fn().mockImplementationOnce(({ sendBack }) => sendBack({ type: 'BAD' }));
  const machine = createMachine({
    initial: 'cart',
    states: {
      cart: { on: { PAY: 'paying' } },
      paying: { invoke: { src: fromCallback(listen) }, on: { BAD: { actions: assign(throws) } } },
    },
  });
  const actor = await system.spawn('m', machine, { persist: true });
  await expect(actor.dispatch({ type: 'PAY' })).rejects.toMatchObject({ code: 'ACTOR_CRASHED' });
  await clock.advance(1_000);
  expect([actor.getSnapshot().value, listen.mock.calls.length]).toEqual(['paying', 2]);
});

it('a spawn whose first action throws leaves no record', async () => {
  const { system } = await crashable();
  await expect(system.spawn('m', createMachine({ entry: throws }), { persist: true })).rejects.toThrow('no such item');
  expect(await system.stored()).toEqual([]);
});

describe.each([1, 30_000])('a persisted machine whose promise fails after %i ms', (ms) => {
  async function parked() {
    const node = await crashable(undefined, { snapshots: chandyLamport({ nodes: ['a'] }) });
    const charge = vi.fn(() => new Promise((_, reject) => node.clock.setTimer(() => reject(new Error('503')), ms)));
    const machine = createMachine({
      initial: 'paying',
      states: { paying: { invoke: { src: fromPromise(charge), onDone: 'paid' } }, paid: {} },
    });
    const actor = await node.system.spawn('order', machine, { persist: true });
    const outcome = toPromise(actor).catch((error) => error.message);
    await node.clock.advance(3_600_000);
    return { ...node, actor, charge, outcome };
  }

  it('is parked with its state and its error, while the system continues', async () => {
    const { system, actor, charge, outcome, log } = await parked();
    expect(system.parked).toMatchObject([{ name: 'order', error: { message: '503' }, snapshot: { value: 'paying' } }]);
    expect([charge.mock.calls.length, await outcome]).toEqual([1, '503']);
    expect(log.at(-1)?.text).toContain('parked');
    await expect(system.ask(actor.address, { type: 'X' })).rejects.toMatchObject({ code: 'ACTOR_PARKED' });
    expect((await system.snapshot()).actors['order@a']?.value).toBe('paying');
  });

  it('can be resumed', async () => {
    const { system, actor, charge, clock } = await parked();
    charge.mockResolvedValue('ok');
    await system.resume('order');
    await clock.advance(0);
    expect([actor.getSnapshot().value, system.parked]).toEqual(['paid', []]);
  });

  it('can be erased', async () => {
    const { system } = await parked();
    await system.erase('order');
    expect([system.parked, await system.stored()]).toEqual([[], []]);
  });
});

it('a callback that sends a failing event after each start gets its machine parked', async () => {
  const { system, clock } = await crashable();
  const src = fromCallback(({ sendBack }) => queueMicrotask(() => sendBack({ type: 'GO' })));
  const states = { a: { invoke: { src }, on: { GO: 'b' } }, b: { invoke: { src: fromCallback(throws) } } };
  await system.spawn('m', createMachine({ initial: 'a', states }));
  await clock.advance(60_000);
  expect(system.parked).toHaveLength(1);
});
