/** @module-tag slow */

import { chandyLamport } from '@synod/machines/chandy-lamport';
import { swim } from '@synod/machines/swim';
import { defineProtocol, senderOf, sendToActor } from '@synod/protocol';
import { runScenario, SLOW_LINKS } from '@synod/test-support/simulation/scenario';
import type { NodeOptions, SimulatedWorld } from '@synod/test-support/simulation/world';
import { upTo } from '@synod/test-support/transport/support';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import {
  createFaultyTransport,
  createMemoryNetwork,
  createSystem,
  createVirtualClock,
  type System,
} from '../../src/index.ts';

const put = (bytes: number) => ({ type: 'Put', bytes: new Uint8Array(bytes) });

/** Starts an actor that answers each message. Returns the types that it gets. */
async function sink(system: System) {
  const seen: string[] = [];
  const machine = createMachine({
    on: {
      '*': {
        actions: [({ event }) => seen.push(event.type), sendToActor(({ event }) => senderOf(event), { type: 'Done' })],
      },
    },
  });
  await system.spawn('sink', machine);
  return seen;
}

describe.each(['listed', 'on demand'])('with peers %s, at 1 Mbit/s', (kind) => {
  async function start(world: SimulatedWorld, name: string, wire: NodeOptions['wire'] = {}) {
    const urlOf = (peer: string) => world.network.hostNameOf(peer);
    const peers = kind === 'listed' ? { a: urlOf('a'), b: urlOf('b') } : urlOf;
    const node = await world.start(name, { wire: { peers, ...wire } });
    return { ...node, seen: await sink(node.system) };
  }

  async function pair(world: SimulatedWorld, wire?: NodeOptions['wire']) {
    const a = await start(world, 'a', wire);
    const b = await start(world, 'b', wire);
    await a.system.ask('sink@b', { type: 'Hello' });
    return { a, b };
  }

  it.each(['one direction', 'both directions'])('a full queue crosses in %s', (directions) =>
    runScenario(SLOW_LINKS, async (world) => {
      const { a, b } = await pair(world, { idleMs: 10_000, stalledMs: 20_000 });
      for (const _ of upTo(4)) {
        a.system.send('sink@b', put(4_190_000));
        if (directions === 'both directions') b.system.send('sink@a', put(4_190_000));
      }
      await a.system.ask('sink@b', { type: 'Last' }, { timeoutMs: 160_000 });
      expect(b.seen).toHaveLength(6);
      expect([a, b].map(({ transport }) => transport.stats().dropped)).toEqual([{}, {}]);
    }),
  );

  it.each(['a', 'b', 'a and b'])('a connection ends within 7 seconds when the bytes of %s get lost', (cut) =>
    runScenario(SLOW_LINKS, async (world) => {
      const { a, b } = await pair(world);
      const failure = a.system.ask('sink@b', put(4_000_000), { timeoutMs: 100_000 }).catch((error) => error);
      b.system.send('sink@a', put(4_000_000));
      await world.sleep(10_000);
      expect(a.transport.stats().dropped).toEqual({});
      world.network.cut((from) => cut.split(' ').includes(from));
      await world.sleep(7_000);
      expect(a.transport.stats().dropped.unreachable).toBeGreaterThan(0);
      expect(await failure).toMatchObject({ code: 'MESSAGE_UNDELIVERED', definite: false });
    }),
  );

  it('a request that times out while its peer is down is never sent, and frees its place in the queue', () =>
    runScenario(SLOW_LINKS, async (world) => {
      const a = await start(world, 'a', { queue: { maxMessages: 2 } });
      a.system.send('sink@b', { type: 'First' });
      for (const timeoutMs of [0, 200, 200])
        await expect(a.system.ask('sink@b', { type: 'Charge' }, { timeoutMs })).rejects.toMatchObject({
          code: 'ASK_TIMEOUT',
          definite: true,
        });
      const b = await start(world, 'b');
      await a.system.ask('sink@b', { type: 'Last' }, { timeoutMs: 20_000 });
      expect(b.seen).toEqual(['First', 'Last']);
    }));

  it('a request that times out behind a large one is never sent, and only its error is definite', () =>
    runScenario(SLOW_LINKS, async (world) => {
      const { a, b } = await pair(world);
      const asks = [put(500_000), { type: 'Charge' }].map((each) => a.system.ask('sink@b', each, { timeoutMs: 500 }));
      expect(await Promise.allSettled(asks)).toMatchObject([
        { reason: { definite: false } },
        { reason: { definite: true } },
      ]);
      await a.system.ask('sink@b', { type: 'Last' }, { timeoutMs: 20_000 });
      expect(b.seen).toEqual(['Hello', 'Put', 'Last']);
    }));
});

