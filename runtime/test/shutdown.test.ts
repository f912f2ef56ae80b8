import { once } from 'node:events';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, createMachine, fromPromise } from 'xstate';
import { createMemoryStorage, createSystem, type SystemOptions } from '../src/index.ts';
import { crashable, throws } from './support.ts';

/** A node with an order that calls one service after the other. Each call takes the next of `durations`. */
async function start(persist: boolean, durations: readonly number[], options: Partial<SystemOptions> = {}) {
  const node = await crashable(createMemoryStorage(), options);
  const calls: string[] = [];
  const sleep = (ms: number) => new Promise<void>((resolve) => node.clock.setTimer(resolve, ms));
  const call = (ms: number, at: number) =>
    fromPromise(async ({ signal }) => {
      calls.push(`start ${at}`);
      await sleep(ms);
      if (!signal.aborted) calls.push(`end ${at}`);
    });
  const steps = durations.map((ms, at) => [`call${at}`, { invoke: { src: call(ms, at), onDone: `call${at + 1}` } }]);
  const machine: AnyStateMachine = createMachine({
    initial: 'cart',
    on: {
      CANCEL: '.cart',
      NOTE: {},
      MAIL: { actions: ({ event }) => sleep(event.ms).then(() => void calls.push('mail')) },
    },
    states: { cart: { on: { PAY: 'call0' } }, ...Object.fromEntries(steps), [`call${steps.length}`]: {} },
  });
  const spawn = () => node.system.spawn('order', machine, { persist });
  /** Resolves with the virtual time that the shutdown has taken. */
  async function shutDown(): Promise<number> {
    const since = node.clock.now();
    const ended = node.system.shutdown().then(() => node.clock.now() - since);
    await node.clock.advance(60_000);
    return ended;
  }
  return { node, calls, sleep, spawn, shutDown, actor: await spawn() };
}

describe.each([false, true])('a shutdown, with persist: %s,', (persist) => {
  it('waits for the promise of a waiting event, and for the one that follows it', async () => {
    const { actor, calls, shutDown } = await start(persist, [4_000, 3_000]);
    actor.send({ type: 'PAY' });
    expect(await shutDown()).toBe(7_000);
    expect([calls, actor.getSnapshot().value]).toEqual([['start 0', 'end 0', 'start 1', 'end 1'], 'call2']);
  });

  it.each([
    [{}, 5_000],
    [{ handOverMs: 9_000 }, 9_000],
    [{ handOverMs: 0 }, 0],
  ])('aborts a promise after handOverMs (%o)', async (options, ms) => {
    const { actor, calls, shutDown } = await start(persist, [30_000], options);
    await actor.dispatch({ type: 'PAY' });
    expect([await shutDown(), calls]).toEqual([ms, ['start 0']]);
  });

  it('does not wait for a promise that its machine has stopped', async () => {
    const { node, actor, shutDown } = await start(persist, [30_000]);
    await actor.dispatch({ type: 'PAY' });
    node.clock.setTimer(() => actor.send({ type: 'CANCEL' }), 1_000);
    expect(await shutDown()).toBe(1_000);
  });

  it('waits for an async action, even if its actor has stopped', async () => {
    const { node, actor, calls, shutDown } = await start(persist, []);
    await actor.dispatch({ type: 'MAIL', ms: 2_000 });
    await actor.stop();
    expect([await shutDown(), calls, node.log]).toEqual([2_000, ['mail'], []]);
  });

  it('waits for the async action of a last step', async () => {
    const { node, actor, sleep, shutDown } = await start(persist, []);
    node.system.beforeShutdown(() => sleep(100).then(() => actor.send({ type: 'MAIL', ms: 2_000 })));
    expect(await shutDown()).toBe(2_100);
  });

  it('logs an async action that outlasts it', async () => {
    const { node, actor, shutDown } = await start(persist, []);
    actor.send({ type: 'MAIL', ms: 30_000 });
    expect(await shutDown()).toBe(5_000);
    expect(node.log).toMatchObject([{ code: 'ACTION_UNFINISHED', text: expect.stringContaining('order@a') }]);
  });

  it('stops waiting when the node is killed', async () => {
    const { node, actor, shutDown } = await start(persist, [30_000]);
    for (const event of [{ type: 'PAY' }, { type: 'MAIL', ms: 30_000 }]) actor.send(event);
    node.clock.setTimer(() => void node.system.kill(), 1_000);
    expect(await shutDown()).toBe(1_000);
  });
});

describe('a persisted actor in the second wait of a shutdown', () => {
  it('leaves a new promise to its next start, so that each is called once', async () => {
    const { node, actor, calls, spawn, shutDown } = await start(true, [100, 100, 100]);
    await actor.dispatch({ type: 'PAY' });
    await shutDown();
    await node.restart();
    await spawn();
    await node.clock.advance(100);
    expect(calls).toEqual([0, 1, 2].flatMap((at) => [`start ${at}`, `end ${at}`]));
  });

  it.each([
    ['NOTE', ['start 2', 'end 2']],
    ['CANCEL', ['start 2']],
  ])('starts that promise before it takes the event %s', async (type, later) => {
    const { node, actor, calls, sleep, shutDown } = await start(true, [100, 100, 100]);
    await actor.dispatch({ type: 'PAY' });
    node.system.beforeShutdown(async () => {
      await sleep(1_000);
      calls.push('event');
      actor.send({ type });
      await sleep(1_000);
    });
    await shutDown();
    expect(calls.slice(3)).toEqual(['end 1', 'event', ...later]);
  });
});

it('the rejection of an async action of a plain actor stays unhandled', async () => {
  const listeners = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection');
  onTestFinished(() => {
    for (const listener of listeners) process.on('unhandledRejection', listener);
  });
  const unhandled = once(process, 'unhandledRejection');
  const { system } = await crashable();
  await system.spawn('mailer', createMachine({ entry: async () => throws() }));
  expect((await unhandled)[0]).toMatchObject({ message: 'no such item' });
});

it.each([-1, Number.NaN, '5000', 4_000_000])('createSystem refuses the handOverMs %s', async (handOverMs) => {
  await expect(createSystem({ node: 'a', handOverMs } as never)).rejects.toMatchObject({ code: 'OPTION_INVALID' });
});
