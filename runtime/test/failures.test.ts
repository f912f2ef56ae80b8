import { SynodError, sendToActor } from '@synod/protocol';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine, emit, toPromise } from 'xstate';
import { createMemoryNetwork, createMemoryStorage, createVirtualClock } from '../src/index.ts';
import { ofType, traced } from './support.ts';

const order = createMachine({
  initial: 'cart',
  on: {
    BAD: {
      actions: assign(() => {
        throw new Error('no such item');
      }),
    },
  },
  states: {
    cart: { on: { PAY: 'paid' } },
    paid: { entry: [sendToActor('stock@b', { type: 'Ship' }), emit({ type: 'paid' })] },
  },
});

/** Two nodes. On the first, each commit after that of `spawn` takes a second. */
async function twoNodes() {
  const clock = createVirtualClock();
  const network = createMemoryNetwork({ serialise: true });
  let commits = 0;
  const storage = createMemoryStorage({
    commit: (done) => void (commits++ === 0 ? queueMicrotask(done) : clock.setTimer(done, 1_000)),
  });
  const { system: a, trace } = await traced({ node: 'a', clock, storage, transport: network.transport() });
  const { system: b } = await traced({ node: 'b', clock, transport: network.transport() });
  onTestFinished(async () => void (await Promise.all([a.kill(), b.kill()])));
  const shipped = vi.fn();
  await b.spawn('stock', createMachine({ on: { Ship: { actions: () => shipped() } } }));
  return { a, b, clock, storage, trace, shipped };
}

describe('a step that waits for the disk while the next one throws', () => {
  it.each(['restart', 'stop', 'escalate'] as const)(
    'sends and emits once it is stored, with onFailure: %s',
    async (onFailure) => {
      const { a, clock, shipped } = await twoNodes();
      const actor = await a.spawn('order', order, { persist: true, supervision: { onFailure } });
      const paid = vi.fn();
      actor.on('paid', paid);
      actor.send({ type: 'PAY' });
      actor.send({ type: 'BAD' });
      await clock.advance(500);
      for (const effect of [shipped, paid]) expect(effect).not.toHaveBeenCalled();
      await clock.advance(10_000);
      for (const effect of [shipped, paid]) expect(effect).toHaveBeenCalledOnce();
    },
  );

  it('sends before a shutdown closes the connections', async () => {
    const { a, clock, shipped } = await twoNodes();
    const actor = await a.spawn('order', order, { persist: true, supervision: { onFailure: 'stop' } });
    actor.send({ type: 'PAY' });
    actor.send({ type: 'BAD' });
    await clock.advance(0);
    await Promise.all([a.shutdown(), clock.advance(10_000)]);
    expect(shipped).toHaveBeenCalledOnce();
  });

  it('sends nothing if its write fails, and the actor restarts once', async () => {
    const { a, clock, storage, trace, shipped } = await twoNodes();
    const actor = await a.spawn('order', order, { persist: true });
    const failed = new SynodError('STORAGE_FAILED', 'The disk is gone.');
    vi.spyOn(storage, 'write').mockReturnValueOnce(
      new Promise((_, reject) => clock.setTimer(() => reject(failed), 50)),
    );
    actor.send({ type: 'PAY' });
    actor.send({ type: 'BAD' });
    await clock.advance(10_000);
    expect(shipped).not.toHaveBeenCalled();
    expect([actor.getSnapshot().value, ofType(trace, 'restart').length]).toEqual(['cart', 1]);
  });
});

describe.each([false, true])('callers of a failing machine, with persist: %s', (persist) => {
  it.each(['a', 'b'] as const)(
    'on node %s get ACTOR_CRASHED with the cause, then ACTOR_UNKNOWN for later requests',
    async (caller) => {
      const nodes = await twoNodes();
      await nodes.a.spawn('order', order, { persist, supervision: { onFailure: 'stop' } });
      const errors = Promise.all(
        ['BAD', 'PAY'].map((type) => nodes[caller].ask('order@a', { type }).catch((error) => error)),
      );
      await nodes.clock.advance(10_000);
      expect(await errors).toMatchObject([
        { code: 'ACTOR_CRASHED', definite: false, message: expect.stringContaining('no such item') },
        { code: 'ACTOR_UNKNOWN', definite: true },
      ]);
    },
  );

  it('see toPromise reject even after the failure, and a subscription without an error handler complete', async () => {
    const { a, clock } = await twoNodes();
    const actor = await a.spawn('order', order, { persist, supervision: { onFailure: 'stop' } });
    const outcome = () => toPromise(actor).catch((error: Error) => error.message);
    const early = outcome();
    const complete = vi.fn();
    actor.subscribe({ complete });
    actor.send({ type: 'BAD' });
    await clock.advance(10_000);
    expect([await early, await outcome()]).toEqual(['no such item', 'no such item']);
    expect(complete).toHaveBeenCalledOnce();
  });
});
