/** @module-tag slow */

import { swim } from '@synod/machines/swim';
import { type Address, defineProtocol, senderOf, sendToActor } from '@synod/protocol';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AnyEventObject, type AnyStateMachine, assign, createMachine, fromPromise } from 'xstate';
import {
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createTestCluster,
  createVirtualClock,
  type System,
} from '../../src/index.ts';

const MB = 1_000_000;
const large = new Uint8Array(MB);
const range = (count: number) => Array.from({ length: count }, (_, n) => n);

/** Three nodes, whose disks take 10 ms for a write, and hold it while `disks.isStuck`. */
async function start() {
  const clock = createVirtualClock();
  const network = createMemoryNetwork({ route: (_, deliver) => void clock.setTimer(deliver, 1) });
  const codes: string[] = [];
  const disks = { isStuck: false };
  const commit = (done: () => void) => void clock.setTimer(() => (disks.isStuck ? commit(done) : done()), 10);
  const wait = async <T>(promise: Promise<T>) => (await Promise.all([promise, clock.advance(100)]))[0];
  const startNode = async (node: string) => {
    const parts = { clock, transport: network.transport(), storage: createMemoryStorage({ commit }) };
    const system = await wait(createSystem({ node, ...parts, log: ({ code }) => codes.push(code) }));
    onTestFinished(() => system.kill());
    return system;
  };
  /** Spawns an actor that takes each event only after it has stored the one before. */
  const spawnSlow = (system: System, name: string, on: Record<string, unknown>, mailbox = {}) => {
    const stored = [assign({ steps: ({ context }) => context.steps + 1 }), () => {}];
    const entries = Object.entries(on).map(([type, action]) => [type, { actions: [...stored, action].flat() }]);
    const machine = createMachine({ context: { steps: 0 }, on: Object.fromEntries(entries) });
    return wait(system.spawn(name, machine, { persist: true, mailbox }));
  };
  const nodes = { a: await startNode('a'), b: await startNode('b'), c: await startNode('c') };
  return { ...nodes, clock, codes, disks, wait, spawnSlow };
}

type Args = { event: AnyEventObject };

const noteIn =
  (taken: unknown[]) =>
  ({ event }: Args) =>
    void taken.push(event.n);

/** Passes the field `n` on, with or without a megabyte. */
const pass = (to: Address | Address[], type: string, bytes?: Uint8Array) =>
  sendToActor(to, ({ event }: Args) => ({ type, n: event.n, bytes })) as never;

const on = (actions: Record<string, unknown>): AnyStateMachine =>
  createMachine({
    on: Object.fromEntries(Object.entries(actions).map(([type, each]) => [type, { actions: each }])),
  } as never);

