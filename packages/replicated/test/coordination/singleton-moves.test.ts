/** @module-tag slow */

import { sendToActor, singletonAddress } from '@synod/protocol';
import {
  createMemoryNetwork,
  createSystem,
  createTestCluster,
  createVirtualClock,
  type LogEntry,
  type System,
} from '@synod/runtime';
import { firstValueFrom } from 'rxjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { coordinate } from '../../src/coordination/coordinate.ts';
import type { Singleton } from '../../src/coordination/singletons.ts';

const NODES = ['a', 'b', 'c'];

/** Three nodes offer to run a singleton that notes its messages. Each message takes `latencyMs`. */
async function start(latencyMs: number) {
  const clock = createVirtualClock();
  const network = createMemoryNetwork({ schedule: (deliver) => void clock.setTimer(deliver, latencyMs) });
  const log: LogEntry[] = [];
  const taken: string[] = [];
  const machine = createMachine({ on: { Note: { actions: ({ event }) => taken.push(event.text) } } });
  const starting = NODES.map(async (node, seed) => {
    const options = { node, seed, clock, transport: network.transport() };
    const system = await createSystem({ ...options, log: (entry) => log.push(entry) });
    onTestFinished(() => system.kill());
    const cluster = await coordinate({ system, clock, peers: NODES.filter((other) => other !== node) });
    const handle = await cluster.singleton('one', machine);
    const addresses: (string | null)[] = [];
    handle.address$.subscribe((address) => addresses.push(address));
    return { system, handle, addresses };
  });
  await clock.advance(10_000);
  const nodes = await Promise.all(starting);
  const hosts = ({ system, addresses }: (typeof nodes)[number]) => addresses.at(-1) === `one@${system.node}`;
  const host = nodes.find(hosts) ?? expect.fail('no node runs the singleton');
  return { clock, log, taken, host, others: nodes.filter((node) => node !== host) };
}

const lossesOf = (log: LogEntry[]) => log.filter(({ text }) => /\bNote\b|one@/.test(text));

it.each([
  ['shutdown', 1],
  ['shutdown', 20],
  ['stop', 20],
])('an orderly move by %s, with %i ms for each message, loses and reorders nothing', async (how, latencyMs) => {
  const { clock, log, taken, host, others } = await start(latencyMs);
  const sent: string[] = [];
  for (let count = 0; count < 600; count++) {
    if (count === 20) void (how === 'stop' ? host.handle.stop() : host.system.shutdown());
    for (const { system, handle } of others) {
      sent.push(`${system.node} ${count}`);
      handle.send({ type: 'Note', text: `${system.node} ${count}` });
    }
    await clock.advance(5);
  }
  await clock.advance(10_000);
  for (const { system, addresses } of others) {
    const own = (text: string) => text.startsWith(system.node);
    expect(taken.filter(own)).toEqual(sent.filter(own));
    expect(addresses).toEqual([`one@${host.system.node}`, null, expect.not.stringContaining(`@${host.system.node}`)]);
  }
  expect(lossesOf(log)).toEqual([]);
});

it('a shutdown loses and reorders nothing if the holder has a backlog of over a second', async () => {
  const { clock, log, taken, host, others } = await start(100);
  const [{ system, handle }] = others as [typeof host];
  const sink = await system.spawn('sink', createMachine({}));
  const sent: string[] = [];
  for (let count = 0; count < 300; count++) {
    if (count === 20) {
      for (let each = 0; each < 60; each++) host.system.send(sink.address, { type: 'Bye', text: 'x'.repeat(500_000) });
      void host.system.shutdown();
    }
    sent.push(String(count));
    handle.send({ type: 'Note', text: String(count) });
    await clock.advance(10);
  }
  await clock.advance(10_000);
  expect(taken).toEqual(sent);
  expect(lossesOf(log)).toEqual([]);
});

it('announces an address only when the actor runs there', async () => {
  const { clock, taken, host, others } = await start(1);
  for (const { system, handle } of others) {
    const spawn = system.spawn.bind(system);
    system.spawn = (async (...given: Parameters<typeof spawn>) => {
      await new Promise<void>((resolve) => clock.setTimer(resolve, 1_000));
      return spawn(...given);
    }) as typeof spawn;
    handle.address$.subscribe((to) => to && system.send(to, { type: 'Note', text: system.node }));
  }
  void host.system.shutdown();
  await clock.advance(10_000);
  expect(taken.sort()).toEqual(others.flatMap(({ system }) => [system.node, system.node]));
});

