/** @module-tag slow */

import { swim } from '@synod/machines/swim';
import { fromAsk, fromRegistry, fromWatch, senderOf, sendToActor, singletonAddress } from '@synod/protocol';
import { createTestCluster, type LogEntry, type SpawnOptions } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise, setup } from 'xstate';
import { type Coordination, coordinate } from '../../src/coordination/coordinate.ts';

const ONE = singletonAddress('one');
const NODES = ['a', 'b', 'c'] as const;

/** Three members, of which `a` and `b` offer to run the singleton. */
async function start(options: SpawnOptions = {}) {
  const log: LogEntry[] = [];
  const taken: string[] = [];
  const one = createMachine({
    on: {
      Note: { actions: ({ event }) => taken.push(`${event.text} ${senderOf(event)}`) },
      Crash: { actions: () => expect.fail('crash') },
      Ping: { actions: sendToActor(({ event }) => senderOf(event), { type: 'Pong' }) },
    },
  });
  const coordinations = new Map<string, Coordination>();
  const cluster = await createTestCluster({
    nodes: NODES,
    membership: swim({ seeds: ['a', 'b'] }),
    log: (entry) => log.push(entry),
    async setup(system) {
      const peers = NODES.filter((node) => node !== system.node);
      const coordination = await coordinate({ system, peers });
      coordinations.set(system.node, coordination);
      if (system.node !== 'c') await coordination.singleton('one', one, options as never);
    },
  });
  onTestFinished(cluster.stop);
  const host = internalsOf(cluster.nodes.a).cells.has('one') ? 'a' : 'b';
  return { cluster, coordinations, log, taken, host, c: cluster.nodes.c } as const;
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

it('a shutdown lets the promise of a singleton end before another node takes over', async () => {
  const { cluster, coordinations } = await start();
  const calls: string[] = [];
  for (const node of ['a', 'b'] as const) {
    const work = fromPromise(() => new Promise<void>((resolve) => cluster.clock.setTimer(resolve, 4_000)));
    const note = (text: string) => () => calls.push(`${text} ${node}`);
    const job = createMachine({ entry: note('start'), invoke: { src: work, onDone: { actions: note('end') } } });
    await cluster.wait(coordinations.get(node)?.singleton('job', job));
  }
  await cluster.wait(cluster.nodes.a.shutdown());
  await cluster.clock.advance(10_000);
  expect(calls).toEqual(['start a', 'end a', 'start b', 'end b']);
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

it.each(['shutdown', 'close'])('the %s of its own node or coordination ends no actor of a chart', async (how) => {
  const { cluster, coordinations, host } = await start();
  const ends: string[] = [];
  // The limit turns an endless loop into a failure.
  const again = (what: string) => ({ guard: () => ends.push(what) < 20, target: 'serving', reenter: true });
  const ping = { to: ONE, message: { type: 'Ping' } };
  const machine: AnyStateMachine = createMachine({
    initial: 'serving',
    states: {
      serving: {
        invoke: [
          { src: fromWatch(), input: { actor: ONE }, onDone: again('watch'), onError: again('watch') },
          { src: fromRegistry(), input: { name: 'worker' }, onDone: again('registry'), onError: again('registry') },
        ],
        initial: 'asking',
        states: {
          asking: {
            invoke: { src: fromAsk(), input: ping, onDone: 'waiting', onError: { actions: () => ends.push('ask') } },
          },
          waiting: { after: { 1: 'asking' } },
        },
      },
    },
  });
  const node = how === 'shutdown' ? host : 'c';
  await cluster.wait(cluster.nodes[node].spawn('desk', machine));
  await cluster.clock.advance(10);
  await cluster.wait(how === 'shutdown' ? cluster.nodes[node].shutdown() : coordinations.get(node)?.close());
  await cluster.clock.advance(1_000);
  expect(ends).toEqual([]);
});

it('a holder that is cut off until its lease ends loses no message or request', async () => {
  const { cluster, log, taken, host, c } = await start();
  const sent: string[] = [];
  c.send(ONE, { type: 'Ping' });
  await cluster.clock.advance(1_000);
  cluster.partition([host]);
  const answer = c.ask(ONE, { type: 'Ping' }, { timeoutMs: 60_000 }).catch((error) => error);
  for (let text = 0; text < 250; text++) {
    if (text === 200) cluster.heal();
    for (const system of Object.values(cluster.nodes)) {
      system.send(ONE, { type: 'Note', text });
      sent.push(`${text} system@${system.node}`);
    }
    await cluster.clock.advance(100);
  }
  await cluster.clock.advance(10_000);
  expect(internalsOf(cluster.nodes[host]).cells.has('one')).toBe(false);
  for (const node of NODES) {
    const isOwn = (text: string) => text.endsWith(`@${node}`);
    expect(taken.filter(isOwn)).toEqual(sent.filter(isOwn));
  }
  expect(await cluster.wait(answer)).toEqual({ type: 'Pong' });
  expect(log.filter(({ text }) => text.includes('Note'))).toEqual([]);
});

it('the successor gets the messages and requests that were sent while an instance waited for its restart', async () => {
  const { cluster, taken, host, c } = await start({ supervision: { minDelayMs: 60_000, maxDelayMs: 60_000 } });
  c.send(ONE, { type: 'Crash' });
  await cluster.clock.advance(1_000);
  for (const text of [1, 2]) for (const system of [c, cluster.nodes[host]]) system.send(ONE, { type: 'Note', text });
  const answer = c.ask(ONE, { type: 'Ping' }, { timeoutMs: 60_000 }).catch((error) => error);
  await cluster.clock.advance(100);
  expect(taken).toEqual([]);
  cluster.partition([host]);
  await cluster.clock.advance(20_000);
  cluster.heal();
  await cluster.clock.advance(10_000);
  for (const node of ['c', host])
    expect(taken.filter((text) => text.endsWith(`@${node}`))).toEqual([`1 system@${node}`, `2 system@${node}`]);
  expect(await cluster.wait(answer)).toEqual({ type: 'Pong' });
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
