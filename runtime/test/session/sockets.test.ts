/** @module-tag slow */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { swim } from '@synod/machines/swim';
import { type Address, senderOf, sendToActor } from '@synod/protocol';
import { expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import {
  createMemoryStorage,
  createSystem,
  createWebSocketTransport,
  type System,
  type SystemOptions,
} from '../../src/index.ts';

const cluster = 'jobs';
const PATIENT = { timeout: 20_000 };

async function start<T extends SystemOptions>(options: T) {
  const system = await createSystem({ log: false, ...options });
  onTestFinished(() => system.kill());
  return system;
}

/** Spawns an actor that notes the field `n` of each `Item`. */
async function collect(system: System, name = 'app') {
  const taken: unknown[] = [];
  await system.spawn(name, createMachine({ on: { Item: { actions: ({ event }) => taken.push(event.n) } } }));
  return taken;
}

const range = (count: number) => Array.from({ length: count }, (_, n) => n);

it('delivers a burst once and in order, although its connections break', async () => {
  const listener = createWebSocketTransport({ cluster });
  const taken = await collect(await start({ node: 'b', transport: listener }));
  const a = await start({ node: 'a', transport: createWebSocketTransport({ cluster, peers: { b: listener.url } }) });
  for (const n of range(30_000)) a.send('app@b', { type: 'Item', n });
  for (const count of [1, 10_000]) {
    await vi.waitUntil(() => taken.length >= count, { ...PATIENT, interval: 1 });
    listener.disconnect('a');
  }
  await vi.waitUntil(() => taken.length >= 30_000, PATIENT);
  expect(taken).toEqual(range(30_000));
  expect(listener.stats().reconnects).toBeGreaterThan(0);
});

it('refuses a message that is too large for a frame, and goes on through a small queue', async () => {
  const listener = createWebSocketTransport({ cluster });
  const taken = await collect(await start({ node: 'b', transport: listener }));
  const limits = { maxFrameBytes: 2_000, queue: { maxMessages: 50 } };
  const codes: string[] = [];
  const transport = createWebSocketTransport({ cluster, peers: { b: listener.url }, ...limits });
  const a = await start({ node: 'a', transport, log: ({ code }) => codes.push(code) });
  const tooLarge = expect.objectContaining({ code: 'FRAME_TOO_LARGE' });
  expect(() => a.send('app@b', { type: 'Item', n: 'x'.repeat(3_000) })).toThrow(tooLarge);
  for (const n of range(300)) a.send('app@b', { type: 'Item', n });
  await a.shutdown();
  await vi.waitUntil(() => taken.length >= 300, PATIENT);
  expect({ taken, codes }).toEqual({ taken: range(300), codes: [] });
});

/** The members `a` and `b`, and the means to connect the page `tab` to `a`. */
async function startMembers() {
  const token = randomBytes(24).toString('hex');
  const trust = { clusterKey: randomBytes(32).toString('base64') };
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const listen = { host: '127.0.0.1', port: 0 };
  const front = createWebSocketTransport({ cluster, trust, server, listen, tokens: { [token]: 'tab' } });
  const rules = { b: ['*'], tab: ['gateway', 'open'] };
  const a = await start({ node: 'a', cluster, transport: front, rules, membership: swim({ seeds: [], leaveMs: 300 }) });
  const membership = swim({ seeds: [{ node: 'a', url: front.url }], leaveMs: 300 });
  const b = await start({ node: 'b', cluster, transport: createWebSocketTransport({ cluster, trust }), membership });
  await b.cluster?.joined();
  const peers = { a: `ws://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const startPage = (options = {}) =>
    start({ node: 'tab', transport: createWebSocketTransport({ cluster, peers, token }), ...options });
  return { a, b, front, startPage };
}

it('lets a member reach a page through the member that the page is connected to, under its rules', async () => {
  const { a, b, front, startPage } = await startMembers();
  const open = await collect(b, 'open');
  const closed = await collect(b, 'closed');
  const gateway = await collect(a, 'gateway');

  const tab = await startPage();
  const taken = await collect(tab);
  const answer = sendToActor(({ event }) => senderOf(event), { type: 'Here' });
  await tab.spawn('echo', createMachine({ on: { Call: { actions: answer } } }));
  tab.send('gateway@a', { type: 'Item' });
  await vi.waitUntil(() => gateway.length > 0, PATIENT);

  for (const n of range(100)) b.send('app@tab', { type: 'Item', n });
  expect(await b.ask('echo@tab', { type: 'Call' }, { timeoutMs: 20_000 })).toEqual({ type: 'Here' });
  front.disconnect('tab');
  b.send('app@tab', { type: 'Item', n: 100 });
  await vi.waitUntil(() => taken.length > 100, PATIENT);
  expect(taken).toEqual(range(101));

  await expect(tab.ask('closed@b', { type: 'Item' })).rejects.toMatchObject({ code: 'ACTOR_FORBIDDEN' });
  tab.send('open@b', { type: 'Item', n: 1 });
  await vi.waitUntil(() => open.length > 0, PATIENT);
  expect(closed).toEqual([]);
});

it.each(['a', 'b'] as const)('pauses no actor of the member %s for a page that takes nothing', async (node) => {
  const members = await startMembers();
  let isStuck = false;
  const storage = createMemoryStorage({ commit: (done) => void (isStuck || queueMicrotask(done)) });
  const tab = await members.startPage({ storage });
  const stuck = createMachine({ on: { Item: { actions: [assign({ isTaken: true }), () => {}] } } });
  await tab.spawn('app', stuck, { persist: true });
  isStuck = true;
  const gateway = await collect(members.a, 'gateway');
  tab.send('gateway@a', { type: 'Item' });
  await vi.waitUntil(() => gateway.length > 0, PATIENT);
  let steps = 0;
  const actions = [() => steps++, sendToActor('app@tab', { type: 'Item', bytes: new Uint8Array(1_000_000) })];
  const feed = await members[node].spawn('feed', createMachine({ on: { Go: { actions } } }));
  for (const _ of range(30)) feed.send({ type: 'Go' });
  await vi.waitUntil(() => steps === 30, PATIENT);
});

/** Spawns an actor that sends a numbered `Item` every 5 ms. Returns the numbers so far. */
async function tick(system: System, to: Address) {
  const sent: number[] = [];
  const actions = [() => sent.push(sent.length), sendToActor(to, () => ({ type: 'Item', n: sent.length - 1 }))];
  const states = { on: { after: { 5: { target: 'on', reenter: true, actions } } } };
  await system.spawn('ticker', createMachine({ initial: 'on', states }));
  return sent;
}

it('delivers to the page of another member all that was sent until the end of a shutdown', async () => {
  const { b, startPage } = await startMembers();
  const taken = await collect(await startPage());
  const sent = await tick(b, 'app@tab');
  await vi.waitUntil(() => taken.length > 0, PATIENT);
  await b.shutdown();
  expect(taken).toEqual(sent);
});

it('confirms no message of a page that a server which shuts down does not take', async () => {
  const { a, startPage } = await startMembers();
  const taken = await collect(a, 'gateway');
  const tab = await startPage();
  let losses = 0;
  tab.trace$.subscribe((record) => record.type === 'drop' && record.message === 'Item' && losses++);
  const sent = await tick(tab, 'gateway@a');
  await vi.waitUntil(() => taken.length > 0, PATIENT);
  // This message is never confirmed, so the shutdown waits after its actors have stopped.
  a.send('app@nowhere', { type: 'Item' });
  await a.shutdown();
  await tab.shutdown();
  expect(taken).toEqual(range(taken.length));
  expect(losses).toBe(sent.length - taken.length);
});