it('runs in a test cluster, on the clock of its system', async () => {
  const setup = async (system: System) => {
    const cluster = await coordinate({ system, peers: NODES.filter((node) => node !== system.node) });
    (await cluster.singleton('one', createMachine({}))).address$.subscribe((to) => addresses.set(system.node, to));
  };
  const addresses = new Map<string, string | null>();
  const test = await createTestCluster({ nodes: NODES, setup, log: false });
  onTestFinished(test.stop);
  const host = String(addresses.get('a')).slice('one@'.length);
  await test.kill(host);
  await test.clock.advance(20_000);
  const other = NODES.find((node) => node !== host) as string;
  expect(addresses.get(other)).toMatch(new RegExp(`^one@[^${host}]$`));
});

it('keeps at most 64 MiB of messages, and logs those that have waited for a minute', async () => {
  const { clock, log, host, others } = await start(1);
  const [survivor, third] = others as [typeof host, typeof host];
  await third.system.kill();
  void host.system.shutdown();
  await clock.advance(100);
  const send = () => survivor.handle.send({ type: 'Note', text: 'x'.repeat(680_000) });
  for (let count = 0; count < 99; count++) send();
  let hasRoom = false;
  void survivor.system.room(singletonAddress('one')).then(() => {
    hasRoom = true;
  });
  expect(send).toThrow(expect.objectContaining({ code: 'MAILBOX_FULL' }));
  await clock.advance(59_000);
  expect([lossesOf(log), hasRoom]).toEqual([[], false]);
  await clock.advance(1_100);
  expect(lossesOf(log).at(-1)).toMatchObject({ code: 'MESSAGE_UNDELIVERED', count: 10 });
  expect(hasRoom).toBe(true);
});

it('pauses a chart that sends more than its queue holds', async () => {
  const { clock, log, taken, others } = await start(1);
  const { system } = others[0] ?? expect.fail('no other node');
  const note = sendToActor(singletonAddress('one'), { type: 'Note', text: '', bytes: new Uint8Array(1_000_000) });
  const source = await system.spawn('source', createMachine({ on: { Go: { actions: note } } }));
  for (let count = 0; count < 80; count++) source.send({ type: 'Go' });
  await clock.advance(2_000);
  expect([taken.length, lossesOf(log)]).toEqual([80, []]);
});

it('refuses at the call a message that cannot be sent', async () => {
  const { others } = await start(1);
  const { system, handle } = others[0] ?? expect.fail('no other node');
  const message = { type: 'Note', text: new URL('https://shop.example/') };
  const error = expect.objectContaining({ code: 'NOT_SERIALISABLE' });
  expect(() => handle.send(message)).toThrow(error);
  expect(() => system.send(singletonAddress('one'), message)).toThrow(error);
});

describe('while the lease of a dead node lasts', () => {
  async function restartHolder() {
    const handles = new Map<string, Singleton>();
    const starts: string[] = [];
    const setup = async (system: System) => {
      const cluster = await coordinate({ system, peers: NODES.filter((node) => node !== system.node) });
      const machine = createMachine({ entry: () => starts.push(system.node) });
      handles.set(system.node, await cluster.singleton('one', machine));
    };
    const test = await createTestCluster({ nodes: NODES, setup, log: false });
    onTestFinished(test.stop);
    const holder = starts[0] as string;
    await test.kill(holder);
    await test.restart(holder);
    return { ...test, starts, handle: handles.get(holder) as Singleton };
  }

  it('the call of singleton returns, and its offer stands', async () => {
    const { clock, starts, handle } = await restartHolder();
    expect(starts).toHaveLength(1);
    await clock.advance(20_000);
    expect(await firstValueFrom(handle.address$)).toBe(`one@${starts[1]}`);
  });

  it('a request fails at its own time limit, and says why', async () => {
    const { wait, starts, handle } = await restartHolder();
    expect(await wait(handle.ask({ type: 'Ask' }).catch((error) => error))).toMatchObject({
      code: 'ACTOR_UNKNOWN',
      definite: true,
      message: expect.stringMatching(new RegExp(`${starts[0]} still holds its lease.*timeoutMs`)),
    });
  });
});
