/** @module-tag slow */

import { swim } from '@synod/machines/swim';
import { fromAsk, fromRegistry, fromWatch, senderOf, sendToActor, singletonAddress } from '@synod/protocol';
import { createTestCluster, type LogEntry } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createMachine, setup } from 'xstate';
import { coordinate } from '../../src/coordination/coordinate.ts';

const ONE = singletonAddress('one');
const NODES = ['a', 'b', 'c'] as const;

/** Three members, of which `a` and `b` offer to run the singleton. */
async function start() {
  const log: LogEntry[] = [];
  const taken: string[] = [];
  const one = createMachine({
    on: {
      Note: { actions: ({ event }) => taken.push(`${event.text} ${senderOf(event)}`) },
      Ping: { actions: sendToActor(({ event }) => senderOf(event), { type: 'Pong' }) },
    },
  });
  const cluster = await createTestCluster({
    nodes: NODES,
    membership: swim({ seeds: ['a', 'b'] }),
    log: (entry) => log.push(entry),
    async setup(system) {
      const peers = NODES.filter((node) => node !== system.node);
      const coordination = await coordinate({ system, peers });
      if (system.node !== 'c') await coordination.singleton('one', one);
    },
  });
  onTestFinished(cluster.stop);
  const host = internalsOf(cluster.nodes.a).cells.has('one') ? 'a' : 'b';
  return { cluster, log, taken, host, c: cluster.nodes.c } as const;
}

it('sendToActor reaches a singleton from a node that does not offer it, with its sender, during a move', async () => {
  const { cluster, taken, host, c } = await start();
  const pass = sendToActor(ONE, ({ event }) => ({ type: 'Note', text: Object(event).text }));
  const sender = await c.spawn('sender', createMachine({ on: { PASS: { actions: pass as never } } }));
  for (let text = 0; text < 50; text++) {
    if (text === 10) void cluster.nodes[host].shutdown();
    sender.send({ type: 'PASS', text });
    await cluster.clock.advance(20);
  }
  await cluster.clock.advance(10_000);
  expect(taken).toEqual(Array.from({ length: 50 }, (_, text) => `${text} sender@c`));
});

it('fromWatch tells of the end of a singleton, and fromAsk waits for its successor', async () => {
  const { cluster, host, c } = await start();
  const machine = setup({ actors: { watch: fromWatch(), ask: fromAsk() } }).createMachine({
    initial: 'watching',
    states: {
      watching: { invoke: { src: 'watch', input: { actor: ONE }, onDone: 'asking' } },
      asking: { invoke: { src: 'ask', input: { to: ONE, message: { type: 'Ping' } }, onDone: 'answered' } },
      answered: {},
    },
  });
  const actor = await cluster.wait(c.spawn('m', machine, { persist: true }));
  await cluster.clock.advance(5_000);
  expect(actor.getSnapshot().value).toBe('watching');
  await cluster.kill(host);
  await cluster.clock.advance(20_000);
  expect(actor.getSnapshot().value).toBe('answered');
});

it('the app can send to a singletonAddress, and ask it', async () => {
  const { cluster, taken, c } = await start();
  c.send(ONE, { type: 'Note', text: 'hello' });
  expect(await cluster.wait(c.ask(ONE, { type: 'Ping' }))).toEqual({ type: 'Pong' });
  expect(taken).toEqual(['hello system@c']);
  await expect(cluster.wait(c.ask(singletonAddress('none'), { type: 'Ping' }))).rejects.toMatchObject({
    code: 'ACTOR_UNKNOWN',
  });
});

it('a node without that coordination says so', async () => {
  const { cluster, log, c } = await start();
  const other = singletonAddress('one', 'other');
  expect(() => c.send(other, { type: 'Note' })).toThrow('await coordinate()');
  await expect(c.ask(other, { type: 'Ping' })).rejects.toMatchObject({ code: 'COORDINATION_REQUIRED' });
  await c.spawn('m', createMachine({ entry: sendToActor(other, { type: 'Note' }) }));
  await cluster.clock.advance(0);
  expect(log).toMatchObject([{ code: 'COORDINATION_REQUIRED', text: expect.stringContaining('Note from m@c') }]);
});

it('fromRegistry follows a name, also after a restart of a persisted actor', async () => {
  const { cluster, c } = await start();
  const machine: AnyStateMachine = createMachine({
    invoke: { src: fromRegistry(), input: { name: 'worker' } },
    on: { RegistryChanged: { actions: assign({ workers: ({ event }) => event.actors }) } },
  });
  const workersOf = async (actor: { getSnapshot(): { context: { workers: unknown } } }) => {
    await cluster.clock.advance(15_000);
    return actor.getSnapshot().context.workers;
  };
  const before = await cluster.wait(c.spawn('m', machine, { persist: true }));
  expect(await workersOf(before)).toEqual([]);
  for (const system of [cluster.nodes.a, cluster.nodes.b])
    system.cluster.registry.register('worker', (await system.spawn('w', createMachine({}))).address);
  expect(await workersOf(before)).toEqual(['w@a', 'w@b']);
  await cluster.kill('c');
  await cluster.nodes.a.stop('w');
  const restarted = await cluster.restart('c');
  expect(await workersOf(await cluster.wait(restarted.spawn('m', machine, { persist: true })))).toEqual(['w@b']);
});