describe('a slow actor', () => {
  async function startStuck(mailbox = {}) {
    const world = await start();
    const taken: number[] = [];
    await world.spawnSlow(world.b, 'slow', { Item: noteIn(taken) }, mailbox);
    await world.b.spawn('quick', on({ Call: sendToActor(({ event }) => senderOf(event), { type: 'Here' }) }));
    world.disks.isStuck = true;
    const expectAll = async (count: number) => {
      world.disks.isStuck = false;
      await world.clock.advance(60_000);
      expect({ taken, codes: world.codes }).toEqual({ taken: range(count), codes: [] });
    };
    const callQuick = () => world.wait(world.a.ask('quick@b', { type: 'Call' }, { timeoutMs: 50 }));
    return { ...world, expectAll, callQuick };
  }

  it('gets about 8 MiB from a sender that awaits room, however long it takes, and holds up no other', async () => {
    const { a, clock, expectAll, callQuick } = await startStuck();
    let sent = 0;
    void (async () => {
      for (; sent < 100; sent++) {
        await a.room('slow@b');
        a.send('slow@b', { type: 'Item', n: sent, large });
      }
    })();
    await clock.advance(120_000);
    expect(sent).toBe(10);
    await a.room('quick@b');
    expect(await callQuick()).toEqual({ type: 'Here' });
    await expectAll(100);
  });

  it('gives no credit while its mailbox is full, and holds up no other', async () => {
    const { a, clock, expectAll, callQuick } = await startStuck({ capacity: 10 });
    for (const n of range(5_000)) a.send('slow@b', { type: 'Item', n });
    await clock.advance(100);
    let hasRoom = false;
    void a.room('slow@b').then(() => (hasRoom = true));
    expect(await callQuick()).toEqual({ type: 'Here' });
    expect(hasRoom).toBe(false);
    await expectAll(5_000);
    expect(hasRoom).toBe(true);
  });

  it('pauses a chart, also if its other receiver has room again', async () => {
    const { a, c, clock, expectAll } = await startStuck();
    const copies: number[] = [];
    await c.spawn('copy', on({ Item: noteIn(copies) }));
    await a.spawn('source', on({ Go: pass(['copy@c', 'slow@b'], 'Item', large) }));
    for (const n of range(100)) a.send('source@a', { type: 'Go', n });
    await clock.advance(120_000);
    expect(copies).toHaveLength(10);
    await expectAll(100);
  });

  it('pauses a chart that is driven by its promises', async () => {
    const { a, clock, expectAll } = await startStuck();
    let reads = 0;
    const send = sendToActor('slow@b', ({ event }: Args) => ({ type: 'Item', n: event.output, large }));
    const again = { guard: ({ event }: Args) => event.output < 100, target: 'reading', reenter: true, actions: send };
    const states = { reading: { invoke: { src: fromPromise(async () => reads++), onDone: [again, {}] } } };
    await a.spawn('source', createMachine({ initial: 'reading', states } as never));
    await clock.advance(5_000);
    expect(reads).toBe(11);
    await expectAll(100);
  });

  it.each(['charts', 'callers of room'])('loses nothing of many %s that send at once', async (kind) => {
    const { a, clock, expectAll } = await startStuck();
    for (const n of range(100)) {
      const message = { type: 'Item', n, large };
      if (kind === 'charts') await a.spawn(`source-${n}`, createMachine({ entry: sendToActor('slow@b', message) }));
      else void a.room('slow@b').then(() => a.send('slow@b', message));
    }
    await clock.advance(120_000);
    await expectAll(100);
  });

  it('stops the session of a sender that ignores its credit, at 64 MiB', async () => {
    const { a, b, clock, expectAll } = await startStuck();
    let delivered = 0;
    b.trace$.subscribe((record) => record.type === 'deliver' && delivered++);
    for (const n of range(100)) {
      a.send('slow@b', { type: 'Item', n, large });
      await clock.advance(1_000);
    }
    expect(delivered).toBe(69);
    await expectAll(100);
  });

  it('makes nobody wait if its mailbox drops messages', async () => {
    const { a, clock } = await startStuck({ capacity: 20, overflow: 'drop-oldest' });
    for (const n of range(30)) a.send('slow@b', { type: 'Item', n, large });
    await Promise.all([a.room('slow@b'), clock.advance(1_000)]);
  });

  it.each(['ends', 'crashes with its node'])('lets its senders go on when it %s', async (how) => {
    const { a, b, clock, disks } = await startStuck();
    const steps: number[] = [];
    await a.spawn('source', on({ Go: [noteIn(steps), pass('slow@b', 'Item', large)] }));
    for (const n of range(20)) a.send('source@a', { type: 'Go', n });
    await clock.advance(1_000);
    expect(steps).toHaveLength(10);
    void (how === 'ends' ? b.erase('slow') : b.kill());
    disks.isStuck = false;
    await clock.advance(2_000);
    expect(steps).toHaveLength(20);
  });
});

describe('actors that wait for each other', () => {
  const mailbox = { capacity: 10 };

  it.each([
    ['directly', 'archive@b', 'reader@a'],
    ['through a third node', 'relay@c', 'reader@a'],
    ['through an actor of the same node', 'archive@b', 'relay@a'],
  ] as const)('%s lose nothing, and the slow one gets little at a time', async (_, first, back) => {
    const { a, b, c, clock, codes, spawnSlow } = await start();
    const taken: number[] = [];
    const answered: number[] = [];
    let lead = 0;
    const measure = () => (lead = Math.max(lead, answered.length - taken.length));
    await b.spawn('archive', on({ Get: [noteIn(answered), measure, pass(back, 'Page', large)] }), { mailbox });
    await c.spawn('relay', on({ Get: pass('archive@b', 'Get') }), { mailbox });
    await a.spawn('relay', on({ Page: pass('reader@a', 'Page', large) }), { mailbox });
    await spawnSlow(a, 'reader', { Want: pass(first, 'Get'), Page: noteIn(taken) }, mailbox);
    void (async () => {
      for (const n of range(150)) {
        await a.room('reader@a');
        a.send('reader@a', { type: 'Want', n });
      }
    })();
    await clock.advance(120_000);
    expect({ taken, codes }).toEqual({ taken: range(150), codes: [] });
    expect(lead).toBeLessThan(50);
  });

  it('do not deadlock if each message causes two', async () => {
    const { a, b, clock, wait } = await start();
    const splitting = (to: Address) => {
      const half = sendToActor(to, ({ event }: Args) => ({ type: 'Split', n: event.n - 1, large }));
      const here = sendToActor(({ event }: Args) => senderOf(event), { type: 'Here' });
      const Split = { guard: ({ event }: Args) => event.n > 0, actions: [half, half] };
      return createMachine({ on: { Split, Call: { actions: here } } } as never);
    };
    await a.spawn('left', splitting('right@b'));
    await b.spawn('right', splitting('left@a'));
    a.send('left@a', { type: 'Split', n: 8 });
    b.send('right@b', { type: 'Split', n: 8 });
    await clock.advance(50_000);
    const calls = [a.ask('right@b', { type: 'Call' }), b.ask('left@a', { type: 'Call' })];
    expect(await wait(Promise.all(calls))).toEqual([{ type: 'Here' }, { type: 'Here' }]);
  });
});

