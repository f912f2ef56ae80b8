import { createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { VirtualTime } from '@synod/test-support/virtual-time';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyActorRef, assign, createMachine, emit, fromCallback, fromPromise } from 'xstate';
import { type EntityStore, entities } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';

type Config = Parameters<typeof createMachine>[0];

/** One instance on virtual time, whose store takes `delayMs` for each call. */
class SlowInstance extends VirtualTime {
  readonly clock = createVirtualClock();
  readonly delayMs = { load: 1, commit: 1 };

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.setTimer(resolve, ms));
  }

  /** Returns the result of a call, and the milliseconds that it took. */
  timed<T>(call: Promise<T>): Promise<{ result: T; ms: number }> {
    const start = this.clock.now();
    return this.settle(call.then((result) => ({ result, ms: this.clock.now() - start })));
  }

  async create(config: Config) {
    const system = await createSystem({ node: 'a', clock: this.clock, seed: 1, log: () => {} });
    onTestFinished(() => this.settle(system.shutdown()));
    const machine = createMachine({ context: { count: 0 }, ...config });
    const all = await this.settle(entities({ system, name: 'job', machine, shards: 1, store: this.#store }));
    const entity = all.get('1');
    return { system, all, entity, created: await this.settle(entity.create()) };
  }

  readonly #store: EntityStore = {
    open: async (options) => {
      const table = await localStore().open({
        ...options,
        system: await createSystem({ node: 'db', clock: this.clock }),
      });
      const load = table.load.bind(table);
      const commit = table.commit.bind(table);
      table.load = (ids) => this.sleep(this.delayMs.load).then(() => load(ids));
      table.commit = (writes) => this.sleep(this.delayMs.commit).then(() => commit(writes));
      return table;
    },
  };
}

const TICK = { type: 'TICK' };
const count = assign(({ context }) => ({ count: context.count + 1 }));
const tickAgain = ({ self }: { self: AnyActorRef }) => self.send(TICK);

let world: SlowInstance;
beforeEach(() => {
  world = new SlowInstance();
});

describe('during a slow read', () => {
  it('a timer fires on time', async () => {
    const fire = vi.fn();
    const { entity } = await world.create({ after: { 100: { actions: fire } } });
    world.delayMs.load = 4_000;
    const read = entity.getSnapshot();
    await world.clock.advance(101);
    expect(fire).toHaveBeenCalledOnce();
    await world.settle(read);
  });

  it('the result of a promise is stored, so the promise does not run again after the read times out', async () => {
    const charge = vi.fn(() => world.sleep(100));
    const { entity } = await world.create({
      initial: 'charging',
      states: { charging: { invoke: { src: fromPromise(charge), onDone: 'paid' } }, paid: {} },
    });
    world.delayMs.load = 1_000_000;
    const read = entity.getSnapshot();
    await world.clock.advance(20);
    world.delayMs.load = 1;
    expect((await world.settle(read))?.value).toBe('paid');
    expect(charge).toHaveBeenCalledOnce();
  });
});

describe('during slow commits', () => {
  it('an event that arrives before a deadline is taken before it', async () => {
    const { entity } = await world.create({
      initial: 'new',
      states: {
        new: { after: { 50: 'open' } },
        open: { after: { 200: 'expired' }, on: { PAY: 'paid' } },
        paid: {},
        expired: {},
      },
    });
    world.delayMs.commit = 300;
    await world.clock.advance(70);
    expect((await world.settle(entity.send({ type: 'PAY' }))).value).toBe('paid');
  });

  it('the delay of a restart begins when the undo is stored', async () => {
    const start = vi.fn();
    const fail = vi.fn().mockImplementationOnce(() => {
      throw new Error('once');
    });
    const states = {
      a: { after: { 50: { target: 'b', actions: count } } },
      b: { invoke: { src: fromCallback(fail) } },
    };
    await world.create({ invoke: { src: fromCallback(start) }, initial: 'a', states });
    world.delayMs.commit = 1_000;
    await world.clock.advance(2_060);
    expect([fail.mock.calls.length, start.mock.calls.length]).toEqual([1, 1]);
    await world.clock.advance(3_000);
    expect(start).toHaveBeenCalledTimes(2);
  });

  it('a repeating timer keeps its rate', async () => {
    const { entity } = await world.create({
      initial: 'ticking',
      states: { ticking: { after: { 20: { target: 'ticking', reenter: true, actions: count } } } },
    });
    world.delayMs.commit = 100;
    await world.clock.advance(2_000);
    expect((await world.settle(entity.getSnapshot()))?.context.count).toBe(101);
  });

  const burst = fromCallback(({ sendBack }) => {
    world.clock.setTimer(() => {
      for (let sent = 0; sent < 200; sent++) sendBack(TICK);
    }, 50);
  });

  it.each<[string, Config]>([
    ['a backlog', { invoke: { src: burst }, on: { TICK: { actions: [count, () => {}] } } }],
    ['an endless chain', { after: { 50: { actions: tickAgain } }, on: { TICK: { actions: [count, tickAgain] } } }],
  ])('a read and a deletion do not wait for %s of events', async (_, config) => {
    const { entity } = await world.create(config);
    world.delayMs.commit = 100;
    await world.clock.advance(300);
    const read = await world.timed(entity.getSnapshot());
    expect(read.result?.context.count).toBeGreaterThan(0);
    expect(read.ms).toBeLessThanOrEqual(100);
    expect((await world.timed(entity.delete())).ms).toBeLessThanOrEqual(200);
  });

  it('a shutdown stores each event that a callback has sent', async () => {
    let sent = 0;
    let stored = 0;
    const src = fromCallback(({ sendBack }) => {
      const tick = () => {
        sent++;
        sendBack(TICK);
        timer = world.clock.setTimer(tick, 5);
      };
      let timer = world.clock.setTimer(tick, 5);
      return () => timer.cancel();
    });
    const { system, all } = await world.create({ invoke: { src }, on: { TICK: { actions: [count, emit(TICK)] } } });
    all.emitted$.subscribe(() => stored++);
    world.delayMs.commit = 50;
    await world.clock.advance(200);
    await world.settle(system.shutdown());
    expect({ sent, stored }).toEqual({ sent: 40, stored: 40 });
  });
});

describe('the event of a callback', () => {
  it('is taken before the callback can change it', async () => {
    const src = fromCallback(({ sendBack }) => {
      world.clock.setTimer(() => {
        const batch = [1, 2, 3];
        sendBack({ type: 'BATCH', batch });
        batch.length = 0;
      }, 20);
    });
    const { entity } = await world.create({
      invoke: { src },
      on: { BATCH: { actions: assign(({ event }) => ({ count: event.batch.length })) } },
    });
    await world.clock.advance(50);
    expect((await world.settle(entity.getSnapshot()))?.context.count).toBe(3);
  });

  it('comes before the next request if it is sent in a microtask', async () => {
    const src = fromCallback(({ sendBack }) => queueMicrotask(() => sendBack({ type: 'READY' })));
    const { entity } = await world.create({
      initial: 'new',
      states: {
        new: { on: { GO: 'opening' } },
        opening: { invoke: { src }, on: { READY: 'ready' } },
        ready: { on: { GO: 'gone' } },
        gone: {},
      },
    });
    const answers = await world.settle(Promise.all([entity.send({ type: 'GO' }), entity.send({ type: 'GO' })]));
    expect(answers.map(({ value }) => value)).toEqual(['opening', 'gone']);
  });
});

describe('the answer to `create`', () => {
  it.each([
    [0, 'done'],
    [1, 'done'],
    [2, 'working'],
    [8, 'working'],
  ])('with a promise of %i microtasks is "%s"', async (microtasks, value) => {
    const src = fromPromise(async () => {
      for (let passed = 0; passed < microtasks; passed++) await Promise.resolve();
    });
    const { created } = await world.create({
      initial: 'working',
      states: { working: { invoke: { src, onDone: 'done' } }, done: {} },
    });
    expect(created.value).toBe(value);
  });

  it('shows only the first step of a chain of events', async () => {
    const { created } = await world.create({
      entry: tickAgain,
      on: { TICK: { guard: ({ context }) => context.count < 20, actions: [count, tickAgain] } },
    });
    expect(created.context.count).toBe(1);
  });
});

// This test needs the real clock, because a system on virtual time never yields to the event loop.
it('an entity that keeps sending events to its own address lets the event loop run', async () => {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const limit = 50_000;
  let steps = 0;
  let stepsAtYield = 0;
  const spin = () => {
    if (steps === 0)
      setImmediate(() => {
        stepsAtYield = steps;
      });
    if (++steps < limit && !stepsAtYield) system.send('job/1@a', TICK);
  };
  const all = await entities({ system, name: 'job', machine: createMachine({ on: { TICK: { actions: spin } } }) });
  await all.get('1').create();
  await all.get('1').send(TICK);
  await new Promise((resolve) => setImmediate(resolve));
  expect(stepsAtYield).toBeGreaterThan(0);
  expect(stepsAtYield).toBeLessThan(limit);
});
