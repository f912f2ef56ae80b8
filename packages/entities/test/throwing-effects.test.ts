/** @module-tag slow */

import { Observable } from 'rxjs';
import { describe, expect, it } from 'vitest';
import {
  type AnyActorLogic,
  assign,
  createMachine,
  fromCallback,
  fromEventObservable,
  fromObservable,
  fromPromise,
} from 'xstate';
import { TestInstances } from './instances.ts';

// Vitest fails the run on an uncaught exception or an unhandled rejection.

const never = () => new Promise(() => {});

const EFFECTS: Record<string, (work: () => undefined) => AnyActorLogic> = {
  callback: (work) => fromCallback(work),
  'async callback': (work) => fromCallback((async () => work()) as never),
  cleanup: (work) => fromCallback(() => work),
  'async cleanup': (work) => fromCallback(() => async () => work()),
  'async receiver': (work) =>
    fromCallback(({ receive, self }) => {
      receive(async () => work());
      self.send({ type: 'GO' });
    }),
  'cleanup with a subscriber': (work) =>
    fromCallback(({ self }) => {
      self.subscribe(() => {});
      return work;
    }),
  promise: (work) => fromPromise(() => work() ?? never()),
  'async promise': (work) => fromPromise(async () => work() ?? never()),
  'abort listener': (work) => fromPromise(({ signal }) => new Promise(() => signal.addEventListener('abort', work))),
  onabort: (work) => fromPromise(({ signal }) => new Promise(() => Object.assign(signal, { onabort: work }))),
  observable: (work) => fromObservable(() => new Observable(work)),
  teardown: (work) => fromEventObservable(() => new Observable<never>(() => work)),
  action: (work) => createMachine({ entry: work, exit: work }),
  'async action': (work) => createMachine({ entry: async () => work() }),
  'callback of a child': (work) => createMachine({ invoke: { src: fromCallback(work) } }),
};

describe.each(['an entity', 'a persisted machine'])('%s stops and restores without ending the process', (kind) => {
  it.each(Object.entries(EFFECTS))('if its %s throws', async (_, logicOf) => {
    const test = new TestInstances();
    let isBroken = false;
    let throws = 0;
    const src = logicOf(() => {
      if (isBroken) throw new Error(`failure ${++throws}`);
    });
    const busy = { invoke: { src }, on: { AGAIN: { target: 'busy', reenter: true } } };
    const machine = createMachine({ id: 'device', initial: 'busy', states: { busy } });
    await test.open('a', createMachine({ id: 'other' }));
    const system = test.nodes.system('a');
    const live = async () => {
      const devices = kind === 'an entity' ? await test.open('a', machine) : undefined;
      const send = async () => {
        if (!devices) return (await system.spawn('m', machine, { persist: true })).dispatch({ type: 'AGAIN' });
        await devices.get('1').getOrCreate();
        return devices.get('1').send({ type: 'AGAIN' });
      };
      const [result] = await test.settle(Promise.allSettled([send()]));
      await test.clock.advance(300);
      isBroken = true;
      await test.settle(devices ? devices.close() : system.stop('m'));
      return result.status;
    };
    expect(await live()).toBe('fulfilled');
    await live();
    await new Promise((resolve) => setTimeout(resolve));
    expect(throws).toBeGreaterThan(0);
  });
});

it('an action that throws in a step which stored nothing does not undo the step before', async () => {
  const test = new TestInstances();
  const src = fromCallback(({ sendBack }) => test.clock.setTimer(() => sendBack({ type: 'TICK' }), 5_000).cancel);
  const on = { PAY: { actions: assign({ isPaid: true }) }, TICK: { actions: () => JSON.parse('') } } as never;
  const machine = createMachine({ id: 'order', context: { isPaid: false }, invoke: { src }, on });
  const order = (await test.open('a', machine)).get('1');
  await test.settle(order.create().then(() => order.send({ type: 'PAY' })));
  await test.clock.advance(6_000);
  await test.shutdown('a');
  expect(test.logs).toContainEqual(expect.objectContaining({ code: 'EVENT_REFUSED' }));
  const stored = await test.settle((await test.open('b', machine)).get('1').getSnapshot());
  expect(stored).toMatchObject({ context: { isPaid: true } });
});

it('an async callback that rejects fails its actor, and the error of an async action is logged', async () => {
  const test = new TestInstances();
  const reject = () => Promise.reject(new Error('no broker'));
  const listening = { invoke: { src: fromCallback(reject as never), onError: 'deaf' } };
  const machine = createMachine({ id: 'device', initial: 'listening', states: { listening, deaf: { entry: reject } } });
  const device = (await test.open('a', machine)).get('1');
  await test.settle(device.create().then(() => device.waitFor(({ value }) => value === 'deaf')));
  expect(test.logs).toContainEqual(expect.objectContaining({ code: 'EFFECT_FAILED' }));
});