describe('a message that cannot be sent', () => {
  const url = new URL('https://shop.example/');
  const count = assign({ count: ({ context }) => context.count + 1 });

  it.each([
    ['NOT_SERIALISABLE', url],
    ['FRAME_TOO_LARGE', new Uint8Array(65 * 2 ** 20)],
  ])('makes send throw %s, and leaves no gap', async (code, value) => {
    const { a, b, clock, codes } = await start();
    const taken: number[] = [];
    await b.spawn('app', on({ Item: noteIn(taken) }));
    a.send('app@b', { type: 'Item', n: 0 });
    const error = expect.objectContaining({ code, definite: true });
    expect(() => a.send('app@b', { type: 'Item', n: 1, value })).toThrow(error);
    expect(() => a.at('b').actor('app').send({ type: 'Item', n: 1, value })).toThrow(error);
    a.send('app@b', { type: 'Item', n: 2 });
    b.send('app@b', { type: 'Item', n: 'local', value });
    await clock.advance(100);
    expect({ taken, codes }).toEqual({ taken: ['local', 0, 2], codes: [] });
  });

  it('makes publish throw', async () => {
    const { nodes, clock, stop } = await createTestCluster({
      nodes: ['a', 'b'],
      membership: swim({ seeds: ['a', 'b'] }),
    });
    onTestFinished(stop);
    nodes.b.cluster.topics.subscribe('news').subscribe();
    await clock.advance(5_000);
    const error = expect.objectContaining({ code: 'NOT_SERIALISABLE' });
    expect(() => nodes.a.cluster.topics.publish('news', { type: 'Item', url })).toThrow(error);
  });

  describe.each([
    ['compiled', [], {}],
    ['interpreted', [() => {}], {}],
    ['persisted', [], { persist: true }],
  ])('from a chart that is %s', (_, more, options) => {
    const value = { type: 'Value', url };

    it('refuses the step with all its messages, and tells the caller', async () => {
      const { a, b, wait } = await start();
      const taken: number[] = [];
      await a.spawn('app', on({ Item: noteIn(taken) }));
      const actions = [count, ...more, pass('app@a', 'Item'), sendToActor(({ event }) => senderOf(event), value)];
      const machine = createMachine({ context: { count: 0 }, on: { Get: { actions } } } as never);
      const actor = await wait(b.spawn('ledger', machine, options));
      const error = await wait(a.ask('ledger@b', { type: 'Get' }).catch((thrown) => thrown));
      expect(error).toMatchObject({ code: 'EVENT_REFUSED', message: expect.stringContaining('Cannot send') });
      expect([actor.getSnapshot().context, taken]).toEqual([{ count: 0 }, []]);
    });

    it('fails the ask of an earlier step', async () => {
      const { a, b, wait } = await start();
      const note = assign({ caller: ({ event }) => senderOf(event) });
      const answer = sendToActor(({ context }) => context.caller, value);
      const states = {
        idle: { on: { Get: { target: 'busy', actions: [note, ...more] } } },
        busy: { after: { 5: { target: 'idle', actions: answer } } },
      };
      await wait(b.spawn('ledger', createMachine({ context: {}, initial: 'idle', states } as never), options));
      const error = await wait(a.ask('ledger@b', { type: 'Get' }).catch((thrown) => thrown));
      expect(error).toMatchObject({ code: 'REPLY_UNSENT', definite: false });
    });

    it('fails its spawn', async () => {
      const { b, wait } = await start();
      const machine = createMachine({ entry: [...more, sendToActor('app@a', value)] } as never);
      const error = await wait(b.spawn('ledger', machine, options).catch((thrown) => thrown));
      expect(error).toMatchObject({ code: 'NOT_SERIALISABLE' });
    });
  });

  it('from a protocol, which refuses no step, fails the ask or fires the watches', async () => {
    const { a, b, clock, wait } = await start();
    await a.spawn('app', on({}));
    const machine = on({ Get: sendToActor(({ event }: Args) => event.to ?? event.from, { type: 'Value', url }) });
    const anything = { '~standard': { version: 1, vendor: 'test', validate: (value: unknown) => ({ value }) } };
    await b.spawn('ledger', defineProtocol({ name: 'ledger', machine, messages: { Get: anything } } as never));
    const fired: string[] = [];
    b.watch('app@a').subscribe(({ reason }) => fired.push(reason));
    const error = await wait(a.ask('ledger@b', { type: 'Get' }).catch((thrown) => thrown));
    await clock.advance(2_000);
    expect([error.code, fired]).toEqual(['REPLY_UNSENT', []]);
    a.send('ledger@b', { type: 'Get', to: 'app@a' });
    await clock.advance(100);
    expect(fired).toEqual(['session-ended']);
  });
});
