import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import type { AnyActorLogic, AnyStateMachine } from 'xstate';
import * as shared from 'xstate';
import { TestInstances } from './instances.ts';

const require = createRequire(import.meta.url);
const folder = dirname(require.resolve('xstate/package.json'));
const minified: typeof shared = require(join(folder, 'dist/xstate.umd.min.js'));

describe.each([
  ["Synod's own copy of XState", shared],
  ['a minified second copy', minified],
])('an entity of %s', (_, xstate) => {
  async function run(charge: AnyActorLogic, invoke: object, actors?: { charge: { attempts: number } }) {
    const t = new TestInstances();
    const TELL = { actions: xstate.sendTo('charge', { type: 'TELL' }) };
    const paying = { invoke: { src: 'charge', ...invoke }, on: { CANCEL: 'ended', TELL } };
    const config = { id: 'payment', initial: 'paying', states: { paying, ended: {} } };
    const machine: AnyStateMachine = xstate.createMachine(config as never, { actors: { charge } });
    const payment = (await t.open('a', machine, { actors })).get('1');
    await t.settle(payment.create());
    await t.clock.advance(120_000);
    return { t, payment, snapshot: await t.settle(payment.getSnapshot()) };
  }

  it('keeps the result of a promise after a bug in onDone', async () => {
    const charge = vi.fn(async () => 1);
    const { snapshot } = await run(xstate.fromPromise(charge), { onDone: { guard: () => JSON.parse('{') } });
    expect(snapshot?.status).toBe('parked');
    expect(charge).toHaveBeenCalledTimes(1);
  });

  it('retries a promise', async () => {
    const charge = vi.fn().mockRejectedValueOnce(new Error('down')).mockResolvedValue(1);
    const { snapshot } = await run(xstate.fromPromise(charge), { onDone: 'ended' }, { charge: { attempts: 3 } });
    expect(snapshot?.value).toBe('ended');
    expect(charge).toHaveBeenCalledTimes(2);
  });

  it('aborts a promise whose state it leaves', async () => {
    const signals: AbortSignal[] = [];
    const { t, payment } = await run(
      xstate.fromPromise(({ signal }) => new Promise(() => signals.push(signal))),
      {},
    );
    await t.settle(payment.send({ type: 'CANCEL' }));
    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  });

  it('gives the rejection of an async callback to onError', async () => {
    const { snapshot } = await run(xstate.fromCallback((async () => JSON.parse('{')) as never), { onError: 'ended' });
    expect(snapshot?.value).toBe('ended');
  });

  it("runs the app's transition around a promise, and gives it only real events", async () => {
    const charge = vi.fn().mockRejectedValueOnce(new Error('down')).mockResolvedValue('receipt');
    const logic: AnyActorLogic = xstate.fromPromise(charge);
    const transition = vi.fn(logic.transition);
    const { t, snapshot } = await run({ ...logic, transition }, { onDone: 'ended' }, { charge: { attempts: 2 } });
    expect(snapshot?.value).toBe('ended');
    expect(transition.mock.calls.map(([, event]) => event)).toEqual([
      { type: 'xstate.promise.resolve', data: 'receipt' },
    ]);
    expect(t.logs).toMatchObject([{ code: 'ENTITY_PROMISE_FAILED' }]);
  });

  it("runs the app's transition around a callback", async () => {
    const listener = vi.fn(async () => (xstate === shared ? JSON.parse('{') : undefined));
    const logic: AnyActorLogic = xstate.fromCallback(({ receive }) => receive(listener));
    const transition = vi.fn(logic.transition);
    const { t, payment } = await run({ ...logic, transition }, { id: 'charge', onError: 'ended' });
    await t.settle(payment.send({ type: 'TELL' }));
    await t.clock.advance(1_000);
    expect(transition.mock.calls[0]?.[1]).toEqual({ type: 'TELL' });
    expect(listener).toHaveBeenCalledTimes(1);
    // Only the listeners of Synod's own XState can be guarded behind the app's transition.
    expect((await t.settle(payment.getSnapshot()))?.value).toBe(xstate === shared ? 'ended' : 'paying');
  });

  it("runs the app's start around a promise once, and warns that it cannot host it", async () => {
    const charge = vi.fn(async () => 1);
    const logic: AnyActorLogic = xstate.fromPromise(charge);
    const start = vi.fn(logic.start);
    const { t, snapshot } = await run({ ...logic, start }, { onDone: 'ended' });
    expect(snapshot?.value).toBe('ended');
    expect(start).toHaveBeenCalledTimes(1);
    expect(charge).toHaveBeenCalledTimes(1);
    expect(t.logs).toMatchObject([{ code: 'ENTITY_ACTOR_WRAPPED', text: expect.stringContaining('"charge"') }]);
  });

  it("runs the app's changed copy of XState's start as it is written", async () => {
    const charge = vi.fn(async (_: object) => 1);
    const start: AnyActorLogic['start'] = (state, { self, system, emit }) => {
      const { signal } = new AbortController();
      void Promise.resolve(charge({ input: state.input, signal, emit, payer: self._parent })).then((data) => {
        if (self.getSnapshot().status === 'active')
          Object(system)._relay(self, self, { type: 'xstate.promise.resolve', data });
      });
    };
    const { snapshot } = await run({ ...xstate.fromPromise(charge), start }, { onDone: 'ended' });
    expect(snapshot?.value).toBe('ended');
    expect(charge.mock.calls).toEqual([[expect.objectContaining({ payer: expect.anything() })]]);
  });

  it('gives a reducer only the event of its unloading, and warns of no observable', async () => {
    const reducer = vi.fn((state: number, _event: { type: string }) => state);
    const silent = () => ({ subscribe: () => ({ unsubscribe() {} }) });
    const logics = [
      xstate.fromTransition(reducer, 0),
      xstate.fromObservable(silent),
      xstate.fromEventObservable(silent),
    ];
    for (const logic of logics) expect((await run(logic, {})).t.logs).toEqual([]);
    expect(reducer.mock.calls.map(([, { type }]) => type)).toEqual(['xstate.stop']);
  });
});