describe('behind the data of a session, at 1 Mbit/s', () => {
  const NEAR = { megabits: 1, roundTripMs: 2 };

  async function pair(world: SimulatedWorld, options: NodeOptions = {}) {
    const wire = { peers: (peer: string) => world.network.hostNameOf(peer) };
    const a = await world.start('a', { wire, ...options });
    const b = await world.start('b', { wire, ...options });
    return { a: a.system, b: b.system, seen: await sink(b.system) };
  }

  /** A protocol that sends a `Beat` with the time outside the session, for each `Go`. */
  const heart = (world: SimulatedWorld, to: `${string}@b`) => {
    const actions = sendToActor(to, () => ({ type: 'Beat', sentAt: world.time.now() }));
    const machine = createMachine({ on: { Go: { actions } } });
    return defineProtocol({ name: 'heart', channels: 'lossy', machine, messages: {} });
  };

  it.each([
    [1, 2_000_000],
    [40, 50_000],
    [5_000, 300],
  ])("a heartbeat is within Raft's election timeout, with %i messages of %i bytes", (count, bytes) =>
    runScenario(NEAR, async (world) => {
      const { a, b, seen } = await pair(world);
      const delays: number[] = [];
      const ear = createMachine({
        on: { Beat: { actions: ({ event }) => delays.push(world.time.now() - event.sentAt) } },
      });
      await b.spawn('ear', ear);
      const beating = await a.spawn('heart', heart(world, 'ear@b'));
      await a.ask('sink@b', { type: 'Hello' });
      for (const _ of upTo(count)) a.send('sink@b', put(bytes));
      for (const _ of upTo(300)) {
        beating.send({ type: 'Go' });
        await world.sleep(50);
      }
      await world.sleep(10_000);
      expect([seen.length, delays.length]).toEqual([count + 1, 300]);
      expect(Math.max(...delays)).toBeLessThan(150);
    }),
  );

  it('no member is suspected, while large messages cross in both directions', () =>
    runScenario(SLOW_LINKS, async (world) => {
      const seeds = [{ node: 'a', url: world.network.hostNameOf('a') }];
      const start = (node: string) => world.start(node, { cluster: 'shop', membership: swim({ seeds }) });
      const { system: a } = await start('a');
      const { system: b } = await start('b');
      await b.cluster?.joined();
      const seen = [await sink(a), await sink(b)];
      await world.sleep(3_000);
      const events: string[] = [];
      for (const { cluster } of [a, b]) cluster?.events$.subscribe(({ type }) => events.push(type));
      a.send('sink@b', put(4_000_000));
      b.send('sink@a', put(4_000_000));
      await world.sleep(45_000);
      expect({ seen, events }).toEqual({ seen: [['Put'], ['Put']], events: [] });
    }));

  it('a message that a snapshot may record does not overtake its marker', () =>
    runScenario(NEAR, async (world) => {
      const { a, seen } = await pair(world, { snapshots: chandyLamport({ nodes: ['a', 'b'] }) });
      const beating = await a.spawn('heart', heart(world, 'sink@b'));
      await a.ask('sink@b', { type: 'Hello' });
      a.send('sink@b', put(200_000));
      const snapshot = a.snapshot();
      await world.sleep(500);
      beating.send({ type: 'Go' });
      await snapshot;
      expect(seen).toEqual(['Hello', 'Put', 'Beat']);
    }));
});

it('a request that times out in a wrapper of the transport is never sent', async () => {
  const clock = createVirtualClock();
  const network = createMemoryNetwork();
  const transport = createFaultyTransport(network.transport(), { clock });
  const a = await createSystem({ node: 'a', transport, clock });
  const b = await createSystem({ node: 'b', transport: network.transport(), clock });
  onTestFinished(async () => void (await Promise.all([a.kill(), b.kill()])));
  const seen = await sink(b);
  await a.ask('sink@b', { type: 'Hello' });
  transport.setFaults({ groups: [], links: [{ kind: 'delay', addMs: [500, 500] }] });
  const asks = Promise.allSettled([
    a.ask('sink@b', { type: 'Charge' }, { timeoutMs: 100 }),
    a.ask('sink@b', { type: 'Last' }),
  ]);
  await clock.advance(2_000);
  await asks;
  expect(seen).toEqual(['Hello', 'Last']);
});
