import { chandyLamport } from '@synod/machines/chandy-lamport';
import { mutex } from '@synod/machines/token-ring';
import { type Address, type Received, senderOf, sendToActor } from '@synod/protocol';
import { expect, it, onTestFinished } from 'vitest';
import { assign, setup } from 'xstate';
import { createMemoryNetwork, createSystem, type System } from '../../src/index.ts';
import type { MemoryNetworkOptions } from '../../src/transport/memory.ts';

/** Three nodes in real time. A stable property that holds in their snapshot also holds now. */
async function three(options: MemoryNetworkOptions = {}) {
  const network = createMemoryNetwork(options);
  const nodes = ['n1', 'n2', 'n3'];
  const systems = [];
  for (const node of nodes) {
    const own = { node, log: false as const, transport: network.transport() };
    const system = await createSystem({ ...own, snapshots: chandyLamport({ nodes }) });
    onTestFinished(() => system.kill());
    systems.push(system);
  }
  return systems;
}

/** A worker that holds one resource, requests another, and answers no requests while it waits. */
const worker = setup({
  types: {
    context: {} as { waitsFor: Address | null },
    events: {} as Received<{ type: 'Want'; of: Address } | { type: 'Ask' } | { type: 'Give' }>,
  },
}).createMachine({
  context: { waitsFor: null },
  initial: 'idle',
  states: {
    idle: {
      on: {
        Want: {
          target: 'waiting',
          actions: [
            assign({ waitsFor: ({ event }) => event.of }),
            sendToActor(({ event }) => event.of, { type: 'Ask' }),
          ],
        },
        Ask: { actions: sendToActor(({ event }) => senderOf(event), { type: 'Give' }) },
      },
    },
    waiting: { on: { Give: { target: 'idle', actions: assign({ waitsFor: null }) } } },
  },
});

it('snapshots detect deadlock and termination', async () => {
  const systems = await three();
  for (const system of systems) await system.spawn('worker', worker);
  const look = async () => {
    const { actors, messages } = await (systems[0] as System).snapshot();
    const next = (actor: Address): Address | null => actors[actor]?.context.waitsFor ?? null;
    const isGiven = (actor: Address) => messages.some(({ to, message }) => to === actor && message.type === 'Give');
    const isStuck = (start: Address) => {
      const seen = new Set<Address>();
      let at: Address | null = start;
      while (at && !seen.has(at) && !isGiven(at)) {
        seen.add(at);
        at = next(at);
      }
      return at !== null && seen.has(at);
    };
    return {
      isDeadlocked: (Object.keys(actors) as Address[]).some(isStuck),
      hasEnded: Object.values(actors).every(({ value }) => value === 'idle') && messages.length === 0,
    };
  };
  expect(await look()).toEqual({ isDeadlocked: false, hasEnded: true });
  systems[0]?.send('worker@n1', { type: 'Want', of: 'worker@n2' });
  await expect.poll(look).toEqual({ isDeadlocked: false, hasEnded: true });
  for (const [index, system] of systems.entries())
    system.send(`worker@${system.node}`, { type: 'Want', of: `worker@n${((index + 1) % 3) + 1}` });
  await expect.poll(look).toEqual({ isDeadlocked: true, hasEnded: false });
});

it('a snapshot detects a lost token', async () => {
  let isLossy = false;
  const systems = await three({
    route: ({ message }, deliver, drop) => (isLossy && message.type === 'Token' ? drop('lost') : deliver()),
  });
  for (const system of systems) {
    const peers = ['n1', 'n2', 'n3'].filter((node) => node !== system.node);
    // A session would send the token again.
    await system.spawn('mutex', { ...mutex, channels: 'lossy' as const }, { input: { peers } });
  }
  const isLost = async () => {
    const { actors, messages } = await (systems[1] as System).snapshot();
    const isHeld = Object.values(actors).some(({ value }) => value === 'resting' || value === 'critical');
    return !isHeld && !messages.some(({ message }) => message.type === 'Token');
  };
  expect(await isLost()).toBe(false);
  systems[2]?.send('mutex@n3', { type: 'mutex.request' });
  expect(await isLost()).toBe(false);
  isLossy = true;
  systems[0]?.send('mutex@n1', { type: 'mutex.request' });
  systems[2]?.send('mutex@n3', { type: 'mutex.release' });
  await expect.poll(isLost).toBe(true);
});
